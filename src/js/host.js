// The frame's end of the protocol with the page around it (docs/embedding.md). It listens from the first
// moment, checks the form of each message, answers what a still can answer, and keeps the rest for the
// engine, which takes them one at a time (src/browser/host.rs). crates/player/src/host has their meaning.
// A deferred classic script, because a sandboxed frame runs no module from a host without CORS headers.

/** @import { Request, Theme } from "./embed.js" */
/** @typedef {Partial<Request> & { markdown?: string, state?: string }} Message */
/** @typedef {{ is: (value: unknown) => boolean, means: string }} Field */
/** @typedef {{ fields?: Record<string, Field>, optional?: true, inStill?(it: Message): boolean }} Form */

(() => {
  const VERSION = 1;
  const root = document.documentElement;
  // Where src/js/boot.js is on its way to another page, that one will speak.
  if (parent === window || "leaving" in root.dataset) return;
  /** True in a page that plays only its own content: see boot.js. */
  const isClosed = "package" in root.dataset;
  const isFiguresCopy = "figuresOnly" in root.dataset;
  /** True in a SCORM package, which speaks only with its own launch page. */
  const isPackage = isClosed && !isFiguresCopy;
  const isFigure = "figure" in root.dataset;
  // What the user does in the frame of one origin is stored apart from all else: see src/browser/storage.rs.
  root.dataset.host = location.ancestorOrigins?.[0] ?? document.referrer.split("/", 3).join("/");

  /** @type {Field} */
  const text = { is: (value) => typeof value === "string", means: "a string" };
  /** @type {Field} */
  const count = {
    is: (value) => Number.isInteger(value) && Number(value) >= 1,
    means: "a whole number from 1",
  };
  /** @type {Field} */
  const theme = {
    is: (value) => value === "light" || value === "dark" || value === "auto",
    means: "light, dark or auto",
  };

  /**
   * The messages in. Each has one of its `fields`, or none if that is `optional`. `inStill` handles it
   * before the engine runs, and returns whether that is enough.
   * @type {Record<Request["type"], Form>}
   */
  const MESSAGES = {
    play: {},
    pause: { inStill: () => true },
    step: { fields: { step: count }, optional: true },
    next: {},
    previous: {},
    open: {
      fields: {
        lesson: text,
        talk: text,
        challenge: text,
        playground: text,
        link: text,
        markdown: text,
      },
      inStill: announce,
    },
    theme: { fields: { theme } },
    colors: { fields: { background: text, accent: text }, optional: true },
    font: { fields: { font: text }, optional: true },
    getState: { inStill: sendKept },
    setState: { fields: { state: text }, inStill: forgetKept },
  };

  /** @type {Message[]} The messages that wait for the engine, and the one that it works on. */
  const waiting = [];
  /** @type {Message | undefined} */
  let current;
  /** @type {"still" | "loading" | "failed" | "running"} */
  let engine = "still";
  let failure = "";
  /** @type {((value?: unknown) => void) | undefined} Wakes the engine when a message comes. */
  let wake;

  /**
   * Sends a message, as the reply to another if one is given. Any page may embed us, so any may hear it.
   * @param {object} message
   * @param {Message} request
   */
  function send(message, { id } = {}) {
    parent.postMessage({ windtunnel: VERSION, ...message, ...(id !== undefined && { id }) }, "*");
  }

  /** The address from which the content has come. A fragment that is no link does not change that. */
  let address = location.href;
  const hasEditor = !isClosed && !isFiguresCopy;
  /** Tells the host what the frame shows, because a page further out can send it to another address. */
  const sendReady = () => send({ type: "ready", started: engine === "running", address, hasEditor });

  /** @type {(message: Message, why: string) => void} */
  const refuse = (message, why) => send({ type: "error", message: why }, message);

  /**
   * Returns what is wrong with the form of a message, if anything is.
   * @param {Pick<Request, "type"> & Record<string, unknown>} message
   */
  function formError({ windtunnel, type, id: _, ...given }) {
    if (windtunnel !== VERSION) return `This frame speaks version ${VERSION}: send windtunnel: ${VERSION}.`;
    if (!text.is(type) || !Object.hasOwn(MESSAGES, type)) {
      return `The type must be one of these: ${Object.keys(MESSAGES).join(", ")}.`;
    }
    // Only colours and a lesson in Markdown may have a second field.
    if (type === "colors" && text.is(given.accent)) delete given.accent;
    if (text.is(given.markdown) && text.is(given.base)) delete given.base;
    const { fields = {}, optional } = MESSAGES[type];
    const known = Object.keys(fields);
    const names = Object.keys(given).filter((name) => given[name] !== undefined);
    const unknown = names.find((name) => !known.includes(name));
    if (unknown) return `${type} has no field "${unknown}". Its fields: ${known.join(", ") || "none"}.`;
    if (names.length > 1 || (names.length === 0 && known.length > 0 && !optional)) {
      return `${type} needs exactly one field: ${known.join(" or ")}.`;
    }
    const wrong = names.find((name) => !fields[name].is(given[name]));
    return wrong && `The field "${wrong}" of ${type} must be ${fields[wrong].means}.`;
  }

  /** @param {MessageEvent<Request & Record<string, unknown>>} event */
  function receive({ source, origin: sender, data: message }) {
    if (source !== parent || message?.windtunnel === undefined) return;
    if (isPackage && (sender !== origin || message.type === "open")) {
      return refuse(message, "A SCORM package plays only its own content, on its own pages.");
    }
    if (isClosed && (message.type === "open" || message.type === "setState") && isFiguresCopy) {
      return refuse(
        message,
        `This copy takes no content from ${sender}. Its owner can list that in allowed-hosts.js.`,
      );
    }
    const why = formError(message);
    if (why) return refuse(message, why);
    if (message.type === "theme") return showTheme(message.theme);
    if (message.type === "colors" || message.type === "font") {
      return dispatchEvent(new CustomEvent(`windtunnel:${message.type}`, { detail: message }));
    }
    if (engine === "failed") return refuse(message, failure);
    if (engine === "still" && MESSAGES[message.type].inStill?.(message)) return;
    waiting.push(message);
    if (engine === "still") load();
    wake?.();
  }

  /** @param {Theme} theme */
  function showTheme(theme) {
    if (theme === "auto") delete root.dataset.theme;
    else root.dataset.theme = theme;
  }

  /**
   * Lets a neutral still stand for a lesson in Markdown, which opens when the reader starts it.
   * @param {Message} message
   */
  function announce(message) {
    const { markdown } = message;
    if (markdown === undefined || "opens" in root.dataset) return false;
    waiting.push(message);
    /** @param {string} key */
    const value = (key) =>
      new RegExp(`^${key}:(.{1,200})`, "m")
        .exec(markdown)?.[1]
        .trim()
        .replace(/^(["'])(.+)\1$/, "$2");
    const heading = document.querySelector("#still h1");
    if (heading) heading.textContent = value("title") ?? heading.textContent;
    const summary = document.createElement("p");
    summary.className = "still__summary";
    summary.textContent = value("summary") ?? "";
    document.querySelector(".still__summary")?.remove();
    document.querySelector("#still .still__picture")?.append(summary);
    return true;
  }

  function load() {
    engine = "loading";
    dispatchEvent(new Event("windtunnel:load"));
  }

  /** @param {Event} event */
  function fail(event) {
    const { detail } = /** @type {CustomEvent<string>} */ (event);
    const why = `Windtunnel could not start. ${detail ?? ""}`.trim();
    // A stalled download may still end, so the messages go on waiting.
    if (!("failed" in root.dataset)) return refuse({}, why);
    engine = "failed";
    failure = why;
    for (const message of waiting.length > 0 ? waiting.splice(0) : [{}]) refuse(message, why);
  }

  // An embed with a name keeps its step for as long as the tab lives. One without cannot tell a reload from
  // the same embed on another page, so it keeps the step in its own entry of the history, for Back and
  // Forward.
  const options = new URLSearchParams(location.search);
  /** @param {string} option */
  const isOn = (option) => (options.get(option) ?? "0") !== "0";
  // A presentation keeps nothing, so that it begins without the answers of its rehearsal. A figure begins as
  // its still shows it.
  let keepsState = isOn("embed") && !isOn("present") && !isFigure;
  for (const option of ["theme", "start"]) options.delete(option);
  // A name stands for the lesson in the address whatever its wording, and the engine checks its identity. The
  // element ends the name with that text, so that no page further out can put another in its place.
  const [, name, ownHash] = /^(.*?)(#md.*)?$/s.exec(window.name) ?? [];
  const isNamedText = name && location.hash.startsWith("#md") && (ownHash ?? location.hash) === location.hash;
  const place = `windtunnel.v2.embed ${name} ${location.pathname}?${options}`;
  const key = place + (isNamedText ? "#md" : location.hash);
  // The engine keeps the code of programs beside the state.
  if (isOn("embed")) root.dataset.stateKey = key;
  const keyInTab = `windtunnel.v2.frame ${root.dataset.host} ${key}`;
  // Up to version 2.2, the key had the whole text.
  const earlierKey = `windtunnel.v2.frame ${root.dataset.host} ${place}${location.hash}`;
  /** @type {{ read(): string | null, write(state: string): void }} */
  const store = window.name
    ? {
        read: () => sessionStorage.getItem(keyInTab) ?? sessionStorage.getItem(earlierKey),
        write: (state) => sessionStorage.setItem(keyInTab, state),
      }
    : { read: () => history.state?.[key], write: (state) => history.replaceState({ [key]: state }, "") };

  /**
   * Reads or writes the store, if there is one to use.
   * @template T
   * @param {() => T} use
   */
  function withStore(use) {
    try {
      return keepsState ? use() : undefined;
    } catch {
      // The storage is full, or the frame is sandboxed and has none.
      return undefined;
    }
  }

  /** @param {string} state */
  const keep = (state) => withStore(() => store.write(state));

  /** The state from an earlier visit, until it is restored or replaced. */
  let kept = withStore(store.read) ?? "";
  /** True if the engine has not yet tried that state on what it shows. */
  let isUntried = true;

  /** @param {Message} request */
  function sendKept(request) {
    send({ type: "state", state: kept, progress: "" }, request);
    return true;
  }

  /**
   * Starts over if the state is empty. Any other needs the engine.
   * @param {Message} message
   */
  function forgetKept({ state }) {
    if (state !== "") return false;
    kept = "";
    keep(kept);
    return true;
  }

  /**
   * Returns the next message for the engine. The kept state comes once its lesson can be open.
   * @returns {Message | undefined}
   */
  function next() {
    if (!kept || !isUntried || waiting[0]?.type === "open") return waiting.shift();
    isUntried = false;
    return { type: "setState", state: kept };
  }

  /** @type {Promise<void> | undefined} Settles when the frame is on the screen again; none while it is. */
  let offScreen;
  /** @type {(() => void) | undefined} */
  let onVisible;
  new IntersectionObserver((entries) => {
    if (entries.at(-1)?.isIntersecting) {
      // The still shows the beginning, and would hide that there is work from an earlier visit.
      if (kept && engine === "still") load();
      onVisible?.();
      offScreen = undefined;
    } else {
      offScreen ??= new Promise((resolve) => (onVisible = resolve));
    }
  }).observe(root);

  // What the engine calls. Messages cross as JSON.
  const windtunnelHost = {
    connect() {
      engine = "running";
      sendReady();
    },
    take() {
      current = next();
      return current && JSON.stringify({ ...current, windtunnel: undefined, id: undefined });
    },
    /** @param {string} [json] */
    finish(json) {
      const reply = json && JSON.parse(json);
      if (reply?.type !== "error") {
        if (current?.type === "setState") kept = "";
        if (current?.type === "open") isUntried = true;
      }
      // The host has not sent the kept state, and gets no reply to it.
      if (reply && current?.windtunnel) send(reply, current);
    },
    /** @param {string} json */
    report(json) {
      const message = JSON.parse(json);
      if (message.type === "state") keep(message.state);
      send(message);
    },
    arrival: () => new Promise((resolve) => (wake = resolve)),
    offScreen: () => offScreen,
  };
  Object.assign(globalThis, { windtunnelHost });

  // The height depends on the width alone, and never grows with it. So it cannot feed itself, not even
  // through a scroll bar that it brings to the host.
  const narrow = matchMedia("(width <= 600px)");
  const sendHeight = () => send({ type: "height", height: narrow.matches ? 640 : 520 });

  addEventListener("message", receive);
  addEventListener("windtunnel:failed", fail);
  addEventListener("windtunnel:panic", (event) =>
    refuse({}, /** @type {CustomEvent<string>} */ (event).detail),
  );
  addEventListener("hashchange", ({ newURL }) => {
    if (!/^#(s|md)(=|%3[Dd])/.test(new URL(newURL).hash)) return;
    address = newURL;
    // A page further out may have chosen this link. Nothing done in it may count for the original address.
    keepsState = false;
    delete root.dataset.stateKey;
    sendReady();
  });
  const packedLesson = document.querySelector("meta[name=lesson]")?.getAttribute("content");
  if (packedLesson) announce({ type: "open", markdown: packedLesson });
  sendReady();
  if (isFigure) {
    // src/js/figure.js measures it.
    addEventListener("windtunnel:height", (event) => {
      send({ type: "height", height: /** @type {CustomEvent<number>} */ (event).detail });
    });
  } else {
    narrow.addEventListener("change", sendHeight);
    sendHeight();
  }
})();
