// The page on its own in WebKit: a lesson, a chapter, a talk, a link from Chromium, and the style sheet.

import { Key } from "selenium-webdriver";
import { learn } from "../e2e/support/course.mjs";
import { button, enter, fault, open, publishAndRest, run, status } from "../e2e/support/page.mjs";
import { expectLargeObjectAfterReload } from "../e2e/support/storage.mjs";
import { started } from "../e2e/support/wait.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { statusIn } from "./support/program.mjs";

test("a lesson is taken to its end", { tag: "@full" }, async ({ webkit, site }) => {
  await webkit.goto(`${site.url}lesson-a-worker-dies.html`);
  await started(webkit);
  await webkit.waitForSelector(".stage__svg .server");
  await learn(webkit);
  await webkit.waitForSelector('[data-testid="next-lesson"]');
});

test("a chapter's experiment runs, and its chart follows the slider", { tag: "@full" }, async ({
  webkit,
  site,
}) => {
  await webkit.goto(`${site.url}chapter-retention.html`);
  const element = 'wind-tunnel[figure="retention-backlog"]';
  await webkit.evaluate((element) => document.querySelector(element).scrollIntoView(), element);
  await webkit.enterFrame("embed=1", element);
  await webkit.locator("#figure-play").press(Key.ENTER);
  await started(webkit);
  await webkit.locator(".control [type=range]").press(Key.END);
  await webkit.waitForSelector(".chart-mark-label", "5 s");
  await webkit.waitForFunction(() => Number(document.querySelector(".live-chart b").textContent) > 4);
});

test("a prepared what-if shows its answer", { tag: "@full" }, async ({ webkit, site }) => {
  await webkit.goto(`${site.url}talk-quorum-lost.html?present=1`);
  await started(webkit);
  await webkit.locator("#stage").press("w");
  await webkit.locator(".what-if__questions button").press(Key.ENTER);
  await webkit.locator(".comparison h2").press(Key.PAGE_DOWN);
  await webkit.waitForSelector(".comparison__answer", "three of five are still a majority");
  await webkit.waitForSelector(".outcome--changed svg", "ORDERS");
});

test("a link from Chromium leads to the same events", { tag: "@full" }, async ({ page, webkit }) => {
  await open(page, "playground-replicas.html");
  await publishAndRest(page);
  await fault(page, /^Kill leader/);
  await run(page);
  await enter(page, "nats pub orders.new grüße");
  const made = await status(page);
  await button(page, "Share").click();
  const link = await page.getByTestId("share-link").inputValue();

  await webkit.goto(link);
  await started(webkit);
  expect(await statusIn(webkit)).toEqual(made);
});

test("an object of 10 MB has the same digest after a reload", ({ webkit, site }) =>
  expectLargeObjectAfterReload(webkit, site));

test("no property of the style sheet lacks a prefix that WebKit needs", async ({ webkit, site }) => {
  await webkit.goto(`${site.url}embed.html?embed=1`);
  const lacking = await webkit.evaluate(async () => {
    // As text, because the browser drops what it does not know.
    const css = await (await fetch(document.styleSheets[0].href)).text();
    const blocks = css.replace(/\/\*.*?\*\//gs, "").split(/[{}]/);
    const knows = (name) => CSS.supports(name, "initial");
    return blocks.flatMap((block) => {
      const names = Array.from(block.matchAll(/(?<=^|;)\s*([\w-]+):/g), ([, name]) => name);
      return names.filter((it) => !knows(it) && knows(`-webkit-${it}`) && !names.includes(`-webkit-${it}`));
    });
  });
  expect(lacking).toEqual([]);
});
