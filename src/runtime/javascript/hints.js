// The sentences that explain how a fragment has ended: the field `hint` of the effect `done`.

import { PROVIDERS } from "./clients.js";

/** @import { Hint } from "../types.js" */
/** @import { Signature } from "./compile.js" */

/**
 * What Node and the clients add to their errors.
 * @typedef {object} ErrorDetails
 * @property {string | number} [code]
 * @property {string} [path]
 * @property {{ err_code: number }} [api_error]
 * @property {Error} [cause]
 */

const TYPESCRIPT = "If this is TypeScript, remove its types. Only JavaScript runs here.";
/** The words with which only TypeScript begins a line. */
const TYPESCRIPT_KEYWORDS = ["interface", "type", "enum"];

/** The usual causes of errors. Each has the names, codes or messages by which the two clients say so. */
const CAUSES = [
  {
    identifiers: ["TimeoutError", "TIMEOUT"],
    text:
      "No answer came in time, usually because a server or the application that replies is down " +
      "or cut off, or a leader is being elected.",
  },
  {
    identifiers: [10008],
    text:
      "JetStream cannot answer now, usually because a leader is being elected or too few servers can be " +
      "reached.",
  },
  {
    identifiers: ["JetStreamNotEnabled"],
    text: "No stream answered: either none has this subject, or it has no leader now.",
  },
  {
    identifiers: ["NoResponders", "503"],
    text: "Nothing listens on this subject: no application is subscribed, and no stream with a leader has it.",
  },
  {
    identifiers: [10014, 10059],
    text:
      "The stream, bucket or consumer does not exist here. Create it first, or check its name. If it is in " +
      'another region, pass { domain: "REGION" } to jetstream().',
  },
  {
    identifiers: ["connection refused"],
    text: "No server could be reached: they are down or cut off.",
  },
  {
    identifiers: [
      "ClosedConnectionError",
      "DrainingConnectionError",
      "CONNECTION_CLOSED",
      "CONNECTION_DRAINING",
    ],
    text: "The connection has ended, by close() or drain(), or because no server was reached for too long.",
  },
];

/**
 * Returns the hint for code that cannot be parsed from this offset in this line on, if there is one.
 * @param {string} code
 * @param {number} offset
 * @param {string} line
 * @returns {Hint | undefined}
 */
export function syntaxHint(code, offset, line) {
  const isTyped =
    [":", "as ", "type "].some((mark) => code.startsWith(mark, offset)) ||
    TYPESCRIPT_KEYWORDS.includes(line.trim().split(" ")[0]);
  return isTyped ? { text: TYPESCRIPT } : undefined;
}

/**
 * Returns the hint for an error that a newcomer often meets.
 * @param {unknown} error
 * @returns {Hint | undefined}
 */
export function errorHint(error) {
  if (!(error instanceof Error)) return undefined;
  const { code, path, api_error, cause } = /** @type {ErrorDetails} */ (error);
  if (code === "ENOENT") {
    return { text: `There is no file ${path}. Drop it on the page, or use the sample model.pkl.` };
  }
  const identifiers = [error.name, code, error.message, api_error?.err_code, cause?.name];
  const known = CAUSES.find((one) => one.identifiers.some((identifier) => identifiers.includes(identifier)));
  return known && { text: known.text };
}

/**
 * Returns the hint for code that defines a function and never calls it.
 * @param {Signature} signature
 * @param {string} code
 * @returns {Hint}
 */
export function idleHint({ name, parameters }, code) {
  const text = `This code defines ${name}, but does not call it.`;
  if (!parameters.every((parameter) => Object.hasOwn(PROVIDERS, parameter))) return { text };
  return { text, correction: `${code.trimEnd()}\n\nawait ${name}(${parameters.join(", ")});\n` };
}
