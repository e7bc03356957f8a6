// The console of a program, which formats as Node's does.

import { format, inspect } from "node-inspect-extracted";

/** @import { Stream, Write } from "../types.js" */

/**
 * Replaces the methods of the global console. `write(stream, text)` gets their output.
 * @param {Write} write
 */
export function installConsole(write) {
  /** @type {Map<string, number>} */
  const starts = new Map();
  /** @type {Map<string, number>} */
  const counts = new Map();
  let indent = "";
  /** @type {(stream: Stream) => (...values: unknown[]) => void} */
  const printer =
    (stream) =>
    (...values) => {
      write(stream, `${indent}${format(...values).replaceAll("\n", `\n${indent}`)}\n`);
    };
  const log = printer("stdout");
  const error = printer("stderr");

  /**
   * @param {string} label
   * @param {unknown[]} values
   */
  function timeLog(label = "default", ...values) {
    const start = starts.get(label);
    if (start === undefined) return error(`Warning: No such label '${label}'`);
    log("%s: %sms", label, Number((performance.now() - start).toFixed(3)), ...values);
  }

  /** @type {Partial<Console>} */
  const methods = {
    log,
    info: log,
    debug: log,
    table: (rows) => log(rows),
    dir: (value, options) => log(inspect(value, { ...options, colors: false })),
    error,
    warn: error,
    trace: (...values) => error("Trace:", format(...values)),
    assert: (holds, ...values) => void (holds || error("Assertion failed:", format(...values))),
    time: (label = "default") => void starts.set(label, performance.now()),
    timeLog,
    timeEnd(label = "default") {
      timeLog(label);
      starts.delete(label);
    },
    count(label = "default") {
      counts.set(label, (counts.get(label) ?? 0) + 1);
      log("%s: %d", label, counts.get(label));
    },
    group(...values) {
      if (values.length > 0) log(...values);
      indent += "  ";
    },
    groupEnd() {
      indent = indent.slice(2);
    },
  };
  Object.assign(console, methods);
}
