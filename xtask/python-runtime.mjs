// Prepares the files of the Python runtime: Pyodide from npm, nats-py from PyPI, and src/runtime/python.

import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import fs from "node:fs";
import { join } from "node:path";

const pathOf = (relative) => join(import.meta.dirname, relative);
const PYODIDE = pathOf("../node_modules/pyodide");
const RUNTIME = pathOf("../src/runtime/python");
const REQUIREMENTS = join(RUNTIME, "requirements.txt");
const COMPILER = pathOf("compile_python.py");
/** The files of Pyodide that are used as they come. */
const UNCHANGED = ["pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm"];
/** The files that the compiler makes. */
const COMPILED = ["python_stdlib.zip", "nats.zip", "LICENSE-nats-py.txt"];

/** Returns the names and contents of files in a folder. */
function read(folder, names = fs.readdirSync(folder).sort()) {
  return names.map((name) => [name, fs.readFileSync(join(folder, name))]);
}

/** Downloads the wheel of nats-py into an empty folder, and returns it. pip checks its hash. */
function downloadWheel(folder) {
  const hasPip = (name) => spawnSync(name, ["-m", "pip", "--version"]).status === 0;
  const python = ["python3", "python", "py"].find(hasPip);
  if (!python) throw new Error("Python with pip is not on the PATH. It is needed to download nats-py.");
  const options = ["--quiet", "--disable-pip-version-check", "--no-deps", "--only-binary", ":all:"];
  execFileSync(python, ["-m", "pip", "download", ...options, "--dest", folder, "-r", REQUIREMENTS]);
  return read(folder)[0][1];
}

/** Makes the folder of the compiled files. Only Pyodide's own Python can compile for it. */
async function compile(folder) {
  const draft = fs.mkdtempSync(`${folder}-`);
  try {
    const wheel = downloadWheel(draft);
    const { loadPyodide } = await import("pyodide");
    const pyodide = await loadPyodide({ env: { PYTHONHASHSEED: "0" } });
    pyodide.FS.writeFile("nats.whl", wheel);
    pyodide.runPython(fs.readFileSync(COMPILER, "utf8"));
    for (const name of COMPILED) fs.writeFileSync(join(draft, name), pyodide.FS.readFile(name));
    fs.renameSync(draft, folder);
  } catch (error) {
    // Another process may have been quicker.
    if (!fs.existsSync(folder)) throw error;
  } finally {
    await fs.promises.rm(draft, { recursive: true, force: true });
  }
}

/** Returns the runtime's files by name, licences included. What is slow to make is kept in `cacheDir`. */
export async function pythonFiles(cacheDir) {
  const hash = createHash("sha256");
  for (const path of [join(PYODIDE, "package.json"), REQUIREMENTS, COMPILER]) {
    hash.update(fs.readFileSync(path));
  }
  const compiled = join(cacheDir, `python-${hash.digest("hex").slice(0, 16)}`);
  fs.mkdirSync(cacheDir, { recursive: true });
  if (!fs.existsSync(compiled)) await compile(compiled);

  const json = (value) => Buffer.from(JSON.stringify(value));
  const { info } = JSON.parse(fs.readFileSync(join(PYODIDE, "pyodide-lock.json"), "utf8"));
  const ours = join(RUNTIME, "windtunnel");
  const names = fs.readdirSync(ours).filter((name) => name.endsWith(".py"));
  const modules = read(ours, names.sort());
  return new Map([
    ...read(PYODIDE, UNCHANGED),
    // Without Pyodide's packages, none of which could be loaded.
    ["pyodide-lock.json", json({ info, packages: {} })],
    ["windtunnel.json", json(Object.fromEntries(modules.map(([name, text]) => [name, String(text)])))],
    ...read(compiled, COMPILED),
    ...read(join(RUNTIME, "licenses")),
  ]);
}
