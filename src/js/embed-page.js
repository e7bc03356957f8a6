// What the element <wind-tunnel> reads from the page around it: theme, colours, font and its place.

/** The switches of MkDocs Material; Docusaurus and Sphinx; Bootstrap; mdBook, VitePress and others. */
const SWITCHES = {
  dark: `[data-md-color-scheme=slate], [data-theme=dark], [data-bs-theme=dark],
    html:is(.coal, .navy, .ayu, .dark), body.dark`,
  light: `[data-md-color-scheme=default], [data-theme=light], [data-bs-theme=light],
    html:is(.light, .rust), body.light, html:not(.dark) .VPContent`,
};

/**
 * Returns an element and all those around it, also beyond shadow roots.
 * @param {Element} element
 * @returns {Element[]}
 */
export function selfAndAncestors(element) {
  const { parentElement, parentNode } = element;
  const parent = parentNode instanceof ShadowRoot ? parentNode.host : parentElement;
  return parent ? [element, ...selfAndAncestors(parent)] : [element];
}

/**
 * Returns the theme of the page around an element: by its switch, its color-scheme, or the system's.
 * @param {Element} element
 */
export function themeAround(element) {
  const switched = selfAndAncestors(element).find((one) =>
    one.matches(`${SWITCHES.dark}, ${SWITCHES.light}`),
  );
  if (switched) return switched.matches(SWITCHES.dark) ? "dark" : "light";
  const declared =
    getComputedStyle(element).colorScheme.replace("normal", "") ||
    (document.querySelector("meta[name=color-scheme]")?.getAttribute("content") ?? "");
  const schemes = ["dark", "light"].filter((scheme) => declared.includes(scheme));
  if (schemes.length === 1) return schemes[0];
  return matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
}

/**
 * Returns the colours of a figure. Unless it has a background or a theme, it takes the page's background.
 * @param {Element} element
 */
export function colorsOf(element) {
  const { accentColor, columnRuleColor: canvas, backgroundColor: own } = getComputedStyle(element);
  const layers = element.matches("[theme=light], [theme=dark]")
    ? [own]
    : [...selfAndAncestors(element).map((one) => getComputedStyle(one).backgroundColor), canvas];
  // A computed colour has an alpha value only if it is not opaque.
  const background = layers.find((color) => !/^rgba|\//.test(color)) ?? "";
  return { background, accent: accentColor === "auto" ? "" : accentColor };
}

/**
 * Returns the size and the families of the text around an element, as the CSS property `font` has them.
 * @param {Element} element
 */
export function fontOf(element) {
  const { fontSize, fontFamily } = getComputedStyle(element);
  return `${fontSize} ${fontFamily}`;
}

/**
 * Returns whether an element is on the current slide of a deck. A page that scrolls is no deck.
 * @param {Element} element
 */
export function isOnCurrentSlide(element) {
  const { scrollHeight } = document.scrollingElement ?? document.documentElement;
  const isHidden = selfAndAncestors(element).some((one) => one.matches("[hidden], [aria-hidden=true]"));
  if (scrollHeight > innerHeight + 1 || isHidden) return false;
  // In reveal.js, the current slide may still be on its way in.
  if (element.closest(".reveal section")) return element.closest("section")?.matches(".present") === true;
  const { x, y, width, height } = element.getBoundingClientRect();
  const root = /** @type {Document | ShadowRoot} */ (element.getRootNode());
  return root.elementsFromPoint(x + width / 2, y + height / 2).includes(element);
}

/**
 * Returns a name that tells an element from all others in this tab, and is the same after a reload.
 * @param {Element} element
 */
export function nameOf(element) {
  // Some sites have their page's path in the fragment.
  const route = /^#!?\/[^?#]*/.exec(location.hash)?.[0] ?? "";
  const root = /** @type {ParentNode} */ (element.getRootNode());
  const place = [...root.querySelectorAll(element.localName)].indexOf(element);
  return `${location.pathname}${location.search}${route} ${element.id || place}`;
}
