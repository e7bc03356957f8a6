// Small frames: every step of every lesson can be read and completed at 700x520 and at 358x640.
// On a laptop, no question needs scrolling.

import { readFileSync } from "node:fs";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, fullUnless, test } from "./support/fixtures.mjs";
import { button, inspector, open, openMenu, openTab, rest, select } from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

const LESSONS = JSON.parse(
  readFileSync(new URL("../../content/lessons/index.json", import.meta.url), "utf8"),
);
const TALKS = JSON.parse(readFileSync(new URL("../../content/talks/index.json", import.meta.url), "utf8"));
const SIZES = [
  { width: 700, height: 520 },
  { width: 358, height: 640 },
];
const LAPTOP = { width: 1280, height: 720 };
/** The buttons that lead through a lesson at every size. */
const WAY = ".way .btn:not(.way__tab)";
const EMBED = "embed=1&start=auto";

test.use({ viewport: SIZES[0] });

/** Runs in the page. Returns what does not fit, once the page has had some frames to follow its window. */
async function misfits(selectors) {
  const one = (selector) => document.querySelector(selector);
  /** Whether nothing covers or cuts off the top, the middle and the bottom of an element. */
  function isInView(element) {
    if (!element?.checkVisibility()) return false;
    const { left, right, top, bottom } = element.getBoundingClientRect();
    const shows = (y) => element.contains(document.elementFromPoint((left + right) / 2, y));
    return left >= 0 && right <= innerWidth + 0.5 && [top + 3, (top + bottom) / 2, bottom - 3].every(shows);
  }
  function* smallText() {
    const walker = document.createTreeWalker(one(".page"), NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) {
      const { data, parentElement: element } = walker.currentNode;
      if (!data.trim() || !element.checkVisibility()) continue;
      const { a, b } = element.getScreenCTM?.() ?? { a: 1, b: 0 };
      const size = parseFloat(getComputedStyle(element).fontSize) * Math.hypot(a, b);
      if (size < 10.95) yield `"${data}" has ${size.toFixed(1)} px`;
    }
  }
  function* question() {
    const box = (element) => element.getBoundingClientRect();
    const [ask, text] = [one(".ask.open"), one(".read")];
    const earlier = [...document.querySelectorAll(".part:has(~ .part > .ask.open)")];
    if (earlier.some((part) => box(part).bottom > box(ask).top)) yield "the question covers text";
    if ([...ask.querySelectorAll("h3, .choice")].every(isInView)) return;
    const needed = box(ask).bottom - box(text).top + text.scrollTop;
    const room = box(one(".text")).bottom - box(text).top;
    if (needed <= room) yield "a choice is out of view, although text and question fit";
    if (!isInView(one(".below"))) yield "no button leads to the choices";
  }
  function* lesson() {
    const task = one(".sheet.open h3");
    const copies = [task, ...document.querySelectorAll(":is(.below, .side__task):has(.reminder)")];
    const tells = (copy) => isInView(copy) && copy.textContent.includes(task.textContent);
    if (task && !copies.some(tells)) yield "the task is out of view";
    if (one(".ask.open") && !one(".side > :is(.inspector, .form[open])")) yield* question();
    const text = one(".read");
    const lines = text.clientHeight / parseFloat(getComputedStyle(text).lineHeight);
    if (lines < 5) yield `the text has ${lines.toFixed(1)} lines`;
    if (text.scrollWidth > text.clientWidth) yield "the text is too wide";
    const title = one(".workbar h1");
    if (title.scrollWidth > title.clientWidth) yield "the title is cut off";
    const publishers = [...document.querySelectorAll(".stage__svg .press, .controls .btn.pri")];
    const wantsPress = task?.closest(".goal") && task.textContent.startsWith("Publish");
    if (wantsPress && !publishers.some(isInView)) yield "no button to publish is in view";
  }
  function* all() {
    yield* smallText();
    if (one(".in-lesson:not(.present)")) yield* lesson();
    if (one("#stage").clientHeight < 100) yield `the stage has ${one("#stage").clientHeight} px`;
    if (one(".console__out")?.clientHeight < 80) yield "the console shows less than five lines";
    for (const selector of selectors) {
      const found = [...document.querySelectorAll(selector)];
      if (found.length === 0 || !found.every(isInView)) yield `${selector} is out of view`;
    }
  }
  for (let frames = 1; ; frames += 1) {
    await new Promise(requestAnimationFrame);
    const found = frames < 3 ? null : [...all()];
    if (found?.length === 0 || frames === 12) return found;
  }
}

/** Checks the page at both sizes, with these things in view. It is left at the other size than before. */
async function expectFits(page, where, ...selectors) {
  const now = page.viewportSize();
  for (const size of [now, SIZES.find((size) => size.width !== now.width)]) {
    if (size !== now) await page.setViewportSize(size);
    await drawn(page);
    const found = await page.evaluate(misfits, selectors);
    expect(found, `${where}, at ${size.width}x${size.height}`).toEqual([]);
  }
}

/** Waits until the lesson waits for the reader. Returns the selector of what to press; none at its end. */
async function toPress(page) {
  const found = await page.waitForFunction(() => {
    if (document.querySelector('[data-testid="playback"][data-busy]')) {
      return document.querySelector(".caption__skip:not(.absent)")?.click();
    }
    if (document.querySelector(".ending")) return { selector: null };
    const ways = [".ask.open .choice", ".goal.open .btn.ghost", '.way__next[aria-disabled="false"]'];
    const selector = ways.find((way) => document.querySelector(way));
    return selector && { selector };
  });
  return (await found.jsonValue()).selector;
}

