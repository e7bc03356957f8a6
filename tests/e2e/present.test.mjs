// Talks: everything can be read from the last row, one key leads through a demonstration, and no panel
// covers the caption or the playback bar.

import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, fullUnless, test } from "./support/fixtures.mjs";
import { button, open, publish, rest } from "./support/page.mjs";
import { drawn, started } from "./support/wait.mjs";

const DEMOS = JSON.parse(readFileSync(new URL("../../demos/index.json", import.meta.url), "utf8"));
/** The screens, with the least height of a label on the stage and of the caption, in pixels. */
const SCREENS = [
  { width: 1920, height: 1080, label: 18, caption: 28 },
  { width: 1280, height: 720, label: 12, caption: 18.6 },
];

const ended = (page) => page.locator(".step.over.here, .step.over:last-of-type");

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
  test(
    `every demonstration can be read at ${width}x${height}`,
    fullUnless(width === 1920),
    async ({ page }) => {
      const first = `demo-${basename(DEMOS[0].file, ".md")}.html?present=1`;
      await page.setViewportSize({ width, height });
      await open(page, first);
      for (const demo of DEMOS) {
        const stem = demo.file.replace(".md", "");
        if (demo !== DEMOS[0]) {
          await expect(page.getByTestId("next-lesson")).toBeVisible();
          await page.keyboard.press("PageDown");
        }
        await expect(page.locator("h1", { hasText: demo.title })).toBeAttached();
        await expect(page.locator(".step").first()).toBeAttached();
        const steps = await page.locator(".step").count();
        expect(steps, `the steps of ${stem}`).toBeLessThanOrEqual(12);
        for (let press = 0; press < steps; press += 1) {
          await rest(page);
          const found = await sizes(page);
          const where = `${stem}, step ${press + 1}`;
          expect(found.label, `${where}: the smallest label`).toBeGreaterThanOrEqual(label);
          expect(found.caption, `${where}: the caption`).toBeGreaterThanOrEqual(caption);
          expect(found.words.length, `${where}: ${found.words}`).toBeGreaterThan(10);
          expect(await misplaced(page), where).toEqual([]);
          if (press < steps - 1) await page.keyboard.press("PageDown");
        }
        await expect(ended(page), `${stem} is over`).not.toHaveCount(0);
      }
    },
  );
}

test("after the last moment of a demonstration, the same key leads to the next one", {
  tag: "@main",
}, async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await open(page, "demo-leader-dies-before-the-ack.html?present=1");
  await expect(page.locator(".step").first()).toBeAttached();
  for (let step = await page.locator(".step").count(); step > 1; step -= 1) {
    await rest(page);
    await page.keyboard.press("PageDown");
  }
  await expect(page.getByTestId("next-lesson")).toBeVisible();
  await rest(page);
  // Shown once more, the last moment or the last step is followed by nothing else.
  for (const [back, is] of [
    ["ArrowLeft", ".timeline__mark:not(.past, .now)"],
    ["PageUp", ".step.here:nth-last-of-type(2)"],
  ]) {
    await page.keyboard.press(back);
    await expect(page.locator(is).first()).toBeAttached();
    await page.keyboard.press("PageDown");
    await expect(page.locator(is)).toHaveCount(0);
    await rest(page);
    await expect(page).toHaveURL(/leader-dies/);
  }
  await page.keyboard.press("PageDown");
  await page.waitForURL(/quorum-lost/);
  await expect(page.locator(".page.present")).toHaveCount(1);
  // The screen stays filled from one demonstration to the next.
  await page.waitForFunction(() => document.fullscreenElement);
  // One press too many is taken back with the other key.
  await started(page);
  await expect(page.locator(".step").first()).toBeAttached();
  await page.keyboard.press("PageUp");
  await page.waitForURL(/leader-dies/);
  await started(page);
  await expect(page.getByTestId("next-lesson")).toBeVisible();
});

