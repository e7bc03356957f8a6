// Talks: everything can be read from the last row, one key leads through a demonstration, and no panel
// covers the caption or the playback bar.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { accessibilityFindings, assertClean, started } from "./support/browser.mjs";
import { button, drawn, opener, publish, rest } from "./support/page.mjs";

const DEMOS = JSON.parse(readFileSync(new URL("../../demos/index.json", import.meta.url), "utf8"));
/** The screens, with the least height of a label on the stage and of the caption, in pixels. */
const SCREENS = [
  { width: 1920, height: 1080, label: 18, caption: 28 },
  { width: 1280, height: 720, label: 12, caption: 18.6 },
];

const open = opener({ before, after });

const ended = (page) => page.locator(".step.over.here, .step.over:last-of-type").count();

/** The sizes of the texts on the stage as they are on the screen, and that of the caption. */
const sizes = (page) =>
  page.evaluate(() => {
    const texts = [...document.querySelectorAll(".stage__svg text")].filter(
      (text) => text.textContent.trim() && text.getClientRects().length,
    );
    const size = (element) => parseFloat(getComputedStyle(element).fontSize);
    const captions = [...document.querySelectorAll(".caption__text, .part p")].filter(
      (text) => text.textContent.trim() && text.offsetParent,
    );
    return {
      label: Math.min(...texts.map((text) => size(text) * text.getScreenCTM().a)),
      caption: Math.min(...captions.map(size)),
      words: captions.map((text) => text.textContent).join(" "),
    };
  });

/** The parts of the page that cover another one, or are cut off. Only the inspector lies over the stage. */
const misplaced = (page) =>
  page.evaluate(() => {
    const box = (element) => element.getBoundingClientRect();
    const shown = (parts) => [...document.querySelectorAll(parts)].filter((part) => box(part).height > 0);
    const overlap = (a, b) =>
      a.left < b.right - 1 && a.right > b.left + 1 && a.top < b.bottom - 1 && a.bottom > b.top + 1;
    const covering = (upper, lower) =>
      shown(upper).filter((part) => shown(lower).some((other) => overlap(box(part), box(other))));
    const isOutside = (part) => box(part).right > innerWidth + 1 || box(part).bottom > innerHeight + 1;
    return [
      ...covering(".caption, .text, .playback, .drawer", "#stage"),
      ...covering(".inspector, .drawer", ".caption, .playback"),
      ...shown(".caption, .text, .playback, .drawer, .inspector").filter(isOutside),
      ...shown(".caption__lines").filter((part) => part.scrollHeight > part.clientHeight + 1),
    ].map((part) => part.className);
  });

for (const { width, height, label, caption } of SCREENS) {
  test(`every demonstration can be read at ${width}x${height}, and needs one key`, async () => {
    const first = `?lesson=${DEMOS[0].file.replace(".md", "")}&present=1`;
    const viewport = { width, height };
    const { page, problems, close } = await open(first, { viewport, reducedMotion: "reduce" });
    for (const demo of DEMOS) {
      const stem = demo.file.replace(".md", "");
      if (demo !== DEMOS[0]) {
        await page.getByTestId("next-lesson").waitFor();
        await page.keyboard.press("PageDown");
      }
      await page.locator("h1", { hasText: demo.title }).waitFor({ state: "attached" });
      await page.locator(".step").first().waitFor({ state: "attached" });
      const steps = await page.locator(".step").count();
      assert.ok(steps <= 12, `${stem}: ${steps} steps`);
      for (let press = 0; press < steps; press += 1) {
        await rest(page);
        const found = await sizes(page);
        const where = `${stem}, step ${press + 1}`;
        assert.ok(found.label >= label, `${where}: a label has ${found.label} px`);
        assert.ok(found.caption >= caption, `${where}: the caption has ${found.caption} px`);
        assert.ok(found.words.length > 10, `${where}: ${found.words}`);
        assert.deepEqual(await misplaced(page), [], where);
        if (press < steps - 1) await page.keyboard.press("PageDown");
      }
      assert.ok(await ended(page), `${stem} is over`);
    }
    assertClean(problems);
    await close();
  });
}

test("after the last moment of a demonstration, the same key leads to the next one", async () => {
  const { page, problems, close } = await open("?lesson=demos/leader-dies-before-the-ack&present=1", {
    viewport: { width: 1280, height: 720 },
    reducedMotion: "reduce",
  });
  await page.locator(".step").first().waitFor({ state: "attached" });
  for (let step = await page.locator(".step").count(); step > 1; step -= 1) {
    await rest(page);
    await page.keyboard.press("PageDown");
  }
  await page.getByTestId("next-lesson").waitFor();
  await rest(page);
  // Shown once more, the last moment or the last step is followed by nothing else.
  for (const [back, is] of [
    ["ArrowLeft", ".timeline__mark:not(.past, .now)"],
    ["PageUp", ".step.here:nth-last-of-type(2)"],
  ]) {
    await page.keyboard.press(back);
    await page.locator(is).first().waitFor({ state: "attached" });
    await page.keyboard.press("PageDown");
    await page.waitForFunction((is) => !document.querySelector(is), is);
    await rest(page);
    assert.match(page.url(), /leader-dies/);
  }
  await page.keyboard.press("PageDown");
  await page.waitForURL(/quorum-lost/);
  assert.equal(await page.locator(".page.present").count(), 1);
  // One press too many is taken back with the other key.
  await started(page);
  await page.locator(".step").first().waitFor({ state: "attached" });
  await page.keyboard.press("PageUp");
  await page.waitForURL(/leader-dies/);
  await started(page);
  await page.getByTestId("next-lesson").waitFor();
  assertClean(problems);
  await close();
});

