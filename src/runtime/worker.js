// The core of a worker, for any language: takes turns with the page.
// types.d.ts says what a language gets, and what it must provide.

import { Clock, installClock } from "./clock.js";
import { Effects, fromBase64 } from "./effects.js";
import { installLocale } from "./locale.js";
import { installRandom } from "./random.js";

/** @import { LoadLanguage } from "./types.js" */

/**
 * Rust's strings cannot hold half of a surrogate pair, which JavaScript's can.
 * @param {string} _key
 * @param {unknown} value
 */
function wellFormed(_key, value) {
  return typeof value === "string" ? value.toWellFormed() : value;
}

/**
 * Loads a language. Resolves to the function that answers a request, both as JSON.
 * @param {LoadLanguage} load
 * @param {Map<string, Blob>} files
 * @returns {Promise<(json: string) => Promise<string>>}
 */
async function start(load, files) {
  // First of all, because a language may keep what it finds while it loads.
  const clock = new Clock();
  installClock(clock);
  installLocale();
  const seed = installRandom();
  const effects = new Effects();
  const language = await load(files, {
    now: () => clock.now,
    sleep: (duration) => clock.advanceTo(clock.now + duration),
    addEffect: (effect) => effects.add(effect, clock.now),
  });
  // Loading takes no time, however often it has read the clock.
  clock.now = 0;

  return async (json) => {
    const { at, events = [] } = JSON.parse(json);
    clock.advanceTo(at);
    for (const event of events) {
      if (event.bytes !== undefined) event.bytes = fromBase64(event.bytes);
      if (event.event === "start") {
        seed(event.seed);
        clock.epoch = event.unix_ms;
      }
    }
    const { until = null, waits = null } = await language.turn(events);
    // A timer beyond the range of the clock never fires.
    const isDue = until !== null && until <= Number.MAX_SAFE_INTEGER;
    const next = isDue ? Math.max(Math.ceil(until), clock.now) : null;
    return JSON.stringify({ acts: effects.take(), until: next, waits }, wellFormed);
  };
}

/**
 * Runs a language behind a message port. The first message has the runtime's files, and is answered with
 * `{ ready }`. Each further one is a request, and is answered with `{ reply }`. `{ error }` is the end.
 * @param {LoadLanguage} load
 * @param {MessagePort} port
 */
export function serve(load, port) {
  /** @type {((json: string) => Promise<string>) | undefined} */
  let answer;
  let queue = Promise.resolve();

  /** @param {MessageEvent} event */
  async function handle({ data: message }) {
    if (answer) return { reply: await answer(message) };
    answer = await start(load, message);
    return { ready: true };
  }

  /** @param {{ message?: string } | undefined} error */
  function fail(error) {
    port.onmessage = null;
    return { error: String(error?.message ?? error) };
  }

  port.onmessage = (event) => {
    queue = queue.then(async () => {
      if (port.onmessage) port.postMessage(await handle(event).catch(fail));
    });
  };
}

/**
 * Runs a language in the sandbox. The worker gets its port from frame.js, and says `{ started }` first.
 * @param {LoadLanguage} load
 */
export function serveInSandbox(load) {
  self.onmessage = ({ ports: [port] }) => {
    self.onmessage = null;
    port.postMessage({ started: true });
    serve(load, port);
  };
}
