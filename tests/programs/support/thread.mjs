// The thread in which Node runs a language, in place of the browser's worker.

import { parentPort, workerData } from "node:worker_threads";
import { serve } from "../../../src/runtime/worker.js";

if (workerData === "python") await import("./as-browser.mjs");

serve(async (files, host) => {
  const { load } = await import(`../../../src/runtime/${workerData}/index.js`);
  return load(files, host);
}, parentPort);
