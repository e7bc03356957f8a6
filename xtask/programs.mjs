// Gives a site its folder `programs`: `node xtask/programs.mjs SITE`. It has the editor, the sandbox and the
// runtimes of src/runtime, with their licences. It is kept in target/ until one of its sources changes.
// Without SITE, it is only made there.

import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { basename, dirname, join } from "node:path";
import { build } from "esbuild";
import { pythonFiles } from "./python-runtime.mjs";

const ROOT = join(import.meta.dirname, "..");
const RUNTIME = join(ROOT, "src/runtime");
const CACHE = join(ROOT, "target/programs");
/** The files and folders from which the folder is made. */
const SOURCES = ["src/runtime", "xtask", "package-lock.json"];
/** The names of files that are for people. No worker needs them. */
const LEGAL = /(^|\/)(licen[cs]e|notice)/i;

/** The folders of the packages that are in a bundle. */
const packages = new Set();

const digest = (bytes, encoding) => createHash("sha256").update(bytes).digest(encoding);

/** Returns the paths of a file, or of all files below a folder. */
function filesAt(path) {
  if (fs.statSync(path).isFile()) return [path];
  return fs
    .readdirSync(path)
    .sort()
    .flatMap((name) => filesAt(join(path, name)));
}

/** Bundles a module of src/runtime, given as its source. Returns the bytes. */
async function bundle(contents, options) {
  const { outputFiles, metafile } = await build({
    stdin: { contents, resolveDir: RUNTIME },
    absWorkingDir: ROOT,
    bundle: true,
    minify: true,
    format: "esm",
    banner: { js: "/* The licences of the libraries in here are in LICENSES.txt of the folder programs. */" },
    write: false,
    metafile: true,
    ...options,
  });
  for (const input of Object.keys(metafile.inputs)) {
    const folder = input.match(/^(?!\(disabled\)).*node_modules\/(@[^/]+\/)?[^/]+/)?.[0];
    if (folder) packages.add(join(ROOT, folder));
  }
  return outputFiles[0].contents;
}

/** Returns the script of a language's worker. */
function workerScript(language) {
  const entry = `import { serveInSandbox } from "./worker.js";
    import { load } from "./${language}/index.js";
    serveInSandbox(load);`;
  return bundle(entry, {
    format: "iife",
    // Programs print the names of classes. Libraries ask for Node's modules only under Node.
    keepNames: true,
    external: ["node:*", "crypto"],
    // Otherwise stack traces have the script's random URL.
    footer: { js: "//# sourceURL=worker.js" },
  });
}

/** Returns frame.html with its script, which must be inline: the sandboxed copy can load none. */
function framePage() {
  const read = (name) => fs.readFileSync(join(RUNTIME, name), "utf8").replaceAll("\r\n", "\n");
  const script = read("frame.js");
  const page = read("frame.html").replace("{hash}", `sha256-${digest(script, "base64")}`);
  return page.replace("{script}", () => script);
}

/** Returns the licence of a package. Some have theirs only at the top of their main file. */
function licenceOf(folder) {
  const { name, version, license, main } = JSON.parse(fs.readFileSync(join(folder, "package.json")));
  const read = (file) => fs.readFileSync(join(folder, file), "utf8").trim();
  const texts = fs
    .readdirSync(folder)
    .filter((file) => LEGAL.test(file))
    .sort()
    .map(read);
  const text = texts.join("\n\n") || read(main).match(/\/\*[\s\S]*?Copyright[\s\S]*?\*\//)?.[0];
  if (!text) throw new Error(`the package ${name} has no text of its licence`);
  return `===== ${name} ${version} (${license}) =====\n\n${text}\n`;
}

/** Returns the files of the folder, by their paths in it. */
async function makeFiles() {
  const files = new Map();
  const runtimes = {};
  for (const [language, own] of [
    ["javascript", []],
    ["python", await pythonFiles(CACHE)],
  ]) {
    runtimes[language] = [];
    for (const [name, bytes] of [["worker.js", await workerScript(language)], ...own]) {
      files.set(`${language}/${name}`, bytes);
      // The hash keeps a browser's cache from mixing two builds.
      const url = `${language}/${name}?v=${digest(bytes, "hex").slice(0, 16)}`;
      if (!LEGAL.test(name)) runtimes[language].push({ name, url, size: bytes.length });
    }
  }
  const define = { RUNTIMES: JSON.stringify(runtimes) };
  files.set("sandbox.js", await bundle('export * from "./sandbox.js"', { define }));
  files.set("editor.js", await bundle('export * from "./editor.js"'));
  files.set("frame.html", framePage());
  const preface = "The licences of Python's runtime are in the folder python.\n";
  return files.set("LICENSES.txt", [preface, ...[...packages].sort().map(licenceOf)].join("\n"));
}

/** Puts the folder into the cache in one step, because a test may be making it too. Removes older ones. */
async function makeFolder(folder) {
  const files = await makeFiles();
  const draft = fs.mkdtempSync(join(CACHE, "draft-"));
  for (const [name, bytes] of files) {
    fs.mkdirSync(dirname(join(draft, "programs", name)), { recursive: true });
    fs.writeFileSync(join(draft, "programs", name), bytes);
  }
  try {
    fs.renameSync(join(draft, "programs"), folder);
  } catch (error) {
    if (!fs.existsSync(folder)) throw error;
  }
  const older = fs.readdirSync(CACHE).filter((name) => name.startsWith("site") && name !== basename(folder));
  for (const name of [basename(draft), ...older]) {
    await fs.promises.rm(join(CACHE, name), { recursive: true, force: true });
  }
}

const [site] = process.argv.slice(2);
const sources = SOURCES.flatMap((source) => filesAt(join(ROOT, source)));
const stamp = digest(sources.map((path) => path + digest(fs.readFileSync(path), "hex")).join(), "hex");
const folder = join(CACHE, `site-${stamp.slice(0, 16)}`);
if (!fs.existsSync(folder)) await makeFolder(folder);
// On Windows, `cpSync` can fail on a path that is not ASCII: nodejs/node#61878.
if (site) await fs.promises.cp(folder, join(site, "programs"), { recursive: true });
