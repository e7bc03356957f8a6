// What is below the figures of an article, which crates/site/src/article_figure.rs writes: shows the code in
// the reader's language, makes the HTML of an embed ready to copy, and veils each answer at first. It also
// lets the focus follow a screen reader out of a figure, switches the theme, and downloads the engine while
// the reader is still reading.

(() => {
  /** The key under which the whole site keeps the choice, as in src/state/language.rs. */
  const LANGUAGE_KEY = "windtunnel.v2.language";
  /** The key of the theme, and its values in the order of the button, as in src/browser/theme.rs. */
  const THEME_KEY = "windtunnel.v2.theme";
  const THEMES = ["auto", "dark", "light"];
  /** The milliseconds for which a button says how it went. */
  const FEEDBACK_MS = 2000;
  /** The milliseconds for which a reader can watch the effect of a press before the answer appears. */
  const WATCH_MS = 5000;
  /** The part of a figure that is still in view when the reader has moved on. */
  const PASSED_RATIO = 0.6;

  /** @param {Element} figure Its frame is of our own origin, unless the article itself is in a sandbox. */
  const frameOf = (figure) => figure.querySelector("wind-tunnel")?.shadowRoot?.querySelector("iframe");

  /** True if the figures are only images: see style/old-browser.css. */
  const isTooOld = getComputedStyle(document.documentElement).getPropertyValue("--is-too-old") !== "";

  const menus = [...document.querySelectorAll("select")];

  /** @param {string | null} language */
  function showLanguage(language) {
    if (![...(menus[0]?.options ?? [])].some((option) => option.value === language)) return;
    for (const menu of menus) menu.value = String(language);
    for (const listing of document.querySelectorAll("[data-language]")) {
      listing.toggleAttribute("hidden", listing.getAttribute("data-language") !== language);
    }
  }

  /** @type {(key: string, value: string) => void} */
  function keep(key, value) {
    try {
      localStorage.setItem(key, value);
    } catch {
      // Without storage, the choice lasts as long as this page.
    }
  }

  /** @param {HTMLSelectElement} menu */
  function chooseLanguage(menu) {
    showLanguage(menu.value);
    keep(LANGUAGE_KEY, menu.value);
  }

  /** @param {HTMLElement} button */
  function switchThemeWith(button) {
    const { dataset } = document.documentElement;
    const showName = () =>
      (button.ariaLabel = button.title = `Theme: ${dataset.theme ?? "auto"}. Change it.`);
    showName();
    button.addEventListener("click", () => {
      const theme = THEMES[(THEMES.indexOf(dataset.theme ?? "auto") + 1) % THEMES.length];
      if (theme === "auto") delete dataset.theme;
      else dataset.theme = theme;
      keep(THEME_KEY, theme);
      showName();
    });
  }

  /** @param {Element} figure Starts its engine while it is in view, so that it can explain its picture. */
  function prepareInView(figure) {
    let isInView = false;
    const prepare = () => {
      if (isInView) frameOf(figure)?.contentWindow?.dispatchEvent(new Event("windtunnel:prepare"));
    };
    new IntersectionObserver((entries) => {
      isInView = entries.some((entry) => entry.isIntersecting);
      prepare();
    }).observe(figure);
    figure.addEventListener("windtunnel-ready", prepare);
  }

  /** Downloads the engine for all figures, unless the reader saves data. */
  async function downloadEngine() {
    const engine = /** @type {HTMLMetaElement} */ (document.getElementById("engine"));
    /** See shared-download.js. An article in a sandbox lacks it. */
    const fetchShared = Reflect.get(globalThis, "windtunnelFetchShared");
    const savesData = Reflect.get(navigator, "connection")?.saveData;
    if (!fetchShared || savesData || matchMedia("(prefers-reduced-data: reduce)").matches) return;
    try {
      const files = [
        fetchShared(new URL(engine.content, location.href).href, () => {}),
        fetch(`${engine.dataset.js}`),
      ];
      const responses = await Promise.all(files);
      await Promise.all(responses.map((response) => response.blob()));
      if (!responses.every((response) => response.ok)) return;
    } catch {
      // A figure tries again when it is pressed, and then says what is wrong.
      return;
    }
    for (const figure of document.querySelectorAll("figure")) prepareInView(figure);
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
      if (!target.closest(event.type === "click" ? "[data-control] button" : "[data-control]")) return;
      missingUses -= 1;
      revealSoon();
    };
    figure.addEventListener("windtunnel-ready", (event) => {
      isRunning = event instanceof CustomEvent && event.detail.started;
      revealSoon();
      // Capturing comes before the press, which takes the label of a switch out of the document.
      for (const type of ["click", "change"])
        frameOf(figure)?.contentDocument?.addEventListener(type, onUse, { capture: true });
    });
  }

  for (const answer of document.querySelectorAll("figure + p")) {
    if (answer.previousElementSibling && !isTooOld) veil(answer.previousElementSibling, answer);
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

  const themeButton = document.getElementById("theme");
  if (themeButton) switchThemeWith(themeButton);
  if (!isTooOld) addEventListener("load", downloadEngine);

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
