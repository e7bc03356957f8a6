// Programs cannot leave their sandbox, and can always be stopped: both languages, in Chromium and Firefox.

import { EXPECTED, PROBE } from "../programs/support/locale.mjs";
import { breakOut, outside } from "./support/break-out.mjs";
import { test as base, expect, fullUnless } from "./support/fixtures.mjs";
import { outputOf, PAGE, readWithPage } from "./support/sandbox.mjs";
import { PATIENCE } from "./support/wait.mjs";

const LANGUAGES = {
  javascript: {
    evaluate: (source) => `void globalThis.eval(${JSON.stringify(source)});`,
    outcome: "console.log(self.outcome)",
    flood: 'for (let i = 0; i < 20000; i++) console.log("x".repeat(99));',
    endless: 'for (;;) console.log("x");',
  },
  python: {
    evaluate: (source) => `import js\njs.eval(${JSON.stringify(`void ${source}`)})`,
    outcome: 'print(getattr(js, "outcome", None))',
    flood: 'for i in range(2000): print("x" * 999)',
    endless: 'while True: print("x")',
  },
};

const test = base.extend({
  outside,

  // Without the record of problems, because these programs break the policy on purpose.
  page: async ({ browser }, use) => {
    const page = await browser.newPage({ locale: "tr-TR", timezoneId: "America/Los_Angeles" });
    await use(page);
    await page.close();
  },
});

const BROWSERS = {
  Chromium: test,
  Firefox: test.extend({ page: ({ firefoxPage }, use) => use(firefoxPage) }),
};

const begin = (page, language) =>
  page.evaluate(async (it) => {
    self.program = await start(it);
  }, language);
const run = async (page, code) => outputOf(await page.evaluate((code) => program.run(code), code));

/** Starts a program that tries to reach `url`, and waits for its last attempt. `timeout` is in ms. */
async function runBreakOut(page, language, url, timeout = PATIENCE) {
  const code = LANGUAGES[language];
  await begin(page, language);
  const output = run(page, code.evaluate(`(${breakOut})("${url}")`));
  await expect.poll(() => output, { timeout }).toBe("");
  await expect.poll(() => run(page, code.outcome), { timeout }).toMatch(/^origin/);
}

/**
 * Does the same, but replaces a program that stops answering. In Firefox 153, about one in 150 calls of
 * `new Worker` in a worker blocks that worker forever, also on an otherwise empty page. Whatever the replaced
 * program has sent out still fails the test.
 */
async function runBreakOutInFirefox(page, language, url) {
  await expect(async () => {
    await page.evaluate(() => self.program?.terminate());
    await runBreakOut(page, language, url, PATIENCE / 4);
  }).toPass();
}

