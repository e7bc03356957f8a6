// Runs the runtimes of src/runtime under Node, for tests without a browser.

import { join } from "node:path";
import { Worker } from "node:worker_threads";

const CACHE = join(import.meta.dirname, "../../../target/programs");

/** Returns the files of a language's runtime, as the page passes them in. */
async function filesOf(language) {
  if (language !== "python") return new Map();
  const { pythonFiles } = await import("../../../xtask/python-runtime.mjs");
  const files = await pythonFiles(CACHE);
  return new Map([...files].map(([name, bytes]) => [name, new Blob([bytes])]));
}

/**
 * Starts a worker for "python" or "javascript", and resolves when it is ready. Its `send(json)` resolves to
 * the JSON of the reply, and `turn(at, ...events)` does the same with objects. `terminate()` ends it.
 */
export async function startWorker(language) {
  const files = await filesOf(language);
  const thread = new Worker(new URL("thread.mjs", import.meta.url), { workerData: language });
  const waiting = [];
  const post = (message) =>
    new Promise((resolve, reject) => {
      waiting.push({ resolve, reject });
      thread.postMessage(message);
    });

  function fail(error) {
    for (const { reject } of waiting.splice(0)) reject(error);
    thread.terminate();
  }

  thread.on("error", fail);
  thread.on("message", ({ reply, error }) => {
    if (error === undefined) waiting.shift().resolve(reply);
    else fail(new Error(error));
  });
  await post(files);
  return {
    send: post,
    turn: async (at, ...events) => JSON.parse(await post(JSON.stringify({ at, events }))),
    terminate: () => thread.terminate(),
  };
}
