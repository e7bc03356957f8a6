// Python for the worker: starts Pyodide from the files that the page has passed in, and gives its turns to
// the package in the folder windtunnel. xtask/python-runtime.mjs prepares the files.

/** @import { LoadLanguage } from "../types.js" */

const NATS = "/lib/nats.zip";
const PACKAGES = "/lib/runtime";

/**
 * @param {Map<string, Blob>} files
 * @param {string} name
 */
function fileNamed(files, name) {
  const file = files.get(name);
  if (!file) throw new Error(`The file ${name} is missing.`);
  return file;
}

/** @param {Blob} file */
async function importModule(file) {
  const url = URL.createObjectURL(new Blob([await file.arrayBuffer()], { type: "text/javascript" }));
  try {
    return await import(url);
  } finally {
    URL.revokeObjectURL(url);
  }
}

/**
 * Starts Pyodide without a network.
 * @param {Map<string, Blob>} files
 */
async function startPyodide(files) {
  // Pyodide fetches its WebAssembly and its standard library, and refuses a worker that has importScripts.
  const { fetch } = globalThis;
  const importScripts = Reflect.get(globalThis, "importScripts");
  const headers = { "Content-Type": "application/wasm" };
  globalThis.fetch = async (url) => new Response(files.get(String(url).split("/").pop() ?? ""), { headers });
  Reflect.set(globalThis, "importScripts", undefined);
  try {
    /** @type {typeof import("pyodide")} */
    const { loadPyodide } = await importModule(fileNamed(files, "pyodide.mjs"));
    return await loadPyodide({
      indexURL: "https://runtime.invalid/",
      createPyodideModule: (await importModule(fileNamed(files, "pyodide.asm.mjs"))).default,
      lockFileContents: await fileNamed(files, "pyodide-lock.json").text(),
      env: { PYTHONHASHSEED: "0", PYTHONDONTWRITEBYTECODE: "1", PYTHONPATH: `${NATS}:${PACKAGES}` },
    });
  } finally {
    Object.assign(globalThis, { fetch, importScripts });
  }
}

/** @type {LoadLanguage} Loads Python, as worker.js expects of a language. */
export async function load(files, host) {
  const pyodide = await startPyodide(files);
  pyodide.FS.writeFile(NATS, new Uint8Array(await fileNamed(files, "nats.zip").arrayBuffer()));
  pyodide.FS.mkdirTree(`${PACKAGES}/windtunnel`);
  const modules = JSON.parse(await fileNamed(files, "windtunnel.json").text());
  for (const [name, source] of Object.entries(modules)) {
    pyodide.FS.writeFile(`${PACKAGES}/windtunnel/${name}`, source);
  }
  pyodide.registerJsModule("windtunnel_host", host);
  // Python has already noted that the paths did not exist.
  pyodide.runPython("import sys; sys.path_importer_cache.clear()");
  const turn = pyodide.runPython("from windtunnel.program import Program; Program().turn");
  return { turn: async (events) => turn(events) };
}
