// What a visitor has before the engine: a page to read, or an embed's picture, and how much has come or why
// nothing comes. Then the live page takes its place, nothing jumps, and no click is lost.

import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { fragment, PLAYGROUND } from "./support/course.mjs";
import { test as base, expect, fullUnless, PREFIX } from "./support/fixtures.mjs";
import { DIST } from "./support/host.mjs";
import { button } from "./support/page.mjs";
import { drawn, started } from "./support/wait.mjs";

const LESSON = "lesson-a-worker-dies.html";
const TITLE = "A worker dies before its ack";

/** Returns a promise `reached` that waits for a call of `open`. */
function gate() {
  let open;
  const reached = new Promise((resolve) => {
    open = resolve;
  });
  return { reached, open };
}

/** Returns a host's `read` that calls `hook` before the files with this ending. */
const readAfter = (ending, hook) => async (file) => {
  if (file.endsWith(ending)) await hook();
  return readFile(join(DIST, file));
};

const test = base.extend({
  /** Opens an address on a host with the options `host`; with `frame`, in an iframe with these attributes. */
  load: ({ page, serve }, use) =>
    use(async (address, { frame, host: options } = {}) => {
      const course = `<!doctype html><html lang="en"><title>A course</title><link rel="icon" href="data:,">
        <iframe title="Windtunnel" ${frame} style="border: 0" src="${PREFIX}${address}"></iframe></html>`;
      const host = await serve({ pages: { "/course.html": course }, ...options });
      await page.goto(frame ? `${host.origin}/course.html` : host.url + address);
      const ours = frame ? await (await page.waitForSelector("iframe")).contentFrame() : page.mainFrame();
      return { host, ours };
    }),
});

/** Returns where the text of an element begins. */
function textAt(locator) {
  return locator.evaluate((element) => {
    const range = document.createRange();
    range.selectNodeContents(element);
    const { x, y } = range.getClientRects()[0];
    return [x, y];
  });
}

function expectNear(found, expected, what) {
  const isNear = found.every((value, n) => Math.abs(value - expected[n]) <= 2);
  expect(isNear, `${what} has moved from ${expected} to ${found}`).toBeTruthy();
}

const box = async (locator) => Object.values(await locator.boundingBox());
const picture = (frame) => frame.locator("#still").getByRole("img");

for (const [width, height] of [
  [1440, 900],
  [390, 844],
]) {
  test(
    `a lesson can be read while the engine comes, and stays in place: ${width} px`,
    fullUnless(width === 1440),
    async ({ page, load }) => {
      await page.setViewportSize({ width, height });
      // The playback stands still, or the lesson would go on to its task, whose controls take room.
      await page.addInitScript(() => {
        performance.now = () => 0;
      });
      const [engine, file, asked] = [gate(), gate(), gate()];
      const read = readAfter(".txt", () => {
        asked.open();
        return file.reached;
      });
      const options = { host: { read, halfway: () => engine.reached } };
      const { host } = await load(LESSON, options);
      await expect(page.getByRole("progressbar", { name: "Loading the simulator…" })).toBeVisible();
      // Half of it has been sent, and no more than that comes.
      await page.waitForFunction(() => Math.abs(document.getElementById("loaded").position - 0.5) < 0.01);
      const texts = [
        // On a phone, the title makes room for the steps.
        ...(width > 600 ? [page.getByRole("heading", { name: TITLE, level: 1 })] : []),
        page.getByRole("heading", { name: "A worker takes a task" }),
        page.locator("p", { hasText: "is an email to send" }),
      ];
      await expect(page.locator("h2", { hasText: "Ten seconds later" })).toHaveCSS("display", "none");
      await drawn(page);
      const places = await Promise.all(texts.map(textAt));
      const stage = await box(picture(page));
      expect(await accessibilityFindings(page)).toEqual([]);

      engine.open();
      await asked.reached;
      const isCovered = () => Boolean(document.elementFromPoint(100, 100).closest("#still"));
      expect(await page.evaluate(isCovered), "the text stays until the lesson's file is there").toBeTruthy();
      file.open();
      await started(page);
      await expect(page.locator("#still, #loading")).toHaveCount(0);
      for (const [n, text] of texts.entries()) expectNear(await textAt(text), places[n], String(text));
      expectNear(await box(page.locator(".stage__svg")), stage, "the picture");
      expect(host.served.filter(({ file }) => file.endsWith(".css"))).toHaveLength(1);
    },
  );
}

/** Runs in the page. Returns the number of pictures that are shown, and the least size of their labels. */
function stillLabels() {
  const shown = [...document.querySelectorAll(".still__stage, .figure__picture")].filter((it) =>
    it.checkVisibility(),
  );
  const size = (text) => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a;
  return [shown.length, Math.min(...shown.flatMap((it) => [...it.querySelectorAll("text")].map(size)))];
}