for (const [name, test] of Object.entries(BROWSERS)) {
  test.describe(name, () => {
    // In one worker, so that the browser starts only once.
    test.describe.configure({ mode: "default" });

    test.beforeEach(async ({ page, serve }) => {
      const host = await serve({ read: readWithPage });
      await page.goto(host.url + PAGE);
      await page.evaluate(() => {
        self.heard = [];
        self.channel = new BroadcastChannel("page");
        for (const target of [self, channel]) target.onmessage = ({ data }) => heard.push(data);
      });
    });

    test("JavaScript runs in the same way in each browser, and cannot speak for its worker", async ({
      page,
    }) => {
      await test.step("a program reads dates in UTC, and has its own locale and clock", async () => {
        await begin(page, "javascript");
        expect(await run(page, PROBE)).toBe(EXPECTED);
      });

      await test.step("JavaScript's errors have the user's lines, and come in the turn in which they happen", async () => {
        await begin(page, "javascript");
        const code =
          "function fail() {\n  throw new Error('no');\n}\n(async () => fail())();\nconsole.log(1);";
        const trace = "    at line 2 of fragment 1\n    at line 4 of fragment 1\n";
        expect(await run(page, code)).toBe(`1\nError: no\n${trace}`);
        const seeded = await run(page, "console.log(Math.random(), new Date())");
        expect(seeded).toBe("0.6270739405881613 1970-01-01T00:00:02.000Z\n");
      });

      await test.step("streams take the same microtasks in each browser, so that acts have the same order", async () => {
        await begin(page, "javascript");
        const code = `let ticks = 0;
        (async () => { while (++ticks < 999) await null })();
        const pull = (stream) => (ticks < 20 ? stream.enqueue(ticks) : stream.close());
        for await (const tick of new ReadableStream({ pull })) process.stdout.write(tick + " ");`;
        expect(await run(page, code)).toBe("2 3 4 7 10 13 16 19 ");
      });

      await test.step("a program that takes over the worker's port is ended", async () => {
        await begin(page, "javascript");
        const code = `const { postMessage } = MessagePort.prototype;
        MessagePort.prototype.postMessage = function (data) {
          postMessage.call(this, data && { ready: true });
        };`;
        await expect(run(page, code).then(() => run(page, "1"))).rejects.toThrow(/not requested/);
      });
    });

    for (const [language, code] of Object.entries(LANGUAGES)) {
      test(
        `nothing gets out of ${language}, and its flood and its endless loop end`,
        fullUnless(name === "Chromium" || language === "javascript"),
        async ({ page, outside }) => {
          if (name === "Firefox") await runBreakOutInFirefox(page, language, outside.url);
          else await runBreakOut(page, language, outside.url);
          expect(await run(page, code.outcome)).toBe("origin null, open: none\n");
          expect([outside.arrived, await page.evaluate(() => heard)]).toEqual([[], []]);

          const flood = await run(page, code.flood);
          expect(flood.length, flood.slice(-200)).toBeLessThan(64_100);
          expect(flood.endsWith("is not shown.\n"), flood.slice(-200)).toBeTruthy();
          await page.evaluate(
            (code) => void program.run(code).then(() => heard.push("a reply")),
            code.endless,
          );
          // The page goes on meanwhile, and so does another program.
          await page.evaluate(async () => {
            self.other = await start("javascript");
            await other.run("1");
          });
          // Only Chromium's driver sees the workers themselves.
          if (name === "Chromium") expect(page.workers().length).toBeGreaterThanOrEqual(2);
          await page.evaluate(() => {
            program.terminate();
            other.terminate();
          });
          expect(await page.evaluate(() => [heard, frames.length])).toEqual([[], 0]);
          if (name === "Chromium") await expect.poll(() => page.workers()).toHaveLength(0);
        },
      );
    }
  });
}

test("the attempts get out of a worker that has no sandbox", async ({ page, outside }) => {
  await page.goto(`${outside.url}/page`);
  outside.arrived.length = 0;
  const outcome = await page.evaluate((source) => {
    const worker = new Worker(URL.createObjectURL(new Blob([`${source}.then(() => postMessage(outcome))`])));
    return new Promise((resolve) => (worker.onmessage = ({ data }) => resolve(data)));
  }, `(${breakOut})("${outside.url}")`);
  expect(outcome).toMatch(/open: fetch XMLHttpRequest import importScripts indexedDB caches files$/);
  const arrived = outside.arrived.splice(0).filter((url) => url !== "/favicon.ico");
  expect(arrived).toEqual(["/fetch", "/request", "/import", "/importScripts", "/events", "/socket"]);
});

test("a runtime is fetched once, with progress, and one that is missing is explained", async ({
  page,
  serve,
}) => {
  let isMissing = true;
  const read = (file) => readWithPage(isMissing && file.endsWith("worker.js") ? "nothing" : file);
  const host = await serve({ read });
  await page.goto(host.url + PAGE);
  await expect(page.evaluate(() => start("javascript"))).rejects.toThrow(/404.*built without Node/);

  isMissing = false;
  const progress = await page.evaluate(async () => {
    const [first] = await Promise.all([start("javascript"), start("javascript")]);
    await start("javascript");
    return first.progress;
  });
  const runtimes = host.served.filter(({ file }) => /^programs.(javascript|python)/.test(file));
  expect(runtimes).toHaveLength(1);
  const [{ bytes }] = runtimes;
  expect([progress[0], progress.at(-1)]).toEqual([
    [0, bytes],
    [bytes, bytes],
  ]);
});
