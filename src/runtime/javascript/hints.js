// The sentences that explain how a fragment has ended: the field `hint` of the effect `done`.

import { PROVIDERS } from "./clients.js";
import { placesOf } from "./errors.js";
import { standIn } from "./stand-ins.js";

/** @import { Hint } from "../types.js" */
/** @import { compile, Signature } from "./compile.js" */

/**
 * What a notebook knows of names.
 * @typedef {object} Names
 * @property {Map<number, ReturnType<typeof compile>>} fragments
 * @property {Map<string, object>} modules
 * @property {Record<string, unknown>} scope
 */

/** The message of a ReferenceError in Chromium and Firefox, or in WebKit. */
const UNDEFINED = /^(\S+) is not defined$|^Can't find variable: (\S+)$/;
/** The modules whose functions are often used without their import, and whose names mean nothing else. */
const EXPORTERS = ["fs", "fs/promises", "crypto"];
const CLOSED = "This connection is closed or draining. Connect again to continue.";
/** The names and codes by which the two clients say so. */
const CLOSED_IDENTIFIERS = [
  "ClosedConnectionError",
  "DrainingConnectionError",
  "CONNECTION_CLOSED",
  "CONNECTION_DRAINING",
];

/**
 * Returns the hint for an error that a newcomer often meets.
 * @param {unknown} error
 * @returns {Hint | undefined}
 */
export function errorHint(error) {
  if (!(error instanceof Error)) return undefined;
  const { name, code, path } = /** @type {Error & { code?: string, path?: string }} */ (error);
  if (code === "ENOENT") {
    return { text: `There is no file ${path}. Drop it on the page, or use the sample model.pkl.` };
  }
  return CLOSED_IDENTIFIERS.some((one) => one === name || one === code) ? { text: CLOSED } : undefined;
}

/**
 * Returns the hint for an error that is about a name that is not defined.
 * @param {unknown} error
 * @param {{ fragment: number, code: string }} failed
 * @param {Names} names
 * @returns {Hint | undefined}
 */
export function nameHint(error, { fragment, code }, { fragments, modules, scope }) {
  const name = error instanceof ReferenceError && error.message.match(UNDEFINED)?.slice(1).join("");
  if (!name) return undefined;
  if ([...fragments.values()].some(({ locals }) => locals.includes(name))) {
    return { text: `${name} is a variable inside a function or block. Other code cannot see it.` };
  }
  if (name in scope) return { text: `The line that defines ${name} has not run yet, or has failed.` };
  const exporter = EXPORTERS.find((module) => Object.hasOwn(modules.get(module) ?? {}, name));
  // It may be in a function of an earlier fragment.
  const tree = fragments.get(placesOf(error)[0]?.fragment ?? fragment)?.tree;
  /** @param {string} receiver */
  const isStore = (receiver) => {
    try {
      return "putBlob" in Object(scope[receiver]);
    } catch {
      // The variable has no value yet.
      return false;
    }
  };
  const added = tree && !exporter && standIn(name, tree, isStore);
  if (!added && (exporter || modules.has(name)))
    return { text: `Import ${name} from "${exporter ?? name}".` };
  const text = `${name} is not defined.`;
  if (!added) return { text };
  const comment = "// A stand-in. Replace it with your own.";
  // Nothing may come before a line with `#!`.
  const correction = code.replace(/^(#!.*\n)?/, (start) => `${start}${comment}\n${added}\n`);
  return { text: `${text} A stand-in lets the code continue.`, correction };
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