test.describe("without scripts", () => {
  // Then the still stays.
  test.use({ javaScriptEnabled: false });

  for (const [which, pattern] of Object.entries({
    some: /^(index|lesson-(a-worker|putting)-.*|talk-split-brain|playground-whole-picture)\.html$/,
    all: /^(index|lesson-|talk|playground-).*\.html$/,
  })) {
    test(
      `${which} stills have labels of 11 px, framed or not`,
      fullUnless(which === "some"),
      async ({ page }) => {
        const files = (await readdir(DIST)).filter((file) => pattern.test(file));
        expect(files).toContain(LESSON);
        for (const file of files) {
          await page.goto(file);
          for (const [width, height] of [
            [700, 520],
            [358, 640],
            [1280, 720],
          ]) {
            await page.setViewportSize({ width, height });
            for (const isEmbed of [false, true]) {
              await page.evaluate(
                (is) => document.documentElement.toggleAttribute("data-embed", is),
                isEmbed,
              );
              const [pictures, least] = await page.evaluate(stillLabels);
              const where = `${file} at ${width}x${height}${isEmbed ? ", embedded" : ""}`;
              expect(pictures, `${where}: ${pictures} pictures, with ${least} px`).toBe(1);
              expect(least, `${where}: ${pictures} pictures, with ${least} px`).toBeGreaterThanOrEqual(10.95);
            }
          }
        }
      },
    );
  }
});

test("a click before the engine is not lost on the start page", async ({ page, load }) => {
  const engine = gate();
  await page.emulateMedia({ colorScheme: "dark" });
  const { host } = await load("", { host: { halfway: () => engine.reached } });
  await button(page, "Play").click();
  await expect(page.getByRole("progressbar", { name: /Waiting for the simulator/ })).toBeVisible();
  expect(await accessibilityFindings(page)).toEqual([]);
  engine.open();
  await started(page);
  // Without the click, the world would rest under reduced motion.
  await expect(button(page, "Pause")).toBeVisible();
  await expect(page).toHaveURL(host.url);
});

test("an early click on the start button of a linked playground plays it", async ({ page, load }) => {
  const engine = gate();
  const busy = PLAYGROUND.replace("us-east client", "us-east publisher subject=orders.new every=1s");
  await load(`embed.html${fragment(busy)}`, { host: { halfway: () => engine.reached } });
  await page.locator("#start").click();
  engine.open();
  await started(page);
  // Without the click, the world would rest under reduced motion.
  await expect(button(page, "Pause")).toBeVisible();
});

for (const [width, height] of [
  [1440, 900],
  [390, 844],
]) {
  test(
    `a playground can be used while the engine comes, and stays in place: ${width} px`,
    fullUnless(width === 390),
    async ({ page, load }) => {
      await page.setViewportSize({ width, height });
      const engine = gate();
      await load("playground-key-value.html", { host: { halfway: () => engine.reached } });
      const value = page.getByRole("textbox", { name: "Value" });
      const put = page.getByRole("button", { name: "Put", exact: true });
      await value.fill("early");
      await page.getByRole("button", { name: "History" }).click();
      await put.click();
      await expect(page.locator("[aria-busy]")).toHaveText(["Put", "History"]);
      expect(await accessibilityFindings(page)).toEqual([]);
      await drawn(page);
      const parts = [value, put, page.locator(".workspace > .stage"), page.locator(".work__caption")];
      const places = await Promise.all(parts.map(box));

      engine.open();
      await started(page);
      await expect(value).toHaveValue("early");
      await expect(put).toBeFocused();
      await expect(page.locator(".cell.live", { hasText: "early" }).first()).toContainText("#4");
      for (const [n, part] of parts.entries()) expectNear(await box(part), places[n], String(part));
    },
  );
}

test.describe(() => {
  test.use({ hasServiceWorker: true, reducedMotion: "no-preference" });

  for (const [width, height, address, sandbox] of [
    [700, 520, `${LESSON}?embed=1&theme=dark`, ""],
    [358, 640, `${LESSON}?embed=1`, 'sandbox="allow-scripts"'],
  ]) {
    test(
      `an embed is a still until it is used: ${width}x${height} ${sandbox}`,
      fullUnless(!sandbox),
      async ({ page, load }) => {
        const engine = gate();
        const { host, ours } = await load(address, {
          frame: `width="${width}" height="${height}" ${sandbox}`,
          host: {
            // The option `gzip` would compress the whole site, which takes seconds.
            read: async (file) =>
              gzipSync(await readFile(join(DIST, file)), { level: file.endsWith(".wasm") ? 1 : 6 }),
            halfway: () => engine.reached,
            headers: { "Cache-Control": "max-age=600", "Content-Encoding": "gzip" },
          },
        });
        const start = ours.getByRole("button", { name: "Start the lesson" });
        for (const part of [start, ours.getByRole("heading", { name: TITLE }), picture(ours)]) {
          await expect(part).toBeVisible();
          const { right, bottom } = await part.evaluate((it) => it.getBoundingClientRect().toJSON());
          expect(right, `${part} is in view`).toBeLessThanOrEqual(width);
          expect(bottom, `${part} is in view`).toBeLessThanOrEqual(height);
        }
        expect(await accessibilityFindings(ours)).toEqual([]);
        const files = new Map(host.served.map(({ file, bytes }) => [file, bytes]));
        expect([...files.keys()].filter((file) => file.startsWith("windtunnel-"))).toEqual([]);
        const bytes = [...files.values()].reduce((sum, bytes) => sum + bytes);
        expect(bytes).toBeLessThan(66_000);
        const fonts = () => ours.evaluate(() => [...document.fonts].map((font) => font.status));
        expect(await fonts()).toEqual(["unloaded", "unloaded"]);

        await start.press("Enter");
        await ours.waitForFunction(() => document.getElementById("loaded").position > 0.1);
        await expect(ours.getByRole("progressbar")).toBeVisible();
        engine.open();
        await started(ours);
        await expect(
          ours.getByRole("region", { name: "This step" }).and(ours.locator(":focus")),
        ).toBeVisible();
        await expect.poll(fonts).toEqual(["loaded", "loaded"]);
        expect(await page.evaluate(() => navigator.serviceWorker.getRegistrations())).toEqual([]);
      },
    );
  }
});

