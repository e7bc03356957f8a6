// The core of a worker, for any language: takes turns with the page (crates/engine/src/client/program/protocol.rs).
//
// A language is a function `load(files, host)`. `files` maps the names of its runtime's files to their
// Blobs. It resolves to `{ turn(events) }`, which runs the program until it waits, and resolves to
// `{ until, waits }`. Events and acts are those of the protocol, with Uint8Arrays for bytes.

import { Acts, fromBase64 } from "./acts.js";
import { Clock, installClock } from "./clock.js";
import { installRandom } from "./random.js";

/** Rust's strings cannot hold half of a surrogate pair, which JavaScript's can. */
function wellFormed(_key, value) {
  return typeof value === "string" ? value.toWellFormed() : value;
}

/** Loads a language. Resolves to the function that answers a request, both as JSON. */
async function start(load, files) {
  // First of all, because a language may keep what it finds while it loads.
  const clock = new Clock();
  installClock(clock);
  const seed = installRandom();
  const acts = new Acts();
  const language = await load(files, {
    /** Returns the virtual time in nanoseconds. */
    now: () => clock.now,
    /** Lets nanoseconds pass without a turn. Later acts are then ahead of the world. */
    sleep: (duration) => clock.advanceTo(clock.now + duration),
    /** Adds an act to the reply. */
    act: (act) => acts.add(act, clock.now),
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
    return JSON.stringify({ acts: acts.take(), until: next, waits }, wellFormed);
  };
}

/**
 * Runs a language behind a message port. The first message has the runtime's files, and is answered with
 * `{ ready }`. Each further one is a request, and is answered with `{ reply }`. `{ error }` is the end.
 */
export function serve(load, port) {
  let answer;
  let queue = Promise.resolve();

  async function handle(message) {
    if (answer) return { reply: await answer(message) };
    answer = await start(load, message);
    return { ready: true };
  }

  function fail(error) {
    port.onmessage = null;
    return { error: String(error?.message ?? error) };
  }

  port.onmessage = ({ data }) => {
    queue = queue.then(async () => port.onmessage && port.postMessage(await handle(data).catch(fail)));
  };
}

/** Runs a language in the sandbox. The worker gets its port from frame.js, and says `{ started }` first. */
export function serveInSandbox(load) {
  self.onmessage = ({ ports: [port] }) => {
    self.onmessage = null;
    port.postMessage({ started: true });
    serve(load, port);
  };
}
