// JavaScript as a notebook and as a process, turn by turn. The server here only greets.

import assert from "node:assert/strict";
import { test } from "node:test";
import { startWorker } from "./support/worker.mjs";

const INFO = 'INFO {"version":"2.15.1","headers":true,"max_payload":1048576}\r\n';
const SECOND = 1e9;

/** Returns the events with which the server answers an effect. */
function answer({ act, conn, bytes }) {
  const says = (text) => ({ event: "bytes", conn, bytes: btoa(text) });
  if (act === "open") return [{ event: "opened", conn }, says(INFO)];
  return act === "bytes" && atob(bytes).includes("PING\r\n") ? [says("PONG\r\n")] : [];
}

/** Starts a program. `run(code)` and `send(event)` give it ten seconds, and resolve to what it has done. */
async function startProgram(t, seed = 1) {
  const worker = await startWorker("javascript");
  t.after(worker.terminate);
  let now = 0;
  let fragment = 0;

  async function send(event) {
    const effects = [];
    const end = now + 10 * SECOND;
    for (let events = [event]; now <= end;) {
      const reply = await worker.turn(now, ...events);
      effects.push(...reply.acts);
      events = reply.acts.flatMap(answer);
      if (events.length === 0) now = reply.until ?? Infinity;
    }
    now = end;
    const all = (kind) => effects.filter(({ act }) => act === kind);
    return {
      output: all("output")
        .map(({ text }) => text)
        .join(""),
      sent: all("bytes")
        .map(({ bytes }) => atob(bytes))
        .join(""),
      opened: all("open").map(({ host, port }) => `${host}:${port}`),
      closed: all("close").length,
      done: all("done")[0],
    };
  }

  await send({ event: "start", seed, unix_ms: Date.UTC(2026, 0, 5, 9), region: "us-east" });
  now = 0;
  return { send, run: (code) => send({ event: "run", fragment: ++fragment, code }) };
}

test("clocks and timers follow virtual time, in UTC", async (t) => {
  const { run } = await startProgram(t);
  const { output, done } = await run(`import { setTimeout as sleep } from "node:timers/promises";
    let ticks = 0;
    const timer = setInterval(() => ++ticks === 3 && clearInterval(timer), 100).unref();
    await sleep(2500);
    const now = new Date();
    console.log(ticks, performance.now(), now, now.getHours(), now.toLocaleTimeString());`);
  assert.equal(output, "3 2500 2026-01-05T09:00:02.500Z 9 9:00:02 AM\n");
  assert.deepEqual(done, { act: "done", fragment: 1, at: 2.5 * SECOND });
  const spun = await run("const end = Date.now() + 5; while (Date.now() < end);");
  assert.ok(spun.done.at >= 10.005 * SECOND, "a program that waits by spinning gets there");
});

test("random numbers and the inboxes of both clients follow from the seed", async (t) => {
  const code = `const older = require("nats");
    console.log(Math.random(), crypto.randomUUID(), createInbox(), older.createInbox())`;
  const draw = async (seed) => (await (await startProgram(t, seed)).run(code)).output.split(" ");
  const first = await draw(1);
  const again = await draw(1);
  const other = await draw(2);
  assert.deepEqual(first, again);
  assert.deepEqual(
    first.map((word, index) => word === other[index]),
    [false, false, false, false],
  );
});

test("fragments share their variables, and may declare them again", async (t) => {
  const { run } = await startProgram(t);
  await run("let count = 1; const { a, b: [c] } = { a: 2, b: [3] }; export function get() { return count }");
  assert.equal((await run("count += a + c; console.log(get())")).output, "6\n");
  assert.equal((await run("const a = 7, Date = 0, setTimeout = 0; console.log(a)")).output, "7\n");
  await run("const a = missing;");
  assert.equal((await run("console.log(a); await nc.flush()")).output, "7\n");
});