/** Presses it, and waits for the text that follows. */
async function press(page, selector) {
  const target = page.locator(selector).first();
  // After a resize or a scroll the layout may still change, and a button that moves under the pointer gets
  // no click. So this scrolls first, and waits before it clicks.
  await drawn(page);
  await target.scrollIntoViewIfNeeded();
  await drawn(page);
  const before = await page.getByTestId("beat").innerHTML();
  await target.click();
  await page.waitForFunction((before) => document.querySelector(".read").innerHTML !== before, before);
}

// The long talks have tasks, as lessons do.
for (const { file } of [...LESSONS, ...TALKS.filter(({ minutes }) => minutes > 2)]) {
  const name = file.replace(/\.md$/, "");
  const address = `${name.startsWith("talks/") ? name.replace("talks/", "talk-") : `lesson-${name}`}.html`;
  test(
    `every step of lesson ${name} fits both frames`,
    fullUnless(name === "a-worker-dies"),
    async ({ page }) => {
      await open(page, `${address}?${EMBED}`);
      const steps = new Set();
      for (;;) {
        const selector = await toPress(page);
        const step = await page.locator(".read h2").textContent();
        steps.add(step);
        await expectFits(page, step, WAY, ...(selector ? [".way__next"] : []));
        if (!selector) break;
        await press(page, selector);
      }
      expect(steps.size, "every step was seen").toBe(await page.locator(".step").count());
    },
  );

  test(`on a laptop, lesson ${name} has all choices in view`, { tag: "@full" }, async ({ page }) => {
    await page.setViewportSize(LAPTOP);
    await open(page, address);
    for (let selector = await toPress(page); selector; selector = await toPress(page)) {
      if (selector.startsWith(".ask")) {
        const step = await page.locator(".read h2").textContent();
        expect(await page.evaluate(misfits, [".ask.open h3", selector]), step).toEqual([]);
      }
      await press(page, selector);
    }
  });
}

test("the task and Next stay in view with the console, the inspector and a form", { tag: "@full" }, async ({
  page,
}) => {
  await open(page, `lesson-put-get-revision.html?${EMBED}`);
  await page.getByRole("button", { name: /^Step 4:/ }).click();
  await press(page, await toPress(page));
  expect(await toPress(page)).toMatch(/goal/);
  await openTab(page, "Console");
  await expectFits(page, "the console", WAY, "#console-input");
  expect(await accessibilityFindings(page)).toEqual([]);
  await select(page, '.stage__svg [aria-label^="stream KV_prices,"]', "prices");
  await expectFits(page, "the inspector", WAY, ".inspector__close", ".side__task");
  await button(inspector(page), "Put").click();
  await expectFits(page, "a form", WAY, ".form[open] .btn.pri", ".side__task");
});

test("on a phone, a step opens no panel, and one button leads to the console", async ({ page }) => {
  await page.setViewportSize(SIZES[1]);
  await open(page, `talk-a-rolling-upgrade.html?${EMBED}`);
  await page.getByRole("button", { name: /^Step \d+: n1 returns/ }).click();
  expect(await toPress(page)).toMatch(/goal/);
  await expect(page.getByRole("tab")).toHaveCount(0);
  await expect(page.locator(".header__menus")).toBeHidden();
  expect(await page.evaluate(misfits, [".way .btn"])).toEqual([]);
  await button(page, "Console").click();
  await expect(page.locator("#console-input")).toBeVisible();
  await button(page, "Close the drawer").click();
  await button(page, "Tools").click();
  await expect(page.locator(".header__menus")).toBeVisible();
});

test("in a low frame, a button leads from the text to the choices, and the answer stays in view", async ({
  page,
}) => {
  await open(page, `lesson-putting-it-all-together.html?${EMBED}`);
  await toPress(page);
  await page.setViewportSize({ width: 358, height: 350 });
  const below = page.getByRole("button", { name: "Your turn" });
  await expect(below.filter({ hasText: await page.locator(".ask.open h3").innerText() })).toBeVisible();
  const isHidden = async () =>
    (await page.evaluate(misfits, [".ask.open .choice:has(+ .btn)"])).some((it) => it.startsWith(".ask"));
  for (let turns = 0; await isHidden(); turns += 1) {
    expect(turns, "a few presses are enough").toBeLessThan(6);
    await below.click();
    await drawn(page);
  }
  await page.setViewportSize(SIZES[1]);
  await press(page, ".ask.open .choice");
  await toPress(page);
  expect(await page.evaluate(misfits, [".verdict", ".caption__text"])).toEqual([]);
});

test("a talk fits both frames, and its buttons lead through it", { tag: "@full" }, async ({ page }) => {
  await open(page, `talk-split-brain.html?present=1&${EMBED}`);
  for (let press = 0; press < 4; press += 1) {
    await rest(page);
    await expectFits(
      page,
      `after ${press} presses`,
      ".slide p",
      ".header__page .btn:not(.header__tools)",
      ".playback .round",
    );
    await button(page, "Next").click();
  }
  await rest(page);
  await expectFits(page, "at the question", ".slide h2", ".slide__choice");
});

test("a playground fits both frames, with its menus and the drawer", async ({ page }) => {
  await open(page, `playground-replicas.html?${EMBED}`);
  await expectFits(page, "on arrival", ".playback .round");
  // A small frame shows the header and the tabs of the drawer only with all controls.
  await button(page, "More controls").click();
  for (const menu of ["Add", "Faults", "Playback"]) {
    await openMenu(page, menu);
    await expectFits(page, menu, ".popover[open] > .popover__panel");
    await page.keyboard.press("Escape");
  }
  await openTab(page, "Results");
  await button(page, "Show less").click();
  for (const tab of ["Results", "Sequence", "Wire", "Legend", "Console", "Program"]) {
    await openTab(page, tab);
    await expectFits(page, tab, ".drawer__panel", ".drawer .drawer__tabs button", ".playback .round");
  }
});
