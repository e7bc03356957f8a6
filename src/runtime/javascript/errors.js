// Errors as the user sees them: with the lines of their own code, and none of the libraries'.

import { inspect } from "node-inspect-extracted";
import { HEADER_LINES } from "./compile.js";

/** @import { Source } from "../types.js" */

/** A place in a stack trace that is in a fragment; see `fileName` in compile.js. */
const FRAME = /fragment-(\d+)\.js:(\d+):\d+/g;
/** The most places that are shown of one error. */
const MAX_PLACES = 10;

/** The names and codes of the errors that pass on an answer of the cluster, or say that none has come. */
const ANSWERS = new Set([
  "ConnectionError",
  "ConsumerNotFoundError",
  "JetStreamApiError",
  "JetStreamError",
  "JetStreamNotEnabled",
  "JetStreamStatusError",
  "NoResponders",
  "StreamNotFoundError",
  "TimeoutError",
  // Version 2 has one class, with these codes.
  "404",
  "408",
  "409",
  "503",
  "CONNECTION_REFUSED",
  "CONNECTION_TIMEOUT",
  "DISCONNECT",
  "IDLE_HEARTBEAT",
  "JESTREAM_INVALID_ACK",
  "TIMEOUT",
]);
/** How the messages of those begin that have neither a name nor a code of their own. */
const PLAIN_ANSWERS = [
  "an object already exists",
  "connection refused",
  "consumer missed heartbeats",
  "object not found",
  "object store not found",
  "unable to bind",
];

/** @type {WeakMap<Error, Source[]>} The places that each error has passed, innermost first. */
const passed = new WeakMap();

/**
 * Notes that an error has passed a line. An error that a library makes when a reply arrives has no line of
 * the user's in its stack trace.
 * @param {unknown} error
 * @param {number} fragment
 * @param {number} line
 */
export function notePlace(error, fragment, line) {
  if (error instanceof Error) passed.set(error, [...(passed.get(error) ?? []), { fragment, line }]);
  return error;
}

/**
 * Returns the user's lines that an error has come through, innermost first.
 * @param {unknown} error
 * @returns {Source[]}
 */
export function placesOf(error) {
  if (!(error instanceof Error)) return [];
  const frames = [...String(error.stack).matchAll(FRAME)];
  const called = frames.map(([, fragment, line]) => ({
    fragment: Number(fragment),
    line: Number(line) - HEADER_LINES,
  }));
  const all = [...called, ...(passed.get(error) ?? [])].filter(({ line }) => line > 0);
  return [...new Map(all.map((place) => [`${place.fragment}:${place.line}`, place])).values()];
}

/**
 * Returns whether a client has thrown an error because of an answer of the cluster, or the lack of one.
 * @param {unknown} error
 * @returns {boolean}
 */
export function isFromClient(error) {
  // The timeout of an AbortSignal has the name of the client's.
  if (!(error instanceof Error) || error instanceof DOMException) return false;
  const innermost = String(error.stack).match(/^.*:\d+:\d+\)?$/m)?.[0] ?? "";
  if (innermost.match(FRAME)) return false;
  const { name, message, code, api_error } = /** @type {Error & { code?: string, api_error?: {} }} */ (error);
  if (name === "RequestError") return isFromClient(error.cause);
  if (api_error || ANSWERS.has(name) || ANSWERS.has(code ?? "")) return true;
  return PLAIN_ANSWERS.some((start) => String(message).startsWith(start));
}

/**
 * Returns the text for a thrown value.
 * @param {unknown} error
 */
export function describe(error) {
  if (!(error instanceof Error)) return `Uncaught ${inspect(error)}`;
  // The client prints this in place of what a callback has thrown.
  const thrown = error.name === "UnhandledCallbackError" ? error.cause : error;
  const places = placesOf(thrown).slice(0, MAX_PLACES);
  const lines = places.map(({ fragment, line }) => `    at line ${line} of fragment ${fragment}`);
  return [`${error.name}: ${error.message}`, ...lines].join("\n");
}

/** Makes `console.log` show errors in that way. A browser's own stack trace differs from the next one's. */
export function installErrors() {
  // The user's frames come after many of the library.
  Object.assign(Error, { stackTraceLimit: 100 });
  Object.defineProperty(Error.prototype, inspect.custom, {
    /**
     * @this {Error}
     * @param {number} depth
     * @param {object} options
     */
    value(depth, options) {
      const { name: _name, message: _message, stack: _stack, ...fields } = this;
      const hasFields = depth >= 0 && Object.keys(fields).length > 0;
      return describe(this) + (hasFields ? ` ${inspect(fields, { ...options, depth })}` : "");
    },
  });
}
