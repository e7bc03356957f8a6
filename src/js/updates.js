// Keeps a published site for offline use, and brings an open page to its next version.
//
// The service worker of a new version installs beside the old one, and waits. The page then offers to reload.
// A reload lets the new worker take over before the engine starts, so that all files are of one version. The
// user's work is kept as in any other reload.

(() => {
  /** The milliseconds between two looks for a new version. */
  const CHECK_INTERVAL = 5 * 60_000;
  /** The milliseconds for which a reload waits to hear of a new version, and for its files. */
  const CHECK_TIMEOUT = 1_500;
  const INSTALL_TIMEOUT = 30_000;

  const root = document.documentElement;
  const { worker, build, reload } = document.getElementById("engine")?.dataset ?? {};
  // Only published builds name a worker. A sandboxed page may not even ask for one.
  if (!worker || reload?.startsWith("/") || "package" in root.dataset || origin === "null") return;
  /** @type {ServiceWorkerContainer | undefined} None over plain HTTP. */
  const workers = navigator.serviceWorker;
  const isOwnPage = top === self && !("embed" in root.dataset);

  /** @type {(promise: Promise<unknown>, milliseconds: number) => Promise<unknown>} */
  const atMost = (promise, milliseconds) =>
    Promise.race([promise.catch(() => {}), new Promise((done) => setTimeout(done, milliseconds))]);

  /** @type {(target: EventTarget, type: string) => Promise<Event>} */
  const nextEvent = (target, type) =>
    new Promise((done) => target.addEventListener(type, done, { once: true }));

  function offerReload() {
    if (!isOwnPage || document.getElementById("update")) return;
    const notice = Object.assign(document.createElement("div"), {
      id: "update",
      className: "notice notice--offer",
    });
    notice.setAttribute("role", "alert");
    /** @type {(textContent: string, className: string, onclick: () => void) => HTMLElement} */
    const button = (textContent, className, onclick) =>
      Object.assign(document.createElement("button"), { textContent, className, onclick });
    notice.append(
      "There is a new version of Windtunnel.",
      button("Reload", "btn pri", () => location.reload()),
      button("Later", "btn ghost", () => notice.toggleAttribute("hidden", true)),
    );
    document.body.append(notice);
  }

  /** Notes that further files would be of another version, so that the engine loads none. */
  function markOutdated() {
    root.dataset.outdated = "";
    offerReload();
  }

  /** Looks for a new version, and offers it once a reload would bring all of it. */
  async function check() {
    const registration = workers?.controller && (await workers.getRegistration());
    if (registration) {
      if (!registration.waiting) await registration.update();
      if (registration.installing) await nextEvent(registration.installing, "statechange");
      if (registration.waiting) offerReload();
      return;
    }
    const latest = await (await fetch("build.txt", { cache: "no-store" })).text();
    // A host may answer with a page of its own, such as a login.
    if (/^[0-9a-f]+$/.test(latest) && latest !== build) markOutdated();
  }

  /** In a page that is being reloaded, lets a new version take over. */
  async function takeUpdate() {
    const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (
      performance.getEntriesByType("navigation")
    );
    if (navigation?.type !== "reload" || !workers?.controller) return;
    const registration = await workers.getRegistration();
    if (!registration) return;
    await atMost(registration.update(), CHECK_TIMEOUT);
    if (registration.installing)
      await atMost(nextEvent(registration.installing, "statechange"), INSTALL_TIMEOUT);
    if (!registration.waiting) return;
    registration.waiting.postMessage("take over");
    // The page loads again when that has happened.
    await atMost(nextEvent(window, "pagehide"), INSTALL_TIMEOUT);
  }

  let hasController = Boolean(workers?.controller);
  workers?.addEventListener("controllerchange", () => {
    // The first worker of a page is of the page's own version.
    if (!hasController) hasController = true;
    else if ("started" in root.dataset) markOutdated();
    else location.reload();
  });

  const register = () =>
    workers?.register(worker).catch((error) => console.info("Not cached for offline use:", error));

  // An article runs the simulator only in its figures.
  addEventListener("windtunnel-ready", (event) => {
    if (isOwnPage && event instanceof CustomEvent && event.detail.started) register();
  });

  addEventListener("windtunnel:started", () => {
    if (!isOwnPage) return;
    register();
    const checkIfVisible = () => {
      // Without a network, the page stays as it is.
      if (!document.hidden && navigator.onLine) check().catch(() => {});
    };
    if (hasController) checkIfVisible();
    setInterval(checkIfVisible, CHECK_INTERVAL);
    document.addEventListener("visibilitychange", checkIfVisible);
  });

  // boot.js waits for this.
  Object.assign(globalThis, { windtunnelUpToDate: takeUpdate().catch(() => {}) });
})();
