// The user's time zone and locale do not reach a program. Node reads them when it starts, so each case is a
// process of its own.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { EXPECTED, PROBE } from "./support/locale.mjs";

/** The script of such a process. It prints its own settings, and what the program in its argument prints. */
async function runProgram(module, code) {
  const worker = await (await import(module)).startWorker("javascript");
  const start = { event: "start", seed: 1, unix_ms: 0, region: "us-east" };
  const { acts } = await worker.turn(0, start, { event: "run", fragment: 1, code });
  const { locale, timeZone } = Intl.DateTimeFormat().resolvedOptions();
  console.log(JSON.stringify([locale, timeZone, acts.map((act) => act.text ?? act.error?.text).join("")]));
  await worker.terminate();
}

for (const [locale, zone] of [
  ["tr-TR", "America/Los_Angeles"],
  ["sv-SE", "Pacific/Auckland"],
]) {
  test(`a program prints the same in ${locale} and ${zone}`, () => {
    const module = new URL("support/worker.mjs", import.meta.url).href;
    const script = `(${runProgram})(...process.argv.slice(1))`;
    const env = { ...process.env, LC_ALL: locale, TZ: zone };
    const printed = execFileSync(process.execPath, ["-e", script, module, PROBE], { env });
    const [ownLocale, ownZone, output] = JSON.parse(printed);
    assert.equal(output, EXPECTED);
    // Windows takes the locale from its settings only.
    if (process.platform !== "win32") assert.deepEqual([ownLocale, ownZone], [locale, zone]);
  });
}
