// A tiny page that uses the sandbox of the built site without the engine, for tests and the benchmark.

import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { DIST } from "./host.mjs";

const index = readFileSync(new URL("../../../index.html", import.meta.url), "utf8");
const [POLICY] = index.match(/<meta http-equiv="Content-Security-Policy"[^>]*>/);

/** Runs in the page: `start(language)` resolves to a program when its worker is ready. */
function definePrograms(spawn) {
  globalThis.start = (language) =>
    new Promise((resolve, reject) => {
      let waiting = { resolve, reject };
      let [at, fragment] = [0, 0];
      const program = {
        progress: [],
        terminate: () => worker.terminate(),
        /** Sends a request, and resolves to the reply, both as JSON. */
        send: (json) =>
          new Promise((resolve, reject) => {
            waiting = { resolve, reject };
            worker.send(json);
          }),
        /** Takes the next turn, a second later. Resolves to its acts. */
        async next(...events) {
          at += 1e9;
          return JSON.parse(await program.send(JSON.stringify({ at, events }))).acts;
        },
        /** Takes the first turn of a fragment. */
        run(code) {
          const start = { event: "start", seed: 1, unix_ms: 0, region: "us-east" };
          const first = fragment === 0 ? [start] : [];
          return program.next(...first, { event: "run", fragment: ++fragment, code });
        },
      };
      const worker = spawn(language, {
        onProgress(...bytes) {
          program.progress.push(bytes);
          program.downloadedAt = performance.now();
        },
        onReady: () => waiting.resolve(program),
        onReply: (json) => waiting.resolve(json),
        onError: (text) => waiting.reject(new Error(text)),
      });
    });
}

/** The name of the page, which has the policy of the real one. */
export const PAGE = "sandbox.html";

/** Returns a file of the built site, or of the page. For the option `read` of `startHost`. */
export async function readWithPage(file, dist = DIST) {
  if (file === PAGE) {
    const head = `${POLICY}<link rel="icon" href="data:,"><script type="module" src="sandbox.js"></script>`;
    return Buffer.from(`<!doctype html>${head}<body>`);
  }
  if (file === "sandbox.js") {
    return Buffer.from(`import { spawn } from "./programs/sandbox.js"; (${definePrograms})(spawn);`);
  }
  return readFile(join(dist, file));
}

/** Returns the text that acts have printed. */
export const outputOf = (acts) => acts.map(({ text }) => text ?? "").join("");
