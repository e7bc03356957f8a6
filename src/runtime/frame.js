// The script of frame.html, which starts a worker with an opaque origin under that page's policy.
//
// The page loads the frame without `sandbox`, because a service worker cannot serve a sandboxed one. The
// frame then puts a copy of itself into a sandboxed frame. Only a copy without an origin starts the worker.

"use strict";

/** Starts the worker. A classic one, because Chromium starts no module worker without an origin. */
function startWorker(script, ports) {
  const url = URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
  // Held, so that it is not collected.
  self.worker = new Worker(url);
  self.worker.postMessage(null, ports);
}

function passToSandboxedCopy(script, ports) {
  const copy = document.createElement("iframe");
  copy.sandbox = "allow-scripts";
  copy.srcdoc = document.documentElement.outerHTML;
  copy.onload = () => copy.contentWindow.postMessage(script, "*", ports);
  document.body.append(copy);
}

onmessage = ({ source, data, ports }) => {
  if (source !== parent) return;
  onmessage = null;
  if (origin === "null") startWorker(data, ports);
  else passToSandboxedCopy(data, ports);
};
