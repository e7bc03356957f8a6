// Talks on the slides of a deck, with only the two keys of a remote control: in the real reveal.js, with the
// downloaded site, and in a deck that speaks the protocol itself. Both are examples of docs/embedding.md.

import { readdirSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { coursePage, example, folderWith, frameOf } from "./support/course.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { DIST } from "./support/host.mjs";
import { button, rest } from "./support/page.mjs";
import { downloadInto } from "./support/scorm.mjs";
import { drawn, started } from "./support/wait.mjs";

const REVEAL = join(import.meta.dirname, "../../node_modules/reveal.js");

test.use({ viewport: { width: 1280, height: 720 } });

/** Serves a deck from one folder, with Windtunnel beside it. */
async function openDeck(page, serve, html) {
  const folder = folderWith({ "index.html": coursePage(html), "favicon.ico": "" });
  symlinkSync(resolve(DIST), join(folder, "windtunnel"), "junction");
  await page.goto((await serve({ dist: folder, prefix: "/", cors: false })).url);
}

/** Returns what the audience sees: the heading of an ordinary slide, or else the slide of the talk. */
async function seen(page) {
  const section = page.locator(".slides > section.present");
  // One lookup that does not wait: the deck may go on to a slide without a frame at any moment.
  const [iframe] = await section.locator("iframe").elementHandles();
  if (!iframe) return section.innerText();
  const frame = await iframe.contentFrame();
  if (await frame.locator("[data-testid=playback][data-busy]").count()) return "";
  return frame.getByTestId("slide").evaluate((it) => (it.closest("[hidden]") ? "" : it.textContent));
}

/** Presses a key until a slide with this text is shown. Returns all that was seen, the first included. */
async function walk(page, key, last) {
  const screens = [await seen(page)];
  while (screens.at(-1) !== last) {
    await page.keyboard.press(key);
    let screen;
    await expect(async () => {
      screen = await seen(page);
      expect([screens.at(-1), ""]).not.toContain(screen);
    }).toPass({ intervals: [50] });
    screens.push(screen);
    expect(screens.length).toBeLessThan(20);
  }
  return screens;
}

test("with the downloaded site and no network, a remote control leads through two talks in reveal.js", {
  tag: "@full",
}, async ({ page, serve }) => {
  const own = { "index.html": example("reveal"), "my-failure.md": example("small-lesson") };
  const folder = folderWith({ ...own, "favicon.ico": "" });
  symlinkSync(REVEAL, join(folder, "reveal.js"), "junction");
  await page.goto("teach.html");
  await button(page, "Download this site").click();
  await downloadInto(page, folder);
  const files = (root) =>
    readdirSync(root, { recursive: true })
      .filter((path) => !path.startsWith(".") && !path.endsWith(".md"))
      .sort();
  expect(files(join(folder, "windtunnel"))).toEqual(files(DIST));

  const { url } = await serve({ dist: folder, prefix: "/", cors: false });
  const outside = [];
  page.on("request", (request) => request.url().startsWith(url) || outside.push(request.url()));
  await page.goto(url);
  const talks = [await frameOf(page, 0), await frameOf(page, 1)];
  // They load while the first slide is shown.
  for (const talk of talks) await started(talk);

  const forwards = await walk(page, "PageDown", "Questions?");
  expect(forwards).toEqual(
    [
      "When messages go missing",
      "The billing workers are switched off",
      /Which are billed\?(?!.*✓)/,
      /Which are billed\?.*✓/,
      "never billed",
      "Size the stream for your longest outage",
      /How many servers store it\?(?!.*✓)/,
      "$ nats pub orders.new hello",
      /How many servers store it\?.*✓/,
      "NATS dropped the order",
      "Questions?",
    ].map((text) => (text instanceof RegExp ? expect.stringMatching(text) : expect.stringContaining(text))),
  );
  await expect(talks[1].getByText("Third-party"), "the deck has supplied it").toHaveCount(0);
  expect((await walk(page, "PageUp", forwards[0])).reverse()).toEqual(forwards);

  await test.step("after a click into the talk, the keys still lead out of it", async () => {
    await walk(page, "PageDown", forwards[4]);
    await talks[0].locator("h1").click();
    expect(await walk(page, "PageDown", "Questions?")).toEqual(forwards.slice(4));
    expect(await page.evaluate(() => document.fullscreenElement)).toBeNull();
  });

  await test.step("a talk restarts from the slide before it", async () => {
    await page.keyboard.press("Home");
    await page.keyboard.press("PageDown");
    await expect.poll(() => seen(page)).toBe(forwards[1]);
  });
  expect(outside.filter((address) => address.startsWith("http"))).toEqual([]);
});

test("a talk restarts after a reload, and leaves the keys to a page that scrolls", {
  tag: "@full",
}, async ({ page, serve }) => {
  const html = `<script src="windtunnel/embed.js"></script>
    <wind-tunnel talk="workers-away" present style="width: 960px"></wind-tunnel>`;
  await openDeck(page, serve, html);
  const slide = page.frameLocator("iframe").getByTestId("slide");
  await started(await frameOf(page));
  const first = await slide.textContent();
  await page.keyboard.press("PageDown");
  await expect(slide).not.toHaveText(first);
  await rest(await frameOf(page));
  await page.reload();
  await started(await frameOf(page));
  await expect(slide).toHaveText(first);

  await page.evaluate(() => (document.body.style.height = "2000px"));
  // A page does not scroll before it has been drawn.
  await drawn(page);
  await page.keyboard.press("PageDown");
  await page.waitForFunction(() => scrollY > 0);
});

test("another deck sends the two keys as messages, and hears of both ends", { tag: "@full" }, async ({
  page,
  serve,
}) => {
  await openDeck(page, serve, example("deck", "windtunnel/"));
  const talk = await frameOf(page);
  await started(talk);
  await page.keyboard.press("PageUp");
  await expect(page.getByRole("status")).toHaveText("Go to the previous slide");
  for (let press = 0; press < 4; press += 1) {
    const before = await talk.getByTestId("slide").textContent();
    await page.keyboard.press("PageDown");
    await expect(talk.getByTestId("slide")).not.toHaveText(before);
    await rest(talk);
  }
  await expect(page.getByRole("status")).toHaveText("Go to the previous slide");
  await page.keyboard.press("PageDown");
  await expect(page.getByRole("status")).toHaveText("Go to the next slide");
});
