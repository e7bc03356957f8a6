// What an earlier fragment has left running can fail during a later one. The page shows only the error of the
// last fragment, so the others must reach the output.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Simulation } from "./support/simulation.mjs";

const LISTEN = `async def listen():
    async for msg in (await nc.subscribe("a", max_msgs=1)).messages: missing()
`;
const TASK = `${LISTEN}task = asyncio.create_task(listen())\n`;
const LOOP = 'for await (const msg of nc.subscribe("a", { max: 1 })) missing();';

/** For each language: the fragment that sends a message, and code that fails when it arrives. */
const LANGUAGES = {
  python: {
    send: 'await nc.publish("a")\nawait asyncio.sleep(0.1)',
    error: /in (listen|on_message)\n.*missing\(\).*\n(.*\n)?NameError: name 'missing' is not defined\n/g,
    listeners: {
      "a loop at the top level": `${LISTEN}await listen()`,
      "a task": `${LISTEN}asyncio.create_task(listen())`,
      "a task in a variable": TASK,
      "a task of a fragment that waits": `${TASK}await asyncio.Future()`,
      "a task that is awaited": `${TASK}await asyncio.gather(task)`,
      "a callback":
        'async def on_message(msg): missing()\nawait nc.subscribe("a", cb=on_message, max_msgs=1)',
    },
  },
  javascript: {
    send: 'nc.publish("a");\nawait delay(100);',
    error: /ReferenceError: missing is not defined\n {4}at line 1 of fragment \d+\n/g,
    listeners: {
      "a loop at the top level": LOOP,
      "a loop in a last call": `(async () => { ${LOOP} })();`,
      "a promise in a variable": `const done = (async () => { ${LOOP} })();`,
    },
  },
};

for (const [language, { send, error, listeners }] of Object.entries(LANGUAGES)) {
  test(`${language} prints the error of an earlier fragment once, when it happens`, async (t) => {
    const simulation = new Simulation("empty");
    t.after(() => simulation.close());
    const program = await simulation.start(language);
    for (const [name, code] of Object.entries(listeners)) {
      await t.test(name, async () => {
        assert.equal((await simulation.run(program, code, 500)).stderr, "");
        const { done, stderr } = await simulation.run(program, send, 1000);
        assert.deepEqual([done, stderr.match(error)?.length], [true, 1], `it printed: ${stderr}`);
      });
    }
  });
}
