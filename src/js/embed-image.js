// The image of a figure in the element <wind-tunnel>. It takes the frame's place on paper, and covers it
// until the figure runs. It stays in the host's page: the frame never learns of it.

/** The width in pixels below which an image from Publish shows its layout for phones. */
const NARROW_WIDTH = 600;

// The caption and the button are where style/figure.css will put the live ones.
const COVER_STYLE = `
  .cover {
    position: absolute; inset: 0; display: grid; grid-template: minmax(0, 1fr) auto / minmax(0, 1fr);
    container-type: inline-size; font-size: clamp(14px, min(1em, 4.45vw), 18px);
    background: var(--ground, light-dark(#fff, #111930)); color: light-dark(#131b30, #e8eeff);
    line-height: round(1.35em, 1px); text-align: left
  }
  .cover img { width: 100%; height: 100%; object-fit: contain }
  .cover img[src*=".svg#"] { object-fit: fill }
  .cover div { min-height: 2lh; margin-block: 8px 46px }
  @container (width < 33em) { .cover div { min-height: 3lh } }
  .cover button {
    justify-self: start; height: 38px; padding: 0 1.6em; border: 1px solid transparent; border-radius: 8px;
    background: var(--accent, light-dark(#1562c9, #5aa9ff));
    color: var(--on-accent, light-dark(#fff, #060c18));
    font: inherit; font-size: max(14px, 0.85em); font-weight: 600; cursor: pointer
  }
  /* The frame shows its progress below the caption. */
  iframe ~ .cover { bottom: 84px }
  iframe ~ .cover div { margin-bottom: 0 }
  iframe ~ .cover button, .paper { display: none }`;
const PAPER_STYLE = `@media print {
  :host { height: auto !important; background: none !important }
  iframe, .cover { display: none }
  .paper { display: block; break-inside: avoid }
  .paper img { display: block; max-width: 100%; margin: 0 auto 0.5em }
}`;

/**
 * Returns whether white has more contrast with a computed colour than black has.
 * @param {string} color
 */
function isDark(color) {
  let channels = /^rgb\((.*)\)/.exec(color)?.[1].split(",").map(Number);
  if (!channels) {
    const pen = document.createElement("canvas").getContext("2d");
    if (pen) pen.fillStyle = color;
    pen?.fillRect(0, 0, 1, 1);
    channels = [...(pen?.getImageData(0, 0, 1, 1).data ?? [])];
  }
  const [red, green, blue] = channels.map((value) => ((value / 255 + 0.055) / 1.055) ** 2.4);
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue < 0.179;
}

/**
 * Returns the text between an element's tags, up to its link.
 * @param {Element} element
 */
function sentenceIn(element) {
  const range = new Range();
  range.selectNodeContents(element);
  const link = element.querySelector("a");
  if (link) range.setEndBefore(link);
  return range.toString().trim();
}

/**
 * Returns a box with an image and a caption.
 * @param {string} className
 * @param {Element} element The figure.
 */
function captioned(className, element) {
  const source = element.querySelector("img");
  const image = document.createElement("img");
  image.alt = source?.alt ?? element.getAttribute("title") ?? "";
  const caption = document.createElement("div");
  // A sentence that was not written for an image may be about a later moment.
  if (source) caption.append(sentenceIn(element));
  const box = Object.assign(document.createElement("div"), { className });
  box.append(image, caption);
  return { box, image };
}

/**
 * Lets a figure print as an image. If that cannot be loaded, the frame is printed.
 * @param {ShadowRoot} root
 * @param {CSSStyleSheet} sheet Gets the rules that this needs.
 * @param {string} address
 */
export function addPaper(root, sheet, address) {
  const { box, image } = captioned("paper", root.host);
  sheet.replaceSync(COVER_STYLE);
  // Not all browsers wait for an image that only printing asks for.
  image.fetchPriority = "low";
  image.onload = () => box.isConnected && sheet.replaceSync(COVER_STYLE + PAPER_STYLE);
  image.src = address;
  root.append(box);
}

/** The author's image on the screen, with its caption and the button Start. */
export class Cover {
  #box;
  #image;
  #light;
  #dark;
  #width = new ResizeObserver(() => this.#chooseImage());
  #isDark = false;

  /**
   * @param {ShadowRoot} root
   * @param {HTMLImageElement} source The image in the element.
   * @param {{ dark?: string, onStart(): void, onError(): void }} options A <picture> names `dark` itself.
   */
  constructor(root, source, { dark, onStart, onError }) {
    const { box, image } = captioned("cover", root.host);
    this.#box = box;
    this.#image = image;
    this.#light = source.src;
    const named = source.parentElement?.querySelector("source[media*=dark]")?.getAttribute("srcset");
    this.#dark = named?.trim().split(/,?\s/)[0] || dark || source.src;
    image.onerror = onError;
    const button = Object.assign(document.createElement("button"), { type: "button", onclick: onStart });
    button.append("Start");
    // A page may have many of these buttons.
    button.ariaLabel = image.alt ? `Start: ${image.alt}` : null;
    box.append(button);
    root.append(box);
    this.#width.observe(box);
  }

  /**
   * Takes the colours that the figure will have. A <picture> alone would follow the system, not the page.
   * @param {{ background: string, accent: string }} colors
   * @param {string} theme
   */
  setColors({ background, accent }, theme) {
    const { style } = this.#box;
    this.#isDark = background ? isDark(background) : theme === "dark";
    style.colorScheme = this.#isDark ? "dark" : "light";
    style.setProperty("--ground", background || "initial");
    style.setProperty("--accent", accent || "initial");
    style.setProperty("--on-accent", accent ? (isDark(accent) ? "#fff" : "#000") : "initial");
    this.#chooseImage();
  }

  remove() {
    this.#width.disconnect();
    this.#image.onerror = null;
    this.#box.remove();
  }

  /** Chooses the file, and in it the layout. Any other image ignores the fragment. */
  #chooseImage() {
    const layout = this.#box.clientWidth < NARROW_WIDTH ? "narrow" : "wide";
    const address = `${this.#isDark ? this.#dark : this.#light}#${layout}`;
    if (this.#image.getAttribute("src") !== address) this.#image.src = address;
  }
}
