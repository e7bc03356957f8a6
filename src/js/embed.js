// The element <wind-tunnel>, for course pages: a frame with a figure, playground or lesson that sets its
// own height, follows the page's colours and fires DOM events. embed.d.ts describes it.
// It loads as a classic script or as a module, and needs nothing inline, so it suits a strict policy.
// The build joins it with its imports (xtask/src/hook/element.rs).

/** @import { Content, Direction, Report, Theme, WindTunnelElement } from "./embed.js" */

import { contentOf, hasLostQuery } from "./embed-address.js";
import { addPaper, Cover } from "./embed-image.js";
import { colorsOf, fontOf, isOnCurrentSlide, nameOf, selfAndAncestors, themeAround } from "./embed-page.js";
import { besideImage, blockIn, editorLink, fetchLesson, RENAMED_IMAGE, whyEmpty } from "./embed-source.js";
import { Tick } from "./embed-tick.js";

(() => {
  // In an old browser, the element would fail after it has hidden what is between its tags.
  if (!globalThis.document?.adoptedStyleSheets || customElements.get("wind-tunnel")) return;

  // A module has no current script, and a classic script may not mention import.meta.
  const script = /** @type {HTMLScriptElement | null} */ (document.currentScript);
  const SITE = script?.src || /\bhttps?:\/\/.+?(?=:\d+:\d+)/.exec(new Error().stack ?? "")?.[0];
  /** The attributes that choose the frame's address. */
  const CONTENT = [
    "lesson",
    "talk",
    "challenge",
    "playground",
    "link",
    "src",
    "panels",
    "start",
    "present",
    "max-state",
    "tick",
    "figure",
  ];
  /** The time that a loaded frame has to say that it is ours, in milliseconds. */
  const READY_TIMEOUT_MS = 3000;
  /** The heights in pixels until the frame has sent its own. */
  const INITIAL_HEIGHT = { figure: 490, other: 520 };
  /** Below this width, a figure usually has another line of caption and another row of controls. */
  const PHONE = { width: 460, moreHeight: 70 };
  // The browser resolves a figure's colours and drops whatever is no colour. The transition reports a change.
  const STYLE = `
    :host { display: block; width: 100% }
    :host([hidden]), [hidden] { display: none }
    :host([present]) { aspect-ratio: 16 / 9 }
    :host([tick]) { --tick: 2em }
    :host([figure]) {
      background-color: var(--windtunnel-background); accent-color: var(--windtunnel-accent);
      position: relative; column-rule-color: Canvas;
      transition: background-color 1ms, accent-color 1ms, color 1ms, font-size 1ms
    }
    iframe {
      display: block; width: 100%; height: calc(100% - var(--tick, 0px)); border: 0; border-radius: inherit
    }
    [role=status] { line-height: var(--tick) }
    p { margin: 0; padding: 1em; border: 1px solid; white-space: pre-line; overflow-wrap: anywhere }
    a { color: inherit }`;

  /** @type {Record<Direction, { key: string, keyCode: number }>} The keys of a remote control. */
  const REMOTE = { next: { key: "PageDown", keyCode: 34 }, previous: { key: "PageUp", keyCode: 33 } };
  /** The keys with which decks go on to the next slide. */
  const FORWARD_KEYS = ["PageDown", "ArrowRight", "ArrowDown", " "];

  const prefersDark = matchMedia("(prefers-color-scheme: dark)");

  /**
   * Returns whether a message comes from Windtunnel's site. In a sandboxed page, the frame has no origin.
   * @param {string} sender
   */
  function isOurOrigin(sender) {
    if (sender === "null") return origin === "null";
    const site = new URL(".", SITE).origin;
    return sender === site || sender === site.replace("http:", "https:");
  }

  /** @type {(part: number, whole: number) => boolean} */
  const isPartOf = (part, whole) => [part, whole].every(Number.isSafeInteger) && part >= 0 && part <= whole;

  /** @param {Extract<Report, { type: "completed" }>} report */
  const isInRange = ({ score, tasks, tested }) =>
    isPartOf(score?.correct, score?.of) && [tasks, tested].every((it) => isPartOf(it?.solved, it?.of));

  /** @implements {WindTunnelElement} */
  class WindTunnel extends HTMLElement {
    static observedAttributes = [...CONTENT, "theme", "title"];

    #root = this.attachShadow({ mode: "open" });
    #size = new CSSStyleSheet();
    #imageStyle = new CSSStyleSheet();
    #children = new MutationObserver(() => this.#followBlock());
    /** @type {string | undefined} The text of the block that is shown. */
    #block;
    /** True if the frame's site has the editor. */
    #hasEditor = false;
    #switches = new MutationObserver(() => this.#sendTheme());
    /** @type {AbortController | undefined} Ends all listening when the element leaves the page. */
    #connection;
    /** @type {HTMLIFrameElement | undefined} It is not in the page while a figure waits for Start. */
    #frame;
    /** @type {Cover | undefined} The author's image, until the frame has a picture of its own. */
    #cover;
    /** @type {string | undefined} The origin of the frame, while it is at the address that we gave it. */
    #origin;
    /** @type {Tick | undefined} The line for the tick, if the element has one. */
    #tick;
    /** @type {object | undefined} The message that opens the author's own content, once that is here. */
    #lesson;
    /** True once the frame listens, once it has all it needs for the host's messages, and once it runs. */
    #isListening = false;
    #isReady = false;
    #isRunning = false;
    /**
     * The messages that the engine has not had. After "Try again", the frame needs them once more.
     * @type {object[]}
     */
    #outbox = [];
    /**
     * The calls of getState that wait for their reply, by id.
     * @type {Map<Report["id"], { resolve(state: string): void, reject(error: Error): void }>}
     */
    #stateRequests = new Map();
    #ids = 0;
    /** @type {string | undefined} */
    #theme;
    /** @type {string | undefined} The colours and font that a figure was sent last, as JSON. */
    #look;
    /** True once a key has moved the presentation. */
    #isUsed = false;
    /** @type {Event | undefined} The key that the presentation has handed on to the deck. */
    #passedKey;

    constructor() {
      super();
      const style = new CSSStyleSheet();
      style.replaceSync(STYLE);
      this.#root.adoptedStyleSheets = [style, this.#size, this.#imageStyle];
    }

    connectedCallback() {
      this.#connection = new AbortController();
      const { signal } = this.#connection;
      addEventListener("message", (event) => this.#receive(event), { signal });
      // Before the deck hears of it.
      addEventListener("keydown", (event) => this.#takeKey(event), { signal, capture: true });
      prefersDark.addEventListener("change", () => this.#sendTheme(), { signal });
      for (const around of selfAndAncestors(this)) {
        this.#switches.observe(around, { attributes: true });
        around.addEventListener("transitionend", ({ target }) => target === around && this.#sendLook(), {
          signal,
        });
      }
      this.#children.observe(this, { childList: true, characterData: true, subtree: true });
      this.#render();
    }

    disconnectedCallback() {
      this.#connection?.abort();
      this.#switches.disconnect();
      this.#children.disconnect();
      this.#clear("The element was removed from the page.");
      this.#connection = undefined;
    }

    /**
     * @param {string} name
     * @param {string | null} before
     * @param {string | null} now
     */
    attributeChangedCallback(name, before, now) {
      if (!this.#connection || before === now) return;
      if (CONTENT.includes(name)) this.#render();
      else if (this.#frame) this.#frame.title = this.#title();
    }

    play() {
      this.#send({ type: "play" });
    }
    pause() {
      this.#send({ type: "pause" });
    }
    /** @param {number} [step] */
    step(step) {
      this.#send({ type: "step", step });
    }
    next() {
      this.#send({ type: "next" });
    }
    previous() {
      this.#send({ type: "previous" });
    }
    /** @param {Content} what */
    open(what) {
      if (this.#connection && !this.#frame && this.#isEmpty()) this.#render();
      this.#send({ ...what, type: "open" });
    }
    /** @param {Theme} theme */
    setTheme(theme) {
      this.setAttribute("theme", theme);
    }
    /** @param {string} state */
    setState(state) {
      this.#send({ type: "setState", state });
    }

    /** @returns {Promise<string>} */
    getState() {
      if (this.#connection && !this.#frame) return Promise.reject(new Error(this.#root.textContent));
      const id = ++this.#ids;
      this.#send({ type: "getState", id });
      return new Promise((resolve, reject) => this.#stateRequests.set(id, { resolve, reject }));
    }

    #isPresented() {
      return (this.getAttribute("present") ?? "0") !== "0";
    }

    /**
     * Gives the keys of a remote control to the presentation while its slide is shown.
     * @param {KeyboardEvent} event
     */
    #takeKey(event) {
      const hasModifier = event.ctrlKey || event.metaKey || event.altKey || event.shiftKey;
      if (!this.#isPresented() || !this.#frame || hasModifier || event === this.#passedKey) return;
      if (!isOnCurrentSlide(this)) {
        if (FORWARD_KEYS.includes(event.key)) setTimeout(() => this.#restartIfEntered());
        return;
      }
      const direction = Object.entries(REMOTE).find(([, { key }]) => key === event.key)?.[0];
      if (!direction) return;
      event.preventDefault();
      event.stopImmediatePropagation();
      this.#isUsed = true;
      this.#send({ type: direction, id: direction });
    }

    /** Restarts the presentation if its slide has just been entered from the one before. */
    #restartIfEntered() {
      if (!this.#isUsed || !isOnCurrentSlide(this)) return;
      this.#isUsed = false;
      this.setState("");
    }

    /**
     * Presses a key for the deck, as if the presentation had not taken it.
     * @param {Direction} direction
     */
    #passKey(direction) {
      // After a click into the frame, the deck would not hear the next key.
      this.#frame?.blur();
      const { key, keyCode } = REMOTE[direction];
      const options = { key, code: key, keyCode, which: keyCode, bubbles: true, cancelable: true };
      this.#passedKey = new KeyboardEvent("keydown", options);
      document.body.dispatchEvent(this.#passedKey);
      document.body.dispatchEvent(new KeyboardEvent("keyup", options));
    }

    /** Shows a new frame. A new address for the old one would add to the page's history. */
    #render() {
      if (this.#frame) this.#clear("The element is now showing something else.");
      const frame = document.createElement("iframe");
      this.#frame = frame;
      // The frame keeps its step under this name. A text in its address counts only if it is the one that
      // follows: see host.js.
      const { hash } = this.#address();
      const text = hash.startsWith("#md") ? hash : "";
      frame.name = `${nameOf(this)} ${this.getAttribute("src") ?? ""}${text}`;
      frame.title = this.#title();
      frame.loading = this.#outbox.length > 0 || this.#isPresented() ? "eager" : "lazy";
      frame.allow = "fullscreen; clipboard-write";
      const check = () => {
        if (frame !== this.#frame || this.#isListening) return;
        this.#fail(
          `Windtunnel is not responding at ${frame.src.split("?")[0]}. Check the name in this ` +
            "element, that this copy of Windtunnel has that page, that it is not redirected to another site, " +
            "and that this page's Content-Security-Policy allows that site in frame-src.",
        );
      };
      frame.addEventListener("load", () => setTimeout(check, READY_TIMEOUT_MS));
      this.#setHeight(this.#initialHeight());
      this.#root.replaceChildren();
      if (this.hasAttribute("tick")) this.#tick = new Tick(this.#root);
      const show = () => {
        if (frame !== this.#frame) return;
        this.#block = this.#currentBlock();
        frame.title = this.#title();
        // The script that has created the element may be about to call `open`.
        if (this.#isEmpty() && this.#outbox.length === 0) setTimeout(failUnlessLoaded);
        else if (this.hasAttribute("figure")) this.#showFigure();
        else this.#load();
      };
      const failUnlessLoaded = () => {
        if (frame === this.#frame && !frame.isConnected) this.#fail(whyEmpty(this, CONTENT));
      };
      const needsChildren = this.hasAttribute("figure") || !this.#namesContent();
      // The parser has yet to read what is between the tags.
      if (needsChildren && document.readyState === "loading")
        document.addEventListener("DOMContentLoaded", show);
      else show();
    }

    /** Returns whether an attribute chooses the content, rather than what is between the tags. */
    #namesContent() {
      return this.hasAttribute("src") || this.hasAttribute("link") || this.#named() !== undefined;
    }

    /** Returns whether neither an attribute, nor a block, nor an image gives the element content. */
    #isEmpty() {
      const hasImage = this.hasAttribute("figure") ? this.querySelector("img") : besideImage(this, ".txt");
      return !this.#namesContent() && blockIn(this) === undefined && !hasImage;
    }

    #currentBlock() {
      return this.#namesContent() ? undefined : blockIn(this);
    }

    /** Shows the block again if its text has changed, as it does in the live preview of a site generator. */
    #followBlock() {
      if (document.readyState !== "loading" && this.#currentBlock() !== this.#block) this.#render();
    }

    /** Returns the address of the author's file, if the content is one. */
    #file() {
      if (this.#namesContent()) return this.getAttribute("src") ?? undefined;
      return this.#block === undefined ? besideImage(this, ".txt") : undefined;
    }

    #initialHeight() {
      const usualHeight = this.hasAttribute("figure") ? INITIAL_HEIGHT.figure : INITIAL_HEIGHT.other;
      return Number(this.getAttribute("initial-height")) || usualHeight;
    }

    /** Shows a figure's frame, or its author's image until the reader starts it. */
    #showFigure() {
      const image = this.querySelector("img");
      const { kind, name } = this.#named() ?? {};
      const hasImage = kind === "playground" || kind === "figure";
      const ours = hasImage && new URL(`figures/${encodeURIComponent(name ?? "")}.svg`, SITE).href;
      const printed = image?.src || ours;
      if (printed) addPaper(this.#root, this.#imageStyle, printed);
      if (!image || this.#frame?.isConnected || this.#outbox.length > 0) return this.#load();
      if (!this.#namesContent() && this.#block === undefined && this.#file() === undefined) {
        return this.#fail(RENAMED_IMAGE);
      }
      const onStart = () => {
        this.#load({ isPressed: true });
        this.#frame?.focus({ preventScroll: true });
      };
      const onError = () => {
        this.#uncover();
        this.#load();
      };
      if (this.clientWidth < PHONE.width) this.#setHeight(this.#initialHeight() + PHONE.moreHeight);
      const dark = this.#namesContent() ? undefined : besideImage(this, "-dark.svg");
      this.#cover = new Cover(this.#root, image, { dark, onStart, onError });
      this.#sendLook();
      const allowsMotion = !matchMedia("(prefers-reduced-motion: reduce)").matches;
      if (this.getAttribute("start") === "auto" && allowsMotion) this.#load();
    }

    #uncover() {
      this.#cover?.remove();
      this.#cover = undefined;
    }

    /** Puts the frame into the page, and gives it the author's own content. */
    #load({ isPressed = false } = {}) {
      const frame = this.#frame;
      if (!frame || frame.isConnected) return;
      const address = this.#address();
      if (isPressed) {
        address.searchParams.set("start", "auto");
        address.searchParams.set("pressed", "1");
      }
      frame.src = address.href;
      this.#root.prepend(frame);
      const file = this.#file();
      /** @param {string} markdown */
      const open = (markdown) => {
        if (frame !== this.#frame) return;
        this.#lesson = {
          type: "open",
          markdown,
          base: new URL(file ?? "", document.baseURI).href,
          id: "src",
        };
        this.#begin();
      };
      if (this.#block !== undefined) open(this.#block);
      if (file === undefined) return;
      fetchLesson(file).then(open, (error) => frame === this.#frame && this.#fail(error.message));
    }

    /** Loads the frame again, from the address to which its server has redirected it. */
    #loadWithoutExtension() {
      const frame = this.#frame;
      if (!frame) return;
      frame.remove();
      frame.src = frame.src.replace(".html?", "?");
      this.#root.prepend(frame);
    }

    /** @param {string} why */
    #clear(why) {
      for (const { reject } of this.#stateRequests.values()) reject(new Error(why));
      this.#stateRequests.clear();
      this.#outbox = [];
      this.#frame = this.#origin = this.#lesson = this.#tick = undefined;
      this.#isListening = this.#isReady = this.#isRunning = false;
      this.#uncover();
      this.#imageStyle.replaceSync("");
      this.#root.replaceChildren();
    }

    /**
     * Shows an error in place of the frame, and fires it.
     * @param {string} message
     */
    #fail(message) {
      this.#clear(message);
      const alert = document.createElement("p");
      alert.setAttribute("role", "alert");
      alert.textContent = message;
      this.#size.replaceSync(":host([present]) { aspect-ratio: auto }");
      this.#root.append(alert);
      this.#fire({ windtunnel: 1, type: "error", message });
      return alert;
    }

    /**
     * Shows an error in the author's own content. A block also gets a link to the editor.
     * @param {string} message
     */
    async #failInSource(message) {
      const block = this.#block;
      const alert = this.#fail(`${this.#file() ?? this.#title()}: ${message}`);
      if (block !== undefined && this.#hasEditor) alert.append("\n", await editorLink(block, SITE));
    }

    /** Returns which of our files the attributes name. Beside other content, `figure` is only a switch. */
    #named() {
      const kinds = ["lesson", "talk", "challenge", "playground"];
      // React 18 writes an attribute without a value as "true".
      const hasName = !["", "true"].includes(this.getAttribute("figure") ?? "");
      if (hasName && !this.hasAttribute("src") && !this.hasAttribute("link")) kinds.push("figure");
      const kind = kinds.find((kind) => this.hasAttribute(kind));
      return kind ? { kind, name: this.getAttribute(kind)?.replace(/\.md$/, "") ?? "" } : undefined;
    }

    #address() {
      // A link is a whole address from Share, or only what follows its "s=".
      const link = this.getAttribute("link") ?? "";
      const named = this.#named();
      const linked = /\b(lesson|talk|challenge|playground|figure)-[\w-]+\.html/.exec(link)?.[0];
      const page = named ? `${named.kind}-${encodeURIComponent(named.name)}.html` : (linked ?? "embed.html");
      const url = new URL(this.hasAttribute("src") ? "embed.html" : page, SITE);
      url.search = `embed=1&theme=${this.#wantedTheme()}`;
      for (const option of ["panels", "start", "present", "max-state"]) {
        const value = this.getAttribute(option);
        if (value !== null) url.searchParams.set(option, value);
      }
      if (this.hasAttribute("figure")) {
        url.search += `&figure=1&${new URLSearchParams({ ...colorsOf(this), font: fontOf(this) })}`;
      }
      if (link.includes("#")) url.hash = link.split("#")[1];
      else if (link && (!linked || /[?&]s=/.test(link))) url.hash = `s=${link.split(/[?&]s=/).at(-1)}`;
      return url;
    }

    #title() {
      const name = this.#named()?.name || this.#file();
      const words = name?.replace(/^.*\/|\.\w+$/g, "").replaceAll("-", " ");
      const ownTitle = /^title: *(.+)/m.exec(this.#block ?? "")?.[1];
      return this.title || `Windtunnel: ${words ?? ownTitle ?? "NATS JetStream"}`;
    }

    #wantedTheme() {
      const theme = this.getAttribute("theme");
      return theme === "light" || theme === "dark" ? theme : themeAround(this);
    }

    /** Gives a figure the colours and the font of its page. */
    #sendLook() {
      if (!this.hasAttribute("figure")) return;
      const [colors, font] = [colorsOf(this), fontOf(this)];
      this.#cover?.setColors(colors, this.#wantedTheme());
      const look = JSON.stringify([colors, font]);
      if (!this.#isListening || look === this.#look) return;
      this.#look = look;
      this.#post({ type: "colors", ...colors });
      this.#post({ type: "font", font });
    }

    #sendTheme() {
      this.#sendLook();
      const theme = this.#wantedTheme();
      if (!this.#isListening || theme === this.#theme) return;
      this.#theme = theme;
      this.#post({ type: "theme", theme });
    }

    /** @param {number} height */
    #setHeight(height) {
      // A presentation has the shape of a slide instead.
      if (this.#isPresented()) return this.#size.replaceSync("");
      this.#size.replaceSync(`:host { height: calc(${Number(height)}px + var(--tick, 0px)) }`);
    }

    /** @param {object} message */
    #send(message) {
      // An element that shows an error has nobody to tell.
      if (this.#connection && !this.#frame) return;
      if (this.#isReady) this.#post(message);
      else if (this.#frame) this.#frame.loading = "eager";
      if (!this.#isReady || !this.#isRunning) this.#outbox.push(message);
      this.#load();
    }

    /** @param {Record<string, any>} message */
    #post(message) {
      if (!this.#origin) return;
      if (message.type === "open") {
        const isFile = message === this.#lesson && this.#file() !== undefined;
        this.#tick?.follow(message, isFile ? message.base : undefined);
      }
      const target = this.#origin === "null" ? "*" : this.#origin;
      this.#frame?.contentWindow?.postMessage({ windtunnel: 1, ...message }, target);
    }

    /** Sends what has waited, once the frame listens and the author's file is here. */
    #begin() {
      if (!this.#isListening || (this.#file() !== undefined && !this.#lesson)) return;
      this.#isReady = true;
      if (this.#lesson) this.#post(this.#lesson);
      for (const message of this.#outbox) this.#post(message);
      if (this.#isRunning) this.#outbox = [];
    }

    /** @param {MessageEvent<Report>} event */
    #receive({ source, origin: sender, data: message }) {
      if (!source || source !== this.#frame?.contentWindow || message?.windtunnel !== 1) return;
      // A page around this one can send the frame to another site, or to other content of ours.
      if (!isOurOrigin(sender)) return;
      if (message.type === "ready") {
        const isOurContent = contentOf(message.address ?? this.#frame.src) === contentOf(this.#frame.src);
        if (isOurContent && hasLostQuery(message.address, this.#frame.src))
          return this.#loadWithoutExtension();
        this.#hasEditor = message.hasEditor === true;
        // A simulator that has shown other content is not trusted again.
        if (!isOurContent) this.#origin = undefined;
        else if (!message.started) this.#origin = sender;
      }
      if (!this.#origin || (message.type === "completed" && !isInRange(message))) return;
      if (message.type === "height" || message.type === "error") this.#uncover();
      if (message.type === "height") return this.#setHeight(message.height);
      // If the engine cannot start, the frame keeps its picture and says why.
      if (message.type === "error" && this.#isRunning) {
        // A figure keeps no state, so an error that answers no message is about its text.
        const isInBlock =
          this.#block !== undefined && this.hasAttribute("figure") && message.id === undefined;
        if (message.id === "src" || isInBlock) return this.#failInSource(message.message);
      }
      if (message.type === "completed") this.#tick?.complete(message);
      if (message.type === "ready") this.#isRunning = message.started;
      if (this.#isRunning && this.#isReady) this.#outbox = [];
      if (message.type === "ready" && !message.started) {
        this.#isListening = true;
        // After a reload, the frame has the theme in its address again.
        this.#theme = this.#look = undefined;
        this.#sendTheme();
        this.#begin();
      }
      const request = this.#stateRequests.get(message.id);
      this.#stateRequests.delete(message.id);
      if (message.type === "state") request?.resolve(message.state);
      else if (message.type === "error") request?.reject(new Error(message.message));
      if (message.type === "answered" || (message.type === "step" && message.step > 1)) this.#isUsed = true;
      const isHandled = !this.#fire(message);
      if (isHandled || !this.#isPresented()) return;
      // The reply to a key is `end`, or an error: a presentation that cannot start must not trap the remote
      // control.
      const sentKey = message.id === "next" || message.id === "previous" ? message.id : undefined;
      const isTakenKey = sentKey !== undefined || this.#root.activeElement === this.#frame;
      const direction = message.type === "end" ? message.direction : sentKey;
      if (direction && isTakenKey) this.#passKey(direction);
    }

    /**
     * Fires a message as an event. Returns false if a listener has prevented its default.
     * @param {Report} detail
     */
    #fire(detail) {
      const options = { detail, bubbles: true, composed: true, cancelable: detail.type === "end" };
      return this.dispatchEvent(new CustomEvent(`windtunnel-${detail.type}`, options));
    }
  }

  customElements.define("wind-tunnel", WindTunnel);
})();
