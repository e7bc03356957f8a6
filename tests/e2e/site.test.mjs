// The static pages: what they show without the engine, what stays when it starts, paper, and slides.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { startHost } from "./support/host.mjs";
import { accessibilityFindings, assertClean, launch, newPage, started } from "./support/browser.mjs";

const LESSON = "lesson-3-a-worker-dies.html";

let host;
let browser;

before(async () => {
  host = await startHost({ prefix: "/some/path/" });
  browser = await launch();
});

after(async () => {
  await browser?.close();
  await host?.stop();
});

const open = (options = {}) => newPage(browser, host.origin, { reducedMotion: "reduce", ...options });

test("without scripts, the start page leads to a lesson's text, picture and preview", async () => {
  const { page, close } = await open({ javaScriptEnabled: false });
  await page.goto(host.url);
  await page.getByRole("link", { name: /^3\. A worker dies/ }).click();
  await page.getByRole("heading", { name: "The worker dies" }).waitFor();
  assert.equal(await page.getByRole("img", { name: /TASKS/ }).count(), 1);
  const preview = await page.locator('[property="og:image"]').getAttribute("content");
  const png = await (await page.request.get(host.url + preview.match(/stills\/.*/))).body();
  assert.deepEqual([png.readUInt32BE(16), png.readUInt32BE(20)], [1200, 630]);
  await close();
});

test("the start page stays in its place, and gets the learner's progress", async () => {
  const { page, problems, close } = await open();
  const progress = JSON.stringify({ lessons: { 1: "done" } });
  await page.addInitScript((text) => localStorage.setItem("windtunnel.progress", text), progress);
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route("**/*.wasm", (route) => released.then(() => route.continue()));
  await page.goto(host.url, { waitUntil: "domcontentloaded" });
  await page.waitForFunction(() => document.styleSheets.length > 0);
  const places = () => {
    const parts = page.locator(".start__nav, #hero-title, #hero-scene, #hero-play, #lessons .card");
    return parts.evaluateAll((all) => all.map((part) => part.getBoundingClientRect().toJSON()));
  };
  const still = await places();
  await page.locator("#theme").focus();
  release();
  await started(page);
  assert.deepEqual(await places(), still);
  assert.equal(await page.evaluate(() => document.activeElement.id), "theme");
  await page.getByRole("link", { name: /^1\. .*✓ done/ }).waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  const next = page.getByRole("link", { name: "Go on: 2. Work queue" });
  assert.equal(await next.getAttribute("href"), "lesson-2-work-queue.html");
  await page.getByRole("button", { name: "Clear my progress" }).click();
  await page.getByRole("link", { name: "Start: everything is a stream" }).waitFor();
  assertClean(problems);
  await close();
});

test("a running lesson prints all its steps, and goes on afterwards", async () => {
  const { page, problems, close } = await open();
  await page.goto(host.url + LESSON);
  await started(page);
  const [ending, play] = [page.getByText("What you have learnt"), page.getByTestId("play")];
  assert.equal(await ending.count(), 0);
  await page.emulateMedia({ media: "print" });
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  assert.deepEqual([await ending.isVisible(), await play.isVisible()], [true, false]);
  await page.evaluate(() => dispatchEvent(new Event("afterprint")));
  await page.emulateMedia({ media: "screen" });
  assert.deepEqual([await ending.isVisible(), await play.isVisible()], [false, true]);
  assertClean(problems);
  await close();
});

/** Returns how each visible shape below an element is painted, by its kind and place. Runs in the page. */
function paints(root) {
  const pen = new OffscreenCanvas(1, 1).getContext("2d", { willReadFrequently: true });
  const colour = (paint, opacity) => {
    if (paint.startsWith("url")) return paint;
    pen.clearRect(0, 0, 1, 1);
    pen.fillStyle = paint === "none" ? "transparent" : paint;
    pen.globalAlpha = opacity;
    pen.fillRect(0, 0, 1, 1);
    return pen.getImageData(0, 0, 1, 1).data.join();
  };
  const all = {};
  for (const shape of root.querySelectorAll("rect:not([width='100%']), path, circle, text")) {
    const style = getComputedStyle(shape);
    if (shape.closest(".vacant, .takes") || style.visibility === "hidden") continue;
    const place = ["x", "y", "width", "cx", "cy", "d"].map((name) => shape.getAttribute(name));
    // Of a shape that is drawn twice, the first has the stroke.
    all[[shape.tagName, place, shape.textContent]] ??= [
      colour(style.fill, style.fillOpacity),
      colour(style.stroke, style.strokeOpacity),
      style.strokeWidth,
      style.strokeDasharray,
    ];
  }
  return all;
}

test("the saved stage looks like the live one, without the page's styles", async () => {
  const { page, problems, close } = await open({ colorScheme: "dark" });
  for (const scene of ["whole-picture", "config-bucket"]) {
    await page.goto(`${host.url}scene-${scene}.html`);
    await started(page);
    const live = await page.locator(".stage__svg").evaluate(paints);
    assert.ok(Object.keys(live).length > 30);
    await page.getByLabel("More", { exact: true }).click();
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: "Save the stage as SVG" }).click();
    const body = await readFile(await (await download).path());
    const slide = await browser.newPage();
    await slide.route("**/*", (route) => route.fulfill({ body, contentType: "image/svg+xml" }));
    await slide.goto(`${host.url}slide.svg`);
    const saved = await slide.evaluate(`(${paints})(document)`);
    for (const shape in { ...live, ...saved }) {
      assert.deepEqual(saved[shape], live[shape], `${scene}: ${shape}`);
    }
    await slide.close();
  }
  assertClean(problems);
  await close();
});
