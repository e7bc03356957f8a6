// The parts of Node that tutorials use: `process`, files, `Buffer` and a few helpers.

import { Buffer } from "buffer/index.js";
import { sha256 } from "js-sha256";
import { format, inspect } from "node-inspect-extracted";
import { bytesOf } from "./sockets.js";

/** The size of the sample `model.pkl`: three chunks of an object store. */
const SAMPLE_SIZE = 300_000;
/** The sample `logo.png`, which the page's own code samples open: one pixel, as base64. */
const LOGO =
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";

const basename = (path) => String(path).split("/").at(-1);

/** Returns the files that every program has, by their names. */
export function sampleFiles() {
  return new Map([
    ["model.pkl", new Uint8Array(SAMPLE_SIZE).map((_, index) => index % 251)],
    ["logo.png", Buffer.from(LOGO, "base64")],
  ]);
}

/** Returns the module `fs` for a map of files. There are no folders: only a path's last part counts. */
function fileSystem(files) {
  function readFileSync(path, options) {
    if (!files.has(basename(path))) {
      const error = new Error(`ENOENT: no such file or directory, open '${path}'`);
      throw Object.assign(error, { code: "ENOENT", path });
    }
    const [bytes, encoding] = [Buffer.from(files.get(basename(path))), options?.encoding ?? options];
    return typeof encoding === "string" ? bytes.toString(encoding) : bytes;
  }

  const writeFileSync = (path, data) => void files.set(basename(path), new Uint8Array(bytesOf(data)));
  return {
    readFileSync,
    writeFileSync,
    existsSync: (path) => files.has(basename(path)),
    promises: {
      readFile: async (path, options) => readFileSync(path, options),
      writeFile: async (path, data) => writeFileSync(path, data),
    },
  };
}

/** Returns `process`. Its `emit` returns whether the event has listeners, as Node's does. */
function newProcess({ write, exit }) {
  let listeners = [];
  const stream = (name) => ({
    write(data) {
      write(name, Buffer.from(data).toString());
      return true;
    },
  });

  function listen(event, listener, isOnce) {
    listeners.push({ event, listener, isOnce });
    return process;
  }

  function off(event, listener) {
    listeners = listeners.filter((one) => one.event !== event || one.listener !== listener);
    return process;
  }

  function emit(event, ...values) {
    const called = listeners.filter((one) => one.event === event);
    listeners = listeners.filter((one) => !(one.event === event && one.isOnce));
    for (const { listener } of called) listener(...values);
    return called.length > 0;
  }

  const process = {
    argv: ["node", "program.js"],
    env: { NATS_URL: "nats://localhost:4222" },
    pid: 1,
    stdout: stream("stdout"),
    stderr: stream("stderr"),
    cwd: () => "/",
    uptime: () => performance.now() / 1000,
    hrtime: { bigint: () => BigInt(Math.round(performance.now() * 1e6)) },
    nextTick: (callback, ...values) => queueMicrotask(() => callback(...values)),
    exit: (code) => exit(code ?? process.exitCode ?? 0),
    on: (event, listener) => listen(event, listener, false),
    once: (event, listener) => listen(event, listener, true),
    off,
    removeListener: off,
    emit,
  };
  return process;
}

/**
 * Returns Node's modules by their names. `files` maps names to bytes, `write(stream, text)` prints, and
 * `exit(code)` ends the program.
 */
export function nodeModules({ files, write, exit }) {
  const fs = fileSystem(files);
  const sleep = (delay, value) => new Promise((resolve) => setTimeout(resolve, delay, value));
  const randomBytes = (size) => crypto.getRandomValues(Buffer.alloc(size));
  return {
    buffer: { Buffer },
    crypto: { randomUUID: crypto.randomUUID, getRandomValues: crypto.getRandomValues, randomBytes },
    fs,
    "fs/promises": fs.promises,
    path: { basename, join: (...parts) => parts.join("/"), resolve: (...parts) => parts.join("/") },
    perf_hooks: { performance },
    process: newProcess({ write, exit }),
    "timers/promises": { setTimeout: sleep },
    util: { format, inspect, TextDecoder, TextEncoder },
  };
}

/**
 * Replaces `crypto.subtle`, which the object store asks for. Chromium has none for an opaque origin, and the
 * real one answers in the wall's time, between two turns.
 */
export function installDigest() {
  async function digest(algorithm, data) {
    const name = algorithm.name ?? algorithm;
    if (name.toUpperCase() !== "SHA-256") throw new Error(`${name} is not available here, only SHA-256`);
    return sha256.arrayBuffer(bytesOf(data));
  }

  Object.defineProperty(crypto, "subtle", { value: { digest } });
}
