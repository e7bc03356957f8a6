// Python programs against the engine: those in the folder examples end as they do on the real nats-server,
// and the corrections of widely printed forms run. Starting Python is slow, so all share one program.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, beforeEach, test } from "node:test";
import { Simulation } from "./support/simulation.mjs";

const example = (name) => readFileSync(new URL(`examples/${name}.py`, import.meta.url), "utf8");
const simulation = new Simulation("empty-regions");
let program;

/** Runs a fragment that must end without an error, and resolves to its output. */
async function outputOf(code) {
  const { done, error, stdout } = await simulation.run(program, code);
  assert.ifError(error?.text);
  assert.ok(done, `it ends, but printed ${stdout}`);
  return stdout;
}

const deleteStreams = () =>
  outputOf("for info in await js.streams_info(): await js.delete_stream(info.config.name)");

/** Runs code that must fail with a hint, and resolves to the correction. */
async function correctionOf(code, error, sentence) {
  const failed = await simulation.run(program, code);
  assert.match(failed.error?.text ?? "no error", error);
  assert.match(failed.hint?.text ?? failed.error.text, sentence);
  return failed.hint.correction;
}

before(async () => (program = await simulation.start("python", "eu-west")));
beforeEach(deleteStreams);
after(() => simulation.close());

const ENDINGS = {
  settings: /wrong last sequence: 2\n[\s\S]*revision 1 .*\nrevision 2 .*\nrevision 3 b'' DEL\n$/,
  model: /^512000 bytes in 4 chunks[\s\S]*whole: True\n$/,
  tasks: /dies with (b'picture \d')\n[\s\S]*does \1 attempt 2\nleft 0\n$/,
  mirror: /^copied 1\n$/,
  report: /^REPORT \{('[^']+': 1(, )?){4}\}\nLARGE \{'us-shop.large.2': 1\}\n$/,
};

for (const [name, ending] of Object.entries(ENDINGS)) {
  test(`${name}.py ends as on the real server`, async () => {
    assert.match(await outputOf(example(name)), ending);
  });
}

const BUCKET = "kv = await js.create_key_value(bucket='b')\nawait kv.put('k', b'v')\n";
const ECHO = "async def echo(msg): await msg.respond(msg.data)\nsid = await nc.subscribe('echo', cb=echo)\n";

/** Each form with its error, the sentence about it, and what the correction prints. */
const FORMS = [
  [example("tasks_as_printed"), /cannot create queue subscription/, /queue group/, /^$/],
  [example("model_as_printed"), /TypeError/, /return a list.*get_info/, /^model.pkl (\d+)\n\1 /],
  [example("mirror_as_printed"), /TypeError/, /another domain/, /^$/],
  [
    `${BUCKET}async for e in kv.watchall():\n  if e.operation == "PUT": print(e.key)\n  break`,
    /TypeError/,
    /must be awaited.*yields None.*not "PUT"/,
    /^k\n$/,
  ],
  ["print(type(await js.create_key_value('b')).__name__)", /AttributeError/, /bucket=/, /^KeyValue\n$/],
  [`${BUCKET}print('é', await kv.put('new', f"{1}"))`, /TypeError/, /must be encoded/, /^é \d\n$/],
  ["print((await js.add_stream(name='S', replicas=3)).config.num_replicas)", /TypeError/, /num_/, /^3\n$/],
  [
    `other = await nats.connect(loop=loop, name="o")\nawait asyncio.sleep(0, loop=loop)\n${ECHO}` +
      "await nc.auto_unsubscribe(sid, 2)\nawait nc.publish_request('echo', 'back', b'1')\n" +
      "print((await nc.timed_request('echo', b'2', 1)).data)\nawait other.close()",
    /TypeError/,
    /event loop.*own unsubscribe.*request\(\).*the reply/,
    /^b'2'\n$/,
  ],
];

for (const [code, error, sentence, output] of FORMS) {
  test(`a form that fails is explained, and its correction runs: ${sentence.source}`, async () => {
    assert.match(await outputOf(await correctionOf(code, error, sentence)), output);
  });
}

test("the corrected watcher sees the put, and waits in its loop", async () => {
  const correction = await correctionOf(example("settings_as_printed"), /AttributeError/, /yields None/);
  const { done, stdout, waits } = await simulation.run(program, correction, 1000);
  assert.deepEqual([done, stdout], [false, "changed db.host b'db-1'\n"]);
  assert.match(correction.split("\n")[waits.line - 1], /async for entry in watcher/);
});

test("a program writes to a bucket of another domain, and reads the mirror of an object store", async () => {
  const stdout = await outputOf(`far = nc.jetstream(domain="us-east")
kv = await far.create_key_value(bucket="far")
store = await far.create_object_store("far")
await asyncio.sleep(1)
print(await kv.put("k", b"v"))
await store.put("file", b"content")
origin = StreamSource(name="OBJ_far", external=ExternalStream(api="$JS.us-east.API"))
await js.add_stream(name="OBJ_far", mirror=origin)
await asyncio.sleep(3)
print((await (await js.object_store("far")).get("file")).data)`);
  assert.equal(stdout, "1\nb'content'\n");
});

test("a fetch fails as soon as its connection is lost, with an error from the cluster", async () => {
  const server = await outputOf(`await js.add_stream(name="S", subjects=["s"], num_replicas=3)
pull = await js.pull_subscribe("s", "d")
print(nc._server_info["server_name"], end="")`);
  const own = `eu-west/${server.match(/n\d/)[0]}`;
  await simulation.run(program, "await pull.fetch(1, timeout=60)", 1000);
  await simulation.command({ do: "enter", line: `fault crash ${own}` });
  await simulation.command({ do: "wait", ms: 1000 });
  const { error, hint } = (await simulation.look(program)).fragments.at(-1);
  await simulation.command({ do: "enter", line: `fault restart ${own}` });
  await simulation.command({ do: "wait", ms: 30_000 });
  assert.match(error?.text ?? "no error", /^Traceback.*\n.*<fragment.*\n.*\n.*FetchDisconnectedError: .*\n$/);
  assert.deepEqual([error.fromClient, hint], [true, null]);
});

// Last, because it leaves no cluster.
test("an error from the cluster has only the user's line, is marked as such, and gets no hint", async () => {
  async function fails(code, name) {
    const { error, hint } = await simulation.run(program, code);
    const [, place, shown, last, ...rest] = (error?.text ?? "").trim().split("\n");
    assert.deepEqual([place?.includes("<fragment"), shown?.trim(), rest], [true, code, []], error?.text);
    assert.match(last, new RegExp(`errors\\.${name}: `));
    assert.deepEqual([simulation.lastDone.error.fromClient, hint], [true, null], code);
  }

  const own = await outputOf(`await js.add_stream(name="S", subjects=["s"])
pull = await js.pull_subscribe("s", "d")
await nc.subscribe("mute")
print(nc._server_info["server_name"])`);
  await fails('await nc.request("unknown")', "NoRespondersError");
  await fails('await nc.request("mute")', "TimeoutError");
  await fails('await js.publish("unknown")', "NoStreamResponseError");
  await fails('await js.publish("mute")', "TimeoutError");
  await fails("await pull.fetch(1, timeout=1)", "TimeoutError");
  await fails('await js.key_value("none")', "BucketNotFoundError");
  await fails('await js.stream_info("NONE")', "NotFoundError");
  for (const [code, fromClient] of [
    ["await (await js.create_key_value(bucket='b')).get('none')", true],
    ["await asyncio.wait_for(nc.request('mute', timeout=9), 1)", true],
    ["async with asyncio.TaskGroup() as group: group.create_task(nc.request('mute'))", true],
    ["await asyncio.wait_for(asyncio.sleep(9), 1)", undefined],
    ["raise nats.errors.TimeoutError", undefined],
    ["await js.create_key_value(bucket='c', history=99)", undefined],
  ]) {
    await simulation.run(program, code);
    assert.equal(simulation.lastDone.error.fromClient, fromClient, code);
  }
  for (const name of ["n1", "n2", "n3"].filter((name) => !own.includes(name))) {
    await simulation.command({ do: "enter", line: `fault crash eu-west/${name}` });
  }
  await simulation.command({ do: "wait", ms: 30_000 });
  await fails('await js.add_stream(name="T")', "ServiceUnavailableError");
});
