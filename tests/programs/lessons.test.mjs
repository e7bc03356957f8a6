// The lessons with a `program` block, in real Python: their code fails, their solution passes, and so on.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Simulation } from "./support/simulation.mjs";

const FOLDER = join(import.meta.dirname, "../../content/lessons");

const UPDATE = ['put("sold", str(sold).encode())', 'update("sold", str(sold).encode(), last=entry.revision)'];
const withId = (code, id) => code.replace('b"20")', `b"20", headers={"Nats-Msg-Id": ${id}})`);

/** For each lesson: the verdict on its own code, on doing nothing, and on wrong answers made of that code. */
const EXPECTED = {
  "dead-letters.md": {
    start: /ignored as duplicates: 1\.$/,
    nothing: /fetched no task/,
    wrong: [[(code) => code.replace(/ +await task\.in_progress\(\)\n/, ""), /ack wait ran out/]],
  },
  "repair-a-counter.md": {
    start: /^The sellers sold 20 mugs, but the counter shows 1\d\.$/,
    nothing: /record any sales/,
    wrong: [
      // Updates without a second try, even after a wait.
      [(code) => `await asyncio.sleep(5)\n${code.replace(...UPDATE)}`, /ended with an error/],
      // The rival begins with the first mug.
      [(code) => `${code}    await asyncio.sleep(0 if mug else 4)`, /only by luck.*: 10\.$/],
      [(code) => `${code.replace(...UPDATE)}    await asyncio.sleep(0 if mug else 4)`, /waited until/],
    ],
  },
  "repair-a-worker.md": {
    start: /holds 3 payments/,
    nothing: /fetched no orders/,
    wrong: [
      [
        (code) => code.replace(/( +await js\.publish.*\n)( +await task\.ack\(\)\n)/, "$2$1"),
        /Acknowledge last/,
      ],
      [(code) => withId(code, '"payment"'), /an ID of its own/],
      [(code) => `import time\n${withId(code, "str(time.time())")}`, /the same ID as the first/],
    ],
  },
};

/** Presses Run, and resolves to the result once it is shown. */
async function judge(simulation, code) {
  await simulation.command({ do: "test", language: "python", code });
  while ((await simulation.command({ do: "tick", count: 100 })).playing);
  return (await simulation.command({ do: "look" })).shown.test;
}

for (const file of readdirSync(FOLDER)) {
  const text = readFileSync(join(FOLDER, file), "utf8");
  const [, start, solution] = /^--- start\n(.*?)^--- solution\n(.*?)^```/ms.exec(text) ?? [];
  if (!solution && !EXPECTED[file]) continue;
  test(`only a repaired program passes ${file}`, async (t) => {
    const simulation = new Simulation(join(FOLDER, file));
    t.after(() => simulation.close());
    // A step may run commands before its exercise.
    while ((await simulation.command({ do: "tick", count: 100 })).playing);
    const expected = EXPECTED[file];
    const wrong = expected.wrong.map(([change, why]) => [change(start), why]);
    for (const [code, why] of [[start, expected.start], ["pass", expected.nothing], ...wrong]) {
      const result = await judge(simulation, code);
      assert.match(result.failed ?? "", why, code + JSON.stringify(result));
    }
    const result = await judge(simulation, solution);
    assert.ok(result.passed, JSON.stringify(result));
  });
}
