// The thread in which Node runs a language, in place of the browser's worker.

import nodeCrypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import { parentPort, workerData } from "node:worker_threads";
import { serve } from "../../../src/runtime/worker.js";

// Under Node, Pyodide takes its entropy from here.
nodeCrypto.randomFillSync = (view) => crypto.getRandomValues(view);
syncBuiltinESMExports();

serve(async (files, host) => {
  const { load } = await import(`../../../src/runtime/${workerData}/index.js`);
  return load(files, host);
}, parentPort);
