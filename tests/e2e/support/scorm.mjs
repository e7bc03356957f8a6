// Makes SCORM packages, and a learning platform to play them in.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { coursePage } from "./course.mjs";
import { DIST } from "./host.mjs";

/** `cargo xtask test` names its own program, so that this test need not wait for a compiler. */
const XTASK = process.env.XTASK ?? fileURLToPath(new URL("../../../target/debug/xtask", import.meta.url));
const RUNTIME = createRequire(import.meta.url).resolve("scorm-again/scorm12");
const PLATFORM = coursePage(`
  <script src="/runtime.js"></script>
  <iframe name="sco" title="The lesson" width="700" height="520"></iframe>`);

/** The files of the platform, by path. */
export const PLATFORM_FILES = {
  "runtime.js": readFileSync(RUNTIME),
  "index.html": PLATFORM,
  "favicon.ico": "",
};

/** Runs xtask in a folder with these arguments, which make the package `name`.zip, and unpacks that. */
export function pack(folder, name, words) {
  const options = { cwd: folder, env: { ...process.env, DIST: resolve(DIST) } };
  execFileSync(XTASK, words, options);
  execFileSync(process.env.PYTHON ?? "python3", ["-m", "zipfile", "-e", `${name}.zip`, name], options);
}
