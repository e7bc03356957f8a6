// Presentations: everything can be read from the last row, one key leads through a talk, tools shift
// nothing, and panels cover nothing. The slides and stages of all talks are tested natively, in
// tests/scenarios/lessons.

import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { button, cells, open, publishAndRest, rest } from "./support/page.mjs";
import { drawn, started } from "./support/wait.mjs";

test.use({ viewport: { width: 1280, height: 720 } });

const TALKS = JSON.parse(readFileSync(new URL("../../content/talks/index.json", import.meta.url), "utf8"));
const slide = (page) => page.getByTestId("slide");
const takeaway = (page) => page.locator(".slide__takeaway");

/** Presses a key, and waits until its effects have been shown. */
async function press(page, key) {
  await page.keyboard.press(key);
  await drawn(page);
  await rest(page);
}

/** Presses Page down until the takeaway is shown, and calls `look` at every slide. */
async function toTakeaway(page, look) {
  for (let presses = 0; presses <= 13; presses += 1) {
    await expect(slide(page)).not.toBeEmpty();
    await look(presses);
    if (await takeaway(page).count()) return;
    await press(page, "PageDown");
  }
  throw new Error("no takeaway after thirteen presses");
}

/** The size of the smallest text on the stage and that of the slide, as they are on the screen. */
const sizes = (page) =>
  page.evaluate(() => {
    const texts = [...document.querySelectorAll(".stage__picture text")].filter(
      (text) => text.textContent.trim() && text.getClientRects().length,
    );
    const size = (element) => parseFloat(getComputedStyle(element).fontSize);
    const slide = document.querySelector(".slide");
    return {
      label: Math.min(...texts.map((text) => size(text) * text.getScreenCTM().a)),
      regions: document.querySelectorAll(".cluster").length,
      slide: size(slide.querySelector("h2, p")),
      isCutOff: slide.scrollHeight > slide.clientHeight + 1 || slide.scrollWidth > slide.clientWidth + 1,
    };
  });

/** Checks that stage and slide can be read from the last row. The bounds are for a screen of 720 lines. */
async function expectReadable(page, where) {
  const [found, factor] = [await sizes(page), page.viewportSize().height / 720];
  expect(found.label / factor, where).toBeGreaterThanOrEqual(found.regions > 1 ? 14 : 18);
  expect(found.slide / factor, where).toBeGreaterThanOrEqual(30);
  expect(found.isCutOff, where).toBe(false);
}

/** The places of the parts that an audience looks at. */
const places = (page) =>
  page.evaluate(() =>
    [...document.querySelectorAll("h1, .slide, .cluster__panel, .server__hex")].map((part) =>
      part.getBoundingClientRect().toJSON(),
    ),
  );

/** Returns the parts of the picture that a panel covers, or that are outside the stage. */
const coveredBy = (panel) =>
  panel.evaluate((panel) => {
    const cover = panel.getBoundingClientRect();
    const stage = document.querySelector(".stage").getBoundingClientRect();
    const isBeside = (box) => box.right <= cover.left || box.left >= cover.right;
    const isInside = (box) =>
      box.left >= stage.left && box.right <= stage.right && box.bottom <= stage.bottom;
    const boxes = [...document.querySelectorAll(".cluster__panel")].map((it) => it.getBoundingClientRect());
    return boxes.filter((box) => !isBeside(box) || !isInside(box)).map((box) => box.toJSON());
  });

for (const height of [720, 1080]) {
  test(`every short talk can be read on ${height} lines`, { tag: "@full" }, async ({ page }) => {
    await page.setViewportSize({ width: (height * 16) / 9, height });
    // The long talks come last. They have tasks, and `fit.test.mjs` checks them with the lessons.
    for (const talk of TALKS.filter(({ minutes }) => minutes <= 2)) {
      await open(page, `talk-${basename(talk.file, ".md")}.html?present=1`);
      await expect(page.locator("h1", { hasText: talk.title })).toBeAttached();
      await rest(page);
      await toTakeaway(page, (presses) => expectReadable(page, `${talk.file} after ${presses} presses`));
    }
  });
}

test("one key leads through a talk, which then stays on its takeaway", {
  tag: "@main",
}, async ({ page }) => {
  // With motion, it would take as long as the talk.
  await page.emulateMedia({ reducedMotion: "reduce" });
  await open(page, "talk-leader-dies-before-the-ack.html?present=1");
  await toTakeaway(page, (presses) => expectReadable(page, `after ${presses} presses`));
  await page.setViewportSize({ width: 1100, height: 680 });
  await expect(page.locator(".drawer__tabs button").last(), "no tab wraps").toBeInViewport({ ratio: 0.9 });
  // Shown once more, the last moment is followed by nothing else.
  await press(page, "ArrowLeft");
  await expect(takeaway(page)).toHaveCount(0);
  await press(page, "PageDown");
  await expect(takeaway(page)).toBeVisible();
  await press(page, "PageDown");
  await press(page, "PageUp");
  await expect(slide(page), "one press too many changes nothing").toContainText("sends the order again");
  await expect(page).toHaveURL(/leader-dies/);
});

