// Programs in WebKit: they do what they do in Chromium, and cannot leave their sandbox.

import { breakOut, outside } from "../e2e/support/break-out.mjs";
import { fullUnless } from "../e2e/support/fixtures.mjs";
import { status, visit } from "../e2e/support/page.mjs";
import { ends, runCode, toLastHop } from "../e2e/support/program.mjs";
import { outputOf, PAGE, readWithPage } from "../e2e/support/sandbox.mjs";
import { started } from "../e2e/support/wait.mjs";
import { EXPECTED, PROBE } from "../programs/support/locale.mjs";
import { test as base, expect } from "./support/fixtures.mjs";
import { runToEnd, statusIn } from "./support/program.mjs";

const EMPTY = "playground-empty.html?tab=program";

/** Programs by their names. What they store depends on the clock, the zone and random numbers. */
const PROGRAMS = {
  "js-1": `const kv = await new Kvm(nc).create("counts");
for (const word of ["one", "two"]) {
  await kv.put(word, [Math.random(), new Date(), +new Date("2026/01/15")].join());
  await new Promise((resolve) => setTimeout(resolve, 500));
  console.log(word, (await kv.get(word)).revision);
}`,
  "python-1": `kv = await js.create_key_value(bucket="counts")
for word in ["one", "two"]:
    await kv.put(word, f"{random.random()} {datetime.now().astimezone()} {set(word)}".encode())
    time.sleep(0.5)
    print(word, (await kv.get(word)).revision)`,
};

const test = base.extend({
  outside,

  /** Runs JavaScript in a sandbox without the engine. Resolves to the effects of its first turn. */
  runAlone: async ({ webkit, serve }, use) => {
    // Over HTTP, so that only the sandbox keeps a program from the server outside.
    const host = await serve({ read: readWithPage });
    await webkit.goto(host.url + PAGE);
    await webkit.evaluate(async () => {
      self.heard = [];
      self.channel = new BroadcastChannel("page");
      for (const target of [self, channel]) target.onmessage = ({ data }) => heard.push(data);
      self.program = await start("javascript");
    });
    await use((code) => webkit.evaluate((code) => program.run(code), code));
  },
});

for (const [name, code] of Object.entries(PROGRAMS)) {
  test(
    `${name} runs, with the same events as in Chromium`,
    fullUnless(name === "js-1"),
    async ({ page, webkit, site }) => {
      await webkit.goto(site.url + EMPTY);
      await started(webkit);
      const { state, output } = await runToEnd(webkit, code);
      expect(output).toContain("one 1\ntwo 2\n");
      expect(state).toBe("has finished");

      await visit(page, EMPTY);
      await runCode(page, code);
      await ends(page, `${name} has finished`);
      await toLastHop(webkit);
      await toLastHop(page);
      expect(await statusIn(webkit)).toEqual(await status(page));
    },
  );
}

test("a program reads dates in UTC, and has its own locale and clock", { tag: "@full" }, async ({
  webkit,
  runAlone,
}) => {
  expect(await webkit.evaluate(() => new Date().getTimezoneOffset())).not.toBe(0);
  expect(outputOf(await runAlone(PROBE))).toBe(EXPECTED);
});

// WebKit's stack traces have no lines for evaluated code, so an error has only those of `await`.
test("an error has the line at which it was awaited", { tag: "@full" }, async ({ runAlone }) => {
  const [{ error }] = await runAlone(
    'async function fail() {\n  throw new RangeError("no");\n}\nawait fail();',
  );
  expect(error.text).toMatch(/^RangeError: no\n.*at line 4 of fragment 1\n$/s);
});

/** Waits until a program has set `self.outcome`, which the browser's own promises do between its turns. */
async function outcomeOf(runAlone) {
  const outcome = async () => outputOf(await runAlone("console.log(self.outcome)"));
  await expect.poll(outcome).not.toBe("undefined\n");
  return outcome();
}

test("nothing gets out of the sandbox", async ({ webkit, runAlone, outside, problems }) => {
  // The program breaks the policy on purpose.
  problems.allow(/./);
  await runAlone(`void globalThis.eval(${JSON.stringify(`(${breakOut})("${outside.url}")`)});`);
  // Other browsers refuse `caches`. WebKit gives the worker empty ones, as the next test shows.
  expect(await outcomeOf(runAlone)).toMatch(/^origin null, open: (none|caches)\n$/);
  expect([outside.arrived, await webkit.evaluate(() => heard)]).toEqual([[], []]);
});

test("a program shares no cache with the page or with another program", { tag: "@full" }, async ({
  webkit,
  runAlone,
}) => {
  await webkit.evaluate(async () => void (await caches.open("page")));
  for (const name of ["first", "second"]) {
    await runAlone(`self.outcome = undefined;
      void (async () => {
        const found = await caches.keys();
        await caches.open("${name}");
        return found;
      })().catch(() => []).then((found) => (self.outcome = found));`);
    expect(await outcomeOf(runAlone)).toBe("[]\n");
    await webkit.evaluate(async () => {
      self.program = await start("javascript");
    });
  }
  expect(await webkit.evaluate(() => caches.keys())).toEqual(["page"]);
});
