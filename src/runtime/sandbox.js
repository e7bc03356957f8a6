// The page's end of a worker: starts it in the sandbox (frame.js), and passes turns to and fro (worker.js).
// The worker runs the user's code, so nothing that it says is trusted.

import { downloadRuntime } from "./download.js";

/** @import { LanguageName, OnProgress } from "./types.js" */

/** The file of a runtime that is the worker's script. */
const SCRIPT = "worker.js";
/** The milliseconds that the sandbox has for its first sign of life. */
const START_TIMEOUT = 60_000;
/** The milliseconds that a language has to load. Pyodide never says that its WebAssembly has failed. */
const LOAD_TIMEOUT = 120_000;
const MAX_REPLY_LENGTH = 64_000_000;
const MAX_ERROR_LENGTH = 1000;

const BLOCKED =
  "The sandbox for programs did not start. Check your connection. If this continues, the browser or the " +
  "host's content security policy forbids it.";
const STUCK = "The program's runtime did not start. Memory may be low. Close other programs or tabs.";

/**
 * Adds a hidden frame to the page, which starts a worker with this script and gives it the port.
 * @param {Blob} script
 * @param {MessagePort} port
 */
function addFrame(script, port) {
  const frame = document.createElement("iframe");
  Object.assign(frame, { src: new URL("frame.html", import.meta.url), hidden: true, title: "Program" });
  frame.onload = () => {
    frame.onload = null;
    // Its origin is opaque if the page is in a sandbox itself. No tail call: see frame.js.
    frame.contentWindow?.postMessage(script, "*", [port]);
  };
  document.body.append(frame);
  return frame;
}

/**
 * Starts a worker for "python" or "javascript". Returns `send(json)` for requests, which wait until it is
 * ready, and `terminate()`, which also ends an endless loop.
 *
 * `onProgress(doneBytes, allBytes)` follows the download, `onReady()` comes when the language has loaded, and
 * `onReply(json)` once for each request. After `onError(text)` the worker is gone. No callback comes before
 * this function has returned, or after the worker's end.
 * @param {LanguageName} language
 * @param {object} callbacks
 * @param {OnProgress} [callbacks.onProgress]
 * @param {() => void} [callbacks.onReady]
 * @param {(json: string) => void} [callbacks.onReply]
 * @param {(text: string) => void} [callbacks.onError]
 */
export function spawn(language, { onProgress, onReady, onReply, onError }) {
  const { port1: port, port2: workersPort } = new MessageChannel();
  /**
   * The requests that have no reply yet. The first one is with the worker, once that is ready.
   * @type {string[]}
   */
  const requests = [];
  /** @type {"starting" | "loading" | "ready" | "ended"} */
  let state = "starting";
  /** @type {HTMLIFrameElement | undefined} */
  let frame;
  /** @type {number | undefined} */
  let startTimer;
  /** @type {number | undefined} */
  let loadTimer;

  const hasEnded = () => state === "ended";

  function terminate() {
    state = "ended";
    clearTimeout(startTimer);
    clearTimeout(loadTimer);
    port.close();
    frame?.remove();
  }

  /** @param {string} text */
  function fail(text) {
    if (hasEnded()) return;
    terminate();
    onError?.(text);
  }

  function sendNext() {
    if (state === "ready" && requests.length > 0) port.postMessage(requests[0]);
  }

  /** @param {string} json */
  function send(json) {
    if (requests.push(json) === 1) sendNext();
  }

  /** @param {MessageEvent} event */
  function onMessage({ data }) {
    if (hasEnded()) return;
    if (state === "starting" && data?.started) {
      state = "loading";
      clearTimeout(startTimer);
    } else if (state === "loading" && data?.ready) {
      state = "ready";
      clearTimeout(loadTimer);
      sendNext();
      onReady?.();
    } else if (state === "ready" && requests.length > 0 && typeof data?.reply === "string") {
      if (data.reply.length > MAX_REPLY_LENGTH) return fail("The program sent too much data at once.");
      requests.shift();
      sendNext();
      onReply?.(data.reply);
    } else if (typeof data?.error === "string") {
      fail(`The program's runtime has failed: ${data.error.slice(0, MAX_ERROR_LENGTH)}`);
    } else {
      fail("The program sent a reply that was not requested.");
    }
  }

  async function start() {
    const files = downloadRuntime(language, (...bytes) => hasEnded() || onProgress?.(...bytes));
    const script = /** @type {Blob} */ (await files.get(SCRIPT));
    if (hasEnded()) return;
    // The sandbox starts while the other files are still on their way.
    port.onmessage = onMessage;
    frame = addFrame(script, workersPort);
    startTimer = setTimeout(() => fail(BLOCKED), START_TIMEOUT);
    const blobs = await Promise.all(
      [...files].map(async ([name, blob]) => /** @type {const} */ ([name, await blob])),
    );
    if (hasEnded()) return;
    port.postMessage(new Map(blobs));
    loadTimer = setTimeout(() => fail(STUCK), LOAD_TIMEOUT);
  }

  Promise.resolve()
    .then(start)
    .catch((error) => fail(error.message));
  return { send, terminate };
}
