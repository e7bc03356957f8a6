// JavaScript as a language of the worker (see ../worker.js): a process like Node's, on virtual time.

import { ReadableStream, TransformStream, WritableStream } from "web-streams-polyfill";
import { installConsole } from "./console.js";
import { describe, installErrors } from "./errors.js";
import { Loop } from "./loop.js";
import { installDigest, nodeModules, sampleFiles } from "./node.js";
import { Notebook } from "./notebook.js";
import { installSockets } from "./sockets.js";

/** What `process.exit` throws, so that the code after it does not run. */
const EXIT = Symbol("exit");

/** A program. It has a process from its first fragment until that exits; the next one starts another. */
class Program {
  #host;
  #loop;
  #sockets;
  #files = sampleFiles();
  /** `{ process, notebook }`, or undefined if there is no process. */
  #current;
  /** The fragments that have not ended. */
  #running = new Set();

  constructor(host) {
    this.#host = host;
    this.#loop = new Loop(host, (error) => this.#reportUncaught(error));
    // Code that goes on after the exit, in a `catch` or `finally`, has no effect.
    this.#sockets = installSockets({ act: (act) => this.#current && host.act(act) });
    installConsole(this.#write);
  }

  /** Handles the events of a turn, each as a task, and then the timers. */
  async turn(events) {
    for (const event of events) await this.#loop.run(() => this.#handle(event));
    await this.#loop.runTimers();
    return { until: this.#loop.until, waits: null };
  }

  #write = (stream, text) => {
    if (this.#current) this.#host.act({ act: "output", stream, text });
  };

  #handle(event) {
    if (event.event === "file") this.#files.set(event.name, event.bytes);
    else if (event.event === "run") this.#run(event);
    else if (event.event === "interrupt") this.#interrupt();
    else if ("conn" in event) this.#sockets.hear(event);
  }

  #start() {
    // The last process may have begun something after its exit.
    this.#sockets.dropAll();
    this.#loop.clear();
    const exit = (code) => {
      const error = code ? { text: `The program has exited with code ${code}.\n` } : undefined;
      this.#end(error);
      throw EXIT;
    };
    const modules = nodeModules({ files: this.#files, write: this.#write, exit });
    return { process: modules.process, notebook: new Notebook(modules, this.#write) };
  }

  async #run({ fragment, code }) {
    this.#current ??= this.#start();
    this.#running.add(fragment);
    const end = await this.#current.notebook.run(fragment, code);
    if (this.#running.delete(fragment)) this.#host.act({ act: "done", fragment, ...end });
  }

  /** Does what Ctrl+C does in Node: calls the handlers of SIGINT, or else ends the process. */
  #interrupt() {
    if (!this.#current?.process.emit("SIGINT", "SIGINT")) this.#end();
  }

  /** Ends the process, with its connections, timers and fragments. */
  #end(error) {
    if (error && this.#running.size === 0) this.#write("stderr", error.text);
    this.#sockets.dropAll();
    this.#loop.clear();
    for (const fragment of this.#running) this.#host.act({ act: "done", fragment, error });
    this.#running.clear();
    this.#current = undefined;
  }

  /** Prints an error that no fragment has ended with. Unlike Node, a notebook goes on. */
  #reportUncaught(error) {
    if (error === EXIT || !this.#current) return;
    const { emit } = this.#current.process;
    try {
      if (emit("unhandledRejection", error) || emit("uncaughtException", error)) return;
    } catch (errorOfHandler) {
      error = errorOfHandler;
    }
    this.#write("stderr", `${describe(error)}\n`);
  }
}

/** Loads the language. It needs no files: its libraries are in the worker's script. */
export async function load(_files, host) {
  const { now } = Date;
  Date.now = () => Math.floor(now());
  // The object store uses streams. Browsers' own take different numbers of microtasks, which reorders acts.
  Object.assign(globalThis, { ReadableStream, TransformStream, WritableStream });
  installErrors();
  installDigest();
  return new Program(host);
}
