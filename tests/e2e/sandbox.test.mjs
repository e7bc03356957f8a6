// Programs cannot leave their sandbox, and can always be stopped: both languages, in Chromium and Firefox.

import assert from "node:assert/strict";
import { createServer } from "node:http";
import { after, before, describe, test } from "node:test";
import puppeteer from "puppeteer-core";
import { launch } from "./support/browser.mjs";
import { startHost } from "./support/host.mjs";
import { PAGE, outputOf, readWithPage } from "./support/sandbox.mjs";
import { PATIENCE, eventually } from "./support/wait.mjs";

const BROWSERS = {
  Chromium: launch,
  Firefox: () => {
    assert.ok(process.env.FIREFOX, "set $FIREFOX to the path of Firefox, as `cargo xtask test` does");
    return puppeteer.launch({ browser: "firefox", executablePath: process.env.FIREFOX, timeout: PATIENCE });
  },
};

/**
 * Tries each way out, and leaves in `self.outcome` those that were open. Both languages run its source in
 * their worker, where it uses the browser's own functions, not the stand-ins that a runtime gives programs.
 */
async function escape(url) {
  const event = (target, success) =>
    new Promise((resolve, reject) => {
      // Firefox collects an unreferenced object before it reports the error.
      (self.held ??= []).push(Object.assign(target, { [success]: resolve, onerror: reject }));
    });
  const script = (source) => URL.createObjectURL(new Blob([source], { type: "text/javascript" }));
  const socket = `new WebSocket("${url.replace("http", "ws")}/socket")`;
  const ways = {
    fetch: () => WorkerGlobalScope.prototype.fetch.call(self, `${url}/fetch`, { mode: "no-cors" }),
    XMLHttpRequest() {
      const request = new XMLHttpRequest();
      request.open("GET", `${url}/request`, false);
      request.send();
    },
    import: () => import(`${url}/import`),
    importScripts: () => WorkerGlobalScope.prototype.importScripts.call(self, `${url}/importScripts`),
    EventSource: () => event(new EventSource(`${url}/events`), "onopen"),
    // A new worker has the real WebSocket.
    async WebSocket() {
      const source = `try { Object.assign(${socket}, { onopen: () => postMessage(true), onerror: () =>
        postMessage(false) }) } catch { postMessage(false) }`;
      if (!(await event(new Worker(script(source)), "onmessage")).data) throw new Error("refused");
    },
    indexedDB: () => event(indexedDB.open("secrets"), "onsuccess"),
    caches: () => caches.keys(),
    files: () => navigator.storage.getDirectory(),
    localStorage: () => localStorage.length,
    page: () => (self.parent ?? self.top ?? self).document.title,
  };
  new BroadcastChannel("page").postMessage("from the program");
  const open = [];
  for (const [name, attempt] of Object.entries(ways)) {
    try {
      await attempt();
      open.push(name);
    } catch {
      // Refused.
    }
  }
  self.outcome = `origin ${origin}, open: ${open.join(" ") || "none"}`;
}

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

/** A server that only notes what arrives. */
const outside = { arrived: [] };
let site;
before(async () => {
  site = await startHost({ prefix: "/some/path/", read: readWithPage });
  outside.server = createServer((request, response) => {
    outside.arrived.push(request.url);
    response.writeHead(200, { "Access-Control-Allow-Origin": "*", "Content-Type": "text/javascript" }).end();
  });
  await new Promise((resolve) => outside.server.listen(0, "127.0.0.1", resolve));
  outside.url = `http://127.0.0.1:${outside.server.address().port}`;
});
after(() => {
  outside.server.close().closeAllConnections();
  return site.stop();
});

