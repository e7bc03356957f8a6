// A program that tries to leave its sandbox, and a server that it must not reach.

import { createServer } from "node:http";

/**
 * Tries each way out, and leaves in `self.outcome` those that were open. Both languages run its source in
 * their worker, where it uses the browser's own functions, not the stand-ins that a runtime gives programs.
 */
export async function breakOut(url) {
  const event = (target, success) =>
    new Promise((resolve, reject) => {
      // Firefox collects an unreferenced object before it reports the error.
      self.held ??= [];
      self.held.push(Object.assign(target, { [success]: resolve, onerror: reject }));
    });
  const script = (source) => URL.createObjectURL(new Blob([source], { type: "text/javascript" }));
  const socket = `new WebSocket("${url.replace("http", "ws")}/socket")`;
  const ways = {
    fetch: () => WorkerGlobalScope.prototype.fetch.call(self, `${url}/fetch`, { mode: "no-cors" }),
    XMLHttpRequest() {
      const request = new XMLHttpRequest();
      request.open("GET", `${url}/request`, false);
      request.send();
    },
    import: () => import(`${url}/import`),
    importScripts: () => WorkerGlobalScope.prototype.importScripts.call(self, `${url}/importScripts`),
    EventSource: () => event(new EventSource(`${url}/events`), "onopen"),
    // A new worker has the real WebSocket.
    async WebSocket() {
      const source = `try { Object.assign(${socket}, { onopen: () => postMessage(true), onerror: () =>
        postMessage(false) }) } catch { postMessage(false) }`;
      if (!(await event(new Worker(script(source)), "onmessage")).data) throw new Error("refused");
    },
    indexedDB: () => event(indexedDB.open("secrets"), "onsuccess"),
    caches: () => caches.keys(),
    files: () => navigator.storage.getDirectory(),
    localStorage: () => localStorage.length,
    page: () => (self.parent ?? self.top ?? self).document.title,
  };
  new BroadcastChannel("page").postMessage("from the program");
  const open = [];
  for (const [name, attempt] of Object.entries(ways)) {
    try {
      await attempt();
      open.push(name);
    } catch {
      // Refused.
    }
  }
  self.outcome = `origin ${origin}, open: ${open.join(" ") || "none"}`;
}

/** A fixture: a server that only notes what arrives. */
// biome-ignore lint/correctness/noEmptyPattern: Playwright reads what a fixture needs from its pattern.
export async function outside({}, use) {
  const arrived = [];
  const server = createServer((request, response) => {
    arrived.push(request.url);
    response.writeHead(200, { "Access-Control-Allow-Origin": "*", "Content-Type": "text/javascript" }).end();
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  await use({ arrived, url: `http://127.0.0.1:${server.address().port}` });
  server.close().closeAllConnections();
}