test("in a talk, one key opens the list of faults, and it closes after use", async () => {
  for (const query of ["?lesson=demos/worker-dies&present=1", "?scene=one-order&present=1"]) {
    const { page, problems, close } = await open(query, { viewport: { width: 1280, height: 720 } });
    const panel = page.locator(".fault-list .popover__panel");
    await page.keyboard.press("f");
    await panel.getByRole("button", { name: /^Kill leader/ }).click();
    await page.locator(".server.down").waitFor();
    assert.equal(await panel.isVisible(), false, "it closes after use");
    // A click on a thing shows what can be done with it.
    await page.locator(".server:not(.down)").first().click();
    const menu = page.getByRole("menu");
    await menu.getByRole("menuitem", { name: /^Kill n/ }).waitFor();
    const { top, bottom } = await menu.evaluate((part) => part.getBoundingClientRect().toJSON());
    const all = await menu.evaluate((part) => part.scrollHeight <= part.clientHeight);
    assert.ok(top >= 0 && bottom <= 720 && all, `${top} to ${bottom}`);
    assertClean(problems);
    await close();
  }
});

test("a key for each panel shows it, covering neither caption nor bar, and hides it", async () => {
  const { page, problems, close } = await open("?lesson=demos/worker-dies&present=1", {
    viewport: { width: 1280, height: 720 },
    reducedMotion: "reduce",
  });
  await page.locator(".step").first().waitFor({ state: "attached" });
  await rest(page);
  await page.locator(".server").first().click();
  await page.keyboard.press("Escape");
  const tab = (name) => page.getByRole("tabpanel", { name });
  const panels = {
    1: page.getByTestId("beat").getByRole("heading", { level: 2 }),
    2: page.locator(".inspector"),
    3: tab("Sequence"),
    4: tab("Console"),
    5: tab("Wire"),
    r: tab("Results"),
  };
  for (const [key, panel] of Object.entries(panels)) {
    assert.equal(await panel.isVisible(), false, `${panel} is hidden at first`);
    await page.keyboard.press(key);
    await panel.waitFor();
    assert.deepEqual(await misplaced(page), [], `with ${panel}`);
    await page.keyboard.press(key);
    await panel.waitFor({ state: "hidden" });
  }
  assertClean(problems);
  await close();
});

test("one key or one button begins a talk anywhere, and ends it", async () => {
  const { page, problems, close } = await open("?scene=one-order");
  const presents = () => page.locator(".page.present").count();
  /** Does something that fills the screen or leaves it, and waits until the browser has told the page. */
  async function change(act, isFull) {
    await act();
    await page.waitForFunction((isFull) => Boolean(document.fullscreenElement) === isFull, isFull);
    await drawn(page);
    return presents();
  }
  const key = () => page.keyboard.press("p");
  assert.equal(await change(key, true), 1);
  await page.reload();
  await started(page);
  assert.equal(await presents(), 1, "a reload does not end it");
  assert.equal(await change(key, true), 1, "the first key only fills the screen again");
  assert.equal(await change(key, false), 0);
  assert.equal(await change(() => button(page, "Present").click(), true), 1);
  assert.equal(await change(() => button(page, /Stop presenting/).click(), false), 0);
  assertClean(problems);
  await close();
});

test("the faults stay in the window, begin with the leader, and close after use", async () => {
  const viewport = { width: 1280, height: 720 };
  const { page, problems, close } = await open("?scene=one-order", { viewport });
  await page.keyboard.press("f");
  const panel = page.locator(".fault-list .popover__panel");
  const first = panel.getByRole("button").first();
  await first.waitFor();
  const { top, bottom, right } = await panel.evaluate((part) => part.getBoundingClientRect().toJSON());
  assert.ok(top >= 0 && bottom <= 720 && right <= 1280, `${top} to ${bottom}, ${right}`);
  assert.match(await first.innerText(), /^Kill leader n\d$/);
  await first.click();
  assert.equal(await panel.isVisible(), false);
  await page.locator(".server.down").waitFor();
  assertClean(problems);
  await close();
});

test("a link from the beginning plays everything that was done", async () => {
  const { page, problems, close } = await open("?scene=one-order", { reducedMotion: "reduce" });
  await publish(page);
  await page.locator(".cell.live").first().waitFor();
  await rest(page);
  await page.getByRole("button", { name: "Share", exact: true }).click();
  const here = await page.getByTestId("share-link").inputValue();
  await page.getByLabel(/^From the beginning/).check();
  const link = await page.getByTestId("share-link").inputValue();
  await page.goto(here);
  await started(page);
  await page.locator(".cell.live").first().waitFor();
  // A link that is pasted into the same tab replaces what was there.
  await Promise.all([page.waitForEvent("load"), page.goto(link)]);
  await started(page);
  await page.locator(".server").first().waitFor();
  assert.equal(await page.locator(".cell.live").count(), 0, "it opens at the beginning");
  for (let press = 0; press < 4 && !(await page.locator(".cell.live").count()); press += 1) {
    await page.keyboard.press("PageDown");
    await rest(page);
  }
  assert.equal(await page.locator(".cell.live").count(), 1, "a few presses later, the order is stored");
  assertClean(problems);
  await close();
});

test("the mode for talks has no accessibility problems", async () => {
  for (const query of ["?lesson=demos/power-cut&present=1", "?scene=one-order&present=1"]) {
    const { page, close } = await open(query);
    assert.deepEqual(await accessibilityFindings(page), [], query);
    await close();
  }
});
