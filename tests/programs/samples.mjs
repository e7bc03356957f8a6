// The page's samples run in Chromium's sandbox against the engine, in Python and JavaScript, one of each kind
// of call. `lesson programs` has written them to the file $SNIPPETS and the folder node beside it.
// tests/clients/python/snippets.py runs them on the real server. Here as there, fixtures.py makes what each
// sample expects to find.

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "@playwright/test";
import { openSandbox } from "./support/chromium.mjs";
import { Simulation } from "./support/simulation.mjs";

/** Returns the code of a sample, for each language. */
const LANGUAGES = {
  python: (sample) => sample.python,
  javascript: ({ number }) =>
    readFileSync(join(dirname(process.env.SNIPPETS), `node/p${number}.mjs`), "utf8"),
};

const waits = ({ title, answer }) => answer?.goes_on || title === "Subscribe" || title === "Watch keys";

const PREPARE = `
wanted = kind, names = fixtures.parse(sample["shows"])
for info in await js.streams_info():
    await js.delete_stream(info.config.name)
await fixtures.set_up(nc, js, sample, wanted)
if kind == "Object":
    await (await js.object_store(names["store"])).put(names["name"], b"small")`;

/** Leaves out the objects of lessons, which are large. PREPARE puts a small one in their place. */
function withoutObjects(_key, value) {
  return value?.config?.name?.startsWith("OBJ_") ? { ...value, messages: [] } : value;
}

const { snippets } = JSON.parse(readFileSync(process.env.SNIPPETS, "utf8"), withoutObjects);
const size = (sample) => JSON.stringify(sample).length;
// PREPARE fills no mirror, puts only the object of a lesson's sample, and creates no stream late.
const isPrepared = ({ shows, streams, before }) =>
  !(["Key", "Object"].includes(shows.kind) && streams.some(({ config }) => config.mirror)) &&
  !(shows.kind === "App" && streams.length > before.length);
const needsObject = ({ shows, title }) =>
  shows.kind === "Call" && /(a file|an object|the objects)$/.test(title);
const bySize = snippets.filter((it) => isPrepared(it) && !needsObject(it)).sort((a, b) => size(b) - size(a));

let sandbox, simulation;
/** The one program of each language. */
const programs = {};

async function runToEnd(language, code) {
  const { done, error, stderr } = await simulation.run(programs[language], code);
  expect(error?.text).toBeUndefined();
  // An error in a callback or a task is only printed.
  expect(stderr).toBe("");
  expect(done, "it ends").toBeTruthy();
}

/** Runs a sample that waits for messages. A subscriber gets one. */
async function runAndStop(language, code) {
  const program = programs[language];
  const before = await simulation.look(program);
  expect((await simulation.run(program, code, 1000)).done).toBe(false);
  const subject = code.match(/nc\.subscribe\(\s*"(.*?)"/)?.[1].replace(/[*>]/g, "x");
  if (subject) await runToEnd("python", `await nc.publish("${subject}", b"something new")`);
  const { stdout, stderr, fragments } = await simulation.look(program);
  expect(fragments.at(-1).error?.text).toBeUndefined();
  expect(stderr).toBe(before.stderr);
  if (subject) expect(stdout.slice(before.stdout.length)).toMatch(/something new/);
  // It may have wanted only one message.
  if (!fragments.at(-1).done) await simulation.command({ do: "stop", program });
  // What it prints as it stops must not count for the next sample.
  await simulation.command({ do: "wait", ms: 250 });
}

test.beforeAll(async ({ browser }) => {
  sandbox = await openSandbox(browser);
  simulation = new Simulation("empty", sandbox.startWorker);
  const text = readFileSync(new URL("../clients/python/fixtures.py", import.meta.url), "utf8");
  await simulation.command({ do: "file", name: "fixtures.py", text });
  for (const language of Object.keys(LANGUAGES)) programs[language] = await simulation.start(language);
  await runToEnd("python", "import fixtures\nawait nc.subscribe('svc.>', cb=fixtures.answer)");
});
test.afterAll(() => Promise.resolve(simulation?.close()).finally(sandbox?.close));

for (const [language, codeOf] of Object.entries(LANGUAGES)) {
  // The last of each call counts: the one with the least to prepare.
  const samples = new Map(bySize.map((sample) => [sample.calls[language], sample]));
  samples.delete(undefined);
  for (const [title, sample] of samples) {
    test(`${language}: ${title} (${sample.at})`, async () => {
      await runToEnd("python", `sample = json.loads(${JSON.stringify(JSON.stringify(sample))})${PREPARE}`);
      const file = sample.shows.kind === "Object" && sample.shows.name;
      if (file) await simulation.command({ do: "file", name: file, text: "small" });
      await (waits(sample) ? runAndStop : runToEnd)(language, codeOf(sample));
    });
  }
}
