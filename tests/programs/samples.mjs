// The page's samples run in Chromium's sandbox against the engine, in Python and JavaScript, one of each kind
// of call. `lesson programs` has written them to the file $SNIPPETS and the folder node beside it.
// tests/clients/python/snippets.py runs them on the real server. Here as there, fixtures.py makes what each
// sample expects to find.

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "@playwright/test";
import { openSandbox } from "./support/chromium.mjs";
import { Simulation } from "./support/simulation.mjs";

/** For each language: the code of a sample, and the samples that wait for messages. */
const LANGUAGES = {
  python: { codeOf: (sample) => sample.python, waiting: ["Subscribe"] },
  javascript: {
    codeOf: ({ number }) => readFileSync(join(dirname(process.env.SNIPPETS), `node/p${number}.mjs`), "utf8"),
    waiting: ["Subscribe", "Watch keys", "Watch objects"],
  },
};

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
// The last of each title counts: the one with the least to prepare.
const samples = new Map(snippets.sort((a, b) => size(b) - size(a)).map((sample) => [sample.title, sample]));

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
  expect((await simulation.run(program, code, 1000)).done).toBe(false);
  const subject = code.match(/subscribe\(\s*"(.*?)"/)?.[1].replace(/[*>]/g, "x");
  if (subject) await runToEnd("python", `await nc.publish("${subject}", b"something new")`);
  const { stdout, stderr, fragments } = await simulation.look(program);
  expect(fragments.at(-1).error?.text).toBeUndefined();
  expect(stderr).toBe("");
  if (subject) expect(stdout).toMatch(/something new/);
  // It may have wanted only one message.
  if (!fragments.at(-1).done) await simulation.command({ do: "stop", program });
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

for (const [title, sample] of samples) {
  for (const [language, { codeOf, waiting }] of Object.entries(LANGUAGES)) {
    test(`${language}: ${title} (${sample.at})`, async () => {
      await runToEnd("python", `sample = json.loads(${JSON.stringify(JSON.stringify(sample))})${PREPARE}`);
      const file = sample.shows.kind === "Object" && sample.shows.name;
      if (file) await simulation.command({ do: "file", name: file, text: "small" });
      await (waiting.includes(title) ? runAndStop : runToEnd)(language, codeOf(sample));
    });
  }
}