/** Kills the leader from the list of faults, which one key opens. */
async function breakLeader(page) {
  const panel = page.locator(".fault-list .popover__panel");
  await page.keyboard.press("f");
  const first = panel.getByRole("button").first();
  await expect(first).toHaveText(/^Kill leader n\d of ORDERS$/, AS_SHOWN);
  await expect(panel).toBeInViewport({ ratio: 1 });
  await first.click();
  await expect(page.locator(".server.down")).toBeVisible();
  await expect(panel, "it closes after use").toBeHidden();
}

/** Checks that a click on a server shows all that can be done with it. */
async function expectWholeMenu(page) {
  await page.locator(".server:not(.down) .server__hex").first().click();
  const menu = page.getByRole("menu");
  await expect(menu.getByRole("menuitem", { name: /^Kill n/ })).toBeVisible();
  await expect(menu).toBeInViewport({ ratio: 1 });
  const isWhole = await menu.evaluate((part) => part.scrollHeight <= part.clientHeight);
  expect(isWhole, "the menu needs no scrolling").toBe(true);
  await page.keyboard.press("Escape");
}

test("a speaker opens panels, asks a question, and breaks something on request", async ({ page }) => {
  await open(page, "talk-workers-away.html?present=1");
  await expect(page.locator(".step").first()).toBeAttached();
  await rest(page);

  await test.step("tools appear with the pointer and panels with their keys, beside the picture", async () => {
    const before = await places(page);
    const bar = page.locator(".work__bar");
    await expect(bar).toHaveCSS("opacity", "0");
    await expect(async () => {
      await page.mouse.move(600, 20, { steps: 2 });
      await expect(bar).toHaveCSS("opacity", "1", { timeout: 1000 });
    }).toPass();
    expect(await places(page)).toEqual(before);
    await expect(bar).toHaveCSS("opacity", "0");
    await page.getByTestId("play").focus();
    await expect(bar, "the keyboard asks for them too").toHaveCSS("opacity", "1");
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
      await expect.poll(() => coveredBy(panel), `with ${panel}`).toEqual([]);
      if (key === "4") {
        await expect(page.locator(".console__input")).toBeFocused();
        await page.keyboard.press("Escape");
      }
      await page.keyboard.press(key);
      await expect(panel).toBeHidden();
    }
  });

  await test.step("a question is marked only after its event, and open again after Page up", async () => {
    await press(page, "PageDown");
    const right = page.locator(".slide__choice.right");
    await expect(page.locator(".slide__choice")).toHaveText([/^A/, /^B/, /^C/]);
    await expect(right).toHaveCount(0);
    expect(await accessibilityFindings(page)).toEqual([]);
    await press(page, "PageDown");
    await expect(right).toContainText("orders 3 to 5");
    await expect(right).toHaveAccessibleName(/This is the right answer/);
    await expect(page.locator(".harm-badge")).toContainText("2 removed unread");
    expect(await accessibilityFindings(page)).toEqual([]);
    await press(page, "PageUp");
    await expect(page.locator(".slide__choice")).toHaveCount(3);
    await expect(right).toHaveCount(0);
    await expect(page.locator(".harm-badge")).toHaveCount(0);
    // The presenter may enter the audience's vote.
    await slide(page)
      .getByRole("button", { name: /all five/ })
      .click();
    await expect(right).toBeVisible();
    await expect(slide(page).getByRole("button", { pressed: true })).toContainText("all five");
  });

  await test.step("a click opens the menu of a server, and one key the faults", async () => {
    await expectWholeMenu(page);
    await breakLeader(page);
    const notice = await page.locator(".notice", { hasText: "experimenting" }).boundingBox();
    const stage = await page.locator(".stage").boundingBox();
    expect(notice.y, "the notice is below the stage").toBeGreaterThanOrEqual(stage.y + stage.height);
  });

  await test.step("Escape closes a menu first, even if that has lost the focus", async () => {
    const panel = page.locator(".fault-list .popover__panel");
    await page.keyboard.press("f");
    await expect(panel).toBeVisible();
    await page.evaluate(() => document.activeElement.blur());
    await page.keyboard.press("Escape");
    await expect(panel).toBeHidden();
    await expect(page.locator(".page.present")).toBeVisible();
  });
});

