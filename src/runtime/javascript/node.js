// The parts of Node that tutorials use: `process`, files, `Buffer` and a few helpers.

import { Buffer } from "buffer/index.js";
import { sha256 } from "js-sha256";
import { format, inspect } from "node-inspect-extracted";
import { bytesOf } from "./sockets.js";

/** @import { Stream, Write } from "../types.js" */
/** @import { Callback } from "./loop.js" */

/** @typedef {ReturnType<typeof nodeModules>} NodeModules */
/** @typedef {string | { encoding?: string }} ReadOptions */

/** The size of the sample `model.pkl`: three chunks of an object store. */
const SAMPLE_SIZE = 300_000;
/** The sample `logo.png`, which the page's own code samples open: one pixel, as base64. */
const LOGO =
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";

/** @param {unknown} path */
const basename = (path) => String(path).split("/").at(-1) ?? "";

/**
 * Returns the files that every program has, by their names.
 * @returns {Map<string, Uint8Array>}
 */
export function sampleFiles() {
  return new Map([
    ["model.pkl", new Uint8Array(SAMPLE_SIZE).map((_, index) => index % 251)],
    ["logo.png", Buffer.from(LOGO, "base64")],
  ]);
}

/**
 * Returns the module `fs` for a map of files. There are no folders: only a path's last part counts.
 * @param {Map<string, Uint8Array>} files
 */
function fileSystem(files) {
  /**
   * @param {string} path
   * @param {ReadOptions} [options]
   */
  function readFileSync(path, options) {
    const content = files.get(basename(path));
    if (!content) {
      const error = new Error(`ENOENT: no such file or directory, open '${path}'`);
      throw Object.assign(error, { code: "ENOENT", path });
    }
    const bytes = Buffer.from(content);
    const encoding = typeof options === "string" ? options : options?.encoding;
    return typeof encoding === "string" ? bytes.toString(encoding) : bytes;
  }

  /** @type {(path: string, data: string | Uint8Array) => void} */
  const writeFileSync = (path, data) => void files.set(basename(path), new Uint8Array(bytesOf(data)));
  return {
    readFileSync,
    writeFileSync,
    /** @param {string} path */
    existsSync: (path) => files.has(basename(path)),
    promises: {
      /** @type {(path: string, options?: ReadOptions) => Promise<string | Buffer>} */
      readFile: async (path, options) => readFileSync(path, options),
      /** @type {(path: string, data: string | Uint8Array) => Promise<void>} */
      writeFile: async (path, data) => writeFileSync(path, data),
    },
  };
}

/**
 * Returns `process`. Its `emit` returns whether the event has listeners, as Node's does.
 * @param {{ write: Write, exit: (code: number) => never }} program
 */
function newProcess({ write, exit }) {
  /** @type {{ event: string, listener: Callback, isOnce: boolean }[]} */
  let listeners = [];
  /** @param {Stream} name */
  const stream = (name) => ({
    /** @param {string} data */
    write(data) {
      write(name, Buffer.from(data).toString());
      return true;
    },
  });

  /**
   * @param {string} event
   * @param {Callback} listener
   * @param {boolean} isOnce
   * @returns {object}
   */
  function listen(event, listener, isOnce) {
    listeners.push({ event, listener, isOnce });
    return process;
  }

  /**
   * @param {string} event
   * @param {Callback} listener
   * @returns {object}
   */
  function off(event, listener) {
    listeners = listeners.filter((one) => one.event !== event || one.listener !== listener);
    return process;
  }

  /**
   * @param {string} event
   * @param {unknown[]} values
   */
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
    /** @type {(callback: Callback, ...values: unknown[]) => void} */
    nextTick: (callback, ...values) => queueMicrotask(() => callback(...values)),
    /**
     * @param {number} [code]
     * @returns {never}
     */
    exit: (code) => exit(code ?? Reflect.get(process, "exitCode") ?? 0),
    /** @type {(event: string, listener: Callback) => object} */
    on: (event, listener) => listen(event, listener, false),
    /** @type {(event: string, listener: Callback) => object} */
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
 * @param {{ files: Map<string, Uint8Array>, write: Write, exit: (code: number) => never }} program
 */
export function nodeModules({ files, write, exit }) {
  const fs = fileSystem(files);
  /** @type {(delay: number, value?: unknown) => Promise<unknown>} */
  const sleep = (delay, value) => new Promise((resolve) => setTimeout(resolve, delay, value));
  /** @param {string[]} parts */
  const join = (...parts) => parts.join("/");
  /** @param {number} size */
  const randomBytes = (size) => crypto.getRandomValues(Buffer.alloc(size));
  return {
    buffer: { Buffer },
    crypto: { randomUUID: crypto.randomUUID, getRandomValues: crypto.getRandomValues, randomBytes },
    fs,
    "fs/promises": fs.promises,
    path: { basename, join, resolve: join },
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
  /**
   * @param {AlgorithmIdentifier} algorithm
   * @param {BufferSource} data
   */
  async function digest(algorithm, data) {
    const name = typeof algorithm === "string" ? algorithm : algorithm.name;
    if (name.toUpperCase() !== "SHA-256") throw new Error(`${name} is not available here, only SHA-256`);
    return sha256.arrayBuffer(bytesOf(data));
  }

  Object.defineProperty(crypto, "subtle", { value: { digest } });
}