test("nc and js are there when a fragment needs them, and only then", async (t) => {
  const { run } = await startProgram(t);
  assert.deepEqual((await run("function f(nc) { return nc } // js")).opened, []);
  const first = await run('nc.publish("a", "b"); console.log(typeof js.publish); await nc.drain()');
  assert.deepEqual([first.opened, first.output, first.closed], [["127.0.0.1:4222"], "function\n", 1]);
  assert.match(first.sent, /PUB a 1\r\nb\r\n/);
  const older = await run(`const js = nc.jetstream();
    console.log(typeof js.views.kv, StringCodec().encode("a"))`);
  assert.match(older.output, /older nats package.*\nfunction Uint8Array\(1\) \[ 97 \]\n$/);
  assert.equal(older.opened.length, 1);
});

test("tutorials connect in their own ways", async (t) => {
  const { run } = await startProgram(t);
  for (const [code, address] of [
    ['import { connect } from "@nats-io/transport-node"; await connect({ port: 4333 })', "127.0.0.1:4333"],
    ['const { connect } = require("nats"); await connect({ servers: "demo.nats.io" })', "demo.nats.io:4222"],
    ['import * as ws from "nats.ws"; await ws.connect({ servers: ["wss://a.b:8443"] })', "a.b:8443"],
    ['await (await import("jsr:@nats-io/nats-core@3")).wsconnect({ servers: "wss://a.b" })', "a.b:443"],
    [
      'await (await import("https://deno.land/x/nats@v1.28.2/src/mod.ts")).connect({ port: 1 })',
      "127.0.0.1:1",
    ],
    ['import { connect } from "npm:nats@^2.29"; await connect({ port: 2 })', "127.0.0.1:2"],
    ['import { connect } from "jsr:@nats-io/transport-deno@3.0.0-5"; await connect("a:3")', "a:3"],
    ['await connect({ servers: Deno.env.get("NATS_URL") })', "localhost:4222"],
    ['#!/usr/bin/env node\nif (require.main === module) nc = await connect({ servers: "u:p@n:1" })', "n:1"],
  ]) {
    const { opened, done } = await run(code);
    assert.deepEqual([opened, done.error], [[address], undefined], code);
  }
});

test("errors have the user's lines", async (t) => {
  const { run } = await startProgram(t);
  const errorOf = async (code) => (await run(code)).done.error;
  await run('import {\n  connect,\n} from "nats";\nfunction fail() {\n  throw new RangeError("no");\n}');
  assert.deepEqual(await errorOf("\nfail();"), {
    text: "RangeError: no\n    at line 5 of fragment 1\n    at line 2 of fragment 2\n",
    line: 2,
  });
  const late = await errorOf('async function main() {\n  await nc.request("a");\n}\nmain();');
  assert.deepEqual([late.text.split("\n")[0], late.line], ["TimeoutError: timeout", 2]);
  const missing = await errorOf('\n\nimport express from "express";');
  assert.match(missing.text, /^Error: The package 'express' is not available here/);
  assert.equal(missing.line, 3);

  assert.deepEqual(await errorOf("\nlet a = 1 2;"), {
    text: "let a = 1 2;\n          ^\nSyntaxError: Unexpected token\n    at line 2 of fragment 5\n",
    line: 2,
  });
  const { output } = await run(`setTimeout(async () => {
      throw new Error("late");
    }, 5);
    console.log(new Error("a"))`);
  assert.equal(output, "Error: a\n    at line 4 of fragment 6\nError: late\n    at line 2 of fragment 6\n");
});