test("a playground has the keys for faults and for a talk, and a link for one", { tag: "@full" }, async ({
  page,
}) => {
  await open(page, "playground-replicas.html");
  await publishAndRest(page);

  await test.step("the faults stay in the window, begin with the leader, and close after use", async () => {
    await breakLeader(page);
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
    await expectWholeMenu(page);
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.reload();
    await started(page);
    expect(await presents(), "a reload does not end it").toBe(1);
    expect(await change(key, true), "the first key only fills the screen again").toBe(1);
    expect(await change(key, false)).toBe(0);
    expect(await change(() => button(page, "Present").click(), true)).toBe(1);
    expect(await change(() => button(page, /Stop presenting/).click(), false)).toBe(0);
  });

  await test.step("a link from the beginning plays everything that was done", async () => {
    await button(page, "Share").click();
    await page.getByLabel(/^From the beginning/).check();
    await open(page, await page.getByTestId("share-link").inputValue());
    await expect(cells(page), "it opens at the beginning").toHaveCount(2);
    for (let n = 0; n < 4 && (await cells(page).count()) < 3; n += 1) await press(page, "PageDown");
    await expect(cells(page), "a few presses later, the order is stored").toHaveCount(3);
  });
});

test("the keys of a presentation act on what is in front", async ({ page }) => {
  await open(page, "talk-quorum-lost.html?present=1");
  await rest(page);
  const step = page.locator(".steps-bar__count");
  const comparison = page.getByTestId("comparison");
  const results = page.getByRole("tabpanel", { name: "Results" });
  /** Does what Escape does in full screen, where the page does not get that key. */
  async function leaveFullScreen() {
    await page.waitForFunction(() => document.fullscreenElement);
    await page.evaluate(() => document.exitFullscreen());
    await drawn(page);
  }
  /** Opens the slide of a what-if that the talk has not prepared. */
  async function compare() {
    await page.keyboard.press("w");
    const more = button(page, "Something else…");
    await more.or(button(page, "R1")).first().waitFor();
    if (await more.isVisible()) await more.click();
    await button(page, "R1").click();
    await expect(comparison.getByRole("img", { name: /ORDERS/ })).toHaveCount(2);
  }

  await test.step("Page down closes a menu, and does not move the talk", async () => {
    const before = await slide(page).innerText();
    const whatIf = page.locator(".what-if .popover__panel");
    await page.keyboard.press("w");
    await expect(whatIf).toBeVisible();
    await press(page, "PageDown");
    await expect(whatIf).toBeHidden();
    await page.locator(".server__hex").first().click();
    await expect(page.getByRole("menu")).toBeVisible();
    await press(page, "PageDown");
    await expect(page.getByRole("menu")).toBeHidden();
    await expect(step).toHaveText(/^1 of/);
    await expect(slide(page)).toHaveText(before);
    await press(page, "PageDown");
    await expect(step).toHaveText(/^2 of/);
  });

  await test.step("Escape ends a comparison, on its slide and while a run of it is played", async () => {
    await compare();
    await press(page, "Escape");
    await expect(comparison).toHaveCount(0);
    await compare();
    await button(page, "Play this run").click();
    await expect(page.locator(".workbar.comparing")).toBeVisible();
    await page.keyboard.press("Escape");
    await expect(page.locator(".workbar.comparing")).toHaveCount(0);
    await expect(page.locator(".page.present")).toBeVisible();
  });

  await test.step("so does Escape in full screen, even with a panel behind the slide", async () => {
    await page.keyboard.press("r");
    await expect(results).toBeVisible();
    await compare();
    await leaveFullScreen();
    await expect(comparison).toHaveCount(0);
    await page.keyboard.press("?");
    await expect(page.getByRole("dialog")).toBeVisible();
    await leaveFullScreen();
    await expect(page.getByRole("dialog")).toBeHidden();
    await expect(page.locator(".page.present")).toBeVisible();
  });
});

test("in a presented playground, the console takes the place of the controls", async ({ page }) => {
  await open(page, "playground-replicas.html?present=1");
  const control = button(page, "Publish an order");
  await expect(control).toBeVisible();
  await page.keyboard.press("4");
  await expect(page.locator(".console__input")).toBeFocused();
  await expect(control).toBeHidden();
  await drawn(page);
  expect((await page.locator(".stage").boundingBox()).width).toBeGreaterThanOrEqual(1280 / 2 - 1);
  await expect.poll(() => coveredBy(page.getByRole("tabpanel", { name: "Console" }))).toEqual([]);
  expect(await accessibilityFindings(page)).toEqual([]);
  await page.keyboard.press("Escape");
  await page.keyboard.press("Escape");
  await expect(control).toBeVisible();
  await expect(page.locator(".page.present")).toBeVisible();
});
