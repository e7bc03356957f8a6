// What a visitor has before the engine: a page to read, or an embed's picture, and how much has come or why
// nothing comes. Then the live page takes its place, nothing jumps, and no click is lost.

import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { DIST } from "./support/host.mjs";
import { accessibilityFindings, assertClean, started } from "./support/browser.mjs";
import { PREFIX, ownSites } from "./support/site.mjs";

const LESSON = "lesson-3-a-worker-dies.html";
const TITLE = "A worker dies before its ack";

const ownSite = ownSites({ before, after });

/** Returns a promise `reached` that waits for a call of `open`. */
function gate() {
  let open;
  return { reached: new Promise((resolve) => (open = resolve)), open };
}

/** Returns a host's `read` that calls `hook` before the files with this ending. */
const readAfter = (ending, hook) => async (file) => {
  if (file.endsWith(ending)) await hook();
  return readFile(join(DIST, file));
};

/** Opens an address of the site on a host of its own; with `frame`, as these attributes of an iframe. */
async function visit(t, address, { frame, host: hostOptions, prepare, ...options } = {}) {
  const course = `<!doctype html><html lang="en"><title>A course</title><link rel="icon" href="data:,">
    <iframe title="Windtunnel" ${frame} style="border: 0" src="${PREFIX}${address}"></iframe></html>`;
  const pages = { "/course.html": course };
  const { host, page, problems } = await ownSite(t, { pages, ...hostOptions }, options);
  await prepare?.(page);
  await page.goto(frame ? `${host.origin}/course.html` : host.url + address);
  const ours = frame ? await (await page.waitForSelector("iframe")).contentFrame() : page.mainFrame();
  return { host, page, ours, problems };
}

/** Returns where the text of an element begins. */
function textAt(locator) {
  return locator.evaluate((element) => {
    const range = document.createRange();
    range.selectNodeContents(element);
    const { x, y } = range.getClientRects()[0];
    return [x, y];
  });
}

function assertNear(found, expected, what) {
  const isNear = found.every((value, n) => Math.abs(value - expected[n]) <= 2);
  assert.ok(isNear, `${what} has moved from ${expected} to ${found}`);
}

const box = async (locator) => Object.values(await locator.boundingBox());
const picture = (frame) => frame.locator("#still").getByRole("img");

async function readsAndStays(t, viewport) {
  const [engine, file, asked] = [gate(), gate(), gate()];
  const read = readAfter(".md", () => (asked.open(), file.reached));
  const options = { host: { read, halfway: () => engine.reached }, viewport, reducedMotion: "reduce" };
  const { host, page, problems } = await visit(t, LESSON, options);
  await page.getByRole("progressbar", { name: "Loading the simulator…" }).waitFor();
  // Half of it has been sent, and no more than that comes.
  await page.waitForFunction(() => Math.abs(document.getElementById("loaded").position - 0.5) < 0.01);
  const texts = [
    // On a phone, the title makes room for the steps.
    ...(viewport.width > 600 ? [page.getByRole("heading", { name: TITLE, level: 1 })] : []),
    page.getByRole("heading", { name: "A worker takes a task" }),
    page.locator("p", { hasText: "The shop sends an email" }),
  ];
  const places = await Promise.all(texts.map(textAt));
  const stage = await box(picture(page));
  assert.deepEqual(await accessibilityFindings(page), []);

  engine.open();
  await asked.reached;
  const isCovered = () => Boolean(document.elementFromPoint(100, 100).closest("#still"));
  assert.ok(await page.evaluate(isCovered), "the text stays until the lesson's file is there");
  file.open();
  await started(page);
  assert.equal(await page.locator("#still, #loading").count(), 0);
  for (const [n, text] of texts.entries()) assertNear(await textAt(text), places[n], String(text));
  assertNear(await box(page.locator(".stage__svg")), stage, "the picture");
  assert.equal(host.served.filter(({ file }) => file.endsWith(".css")).length, 1);
  assertClean(problems);
}

