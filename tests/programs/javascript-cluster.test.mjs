// Both JavaScript clients against the engine: buckets, a server that dies, and the same world in every run.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Simulation } from "./support/simulation.mjs";

const CLOSED = "This connection is closed or draining";
const BUCKETS = {
  "the current client": `const kv = await new Kvm(nc).create("settings", { replicas: 3 });
    const store = await new Objm(nc).create("models");`,
  "version 2": `const kv = await nc.jetstream().views.kv("settings", { replicas: 3 });
    const store = await js.views.os("models");`,
};

/** Uses the buckets, and goes on after the death of the program's server. Resolves to the world's digest. */
async function play(t, buckets) {
  const simulation = new Simulation("empty");
  t.after(() => simulation.close());
  const program = await simulation.start("javascript");

  async function outputOf(code) {
    const { done, error, stdout } = await simulation.run(program, code);
    assert.deepEqual([done, error], [true, null]);
    return stdout;
  }

  await outputOf(buckets);
  const size = await outputOf(`await kv.put("colour", "red");
    await store.putBlob({ name: "model" }, require("fs").readFileSync("model.pkl"));
    console.log((await store.getBlob("model")).length);`);
  assert.equal(size, "300000\n");

  const server = (await outputOf("console.log(nc.info.server_name)")).trim();
  await simulation.command({ do: "enter", line: `fault crash ${server}` });
  const after = await outputOf(`await delay(15_000);
    console.log(nc.info.server_name !== "${server}", (await kv.get("colour")).string());`);
  assert.equal(after, "true red\n");
  return (await simulation.command({ do: "look" })).digest;
}

for (const [client, buckets] of Object.entries(BUCKETS)) {
  test(`${client} uses buckets and outlives its server, alike in every run`, async (t) => {
    assert.equal(await play(t, buckets), await play(t, buckets));
  });
}

test("errors from the cluster are marked as such and get no hint, with both clients", async (t) => {
  const simulation = new Simulation("empty");
  t.after(() => simulation.close());
  const program = await simulation.start("javascript");
  const { stdout: own } = await simulation.run(
    program,
    `nc.subscribe("mute");
    const older = await require("nats").connect({ servers: nc.getServer() });
    const current = { nc, js, jsm, connect };
    Object.assign(current, { kv: await new Kvm(nc).create("k"), store: await new Objm(nc).create("o") });
    const version2 = { nc: older, js: older.jetstream(), jsm: await older.jetstreamManager() };
    const { views } = version2.js;
    Object.assign(version2, { kv: await views.kv("k"), store: await views.os("o") });
    version2.connect = require("nats").connect;
    console.log(nc.info.server_name, older.info.server_name);`,
  );

  async function fails(call, message, fromClient = true) {
    for (const client of ["current", "version2"]) {
      const { error, hint } = await simulation.run(program, `await ${client}.${call}`);
      assert.match(error?.text ?? "no error", /^.*\n {4}at line 1 of fragment \d+\n$/);
      assert.match(error.text, message);
      assert.equal(simulation.lastDone.error.fromClient, fromClient || undefined, `${client}: ${error.text}`);
      assert.equal(hint?.text.split(".")[0], /closed/i.test(error.text) ? CLOSED : undefined);
    }
  }

  await fails('nc.request("unknown")', /no responders|503/);
  await fails('nc.request("mute")', /timeout/i);
  await fails('js.publish("unknown")', /not enabled|503/);
  await fails('jsm.streams.info("S")', /stream not found/);
  await fails('js.consumers.get("KV_k", "c")', /consumer not found/);
  await fails('kv.update("a", "b", 7)', /wrong last sequence/);
  await fails('store.update("a", {})', /object not found/);
  await fails('kv.get("a b")', /invalid key/, false);
  await fails('nc.publish("")', /subject/i, false);
  for (const own of ['new Error("object not found")', "new TimeoutError()"]) {
    await simulation.run(program, `throw ${own}`);
    assert.deepEqual(Object.keys(simulation.lastDone.error), ["text", "line"]);
  }

  const others = ["n1", "n2", "n3"].filter((name) => !own.includes(name));
  for (const name of others) await simulation.command({ do: "enter", line: `fault crash ${name}` });
  await simulation.command({ do: "wait", ms: 15_000 });
  await fails('jsm.streams.add({ name: "S" })', /temporarily unavailable|503/);
  await simulation.run(program, "await nc.close(); await older.close();");
  await fails('nc.request("mute")', /closed/i, false);
  await simulation.command({ do: "enter", line: `fault crash ${own.split(" ")[0]}` });
  await fails("connect()", /refused|timeout/i);
});

test("the current client's packages share their errors, and a callback's error has its line", async (t) => {
  const simulation = new Simulation("empty");
  t.after(() => simulation.close());
  const program = await simulation.start("javascript");
  const shared = await simulation.run(
    program,
    `const kv = await new Kvm(nc).create("k");
    const store = await new Objm(js).create("o");
    const error = await kv.update("a", "b", 7).catch((error) => error);
    console.log(error instanceof JetStreamApiError, await store.info("missing"));`,
  );
  assert.deepEqual([shared.stdout, shared.error], ["true null\n", null]);

  for (const kind of ["", "async"]) {
    const { stderr } = await simulation.run(
      program,
      `nc.subscribe("a", { max: 1, callback: ${kind} () => {
        throw new RangeError("no");
      } });
      nc.publish("a");
      await delay(100);`,
    );
    assert.match(stderr, /^UnhandledCallbackError: .*RangeError: no\n {4}at line 2 of fragment \d+\n$/);
  }
});
