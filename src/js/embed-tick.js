// The line below a lesson in the element <wind-tunnel> that says that it is completed, also on later visits.

import { nameOf } from "./embed-page.js";

/**
 * Uses the page's local storage. A sandboxed page has none, and a full one throws.
 * @param {(storage: Storage) => unknown} use
 */
function withStorage(use) {
  try {
    return use(localStorage);
  } catch {
    return undefined;
  }
}

/**
 * Returns the key of an element's tick. A lesson with a name or an address has the same one on all pages.
 * @param {Element} element
 */
function tickKey(element) {
  const src = element.getAttribute("src");
  const named = ["lesson", "challenge", "link"].map((name) => element.getAttribute(name)).find(Boolean);
  const lesson = src === null ? (named ?? nameOf(element)) : new URL(src, document.baseURI);
  return `windtunnel.v2.completed ${lesson}`;
}

/** The line for the tick. */
export class Tick {
  #line = document.createElement("div");
  #key;

  /** @param {ShadowRoot} root */
  constructor(root) {
    this.#key = tickKey(root.host);
    this.#line.setAttribute("role", "status");
    root.append(this.#line);
    const kept = withStorage((storage) => storage.getItem(this.#key));
    if (kept) this.show(kept === "helped");
  }

  /** @param {boolean} wasHelped True if a task was skipped, or done with a look at its solution. */
  show(wasHelped) {
    this.#line.textContent = `\u2713 Lesson completed${wasHelped ? ", with help" : ""}`;
    withStorage((storage) => storage.setItem(this.#key, wasHelped ? "helped" : "yes"));
  }
}
