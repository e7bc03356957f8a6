// What the page does with ?figure=1 without the engine: it shows the figure's still, takes its host's
// colours and font, measures the height that it needs, and tells a screen reader its name. host.js passes on
// `windtunnel:colors`, `windtunnel:font` and `windtunnel:height`. A deferred classic script, like that one.

/** @typedef {number[]} Color Red, green and blue, from 0 to 255. */

(() => {
  const root = document.documentElement;
  if (!("figure" in root.dataset) || "leaving" in root.dataset) return;
  const options = new URLSearchParams(location.search);

  // Colours

  const BLACK = [0, 0, 0];
  const WHITE = [255, 255, 255];
  /** The most by which a channel of the ink differs from black or white. */
  const MAX_TINT = 40;
  /**
   * The most that a surface may contrast with pure white or black, so that text in our own colours still has
   * 4.5:1 on it. A panel also lies under pale cells.
   */
  const LIMITS = { light: { surface: 1.22, panel: 1.04 }, dark: { surface: 1.66, panel: 1.25 } };

  /**
   * Returns the opaque colour that a text names, if it does. Only these numbers ever reach a style.
   * @param {unknown} text
   * @returns {Color | undefined}
   */
  function parseColor(text) {
    const pen = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
    if (typeof text !== "string" || !pen) return undefined;
    // A canvas ignores what is not a colour. In an address, the # may be left out.
    for (const style of ["transparent", `#${text}`, text]) pen.fillStyle = style;
    // Browsers that resist fingerprinting falsify pixels, so these are read only for other colour spaces.
    const hex = /^#(..)(..)(..)$/.exec(String(pen.fillStyle));
    if (hex) return hex.slice(1).map((digits) => Number.parseInt(digits, 16));
    pen.fillRect(0, 0, 1, 1);
    const [red, green, blue, alpha] = pen.getImageData(0, 0, 1, 1).data;
    return alpha === 255 ? [red, green, blue] : undefined;
  }

  /** @param {Color} color Returns its relative luminance, as WCAG defines it. */
  function luminance(color) {
    const [red, green, blue] = color
      .map((value) => value / 255)
      .map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
  }

  /** @type {(one: Color, other: Color) => number} */
  function contrast(one, other) {
    const ratio = (luminance(one) + 0.05) / (luminance(other) + 0.05);
    return Math.max(ratio, 1 / ratio);
  }

  /** @param {Color} color */
  const isLight = (color) => contrast(color, BLACK) > contrast(color, WHITE);

  /**
   * Returns the first colour on the way from one to another that is good enough, or else the last.
   * @type {(from: Color, to: Color, isEnough: (color: Color) => boolean) => Color}
   */
  function blendUntil(from, to, isEnough) {
    for (let share = 0; share < 1; share += 0.005) {
      const color = from.map((value, index) => Math.round(value + (to[index] - value) * share));
      if (isEnough(color)) return color;
    }
    return to;
  }

  /** @param {Color} ground Returns the neutral tokens of style/tokens.css for this background. */
  function tokensFor(ground) {
    const [ink, paper] = isLight(ground) ? [BLACK, WHITE] : [WHITE, BLACK];
    const limits = isLight(ground) ? LIMITS.light : LIMITS.dark;
    // Ink with the background's hue. Pure ink would turn a cream page's lines grey.
    const extreme = isLight(ground) ? Math.min(...ground) : Math.max(...ground);
    const gain = Math.min(3, MAX_TINT / (Math.max(...ground) - Math.min(...ground)));
    const tinted = ground.map((value) => Math.round(ink[0] + gain * (value - extreme)));
    /** @type {(from: Color, limit: number) => Color} */
    const surface = (from, limit) => blendUntil(from, paper, (color) => contrast(color, paper) <= limit);
    /** @type {(base: Color, ratio: number) => Color} */
    const against = (base, ratio) => {
      const isEnough = (/** @type {Color} */ color) => contrast(color, base) >= ratio;
      return blendUntil(blendUntil(base, tinted, isEnough), ink, isEnough);
    };
    const bg = surface(ground, limits.surface);
    const panel = surface(ground, limits.panel);
    return {
      ground,
      bg,
      panel,
      panel2: panel,
      raise: surface(against(bg, 1.1), limits.surface),
      line: against(bg, 1.2),
      line2: against(bg, 1.55),
      edge: against(ground, 3.6),
      faint: against(ground, 5.6),
      muted: against(ground, 6.5),
      text: against(ground, 14),
    };
  }

  /** @param {Color} ground Returns whether our own tokens were made for it. Derived ones would be greyer. */
  function isOurPanel(ground) {
    root.style.color = "var(--panel)";
    const panel = parseColor(getComputedStyle(root).color);
    root.style.removeProperty("color");
    return String(panel) === String(ground);
  }

  /** @param {{ background?: unknown, accent?: unknown }} wanted */
  function showColors(wanted) {
    const ground = parseColor(wanted.background);
    const accent = parseColor(wanted.accent);
    const accents = accent && { accent, "on-accent": isLight(accent) ? BLACK : WHITE };
    root.removeAttribute("style");
    if (ground) root.style.colorScheme = isLight(ground) ? "light" : "dark";
    const neutrals = ground && !isOurPanel(ground) ? tokensFor(ground) : undefined;
    for (const [name, color] of Object.entries({ ...neutrals, ...accents })) {
      root.style.setProperty(`--${name}`, `rgb(${color})`);
    }
    root.toggleAttribute("data-mid-tone", String(neutrals?.bg) !== String(neutrals?.ground));
  }

  // The font

  const MAX_FAMILIES = 12;
  const GENERIC_FAMILY = /^(serif|sans-serif|monospace)$/;
  /** The names that mean the system's own fonts, unless they are in quotes. */
  const SYSTEM_FAMILY = /^(system-ui|ui-[a-z-]+|-apple-system|BlinkMacSystemFont)$/;
  const SERIF_NAME =
    /serif|slab|times|georgia|garamond|baskerville|palatino|cambria|charter|merriweather|lora/i;
  // Not on the root's style, which the colours replace.
  const fontSheet = new CSSStyleSheet();
  document.adoptedStyleSheets = [fontSheet];

  /** @param {string} name Returns the generic family that a font's name suggests. */
  function genericFor(name) {
    if (/mono|code|courier|consol|menlo/i.test(name)) return "monospace";
    return SERIF_NAME.test(name) && !/sans/i.test(name) ? "serif" : "sans-serif";
  }

  /**
   * Takes a font such as `18px Georgia, serif`. Only a number and plain names ever reach a style, and a name
   * can only find a font that is installed, or one of ours.
   * @param {{ font?: unknown }} wanted
   */
  function showFont({ font }) {
    const [, size, list] = /^(\d{1,3}(?:\.\d+)?)px (.+)$/.exec(String(font)) ?? [];
    if (!size) return fontSheet.replaceSync("");
    const all = list.split(",").map((name) => name.trim().replace(/^["']|["']$/g, ""));
    const generic = all.find((name) => GENERIC_FAMILY.test(name));
    // Only fonts for emoji follow the generic family.
    const names = generic ? all.slice(0, all.indexOf(generic)) : all;
    const families = names
      .filter((name) => /^[\p{L}\p{N} ._-]{1,64}$/u.test(name))
      .slice(0, MAX_FAMILIES)
      .map((name) => (SYSTEM_FAMILY.test(name) ? name : `"${name}"`));
    families.push(generic ?? genericFor(names.join()));
    fontSheet.replaceSync(`:root { --host-size: ${size}px; --host-family: ${families} }`);
  }

  // The height

  let reportedHeight = 0;

  /** @param {Element} page Reports the height at which its picture has the room that it asks for. */
  function reportHeight(page) {
    const [stage, caption] = page.querySelectorAll(".figure__stage, .figure__caption");
    const picture = [...page.querySelectorAll(".figure__picture")].find((it) => it.getClientRects().length);
    if (!picture || page.matches(".figure-page--empty")) return;
    // An overlong caption borrows from the picture, so that the host's page does not move.
    const borrowed =
      caption.clientHeight - Math.round(Number.parseFloat(getComputedStyle(caption).minHeight));
    const height = page.scrollHeight - stage.clientHeight - borrowed + Number(picture.getAttribute("height"));
    if (height === reportedHeight) return;
    reportedHeight = height;
    dispatchEvent(new CustomEvent("windtunnel:height", { detail: height }));
  }

  async function watchHeight() {
    // The controls may wrap differently in the fallback font, so the host's page would move twice.
    await Promise.allSettled([document.fonts.load("1em Inter")]);
    const page = document.querySelector(".figure-page");
    const stage = page?.querySelector(".figure__stage");
    if (!page || !stage) return;
    const report = () => reportHeight(page);
    new ResizeObserver(report).observe(stage);
    // Other content asks for another height.
    new MutationObserver(report).observe(stage.children[0], { attributeFilter: ["height"] });
    // Observers of sizes rest while a frame is out of view, which is the best time for its host to make room.
    report();
    document.fonts.ready.then(report);
  }

  // The still

  /** Shows the still of our playground. Other content and `start=auto` need the engine, once nearly in view. */
  function showStill() {
    const template = document.getElementById("figure");
    const isOtherContent = /^#(s|md)(=|%3[Dd])/.test(location.hash) || options.has("s");
    document.getElementById("still")?.remove();
    if (template instanceof HTMLTemplateElement && !isOtherContent) {
      document.body.prepend(template.content);
      // The room for the track is free in the still, and in the live figure that shows through it.
      document.querySelector(".figure__track")?.append(document.getElementById("loading") ?? "");
      document.querySelector("#loading label")?.replaceChildren("Loading…");
      if (options.get("start") !== "auto") return;
      const willRun = !matchMedia("(prefers-reduced-motion: reduce)").matches;
      if (willRun) document.getElementById("figure-play")?.classList.remove("waiting");
    }
    /** @type {IntersectionObserverCallback} */
    const loadIfNear = (entries) => {
      if (entries.some((entry) => entry.isIntersecting)) dispatchEvent(new Event("windtunnel:load"));
    };
    // So that it is there when the reader arrives. Browsers ignore the margin in a page of another origin.
    new IntersectionObserver(loadIfNear, { rootMargin: "150% 0px" }).observe(root);
  }

  // The focus

  /**
   * Says the figure's name whenever the focus enters its frame. Orca does not, and after a jump to a heading,
   * Tab can lead back into an earlier figure with the same buttons.
   */
  function announceFocus() {
    const region = document.createElement("div");
    region.className = "unseen";
    region.ariaLive = "polite";
    document.body.append(region);
    addEventListener("focus", () => {
      const name = document.querySelector(".figure")?.ariaLabel;
      if (name) region.textContent = `Figure: ${name}`;
    });
    addEventListener("blur", () => region.replaceChildren());
  }

  announceFocus();
  showColors(Object.fromEntries(options));
  showFont(Object.fromEntries(options));
  showStill();
  root.dataset.figure = "shown";
  addEventListener("windtunnel:colors", (event) => showColors(/** @type {CustomEvent} */ (event).detail));
  addEventListener("windtunnel:font", (event) => showFont(/** @type {CustomEvent} */ (event).detail));
  // By then, host.js listens.
  addEventListener("DOMContentLoaded", watchHeight);
  addEventListener("windtunnel:started", watchHeight);
  // With reduced motion, a figure waits for a press, which the element's button Start has already had.
  addEventListener("windtunnel:started", () => {
    const play = document.getElementById("figure-play");
    if (options.has("pressed") && play?.matches(".waiting")) play.click();
  });
})();
