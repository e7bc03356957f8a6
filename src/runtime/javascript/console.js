// The console of a program, which formats as Node's does.

import { format, inspect } from "node-inspect-extracted";

/** Replaces the methods of the global console. `write(stream, text)` gets their output. */
export function installConsole(write) {
  const [starts, counts] = [new Map(), new Map()];
  let indent = "";
  const printer =
    (stream) =>
    (...values) => {
      write(stream, `${indent}${format(...values).replaceAll("\n", `\n${indent}`)}\n`);
    };
  const [log, error] = [printer("stdout"), printer("stderr")];

  function timeLog(label = "default", ...values) {
    if (!starts.has(label)) return error(`Warning: No such label '${label}'`);
    log("%s: %sms", label, Number((performance.now() - starts.get(label)).toFixed(3)), ...values);
  }

  Object.assign(console, {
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
    groupEnd: () => void (indent = indent.slice(2)),
  });
}
