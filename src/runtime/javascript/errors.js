// Errors as the user sees them: with the lines of their own code, and none of the libraries'.

import { inspect } from "node-inspect-extracted";
import { HEADER_LINES } from "./compile.js";

/** @import { Source } from "../types.js" */

/** A place in a stack trace that is in a fragment; see `fileName` in compile.js. */
const FRAME = /fragment-(\d+)\.js:(\d+):\d+/g;
/** The most places that are shown of one error. */
const MAX_PLACES = 10;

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
 * Returns the text for a thrown value.
 * @param {unknown} error
 */
export function describe(error) {
  if (!(error instanceof Error)) return `Uncaught ${inspect(error)}`;
  const places = placesOf(error).slice(0, MAX_PLACES);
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