test("TypeScript runs, and imports types beside values", async (t) => {
  const { run } = await startProgram(t);
  const { output, sent, done } =
    await run(`import { connect, JSONCodec, NatsConnection, type Msg } from "nats";
    import type { Request } from "express";
    import { readFileSync } from "fs";
    interface Parcel { id: number; size?: Size }
    enum Size { Small, Large }
    class Sender<T> {
      private readonly codec = JSONCodec<T>();
      constructor(private nc: NatsConnection) {}
      send(value: T): void { this.nc!.publish("parcels", this.codec.encode(value)) }
    }
    const own: NatsConnection = await connect();
    new Sender<Parcel>(own).send({ id: 1, size: Size.Large } satisfies Parcel);
    await own.flush();
    console.log((own as NatsConnection).isClosed());`);
  assert.deepEqual([output, done.error], ["false\n", undefined]);
  assert.match(sent, /PUB parcels 17\r\n\{"id":1,"size":1\}/);
  assert.equal((await run("console.log(Size[0], typeof readFileSync)")).output, "Small function\n");
  const plain = await run("const a = 1, b = 2;\nconsole.log(a < b > (0))");
  assert.equal(plain.output, "true\n", "what is JavaScript is not read as TypeScript");
});

test("errors in TypeScript have the user's lines", async (t) => {
  const { run } = await startProgram(t);
  const errorOf = async (code) => {
    const types = 'import type {\n  Msg,\n} from "nats";\ntype Id = {\n  id: number;\n};\n';
    const { error } = (await run(types + code)).done;
    assert.equal(error.line, 7);
    return error.text;
  };
  assert.match(await errorOf('throw new RangeError("no" as string);'), /^RangeError: no\n {4}at line 7 /);
  assert.match(
    await errorOf("const a: Id = ;"),
    /^const a: Id = ;\n {14}\^\nSyntaxError: Unexpected token\n/,
  );
  assert.match(
    await errorOf("let a: Id, a: Id;"),
    /^let a, a;\n {7}\^\nSyntaxError: .*already been declared/,
  );
});

test("code that starts nothing gets a correction that does", async (t) => {
  const { run } = await startProgram(t);
  const code = 'async function main(nc) { help() }\nconst help = () => console.log("hi")';
  const { hint } = (await run(code)).done;
  const corrected = await run(hint.correction);
  assert.deepEqual([corrected.output, corrected.done.hint], ["hi\n", undefined]);
});

test("an interrupt calls the handlers, and an exit ends connections, timers and fragments", async (t) => {
  const { run, send } = await startProgram(t);
  const started = await run(`process.on("SIGINT", () => {
      console.log("bye");
      try { process.exit(0) } finally { console.log("too late") }
    });
    setInterval(() => console.log("tick"), 9000);
    for await (const message of nc.subscribe("a"));`);
  assert.deepEqual([started.output, started.done], ["tick\n", undefined]);
  const { output, closed, done } = await send({ event: "interrupt" });
  assert.deepEqual([output, closed, done.fragment, done.error], ["bye\n", 1, 1, undefined]);

  assert.equal((await run("await nc.closed()")).done, undefined);
  assert.equal((await send({ event: "interrupt" })).done.fragment, 2);
  assert.match((await run("process.exit(3)")).done.error.text, /code 3/);
});

test("files can be read, and output is formatted and bounded", async (t) => {
  const { run, send } = await startProgram(t);
  await send({ event: "file", name: "a.txt", bytes: btoa("hi") });
  const { output } = await run(`import fs from "fs";
    console.log("%s!", await fs.promises.readFile("./a.txt", "utf8"), { a: [new Map([[1, "b"]])] });
    console.log(fs.readFileSync("a.txt"), Buffer.from("hi").toString("hex"), fs.existsSync("model.pkl"));`);
  assert.equal(output, "hi! { a: [ Map(1) { 1 => 'b' } ] }\n<Buffer 68 69> 6869 true\n");
  assert.match((await run('fs.readFileSync("b.txt")')).done.hint.text, /^There is no file b.txt/);
  const flood = await run('for (let i = 0; i < 9000; i++) console.log("ä".repeat(50));');
  assert.ok(Buffer.byteLength(flood.output) < 64_100);
  assert.match(flood.output, /is not shown.\n$/);
});
