// Keeps the published site for use without a network. xtask/offline.mjs bundles it with Workbox, and defines
// CORE and OPTIONAL: the files of this build, each with its URL, revision and integrity.
//
// A worker serves one build, and checks each file against its hash. The next build's worker installs beside
// it, completely or not at all, and takes over when a page is reloaded (updates.js) or the last one closes.

import { clientsClaim, copyResponse } from "workbox-core";
import { PrecacheController, PrecacheRoute } from "workbox-precaching";
import { registerRoute } from "workbox-routing";
import { CacheFirst } from "workbox-strategies";

const worker = /** @type {ServiceWorkerGlobalScope & typeof globalThis} */ (self);

const core = new PrecacheController();
core.precache(CORE);
// A page reads its options itself.
const coreRoute = new PrecacheRoute(core, { ignoreURLParametersMatching: [/./] });

/**
 * Returns whether a request is for a page, or from one of this build. A newer page must get newer files.
 * @param {import("workbox-core").RouteMatchCallbackOptions} options
 */
function isOurs(options) {
  const { mode, referrer } = options.request;
  if (mode === "navigate" || !referrer) return true;
  return Boolean(coreRoute.match({ ...options, request: new Request(referrer) }));
}

registerRoute((options) => isOurs(options) && coreRoute.match(options), coreRoute.handler);

// Optional files are kept once they are used, and over updates that do not change them.
const cacheName = `optional-${worker.registration.scope}`;
const optional = new Map(OPTIONAL.map((file) => [new URL(file.url, location.href).pathname, file]));
/** @param {Request} request One that the route below has matched. */
const fileOf = (request) => /** @type {BuiltFile} */ (optional.get(new URL(request.url).pathname));
/** @param {BuiltFile} file */
const keyOf = ({ url, revision }) => new URL(`${url}?revision=${revision}`, location.href).href;
/** @type {import("workbox-core").WorkboxPlugin} */
const ofThisBuild = {
  cacheKeyWillBeUsed: async ({ request }) => keyOf(fileOf(request)),
  requestWillFetch: async ({ request }) =>
    new Request(request.url, { integrity: fileOf(request).integrity, cache: "no-cache" }),
  // Some hosts redirect frame.html to frame, and a frame refuses a response that was redirected.
  fetchDidSucceed: async ({ response }) => (response.redirected ? copyResponse(response) : response),
  // A picture in a tab of its own has nothing to be mixed with.
  handlerDidError: async ({ request }) => (request.mode === "navigate" ? fetch(request) : undefined),
};
registerRoute(
  (options) => options.sameOrigin && isOurs(options) && optional.has(options.url.pathname),
  new CacheFirst({ cacheName, plugins: [ofThisBuild] }),
);

async function dropOldOptionalFiles() {
  const cache = await caches.open(cacheName);
  const current = new Set([...optional.values()].map(keyOf));
  for (const request of await cache.keys()) if (!current.has(request.url)) await cache.delete(request);
}

worker.addEventListener("activate", (event) => event.waitUntil(dropOldOptionalFiles()));
worker.addEventListener("message", ({ data }) => {
  if (data === "take over") worker.skipWaiting();
});
// So that the page of the first visit can go on without a network, too.
clientsClaim();
