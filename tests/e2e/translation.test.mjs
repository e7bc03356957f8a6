// The page under a browser's translation: it says the same as an untranslated page after every action, its
// sentences are translated, and its names and commands are not.

import { expect, test } from "./support/fixtures.mjs";
import { caption, open, rest } from "./support/page.mjs";
import { originalText, translate } from "./support/translator.mjs";

/** The elements that must never contain translated text. */
const PROTECTED = "code, pre, kbd, svg, .word.code, .typed, .counts button, .console__typed";

/** The elements whose text depends on the frames that a page happened to draw. */
const BY_FRAME = ".timeline, [data-testid=live]";
/** In a playground, the simulated time depends on them too, and with it everything that shows a time. */
const BY_TIME = `${BY_FRAME}, .workspace > :not(.playground), .console__out, .what-if`;

/** Opens an address twice, and translates `page`. Returns a function that acts in both and compares them. */
async function openPair(page, plain, address, ignored = BY_FRAME) {
  await plain.emulateMedia({ reducedMotion: "reduce" });
  await plain.setViewportSize(page.viewportSize());
  await Promise.all([open(page, address), open(plain, address)]);
  await page.evaluate(translate);
  return async (action) => {
    await Promise.all([page, plain].map((it) => action(it).then(() => rest(it))));
    await expect(async () => {
      expect(await page.evaluate(originalText, ignored)).toEqual(await plain.evaluate(originalText, ignored));
    }).toPass({ intervals: [50] });
    expect(await page.locator(PROTECTED).filter({ hasText: "⟦" }).allTextContents()).toEqual([]);
  };
}

/** Returns an action that clicks the first element for a selector. Labels differ in the translated page. */
const click = (selector) => (page) => page.locator(selector).first().dispatchEvent("click");
const press = (key) => (page) => page.keyboard.press(key);
const type = (line) => async (page) => {
  await page.locator("#console-input").fill(line);
  await page.locator("#console-input").press("Enter");
};

async function expectTranslated(page, ...selectors) {
  for (const selector of selectors) await expect(page.locator(selector).first(), selector).toContainText("⟦");
}

/** Goes through a lesson to its end: answers questions, asks for hints, and lets it do the tasks. */
async function playLesson(page, both) {
  const has = async (selector) => (await page.locator(selector).count()) > 0;
  while (!(await has(".ending"))) {
    if (await has(".ask.open")) {
      await expectTranslated(page, ".ask.open h3", ".ask.open .choice");
      await both(click(".ask.open .choice"));
    } else if (await has(".goal.open")) {
      if (await has(".goal.open [aria-expanded]")) {
        await both(click(".goal.open [aria-expanded]"));
        await expectTranslated(page, ".goal.open h3", ".hint");
      }
      await both(click(".goal.open .goal__help .ghost"));
    } else {
      await both(click("[data-testid=lesson-next]"));
    }
  }
  await expectTranslated(page, ".read h2", ".part p", ".ending", ".way .btn", ".steps-bar__count");
}

test("a talk with Results open", async ({ page, newVisitor, site }) => {
  const both = await openPair(page, await newVisitor(), `${site.url}talk-power-cut.html`);
  await both(click("#tab-results"));
  await playLesson(page, both);
  await expectTranslated(page, ".caption__text", ".counts tbody th", "#tab-results");
  await both(click(".results__foot button"));
  await both(click(".counts .is-trouble"));
  await both(click(".way .btn"));
});

test("a lesson on the path", { tag: "@full" }, async ({ page, newVisitor, site }) => {
  const both = await openPair(page, await newVisitor(), `${site.url}lesson-a-worker-dies.html`);
  await playLesson(page, both);
  await both(click(".steps-bar .step"));
});

test("a playground, with its inspector, console and menus", async ({ page, newVisitor, site }) => {
  const both = await openPair(page, await newVisitor(), `${site.url}playground-key-value.html`, BY_TIME);
  await both(click(".controls .btn.pri"));
  await expectTranslated(page, ".playground__text p", ".controls label", ".controls .btn", ".caption__text");
  await expect(caption(page).locator("[translate=no]").first()).not.toContainText("⟦");

  await both(click("#tab-console"));
  await both(type("nats kv get config no.such.key"));
  await expectTranslated(page, ".console .diagnosis p");
  await expect(page.locator(".console__line.error").last()).not.toContainText("⟦");
  await both(type("nats stream add ORDERS --subjects orders.new --defaults"));
  await both(type("nats pub orders.new hello"));
  await both((it) => it.locator(".cell.live").first().click());
  await expectTranslated(page, ".status dd");
  await expect(page.locator(".inspector font", { hasText: /\b(ORDERS|n1)\b/ })).toHaveCount(0);
  await both((it) => it.locator(".app [data-stop]").last().press("Enter"));
  await both(click(".insp__actions .btn"));
  await both(click("#tab-results"));

  for (const menu of [".add", ".fault-list", ".what-if", ".playback__menu", ".more"]) {
    await both(click(`.popover${menu} > summary`));
    await expectTranslated(page, `.popover${menu} .popover__panel button`);
  }
  await both(click("#theme"));
  await both(click(".places__tab:not([aria-current])"));
  await both(click(".controls .btn.pri"));
  await both(press("?"));
  await expectTranslated(page, "dialog[open] h2");
});

test("a guide is translated, except for its code", async ({ page }) => {
  await page.goto("guide-lessons.html");
  await page.evaluate(translate);
  await expectTranslated(page, ".guide h1", ".guide p");
  await expect(page.locator(PROTECTED).filter({ hasText: "⟦" })).toHaveCount(0);
});