for (const [width, height] of [[1440, 900], [390, 844]]) {
  test(`a lesson can be read while the engine comes, and then stays in place: ${width}x${height}`, (t) =>
    readsAndStays(t, { width, height }));
}

/** Runs in the page. Returns the number of pictures that are shown, and the least size of their labels. */
function stillLabels() {
  const shown = [...document.querySelectorAll(".still__stage")].filter((it) => it.checkVisibility());
  const size = (text) => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a;
  return [shown.length, Math.min(...shown.flatMap((it) => [...it.querySelectorAll("text")].map(size)))];
}

test("every still has labels of 11 px, in a frame and as a page", async (t) => {
  // Without scripts, the still stays.
  const { host, page } = await visit(t, "", { javaScriptEnabled: false });
  const files = (await readdir(DIST)).filter((file) => /^(index|lesson-|demo|scene-).*\.html$/.test(file));
  assert.ok(files.includes(LESSON));
  for (const file of files) {
    await page.goto(host.url + file);
    for (const [width, height] of [[700, 520], [358, 640], [1280, 720]]) {
      await page.setViewportSize({ width, height });
      for (const isEmbed of [false, true]) {
        await page.evaluate((is) => document.documentElement.toggleAttribute("data-embed", is), isEmbed);
        const [pictures, least] = await page.evaluate(stillLabels);
        const where = `${file} at ${width}x${height}${isEmbed ? ", embedded" : ""}`;
        assert.ok(pictures === 1 && least >= 10.95, `${where}: ${pictures} pictures, with ${least} px`);
      }
    }
  }
});

test("a click before the engine is not lost, on the start page and at a scene's old address", async (t) => {
  for (const [address, name] of [["", "Publish an order, and watch it"], ["?scene=one-order", /^Start/]]) {
    const engine = gate();
    const options = { host: { halfway: () => engine.reached }, colorScheme: "dark", reducedMotion: "reduce" };
    const { host, page, problems } = await visit(t, address, options);
    await page.getByRole("button", { name }).click();
    await page.getByRole("progressbar", { name: /Your click waits/ }).waitFor();
    assert.deepEqual(await accessibilityFindings(page), []);
    engine.open();
    await started(page);
    // The order is on its way, or stored already. Without the click, the scene would rest.
    await page.getByRole("button", { name: "Pause" }).or(page.locator(".cell.live")).first().waitFor();
    assert.equal(page.url(), host.url + address);
    assertClean(problems);
  }
});

for (const [width, height, address, sandbox] of [
  [700, 520, `${LESSON}?embed=1&theme=dark`, ""],
  [358, 640, "?embed=1&lesson=3-a-worker-dies", 'sandbox="allow-scripts"'],
]) {
  test(`an embed is a still until it is used: ${address} at ${width}x${height} ${sandbox}`, async (t) => {
    const engine = gate();
    const { host, page, ours, problems } = await visit(t, address, {
      frame: `width="${width}" height="${height}" ${sandbox}`,
      host: { gzip: true, halfway: () => engine.reached, headers: { "Cache-Control": "max-age=600" } },
      serviceWorkers: "allow",
    });
    const start = ours.getByRole("button", { name: "Start the lesson" });
    for (const part of [start, ours.getByRole("heading", { name: TITLE }), picture(ours)]) {
      await part.waitFor();
      const { right, bottom } = await part.evaluate((it) => it.getBoundingClientRect().toJSON());
      assert.ok(right <= width && bottom <= height, `${part} is in view`);
    }
    assert.deepEqual(await accessibilityFindings(ours), []);
    const files = new Map(host.served.map(({ file, bytes }) => [file, bytes]));
    assert.deepEqual([...files.keys()].filter((file) => file.startsWith("windtunnel-")), []);
    const bytes = [...files.values()].reduce((sum, bytes) => sum + bytes);
    assert.ok(bytes < 66_000, `${bytes} bytes`);

    await start.press("Enter");
    await ours.waitForFunction(() => document.getElementById("loaded").position > 0.1);
    await ours.getByRole("progressbar").waitFor();
    engine.open();
    await started(ours);
    await ours.getByRole("region", { name: "This step" }).and(ours.locator(":focus")).waitFor();
    assert.deepEqual(await page.evaluate(() => navigator.serviceWorker.getRegistrations()), []);
    assertClean(problems);
  });
}

