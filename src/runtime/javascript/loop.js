// JavaScript's event loop on virtual time: timers, and the moment at which a program has nothing left to do.

/** @import { Host } from "../types.js" */

/** @typedef {(...values: unknown[]) => void} Callback */
/** @typedef {(callback: Callback, delay: number, ...values: unknown[]) => Timeout} StartTimer */
/** @typedef {{ id: number, at: number, period: number, callback: () => void }} Timer Times are in ns. */

/** A timer, with the methods that it has in Node. */
class Timeout {
  #id;

  /** @param {number} id */
  constructor(id) {
    this.#id = id;
  }

  ref() {
    return this;
  }

  unref() {
    return this;
  }

  [Symbol.toPrimitive]() {
    return this.#id;
  }
}

/**
 * Calls `listener(reason, promise)` for each rejection that nothing handles, in a browser or under Node.
 * @param {(reason: unknown, promise: Promise<unknown>) => void} listener
 */
function onUnhandledRejection(listener) {
  Reflect.get(globalThis, "process")?.on("unhandledRejection", listener);
  globalThis.addEventListener?.("unhandledrejection", (event) => {
    event.preventDefault();
    listener(event.reason, event.promise);
  });
}

/** The event loop. There can be only one, because it replaces the global timers. */
export class Loop {
  #host;
  #onUncaught;
  /** @type {Timer[]} The timers in the order in which they fire. */
  #timers = [];
  #lastId = 0;
  #channel = new MessageChannel();
  /** @type {unknown[]} The errors that nothing has caught, and that are not reported yet. */
  #uncaught = [];
  /**
   * Our own rejected promises, each with the function that waits for its report.
   * @type {Map<Promise<unknown>, Callback>}
   */
  #markers = new Map();

  /**
   * `onUncaught(error)` is called for each error that the program has not caught.
   * @param {Host} host
   * @param {(error: unknown) => void} onUncaught
   */
  constructor(host, onUncaught) {
    this.#host = host;
    this.#onUncaught = onUncaught;
    onUnhandledRejection((reason, promise) => {
      const onReported = this.#markers.get(promise);
      if (!onReported) return this.#uncaught.push(reason);
      onReported();
      this.#markers.delete(promise);
    });

    const { queueMicrotask } = globalThis;
    /** @param {Timeout | number} timer */
    const cancel = (timer) => this.#cancel(Number(timer));
    Object.assign(globalThis, {
      /** @type {StartTimer} */
      setTimeout: (callback, delay, ...values) => this.#start(callback, delay, values, false),
      /** @type {StartTimer} */
      setInterval: (callback, delay, ...values) => this.#start(callback, delay, values, true),
      /** @type {(callback: Callback, ...values: unknown[]) => Timeout} */
      setImmediate: (callback, ...values) => this.#start(callback, 0, values, false),
      clearTimeout: cancel,
      clearInterval: cancel,
      clearImmediate: cancel,
      /** @param {Callback} callback */
      queueMicrotask: (callback) => queueMicrotask(() => this.#call(callback)),
    });
    AbortSignal.timeout = (delay) => {
      const controller = new AbortController();
      const reason = new DOMException("The operation was aborted due to timeout", "TimeoutError");
      setTimeout(() => controller.abort(reason), delay);
      return controller.signal;
    };
  }

  /** The time of the next timer, or null. */
  get until() {
    return this.#timers[0]?.at ?? null;
  }

  /**
   * Calls a function as a task, and resolves when everything that follows from it at once is done.
   * @param {() => void} task
   */
  async run(task) {
    this.#call(task);
    await this.#settle();
    if (this.#uncaught.length > 0) await this.run(() => this.#onUncaught(this.#uncaught.shift()));
  }

  /** Runs the timers that are due. */
  async runTimers() {
    // Reading the clock can move it, which must not keep the turn from ending.
    const now = this.#host.now();
    while (this.#timers[0]?.at <= now) {
      const [timer] = this.#timers.splice(0, 1);
      if (timer.period) this.#schedule(timer, timer.period);
      await this.run(timer.callback);
    }
  }

  /** Cancels all timers. */
  clear() {
    this.#timers = [];
  }

  /** @param {() => void} callback */
  #call(callback) {
    try {
      callback();
    } catch (error) {
      this.#uncaught.push(error);
    }
  }

  /**
   * Waits until all microtasks have run, which they have when a message arrives, and until their unhandled
   * rejections are reported. Browsers do that when they like, but in order: so a rejection of ours is last.
   */
  async #settle() {
    await new Promise((resolve) => {
      this.#channel.port1.onmessage = resolve;
      this.#channel.port2.postMessage(null);
    });
    await new Promise((resolve) => this.#markers.set(Promise.reject(), resolve));
  }

  /**
   * @param {Callback} callback
   * @param {number} milliseconds
   * @param {unknown[]} values
   * @param {boolean} repeats
   */
  #start(callback, milliseconds, values, repeats) {
    if (typeof callback !== "function") throw new TypeError("A timer's callback must be a function");
    // At least a millisecond, as in Node. Otherwise a chain of timers would keep time from passing.
    const delay = Math.max(1, Math.trunc(milliseconds) || 0) * 1e6;
    const id = ++this.#lastId;
    this.#schedule({ id, period: repeats ? delay : 0, callback: () => callback(...values) }, delay);
    return new Timeout(id);
  }

  /**
   * @param {Omit<Timer, "at">} timer
   * @param {number} delay
   */
  #schedule(timer, delay) {
    const at = this.#host.now() + delay;
    this.#timers.splice(this.#timers.findLastIndex((other) => other.at <= at) + 1, 0, { ...timer, at });
  }

  /** @param {number} id */
  #cancel(id) {
    const index = this.#timers.findLastIndex((timer) => timer.id === id);
    if (index >= 0) this.#timers.splice(index, 1);
  }
}
