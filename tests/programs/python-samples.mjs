// The page's Python samples run as fragments against the engine, one of each kind of call. `lesson programs`
// has written them to the file $SNIPPETS. tests/clients/python/snippets.py runs them on the real server; here
// it runs in Pyodide, and makes what each sample expects to find.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { Scene } from "./support/scene.mjs";

/** The sample that runs until it is stopped. */
const ENDLESS = "Subscribe";

const PREPARE = `
wanted = kind, names = snippets.parse(sample["shows"])
for info in await js.streams_info():
    await js.delete_stream(info.config.name)
await snippets.set_up(nc, js, sample, wanted)
if kind == "Object":
    await (await js.object_store(names["store"])).put(names["name"], b"small")
    Path(names["name"]).write_bytes(b"small")`;

/** Leaves out the objects of lessons, which are large. PREPARE puts a small one in their place. */
function withoutObjects(_key, value) {
  return value?.config?.name?.startsWith("OBJ_") ? { ...value, messages: [] } : value;
}

const { snippets } = JSON.parse(readFileSync(process.env.SNIPPETS, "utf8"), withoutObjects);
const size = (sample) => JSON.stringify(sample).length;
// The last of each title counts: the one with the least to prepare.
const samples = new Map(snippets.sort((a, b) => size(b) - size(a)).map((sample) => [sample.title, sample]));

const scene = new Scene("empty");
let program;

async function runToEnd(code) {
  const { done, error } = await scene.run(program, code);
  assert.ifError(error?.text);
  assert.ok(done, "it ends");
}

before(async () => {
  for (const name of ["snippets.py", "notes.py", "ports.py"]) {
    const text = readFileSync(new URL(`../clients/python/${name}`, import.meta.url), "utf8");
    await scene.command({ do: "file", name, text });
  }
  program = await scene.start("python");
  await runToEnd("import snippets\nawait nc.subscribe('svc.>', cb=snippets.answer)");
});
after(() => scene.close());

for (const [title, sample] of samples) {
  if (title === ENDLESS) continue;
  test(`${title} (${sample.at})`, async () => {
    await runToEnd(`sample = json.loads(${JSON.stringify(JSON.stringify(sample))})${PREPARE}`);
    await runToEnd(sample.python);
  });
}

test(ENDLESS, async () => {
  const { python } = samples.get(ENDLESS);
  assert.equal((await scene.run(program, python, 0)).done, false);
  const subject = python.match(/subscribe\(\s*"(.*?)"/)[1].replace(/[*>]/g, "x");
  const { stdout } = await scene.run(program, `await nc.publish("${subject}", b"something new")`);
  assert.match(stdout, /something new/);
});
