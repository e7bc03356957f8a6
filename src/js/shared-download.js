// Lets the figures of a page share one download of the engine. The browser's cache is not enough: it depends
// on the server's headers, and a private window keeps no file of this size.
//
// A figure keeps asking the others for the file, and downloads it only if none answers. So it also takes over
// from one that fails or is removed. Web Locks would need no polling, but they are refused over plain HTTP
// and wherever third-party storage is blocked. The channel is private to our origin, so a page on another one
// cannot supply the bytes.

/** @typedef {{ received: number, file?: Blob }} Answer */
/** @typedef {{ ticket: number }} Question Of the figures that ask together, the lowest ticket downloads. */

(() => {
  const takesPart = "figure" in document.documentElement.dataset || document.querySelector(".article");
  // A sandboxed frame shares its origin with no other.
  if (!takesPart || origin === "null") return;

  const POLL_INTERVAL_MS = 25;
  const ECHO_TIMEOUT_MS = 1000;
  const MAX_UNANSWERED = 6;

  /**
   * Returns the file of another figure, or nothing if this one has to download it.
   * @param {BroadcastChannel} channel
   * @param {(received: number) => void} onProgress
   */
  async function askOthers(channel, onProgress) {
    const ticket = Math.random();
    /** @type {Answer} */
    let best = { received: 0 };
    let unanswered = 0;
    /** @type {((value?: unknown) => void) | undefined} */
    let onEcho;
    channel.onmessage = (/** @type {MessageEvent<Question | Answer>} */ { data }) => {
      if ("ticket" in data) {
        if (data.ticket < ticket) unanswered = 0;
        if (data.ticket === ticket) onEcho?.();
        return;
      }
      unanswered = 0;
      if (data.received !== best.received) onProgress(data.received);
      if (!best.file) best = data;
    };
    // A busy browser delays messages, so a question counts only once this figure has heard it too.
    const sender = new BroadcastChannel(channel.name);
    while (!best.file && unanswered < MAX_UNANSWERED) {
      unanswered += 1;
      sender.postMessage({ ticket });
      await new Promise((resolve) => {
        onEcho = resolve;
        setTimeout(resolve, ECHO_TIMEOUT_MS);
      });
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
    }
    sender.close();
    return best.file;
  }

  /**
   * Reads a download into the answer that the other figures get.
   * @param {Response} response
   * @param {Answer} answer
   */
  async function collect({ body, headers }, answer) {
    const reader = body?.getReader();
    if (!reader) throw new Error("The response has no body.");
    const parts = [];
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      answer.received += part.value.length;
      parts.push(part.value);
    }
    answer.file = new Blob(parts, { type: headers.get("Content-Type") ?? "" });
  }

  /**
   * Fetches a file, unless another figure has it or is downloading it.
   * @param {string} url
   * @param {(received: number) => void} onProgress Gets the progress of another figure's download.
   */
  async function windtunnelFetchShared(url, onProgress) {
    let channel;
    try {
      channel = new BroadcastChannel(url);
    } catch {
      // Firefox refuses it if all cookies are blocked.
      return fetch(url);
    }
    const file = await askOthers(channel, onProgress);
    const answer = { received: file?.size ?? 0, file };
    channel.onmessage = ({ data }) => {
      if ("ticket" in data) channel.postMessage(answer);
    };
    addEventListener("windtunnel:failed", () => channel.close());
    if (file) return new Response(file);
    const response = await fetch(url).catch((error) => {
      channel.close();
      throw error;
    });
    if (response.ok) collect(response.clone(), answer).catch(() => channel.close());
    else channel.close();
    return response;
  }

  // boot.js and article.js call this.
  Object.assign(globalThis, { windtunnelFetchShared });
})();
