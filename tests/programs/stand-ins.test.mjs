// A name that nothing defines gets a stand-in with which the code runs, unless there is a better answer.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Simulation } from "./support/simulation.mjs";

const NOTHING = /^\w+ is not defined\.$/;

/**
 * For each language: a first fragment, code with what it prints once it is corrected, and code that gets no
 * stand-in with its hint.
 */
const LANGUAGES = {
  python: {
    first: `store = await js.create_object_store("o")
kv = await js.create_key_value(bucket="k")
def prepare(): secret = 1
def later(): audit("late")`,
    corrected: [
      ['notify("a", level=2)', "notify a 2\n"],
      ["await save(1)", "save 1\n"],
      ["await asyncio.create_task(work())", "work\n"],
      ['print((await store.put("a", video)).chunks)', "3\n"],
      ['await kv.put("a", colour)\nprint((await kv.get("a")).value)', "b'sample'\n"],
      ['await kv.put("a", render(1))', "render 1\n"],
      ['await nc.publish(f"a.{customer}", customer.encode())\nprint(customer)', "sample\n"],
      ['print((await nc.subscribe("a", cb=on_order)).subject)', "a\n"],
      ["later()", "audit late\n"],
      ['start(1)\nawait kv.put("a", "text")\n(lambda last: finish(last))(2)', "start 1\nfinish 2\n"],
      ["from __future__ import annotations\ngreet()", "greet\n"],
    ],
    explained: [
      ["print(secret)", /^secret is a variable inside prepare\(\)/],
      ["print(total)\ntotal = 1", /has not run yet/],
      ["def set_up():\n  global limit\n  limit = 1\nprint(limit)", /has not run yet/],
      ["database.query()", NOTHING],
      ["await asyncio.sleep(pause)", NOTHING],
      ["uuid4()", NOTHING],
      ["Order(1)", NOTHING],
      ["pritn(1)", NOTHING],
    ],
  },
  javascript: {
    first: `const store = await new Objm(nc).create("o");
const kv = await new Kvm(nc).create("k");
function prepare() { const secret = 1 }
function later() { audit("late") }`,
    corrected: [
      ['notify("a" as string, 2)', "notify a 2\n"],
      ["await save(1).then(() => console.log(2))", "save 1\n2\n"],
      ['console.log((await store.putBlob({ name: "a" }, video)).chunks)', "3\n"],
      ['const meta = { name: "b" };\nconsole.log((await store.put(meta, film)).chunks)', "3\n"],
      ['await kv.put("a", colour);\nconsole.log((await kv.get("a")).string())', "sample\n"],
      ["console.log(new TextDecoder().decode(await load(1)))", "load 1\nsample\n"],
      ["later()", "audit late\n"],
      ["#!/usr/bin/env node\ngreet()", "greet\n"],
    ],
    explained: [
      ["console.log(secret)", /^secret is a variable inside a function or block/],
      ["database.query()", NOTHING],
      ["await delay(pause)", NOTHING],
      ['readFileSync("a")', /^Import readFileSync from "fs"/],
      ['path.join("a")', /^Import path from "path"/],
      ["new Order(1)", NOTHING],
    ],
  },
};

for (const [language, { first, corrected, explained }] of Object.entries(LANGUAGES)) {
  test(`${language} offers a stand-in where one fits`, async (t) => {
    const simulation = new Simulation("empty");
    t.after(() => simulation.close());
    const program = await simulation.start(language);
    assert.ifError((await simulation.run(program, first)).error?.text);
    for (const [code, output] of corrected) {
      const { error, hint } = await simulation.run(program, code);
      assert.ok(hint?.correction, `${code}\n${error?.text}`);
      const again = await simulation.run(program, hint.correction);
      assert.deepEqual([again.error, again.stdout], [null, output], hint.correction);
    }
    for (const [code, sentence] of explained) {
      const { hint } = await simulation.run(program, code);
      assert.match(hint.text, sentence, code);
      assert.ifError(hint.correction);
    }
  });
}
