// The sentences that explain how a fragment has ended: the field `hint` of the act `done`.

import { PROVIDERS } from "./clients.js";

const TYPESCRIPT = "If this is TypeScript, remove its types. Only JavaScript runs here.";
/** The words with which only TypeScript begins a line. */
const TYPESCRIPT_KEYWORDS = ["interface", "type", "enum"];

/** The usual causes of errors. Each follows the names, codes or messages by which the two clients say so. */
const CAUSES = [
  [
    ["TimeoutError", "TIMEOUT"],
    "No answer came in time, usually because a server or the application that replies is down or cut off, " +
      "or a leader is being elected.",
  ],
  [
    [10008],
    "JetStream cannot answer now, usually because a leader is being elected or too few servers can be " +
      "reached.",
  ],
  [["JetStreamNotEnabled"], "No stream answered: either none has this subject, or it has no leader now."],
  [
    ["NoResponders", "503"],
    "Nothing listens on this subject: no application is subscribed, and no stream with a leader has it.",
  ],
  [
    [10014, 10059],
    "The stream, bucket or consumer does not exist here. Create it first, or check its name. If it is in " +
      'another region, pass { domain: "REGION" } to jetstream().',
  ],
  [["connection refused"], "No server could be reached: they are down or cut off."],
  [
    ["ClosedConnectionError", "DrainingConnectionError", "CONNECTION_CLOSED", "CONNECTION_DRAINING"],
    "The connection has ended, by close() or drain(), or because no server was reached for too long.",
  ],
];

/** Returns the hint for code that cannot be parsed from this offset in this line on, if there is one. */
export function syntaxHint(code, offset, line) {
  const isTyped =
    [":", "as ", "type "].some((mark) => code.startsWith(mark, offset)) ||
    TYPESCRIPT_KEYWORDS.includes(line.trim().split(" ")[0]);
  return isTyped ? { text: TYPESCRIPT } : undefined;
}

/** Returns the hint for an error that a newcomer often meets. */
export function errorHint(error) {
  if (!(error instanceof Error)) return undefined;
  if (error.code === "ENOENT") {
    return { text: `There is no file ${error.path}. Drop it on the page, or use the sample model.pkl.` };
  }
  const marks = [error.name, error.code, error.message, error.api_error?.err_code, error.cause?.name];
  const [, text] = CAUSES.find(([known]) => known.some((mark) => marks.includes(mark))) ?? [];
  return text && { text };
}

/** Returns the hint for code that defines a function and never calls it. */
export function idleHint({ name, parameters }, code) {
  const text = `This code defines ${name}, but does not call it.`;
  if (!parameters.every((parameter) => Object.hasOwn(PROVIDERS, parameter))) return { text };
  return { text, correction: `${code.trimEnd()}\n\nawait ${name}(${parameters.join(", ")});\n` };
}