const policy = (text) => ({ host: { headers: { "Content-Security-Policy": text } } });
const fails = () => Promise.reject(new Error("on purpose"));
const damaged = async (file) => (file.endsWith(".wasm") ? Buffer.from("no") : readFile(join(DIST, file)));
const withoutWasm = (page) => page.addInitScript(() => delete globalThis.WebAssembly);

for (const [what, reason, options, sandbox = ""] of [
  ["a sandbox without CORS", /allow-same-origin.*Access-Control/, { host: { cors: false } }, "allow-scripts"],
  ["a sandbox without scripts", /needs JavaScript.*allow-scripts/s, {}, "allow-forms"],
  ["no WebAssembly", /no WebAssembly.*another browser/, { prepare: withoutWasm }],
  ["a policy against WebAssembly", /policy.*'wasm-unsafe-eval'/, policy("script-src 'self'")],
  ["a policy against requests", /policy.*connect-src/, policy("connect-src 'none'")],
  ["a missing module", /404 for windtunnel-.*upload/, { host: { read: readAfter(".wasm", fails) } }],
  ["a damaged module", /damaged/, { host: { read: damaged } }],
]) {
  test(`an embed shows its picture, the reason and the cure: ${what}`, async (t) => {
    const frame = `width="700" height="520" ${sandbox && `sandbox="${sandbox}"`}`;
    // An old address has to find its page even so, but without scripts it cannot.
    const address = sandbox === "allow-forms" ? `${LESSON}?` : "?lesson=3-a-worker-dies&";
    const { ours } = await visit(t, `${address}embed=1&start=auto`, { frame, ...options });
    await ours.locator("#panic, #no-script").filter({ hasText: reason }).waitFor();
    assert.ok(await picture(ours).isVisible());
    assert.ok(await ours.getByRole("heading", { name: TITLE }).isVisible());
    assert.equal(await ours.getByRole("progressbar").count(), 0);
  });
}

test("leaving a page while the engine loads is no failure", async (t) => {
  let halfway = () => gate().reached;
  const { page, problems } = await visit(t, "", { host: { halfway: () => halfway() } });
  await page.waitForFunction(() => Math.abs(document.getElementById("loaded").position - 0.5) < 1e-6);
  halfway = () => {};
  await page.getByRole("link", { name: "Open the sandbox" }).click();
  await page.waitForURL(/scene-one-order/);
  await started(page);
  assertClean(problems);
});

test("a download that breaks off can be tried again, and one that stalls may still end", async (t) => {
  const engine = gate();
  let halfway = fails;
  const { page } = await visit(t, `${LESSON}?embed=1`, {
    host: { halfway: () => halfway() },
    prepare: (page) => page.clock.install(),
  });
  await picture(page).click();
  await page.getByRole("alert").getByText(/The download failed. Check your connection/).waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);

  halfway = () => engine.reached;
  await page.getByRole("button", { name: "Try again" }).click();
  await page.waitForURL(/start=auto/);
  await page.waitForFunction(() => Math.abs(document.getElementById("loaded").position - 0.5) < 1e-6);
  await page.clock.fastForward("00:30");
  await page.getByRole("alert").getByText(/The download has stalled/).waitFor();
  assert.equal(await page.getByRole("progressbar").count(), 0);
  engine.open();
  await page.locator("html[data-started]").waitFor();
  assert.ok(await page.locator("#panic").isHidden());
});
