// Runs fragments as a notebook does: each sees the variables of those before it, and what articles take for
// granted is there.

import { CLIENTS, PROVIDERS, USUAL_IMPORTS } from "./clients.js";
import { compile } from "./compile.js";
import { describe, isFromClient, notePlace, placesOf } from "./errors.js";
import { errorHint, idleHint, nameHint } from "./hints.js";
import { isParseError } from "./parse.js";

/** @import { Outcome, Write } from "../types.js" */
/** @import { Hooks, Import } from "./compile.js" */
/** @import { NodeModules } from "./node.js" */
/** @import { ParseError } from "./parse.js" */

/** What a specifier may have around the name of a package: a registry or `node:`, and a version. */
const DECORATION = /^(node|npm|jsr):|(?<=.)@[^/]*$/g;
/** The addresses from which Deno imports version 2 of the client. */
const DENO_CLIENT = /^https:\/\/deno\.land\/x\/(nats|natsws)(@[^/]*)?\/.*/;
const NO_NETWORK = "A program has no network. It can reach only the simulated cluster, with connect().";
const OLDER_CLIENT = "This code is for the older nats package, so nc uses that client.\n";

/**
 * Returns the end of a fragment that cannot be parsed.
 * @param {ParseError} error
 * @param {string} written
 * @param {number} fragment
 * @returns {Outcome}
 */
function syntaxFailure({ message, pos, loc: { line }, code: withoutTypes }, written, fragment) {
  const code = withoutTypes ?? written;
  const text = code.split("\n")[line - 1] ?? "";
  // The two parsers count columns differently.
  const column = pos - (code.slice(0, pos).lastIndexOf("\n") + 1);
  const error = notePlace(new SyntaxError(message.replace(/ \(\d+:\d+\)$/, "")), fragment, line);
  return { error: { text: `${text}\n${" ".repeat(column)}^\n${describe(error)}\n`, line } };
}

/** The variables and modules of a program. */
export class Notebook {
  /** The variables. Those of fragments are accessors. */
  #scope = Object.create(null);
  /** @type {Map<number, ReturnType<typeof compile>>} */
  #fragments = new Map();
  #modules;
  #write;
  /**
   * The connection from which we have made each `js` and `jsm`.
   * @type {WeakMap<object, { isClosed(): boolean }>}
   */
  #provided = new WeakMap();