const policy = (text) => ({ host: { headers: { "Content-Security-Policy": text } } });
const fails = () => Promise.reject(new Error("on purpose"));
const damaged = async (file) => (file.endsWith(".wasm") ? Buffer.from("no") : readFile(join(DIST, file)));
const withoutWasm = (page) => page.addInitScript(() => delete globalThis.WebAssembly);

for (const [what, reason, options, sandbox = ""] of [
  ["a sandbox without CORS", /allow-same-origin.*Access-Control/, { host: { cors: false } }, "allow-scripts"],
  ["a sandbox without scripts", /needs JavaScript.*allow-scripts/s, {}, "allow-forms"],
  ["no WebAssembly", /WebAssembly is not available.*another browser/, { prepare: withoutWasm }],
  ["a policy against WebAssembly", /policy.*'wasm-unsafe-eval'/, policy("script-src 'self'")],
  ["a policy against requests", /policy.*connect-src/, policy("connect-src 'none'")],
  ["a missing module", /404 for windtunnel-.*upload/, { host: { read: readAfter(".wasm", fails) } }],
  ["a damaged module", /damaged/, { host: { read: damaged } }],
]) {
  test(
    `an embed shows its picture, the reason and the cure: ${what}`,
    fullUnless(/CORS|scripts|missing/.test(what)),
    async ({ page, problems, load }) => {
      const frame = `width="700" height="520" ${sandbox && `sandbox="${sandbox}"`}`;
      // Each case provokes errors of its own.
      problems.allow(/./);
      await options.prepare?.(page);
      const { ours } = await load(`${LESSON}?embed=1&start=auto`, { frame, host: options.host });
      await expect(ours.locator("#panic, #no-script").filter({ hasText: reason })).toBeVisible();
      await expect(ours.getByRole("link", { name: "in a new tab" })).toHaveJSProperty("href", ours.url());
      await expect(picture(ours)).toBeVisible();
      await expect(ours.getByRole("heading", { name: TITLE })).toBeVisible();
      expect(await ours.getByRole("progressbar").count()).toBe(0);
    },
  );
}

test("leaving a page while the engine loads is no failure", { tag: "@full" }, async ({ page, load }) => {
  let halfway = () => gate().reached;
  await load("", { host: { halfway: () => halfway() } });
  await page.waitForFunction(() => Math.abs(document.getElementById("loaded").position - 0.5) < 1e-6);
  halfway = () => {};
  await page.getByRole("link", { name: "Open the playgrounds" }).click();
  await page.waitForURL(/playground-streams/);
  await started(page);
});

test("a download that breaks off can be tried again, and one that stalls may still end", async ({
  page,
  problems,
  load,
}) => {
  const engine = gate();
  let halfway = fails;
  problems.allow(/net::ERR_|could not start/);
  await page.clock.install();
  await load(`${LESSON}?embed=1`, {
    host: { halfway: () => halfway() },
  });
  await picture(page).click();
  await expect(page.getByRole("alert").getByText(/The download failed. Check your connection/)).toBeVisible();
  expect(await accessibilityFindings(page)).toEqual([]);

  halfway = () => engine.reached;
  await page.getByRole("button", { name: "Try again" }).click();
  await page.waitForURL(/start=auto/);
  await page.waitForFunction(() => Math.abs(document.getElementById("loaded").position - 0.5) < 1e-6);
  await page.clock.fastForward("00:30");
  await expect(page.getByRole("alert").getByText(/The download has stalled/)).toBeVisible();
  expect(await page.getByRole("progressbar").count()).toBe(0);
  engine.open();
  await expect(page.locator("html[data-started]")).toBeVisible();
  await expect(page.locator("#panic")).toBeHidden();
});
