// What is below the figures of an article, which crates/site/src/article_figure.rs writes: shows the code in
// the reader's language, makes the HTML of an embed ready to copy, and veils each answer at first. It also
// lets the focus follow a screen reader out of a figure.

(() => {
  /** The key under which the whole site keeps the choice, as in src/state/language.rs. */
  const LANGUAGE_KEY = "windtunnel.v2.language";
  /** The milliseconds for which a button says how it went. */
  const FEEDBACK_MS = 2000;
  /** The milliseconds for which a reader can watch the effect of a press before the answer appears. */
  const WATCH_MS = 5000;
  /** The part of a figure that is still in view when the reader has moved on. */
  const PASSED_RATIO = 0.6;

  const menus = [...document.querySelectorAll("select")];

  /** @param {string | null} language */
  function showLanguage(language) {
    if (![...(menus[0]?.options ?? [])].some((option) => option.value === language)) return;
    for (const menu of menus) menu.value = String(language);
    for (const listing of document.querySelectorAll("[data-language]")) {
      listing.toggleAttribute("hidden", listing.getAttribute("data-language") !== language);
    }
  }

  /** @param {HTMLSelectElement} menu */
  function chooseLanguage(menu) {
    showLanguage(menu.value);
    try {
      localStorage.setItem(LANGUAGE_KEY, menu.value);
    } catch {
      // Without storage, the choice lasts as long as this page.
    }
  }

  /**
   * Copies a listing. Where the browser forbids that, selects it for the reader to copy.
   * @param {Element} listing
   */
  async function copy(listing) {
    try {
      await navigator.clipboard.writeText(listing.textContent ?? "");
      return "Copied";
    } catch {
      getSelection()?.selectAllChildren(listing);
      return "Selected for you to copy";
    }
  }

  /**
   * Veils the paragraph below a figure until the reader has followed its instruction, scrolled past it, or
   * asked for the answer. Only its look changes, so screen readers, search and print are not affected.
   * @param {Element} figure
   * @param {Element} answer
   */
  function veil(figure, answer) {
    const reveal = () => answer.classList.remove("veiled");
    answer.classList.add("veiled");
    for (const type of ["click", "focusin"]) answer.addEventListener(type, reveal);
    /** @type {IntersectionObserverCallback} */
    const revealIfPassed = (entries) => {
      if (entries.some((it) => it.boundingClientRect.top < 0 && it.intersectionRatio < PASSED_RATIO))
        reveal();
    };
    new IntersectionObserver(revealIfPassed, { threshold: [0, PASSED_RATIO] }).observe(figure);
    let missingUses = Number(figure.getAttribute("data-presses"));
    let isRunning = false;
    const revealSoon = () => isRunning && missingUses <= 0 && setTimeout(reveal, WATCH_MS);
    /** @param {Event} event */
    const onUse = (event) => {
      const target = /** @type {Element} */ (event.target);
      if (event.type === "click" && !target.closest("button")) return;
      missingUses -= 1;
      revealSoon();
    };
    figure.addEventListener("windtunnel-ready", (event) => {
      isRunning = event instanceof CustomEvent && event.detail.started;
      revealSoon();
      // The frame is of our own origin, unless the article itself is in a sandbox.
      const frame = figure.querySelector("wind-tunnel")?.shadowRoot?.querySelector("iframe");
      for (const type of ["click", "change"]) frame?.contentDocument?.addEventListener(type, onUse);
    });
  }

  for (const answer of document.querySelectorAll("figure + p")) {
    if (answer.previousElementSibling) veil(answer.previousElementSibling, answer);
  }

  // A screen reader's jump to a heading moves only the caret. If the focus stayed in a figure's frame, Tab
  // would continue there, among buttons with the same names as those of the next figure.
  document.addEventListener("selectionchange", () => {
    const { activeElement } = document;
    const caret = getSelection()?.focusNode;
    if (!(activeElement instanceof HTMLElement && activeElement.matches("wind-tunnel"))) return;
    if (caret && !activeElement.closest("figure")?.contains(caret)) activeElement.blur();
  });

  try {
    showLanguage(localStorage.getItem(LANGUAGE_KEY));
  } catch {
    // A sandboxed page has no storage.
  }
  for (const menu of menus) menu.addEventListener("change", () => chooseLanguage(menu));

  const site = new URL(".", location.href).href;
  for (const html of document.querySelectorAll("[data-site]")) {
    html.textContent = html.textContent.replaceAll(html.getAttribute("data-site") ?? "", () => site);
  }

  for (const button of document.querySelectorAll("[data-copy]")) {
    const label = button.textContent;
    const listing = button.parentElement?.nextElementSibling;
    if (!listing) continue;
    button.addEventListener("click", async () => {
      button.textContent = await copy(listing);
      setTimeout(() => button.replaceChildren(label), FEEDBACK_MS);
    });
  }
})();
