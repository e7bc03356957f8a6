// The lessons with a `program` block, in real Python: their code fails, their solution passes, and so on.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { Scene } from "./support/scene.mjs";

const FOLDER = fileURLToPath(new URL("../../lessons/", import.meta.url));

/** For each lesson: the verdict on its own code, on doing nothing, and on wrong answers made of that code. */
const EXPECTED = {
  "24-repair-a-counter.md": {
    start: /^20 tickets were sold, but the counter says 1\d\.$/,
    nothing: /the counter says 10\.$/,
    wrong: [[(code) => `await asyncio.sleep(5)\n${code}`, /right by luck.*: 10\.$/]],
  },
  "25-repair-a-worker.md": {
    start: /holds 3 payments/,
    nothing: /Orders with a payment: 0\.$/,
    // The ack comes before the work.
    wrong: [[(code) => code.replace(/( +order =.*?)( +await task\.ack\(\)\n)/s, "$2$1"), /a payment: 1\.$/]],
  },
};

/** Presses Run, and resolves to the result once it is shown. */
async function judge(scene, code) {
  await scene.command({ do: "test", language: "python", code });
  while ((await scene.command({ do: "tick", count: 100 })).playing);
  return (await scene.command({ do: "look" })).shown.test;
}

for (const file of readdirSync(FOLDER)) {
  const text = readFileSync(FOLDER + file, "utf8");
  const [, start, solution] = /^--- start\n(.*?)^--- solution\n(.*?)^```/ms.exec(text) ?? [];
  if (!solution) continue;
  test(`only a repaired program passes ${file}`, async (t) => {
    const scene = new Scene(FOLDER + file);
    t.after(() => scene.close());
    const expected = EXPECTED[file];
    const wrong = expected.wrong.map(([change, why]) => [change(start), why]);
    for (const [code, why] of [[start, expected.start], ["pass", expected.nothing], ...wrong]) {
      const result = await judge(scene, code);
      assert.match(result.failed ?? JSON.stringify(result), why);
    }
    const result = await judge(scene, solution);
    assert.ok(result.passed, JSON.stringify(result));
  });
}
