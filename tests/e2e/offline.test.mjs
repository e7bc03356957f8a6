// After one visit the published site works without a network, and an update never mixes two builds.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { after, before, test } from "node:test";
import { DIST } from "./support/host.mjs";
import { assertClean, started } from "./support/browser.mjs";
import { ownSites } from "./support/site.mjs";
import { eventually } from "./support/wait.mjs";

const PICTURE = "stills/scene-one-order.png";
const UNUSED = "stills/index.png";
const LESSON = "lessons/3-a-worker-dies.md";

const ownSite = ownSites({ before, after });

/** Visits the start page once, and waits until the site is kept. */
async function firstVisit(t, read) {
  const options = { serviceWorkers: "allow", reducedMotion: "reduce" };
  const { host, page, problems } = await ownSite(t, { read }, options);
  await page.goto(host.url);
  await page.waitForFunction(() => navigator.serviceWorker.controller?.state === "activated");
  return { host, page, problems };
}

/** Returns the text of a file as the page gets it; null if it gets none. */
const get = (page, url) => page.evaluate((url) => fetch(url).then((got) => got.text(), () => null), url);

test("lessons, scenes and demonstrations work after one visit, and pictures once used", async (t) => {
  const { host, page, problems } = await firstVisit(t);
  assert.deepEqual(host.served.filter(({ file }) => file.startsWith("stills/")), []);
  assert.match(await get(page, PICTURE), /PNG/);
  await host.stop();

  const [demo] = JSON.parse(readFileSync(join(DIST, "demos/index.json"), "utf8"));
  for (const [address, name] of [
    ["lesson-3-a-worker-dies.html", "A worker dies before its ack"],
    [`?lesson=${demo.file}&present=1`, demo.title],
    ["scene-one-order.html?theme=dark", "One order, made visible"],
  ]) {
    await page.goto(host.url + address);
    await started(page);
    await page.getByRole("heading", { name, level: 1 }).waitFor({ state: "attached" });
    await page.locator(".server").first().waitFor();
  }
  assert.match(await get(page, PICTURE), /PNG/);
  assertClean(problems);
  assert.equal(await get(page, UNUSED), null);
});

/** Runs in the page: loads the editor, starts a worker, and returns what a program prints in it. */
async function runProgram(language) {
  const [{ spawn }] = await Promise.all([import("./programs/sandbox.js"), import("./programs/editor.js")]);
  const code = { javascript: "console.log(6 * 7)", python: "print(6 * 7)" }[language];
  const events = [{ event: "run", fragment: 1, code }];
  const reply = await new Promise((onReply, onError) => {
    spawn(language, { onReply, onError }).send(JSON.stringify({ at: 0, events }));
  });
  return JSON.parse(reply).acts[0].text;
}

test("the runtime of a language is fetched only when it is used, and then works offline", async (t) => {
  const { host, page, problems } = await firstVisit(t);
  const servedBelow = (folder) => host.served.filter(({ file }) => file.startsWith(folder));
  await started(page);
  assert.deepEqual(servedBelow("programs/"), []);
  assert.equal(await page.evaluate(runProgram, "javascript"), "42\n");
  assert.deepEqual(servedBelow("programs/python/"), []);
  assert.equal(await page.evaluate(runProgram, "python"), "42\n");
  // The service worker keeps a file after it has answered with it.
  const isKept = ({ file }) =>
    page.evaluate((url) => caches.match(url, { ignoreSearch: true }).then(Boolean), file);
  for (const file of servedBelow("programs/")) await eventually(async () => assert.ok(await isKept(file)));
  await host.stop();

  await page.reload();
  await started(page);
  for (const language of ["javascript", "python"]) {
    assert.equal(await page.evaluate(runProgram, language), "42\n");
  }
  assertClean(problems);
});

/** Returns a later build, in which a lesson and a picture have changed, and which has another page. */
function laterBuild(t) {
  const folder = mkdtempSync(join(tmpdir(), "windtunnel-"));
  t.after(() => rmSync(folder, { recursive: true }));
  cpSync(DIST, folder, { recursive: true });
  for (const file of [LESSON, UNUSED, "new.html"]) writeFileSync(join(folder, file), "later");
  const script = fileURLToPath(new URL("../../xtask/offline.mjs", import.meta.url));
  execFileSync(process.execPath, [script, folder]);
  return folder;
}

/** Looks for an update, and returns how its installation has ended. */
function update(page) {
  return page.evaluate(async () => {
    const { installing } = await (await navigator.serviceWorker.ready).update();
    return new Promise((done) => (installing.onstatechange = () => done(installing.state)));
  });
}

test("an update is taken whole or not at all, and an open page keeps its build", async (t) => {
  const later = laterBuild(t);
  let folderOf = () => DIST;
  const { host, page } = await firstVisit(t, (file) => readFileSync(join(folderOf(file), file)));
  const earlier = readFileSync(join(DIST, LESSON), "utf8");

  // The upload is not complete yet.
  folderOf = (file) => (file === LESSON ? DIST : later);
  assert.equal(await update(page), "redundant");
  folderOf = () => later;
  assert.equal(await update(page), "installed");
  assert.equal(await get(page, LESSON), earlier);
  assert.equal(await get(page, UNUSED), null, "no picture is better than one of another build");

  const newer = await page.context().newPage();
  await newer.goto(`${host.url}new.html`);
  assert.equal(await get(newer, LESSON), "later", "a page that only the later build has gets its files");
  await newer.close();

  // A page of the host outside the site, from which to watch the change.
  await page.goto(`${host.origin}/elsewhere`);
  await page.evaluate(async (scope) => {
    const { waiting } = await navigator.serviceWorker.getRegistration(scope);
    if (waiting) await new Promise((done) => (waiting.onstatechange = done));
  }, host.url);
  await host.stop();
  await page.goto(`${host.url}new.html`);
  assert.equal(await get(page, LESSON), "later");
});

test("the development server's page registers no service worker", async (t) => {
  // What `trunk serve` does to a page, also to one that was built for release.
  const read = (file) => {
    const bytes = readFileSync(join(DIST, file));
    return file.endsWith(".html") ? Buffer.from(String(bytes).replace("{{__TRUNK_WS_BASE__}}", "/")) : bytes;
  };
  const { host, page } = await ownSite(t, { read, prefix: "/" }, { serviceWorkers: "allow" });
  await page.goto(host.url);
  await started(page);
  assert.deepEqual(await page.evaluate(() => navigator.serviceWorker.getRegistrations()), []);
});
