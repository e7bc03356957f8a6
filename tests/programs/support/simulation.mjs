// Joins the engine (tests/programs/program.rs, built at $PROGRAM) with the real runtimes, as the page does.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { startWorker } from "./worker.mjs";

/** The virtual time between two looks at a running fragment, in milliseconds. */
const STEP = 250;

/** A world that plays in a process of its own. */
export class Simulation {
  #engine;
  #lines;
  #workers = new Map();
  #startWorker;
  /** The last effect `done`, as its worker has sent it. */
  lastDone;

  /** `start(language)` starts a worker, as `startWorker` does under Node. */
  constructor(name, start = startWorker) {
    this.#startWorker = start;
    assert.ok(process.env.PROGRAM, "PROGRAM must be the path of the built example `program`");
    this.#engine = spawn(process.env.PROGRAM, [name], { stdio: ["pipe", "pipe", "inherit"] });
    this.#lines = createInterface(this.#engine.stdout)[Symbol.asyncIterator]();
  }

  /** Gives the engine a command, and lets the workers reply until none has to. Resolves to its state. */
  async command(command) {
    const commands = [command];
    let state;
    while (commands.length > 0) {
      this.#engine.stdin.write(`${JSON.stringify(commands.shift())}\n`);
      state = JSON.parse((await this.#lines.next()).value);
      for (const task of state.commands) commands.push(...(await this.#execute(task)));
    }
    return state;
  }

  /** Executes a command for a worker. Resolves to the commands that tell the engine of its reply. */
  async #execute({ command, worker, language, json }) {
    const thread = this.#workers.get(worker);
    if (command === "send") {
      const reply = await thread.send(json);
      this.lastDone = JSON.parse(reply).acts.findLast(({ act }) => act === "done") ?? this.lastDone;
      return [{ do: "reply", worker, json: reply }];
    }
    if (command === "spawn") this.#workers.set(worker, await this.#startWorker(language));
    else await thread?.terminate();
    return [];
  }

  /** Resolves to a program as it is shown; to the newest, if none is named. */
  async look(name) {
    const { programs } = (await this.command({ do: "look" })).shown;
    return programs.findLast((program) => (name ?? program.name) === program.name);
  }

  /** Starts a program with an empty fragment, and resolves to its name. */
  async start(language, region) {
    await this.command({ do: "new", language, region, code: "0" });
    await this.command({ do: "wait", ms: STEP });
    return (await this.look()).name;
  }

  /** Runs a fragment until it ends, for at most `ms`. Resolves to `done`, `error`, `hint` and its output. */
  async run(program, code, ms = 20_000) {
    const before = await this.look(program);
    await this.command({ do: "run", program, code });
    for (let left = ms; ; left -= STEP) {
      await this.command({ do: "wait", ms: STEP });
      const { fragments, stdout, stderr, waits } = await this.look(program);
      assert.equal(fragments.length, before.fragments.length + 1, "the engine has taken the fragment");
      const output = { stdout: stdout.replace(before.stdout, ""), stderr: stderr.replace(before.stderr, "") };
      const result = { ...fragments.at(-1), ...output, waits };
      if (result.done || left <= 0) return result;
    }
  }

  /** Ends the engine and all workers. */
  async close() {
    this.#engine.kill();
    await Promise.all([...this.#workers.values()].map((worker) => worker.terminate()));
  }
}
