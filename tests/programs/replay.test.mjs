// Programs follow the world's clock and seed: a run can be repeated, visited again, and changed in the past.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Simulation } from "./support/simulation.mjs";

const SECOND = 1e9;

const CODE = {
  python: `
import random
kv = await js.create_key_value(bucket="settings", replicas=3)
await asyncio.sleep(1)
print("luck", random.random())
try:
    print("revision", await kv.put("mode", b"fast"))
except Exception:
    print("no ack")
`,
  javascript: `
import { Kvm } from "@nats-io/kv";
const kv = await new Kvm(nc).create("settings", { replicas: 3 });
await new Promise((resolve) => setTimeout(resolve, 1000));
console.log("luck", Math.random());
try {
  console.log("revision", await kv.put("mode", "fast"));
} catch {
  console.log("no ack");
}
`,
};

/** Starts the code in a new simulation. Resolves to that, and to the time by which the code has ended. */
async function start(t, language) {
  const simulation = new Simulation("one-order");
  t.after(() => simulation.close());
  const { now } = await simulation.command({ do: "look" });
  await simulation.command({ do: "new", language, code: CODE[language] });
  return { simulation, end: now + 12 * SECOND };
}

/** Resolves to the state at a time. */
async function goTo(simulation, at) {
  let state = await simulation.command({ do: "seek_time", at });
  while (state.playing) state = await simulation.command({ do: "tick", count: 100 });
  return state;
}

/** Goes to the first position at which the program has printed something: its put is on its way. */
async function seekPut(simulation, last) {
  let before = 0;
  let after = last;
  while (after - before > 1) {
    const position = Math.floor((before + after) / 2);
    await simulation.command({ do: "seek", position });
    if ((await simulation.look())?.stdout) after = position;
    else before = position;
  }
  await simulation.command({ do: "seek", position: after });
}

for (const language of Object.keys(CODE)) {
  test(`${language}: a run is repeatable, and goes on differently after a fault in its past`, async (t) => {
    const { simulation, end } = await start(t, language);
    const first = await goTo(simulation, end);
    const { stdout } = await simulation.look();
    assert.match(stdout, /^luck 0\.\d+\nrevision 1\n$/);

    // The same once more, played as highlights.
    const other = (await start(t, language)).simulation;
    while ((await other.command({ do: "tick", count: 100 })).playing);
    assert.equal((await goTo(other, end)).digest, first.digest);
    assert.equal((await other.look()).stdout, stdout);

    await seekPut(simulation, first.position);
    const luck = (await simulation.look()).stdout;
    assert.equal(`${luck}revision 1\n`, stdout);
    assert.equal((await goTo(simulation, end)).digest, first.digest);

    await seekPut(simulation, first.position);
    const { streams } = (await simulation.command({ do: "look" })).shown;
    const { leader } = streams.find((stream) => stream.name === "KV_settings");
    await simulation.command({ do: "enter", line: `fault crash ${leader}` });
    await goTo(simulation, end);
    const changed = await simulation.look();
    assert.deepEqual([changed.stdout, changed.state], [`${luck}no ack\n`, "finished"]);
  });
}