for (const query of ["demo-worker-dies.html?present=1", "scene-one-order.html?present=1"]) {
  test(`a talk is accessible, and one key opens its list of faults: ${query}`, async ({ page }) => {
    await page.emulateMedia({ reducedMotion: "no-preference" });
    await open(page, query);
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.setViewportSize({ width: 1280, height: 720 });
    await drawn(page);
    const panel = page.locator(".fault-list .popover__panel");
    await page.keyboard.press("f");
    await panel.getByRole("button", { name: /^Kill leader/ }).click();
    await expect(page.locator(".server.down")).toBeVisible();
    await drawn(page);
    expect(await panel.isVisible(), "it closes after use").toBe(false);
    // A click on a thing shows what can be done with it.
    await page.locator(".server:not(.down)").first().click();
    const menu = page.getByRole("menu");
    await expect(menu.getByRole("menuitem", { name: /^Kill n/ })).toBeVisible();
    await drawn(page);
    const { top, bottom } = await menu.evaluate((part) => part.getBoundingClientRect().toJSON());
    const all = await menu.evaluate((part) => part.scrollHeight <= part.clientHeight);
    expect(top).toBeGreaterThanOrEqual(0);
    expect(bottom).toBeLessThanOrEqual(720);
    expect(all, "the menu needs no scrolling").toBeTruthy();
  });
}

test("a key for each panel shows it, covering neither caption nor bar, and hides it", async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await open(page, "demo-worker-dies.html?present=1");
  await expect(page.locator(".step").first()).toBeAttached();
  await rest(page);
  await page.locator(".server").first().click();
  await drawn(page);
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
    await expect(panel, `${panel} is hidden at first`).toBeHidden();
    await page.keyboard.press(key);
    await expect(panel).toBeVisible();
    await drawn(page);
    expect(await misplaced(page), `with ${panel}`).toEqual([]);
    await page.keyboard.press(key);
    await expect(panel).toBeHidden();
  }
});

test("the sandbox has the keys for faults and for a talk", async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await open(page, "scene-one-order.html");

  await test.step("the faults stay in the window, begin with the leader, and close after use", async () => {
    await page.keyboard.press("f");
    const panel = page.locator(".fault-list .popover__panel");
    const first = panel.getByRole("button").first();
    await expect(first).toBeVisible();
    await drawn(page);
    const { top, bottom, right } = await panel.evaluate((part) => part.getBoundingClientRect().toJSON());
    expect(top).toBeGreaterThanOrEqual(0);
    expect(bottom).toBeLessThanOrEqual(720);
    expect(right).toBeLessThanOrEqual(1280);
    await expect(first).toHaveText(/^Kill leader n\d of ORDERS$/, AS_SHOWN);
    await first.click();
    await drawn(page);
    expect(await panel.isVisible()).toBe(false);
    await expect(page.locator(".server.down")).toBeVisible();
  });

  await test.step("one key or one button begins a talk anywhere, and ends it", async () => {
    const presents = () => page.locator(".page.present").count();
    /** Does something that fills the screen or leaves it, and waits until the browser has told the page. */
    async function change(act, isFull) {
      await act();
      await page.waitForFunction((isFull) => Boolean(document.fullscreenElement) === isFull, isFull);
      await drawn(page);
      return presents();
    }
    const key = () => page.keyboard.press("p");
    expect(await change(key, true)).toBe(1);
    await page.reload();
    await started(page);
    expect(await presents(), "a reload does not end it").toBe(1);
    expect(await change(key, true), "the first key only fills the screen again").toBe(1);
    expect(await change(key, false)).toBe(0);
    expect(await change(() => button(page, "Present").click(), true)).toBe(1);
    expect(await change(() => button(page, /Stop presenting/).click(), false)).toBe(0);
  });
});

test("a link from the beginning plays everything that was done", async ({ page }) => {
  await open(page, "scene-one-order.html");
  await publish(page);
  await expect(page.locator(".cell.live").first()).toBeVisible();
  await rest(page);
  await page.getByRole("button", { name: "Share", exact: true }).click();
  const here = await page.getByTestId("share-link").inputValue();
  await page.getByLabel(/^From the beginning/).check();
  const link = await page.getByTestId("share-link").inputValue();
  await Promise.all([page.waitForEvent("load"), page.goto(here)]);
  await started(page);
  await expect(page.locator(".cell.live").first()).toBeVisible();
  // A link that is pasted into the same tab replaces what was there.
  await Promise.all([page.waitForEvent("load"), page.goto(link)]);
  await started(page);
  await expect(page.locator(".server").first()).toBeVisible();
  await expect(page.locator(".cell.live"), "it opens at the beginning").toHaveCount(0);
  for (let press = 0; press < 4 && !(await page.locator(".cell.live").count()); press += 1) {
    await page.keyboard.press("PageDown");
    await rest(page);
  }
  await expect(page.locator(".cell.live"), "a few presses later, the order is stored").toHaveCount(1);
});
