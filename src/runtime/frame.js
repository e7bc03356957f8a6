// The script of frame.html, which starts a worker with an opaque origin under that page's policy.
//
// The page loads the frame without `sandbox`, because a service worker cannot serve a sandboxed one. The
// frame then puts a copy of itself into a sandboxed frame. Only a copy without an origin starts the worker.

"use strict";

/** @type {Worker} Held, so that it is not collected. */
let worker;

/**
 * Starts the worker. A classic one, because Chromium starts no module worker without an origin.
 * @param {Blob} script
 * @param {MessagePort[]} ports
 */
function startWorker(script, ports) {
  const url = URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
  worker = new Worker(url);
  worker.postMessage(null, ports);
}

/**
 * @param {Blob} script
 * @param {MessagePort[]} ports
 */
function passToSandboxedCopy(script, ports) {
  const copy = document.createElement("iframe");
  copy.sandbox = "allow-scripts";
  copy.srcdoc = document.documentElement.outerHTML;
  copy.onload = () => {
    // Its result must not be returned. After such a tail call, WebKit no longer knows which window has sent.
    copy.contentWindow?.postMessage(script, "*", ports);
  };
  document.body.append(copy);
}

self.onmessage = ({ source, origin: sender, data, ports }) => {
  if (source !== parent || (origin !== "null" && sender !== origin)) return;
  self.onmessage = null;
  if (origin === "null") startWorker(data, [...ports]);
  else passToSandboxedCopy(data, [...ports]);
};
