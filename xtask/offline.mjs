// Gives a built site its service worker: `node xtask/offline.mjs FOLDER`. The last step of a release build,
// because the worker contains the hash of every file. Run it again after changing a file of a built site.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { build } from "esbuild";

const WORKER = "service-worker.js";
/** The file with the id of the build, by which a page without a worker notices a new one. */
const BUILD = "build.txt";
/** The files that a host may lack: hidden ones, and Markdown, which site generators convert. */
const UNUSED = /(^|\/)\.|\.md$/;
/** The files that no page needs in order to start. They are kept only once they are used. */
const OPTIONAL = /^(stills|pictures|programs)\/|\.d\.ts$/;
/** The files with a hash in their name, which the worker can take from the browser's cache. */
const HASHED = /-[0-9a-f]{12,16}(_bg)?\.\w+$/;

const folder = process.argv[2];
const urls = readdirSync(folder, { recursive: true })
  .map((path) => path.replaceAll("\\", "/"))
  .filter((url) => ![WORKER, BUILD].includes(url) && !UNUSED.test(url))
  .filter((url) => statSync(join(folder, url)).isFile())
  .sort();

const id = createHash("sha256")
  .update(JSON.stringify(urls.map(entry)))
  .digest("hex")
  .slice(0, 16);
writeFileSync(join(folder, BUILD), id);
for (const page of urls.filter((url) => url.endsWith(".html")).map((url) => join(folder, url))) {
  const attributes = `data-worker="${WORKER}" data-build="${id}"`;
  writeFileSync(
    page,
    readFileSync(page, "utf8").replace(/data-worker="[^"]*"( data-build="\w*")?/, attributes),
  );
}

/** Returns a file as an entry of Workbox's precache manifest. */
function entry(url) {
  const hash = createHash("sha256")
    .update(readFileSync(join(folder, url)))
    .digest();
  const revision = HASHED.test(url) ? null : hash.toString("hex", 0, 8);
  return { url, revision, integrity: `sha256-${hash.toString("base64")}` };
}

const licence = readFileSync(createRequire(import.meta.url).resolve("workbox-core/LICENSE"), "utf8");
await build({
  entryPoints: [join(import.meta.dirname, `../src/js/${WORKER}`)],
  outfile: join(folder, WORKER),
  bundle: true,
  minify: true,
  banner: { js: `/* Contains Workbox.\n\n${licence}*/` },
  define: {
    CORE: JSON.stringify(urls.filter((url) => !OPTIONAL.test(url)).map(entry)),
    OPTIONAL: JSON.stringify(urls.filter((url) => OPTIONAL.test(url)).map(entry)),
    "process.env.NODE_ENV": '"production"',
  },
});