  /**
   * Takes Node's modules by their names, and `write(stream, text)` for notes.
   * @param {NodeModules} nodeModules
   * @param {Write} write
   */
  constructor(nodeModules, write) {
    this.#modules = new Map(Object.entries({ ...CLIENTS, ...nodeModules }));
    this.#write = write;
    const module = { exports: {} };
    const { env, exit } = nodeModules.process;
    // The slots for `nc` and the like take what a fragment assigns without declaring it.
    Object.assign(this.#scope, USUAL_IMPORTS, { nc: undefined, js: undefined, jsm: undefined });
    Object.assign(this.#scope, {
      process: nodeModules.process,
      Buffer: nodeModules.buffer.Buffer,
      Deno: { args: [], env: { get: (/** @type {string} */ name) => Reflect.get(env, name) }, exit },
      global: globalThis,
      module,
      exports: module.exports,
      __dirname: "",
      require: Object.assign((/** @type {string} */ specifier) => this.#require(specifier), { main: module }),
      fetch: () => Promise.reject(new TypeError(NO_NETWORK)),
    });
  }

  /**
   * Runs a fragment to its end.
   * @param {number} fragment
   * @param {string} code
   * @returns {Promise<Outcome>}
   */
  async run(fragment, code) {
    let compiled;
    try {
      compiled = compile(code, fragment);
      this.#fragments.set(fragment, compiled);
      for (const declaration of compiled.imports) this.#import(declaration, fragment);
      await this.#provide(compiled);
      await compiled.run(this.#scope, this.#hooks(fragment));
      return { hint: compiled.idle && idleHint(compiled.idle, code) };
    } catch (error) {
      if (!compiled && isParseError(error)) return syntaxFailure(error, code, fragment);
      const line = placesOf(error).find((place) => place.fragment === fragment)?.line;
      const fromClient = isFromClient(error) || undefined;
      const names = { fragments: this.#fragments, modules: this.#modules, scope: this.#scope };
      const hint = nameHint(error, { fragment, code }, names) ?? errorHint(error);
      return { error: { text: `${describe(error)}\n`, line, fromClient }, hint };
    }
  }

  /**
   * Returns the hooks that compile.js describes.
   * @param {number} fragment
   * @returns {Hooks}
   */
  #hooks(fragment) {
    return {
      share: (accessors) => this.#share(accessors),
      import: async (specifier) => this.#namespace(specifier),
      meta: { url: "file:///program.js", main: true },
      trace(line, value) {
        if (value instanceof Promise) value.catch((error) => notePlace(error, fragment, line));
        return value;
      },
    };
  }

  /**
   * Takes over the variables of a fragment. Until one has a value, the name keeps its earlier meaning.
   * @param {object} accessors
   */
  #share(accessors) {
    for (const [name, { get, set }] of Object.entries(Object.getOwnPropertyDescriptors(accessors))) {
      const earlier = Object.getOwnPropertyDescriptor(this.#scope, name);
      const getOrEarlier = () => {
        try {
          return get?.();
        } catch (error) {
          if (!earlier) throw error;
          return earlier.get ? earlier.get() : earlier.value;
        }
      };
      Object.defineProperty(this.#scope, name, { get: getOrEarlier, set, configurable: true });
    }
  }

  /**
   * @param {string} name
   * @param {unknown} value
   */
  #define(name, value) {
    Object.defineProperty(this.#scope, name, { value, writable: true, configurable: true });
  }

  /** @param {string} specifier */
  #require(specifier) {
    const module = this.#modules.get(String(specifier).replace(DENO_CLIENT, "nats").replace(DECORATION, ""));
    if (module) return module;
    const known = [...this.#modules.keys()].join(", ");
    throw new Error(`The package '${specifier}' is not available here. You can import: ${known}.`);
  }

  /**
   * @param {string} specifier
   * @returns {Record<string, unknown>}
   */
  #namespace(specifier) {
    const module = this.#require(specifier);
    return { ...module, default: module };
  }

  /**
   * @param {Import} declaration
   * @param {number} fragment
   */
  #import({ from, line, names }, fragment) {
    try {
      const module = this.#namespace(from);
      for (const { local, imported, isUsed } of names) {
        if (imported === "*") this.#define(local, module);
        else if (imported in module) this.#define(local, module[imported]);
        // An unused one may be a type.
        else if (isUsed) throw new SyntaxError(`'${from}' does not provide an export named '${imported}'`);
      }
    } catch (error) {
      throw notePlace(error, fragment, line);
    }
  }

  /**
   * Makes `nc`, `js` and `jsm` if the fragment needs them, and has none or only those of a closed `nc`.
   * @param {ReturnType<typeof compile>} compiled
   */
  async #provide({ free, usesOlderApi }) {
    const scope = this.#scope;
    /** @param {object | undefined} value */
    const isStale = (value) => value === undefined || this.#provided.get(value)?.isClosed();
    const names = /** @type {const} */ (["js", "jsm"]);
    const needed = names.filter((name) => free.has(name) && isStale(scope[name]));
    if (!free.has("nc") && needed.length === 0) return;

    if (scope.nc === undefined || scope.nc.isClosed?.()) {
      if (usesOlderApi) this.#write("note", OLDER_CLIENT);
      this.#define("nc", await PROVIDERS.nc(usesOlderApi));
    }
    for (const name of needed) {
      this.#define(name, await PROVIDERS[name](scope.nc));
      this.#provided.set(scope[name], scope.nc);
    }
  }
}