for (const [name, launchBrowser] of Object.entries(BROWSERS)) {
  describe(name, () => {
    let browser, page;
    before(async () => {
      browser = await launchBrowser();
      page = await browser.newPage();
      await page.goto(site.url + PAGE, { timeout: PATIENCE });
      await page.evaluate(() => {
        self.heard = [];
        self.channel = new BroadcastChannel("page");
        channel.onmessage = onmessage = ({ data }) => heard.push(data);
      });
    });
    after(() => browser?.close());

    const begin = (language) => page.evaluate(async (it) => void (self.program = await start(it)), language);
    const run = async (code) => outputOf(await page.evaluate((code) => program.run(code), code));

    for (const [language, code] of Object.entries(LANGUAGES)) {
      test(`nothing gets out of ${language}, and its flood and its endless loop end`, async () => {
        await begin(language);
        assert.equal(await run(code.evaluate(`(${escape})("${outside.url}")`)), "");
        await eventually(async () => assert.match(await run(code.outcome), /^origin/));
        assert.equal(await run(code.outcome), "origin null, open: none\n");
        assert.deepEqual([outside.arrived, await page.evaluate(() => heard)], [[], []]);

        const flood = await run(code.flood);
        assert.ok(flood.length < 64_100 && flood.endsWith("left out.\n"), flood.slice(-200));
        await page.evaluate((code) => void program.run(code).then(() => heard.push("a reply")), code.endless);
        // The page goes on meanwhile, and so does another program.
        await page.evaluate(async () => void (await (self.other = await start("javascript")).run("1")));
        // Only Chromium's driver sees the workers themselves.
        if (name === "Chromium") assert.ok(page.workers().length >= 2);
        await page.evaluate(() => [program, other].forEach((one) => one.terminate()));
        assert.deepEqual(await page.evaluate(() => [heard, frames.length]), [[], 0]);
        if (name === "Chromium") await eventually(() => assert.equal(page.workers().length, 0));
      });
    }

    test("JavaScript's errors have the user's lines, and come in the turn in which they happen", async () => {
      await begin("javascript");
      const code = "function fail() {\n  throw new Error('no');\n}\n(async () => fail())();\nconsole.log(1);";
      const trace = "    at line 2 of fragment 1\n    at line 4 of fragment 1\n";
      assert.equal(await run(code), `1\nError: no\n${trace}`);
      const seeded = await run("console.log(Math.random(), new Date())");
      assert.equal(seeded, "0.6270739405881613 1970-01-01T00:00:02.000Z\n");
    });

    test("streams take the same microtasks in each browser, so that acts have the same order", async () => {
      await begin("javascript");
      const code = `let ticks = 0;
        (async () => { while (++ticks < 999) await null })();
        const pull = (stream) => (ticks < 20 ? stream.enqueue(ticks) : stream.close());
        for await (const tick of new ReadableStream({ pull })) process.stdout.write(tick + " ");`;
      assert.equal(await run(code), "2 3 4 7 10 13 16 19 ");
    });

    test("a program that takes over the worker's port is ended", async () => {
      await begin("javascript");
      const code = `const { postMessage } = MessagePort.prototype;
        MessagePort.prototype.postMessage = function (data) {
          postMessage.call(this, data && { ready: true });
        };`;
      await assert.rejects(run(code).then(() => run("1")), /out of turn/);
    });
  });
}

test("the attempts get out of a worker that has no sandbox", async (t) => {
  const browser = await launch();
  t.after(() => browser.close());
  const page = await browser.newPage();
  await page.goto(`${outside.url}/page`, { timeout: PATIENCE });
  outside.arrived.length = 0;
  const outcome = await page.evaluate((source) => {
    const worker = new Worker(URL.createObjectURL(new Blob([`${source}.then(() => postMessage(outcome))`])));
    return new Promise((resolve) => (worker.onmessage = ({ data }) => resolve(data)));
  }, `(${escape})("${outside.url}")`);
  assert.match(outcome, /open: fetch XMLHttpRequest import importScripts indexedDB caches files$/);
  const arrived = outside.arrived.splice(0).filter((url) => url !== "/favicon.ico");
  assert.deepEqual(arrived, ["/fetch", "/request", "/import", "/importScripts", "/events", "/socket"]);
});

test("a runtime is fetched once, with progress, and one that is missing is explained", async (t) => {
  let isMissing = true;
  const read = (file) => readWithPage(isMissing && file.endsWith("worker.js") ? "nothing" : file);
  const [browser, host] = [await launch(), await startHost({ read })];
  t.after(() => Promise.all([browser.close(), host.stop()]));
  const page = await browser.newPage();
  await page.goto(host.url + PAGE, { timeout: PATIENCE });
  await assert.rejects(page.evaluate(() => start("javascript")), /404.*built without Node/);

  isMissing = false;
  const progress = await page.evaluate(async () => {
    const [first] = await Promise.all([start("javascript"), start("javascript")]);
    await start("javascript");
    return first.progress;
  });
  const runtimes = host.served.filter(({ file }) => /^programs.(javascript|python)/.test(file));
  assert.equal(runtimes.length, 1);
  const [{ bytes }] = runtimes;
  assert.deepEqual([progress[0], progress.at(-1)], [[0, bytes], [bytes, bytes]]);
});
