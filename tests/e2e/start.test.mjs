// The start page as somebody meets it who comes without a link: a scene that is alive, and the ways on.

import { readFileSync } from "node:fs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { caption, cells, visit } from "./support/page.mjs";
import { appears, drawn, started } from "./support/wait.mjs";

const LESSONS = JSON.parse(readFileSync(new URL("../../lessons/index.json", import.meta.url), "utf8"));

test.use({ reducedMotion: "no-preference" });

test("the start page shows an order on its way, and fits every window", async ({ page }) => {
  await visit(page, "./");

  await test.step("an order is published on the start page, and seen on its way", async () => {
    await expect(page.getByRole("heading", { name: "See JetStream flow." })).toBeVisible();
    for (const name of ["us-east", "ORDERS", "checkout", "audit"]) {
      await expect(page.locator(".stage__svg text", { hasText: name }).first(), name).toBeVisible();
    }
    await expect(caption(page)).toHaveText(/Nothing is happening/, AS_SHOWN);
    const publish = () => page.getByRole("button", { name: "Publish an order, and watch it" }).click();
    await appears(page, 'body:has(.packet) #hero-play[aria-label="Pause"]', publish);
    await expect(cells(page)).toBeVisible();
    await expect(page.getByRole("button", { name: "Publish an order, and watch it" })).toBeVisible();
    await expect(cells(page)).toHaveCount(1);
  });

  for (const [width, height] of [
    [1440, 900],
    [820, 560],
    [390, 844],
    [320, 568],
  ]) {
    await test.step(`the start page fits ${width}x${height}`, async () => {
      await page.setViewportSize({ width, height });
      await drawn(page);
      await expect(page.locator(".card").nth(LESSONS.length)).toBeVisible();
      const wider = await page.evaluate(() => {
        const start = document.querySelector(".start");
        return [...start.querySelectorAll("main *")]
          .filter((part) => !part.closest("svg, pre"))
          .filter((part) => part.getBoundingClientRect().right > start.clientWidth + 1)
          .map((part) => part.className || part.tagName);
      });
      expect(wider, `${width} px`).toEqual([]);
    });
  }

  await test.step("the header fits at every width, and leads to writing a lesson", async () => {
    for (const width of [360, 700, 701, 1020, 1021]) {
      await page.setViewportSize({ width, height: 720 });
      await drawn(page);
      expect(await page.locator(".header").evaluate((header) => header.scrollWidth)).toBe(width);
    }
    await page.getByRole("navigation").getByRole("link", { name: "Write a lesson" }).click();
    await expect(page.getByRole("heading", { name: "Write a lesson" })).toBeVisible();
  });
});

test("lessons and scenes are a key away, and the name leads back", async ({ page }) => {
  await visit(page, "./");
  // Leaving a page whose engine is under way would make it report an error.
  const arrive = (address) => page.waitForURL(address).then(() => started(page));
  await expect(page.locator(".card").nth(LESSONS.length)).toBeVisible();
  await expect(page.locator("#lessons .card")).toHaveCount(LESSONS.length);
  await expect(page.locator("#scenes .card")).toHaveCount(6);
  const about = await page.locator("#lessons h3").allTextContents();
  expect(about.slice(0, 3)).toEqual(["Start here", "Streams and replicas", "Consumers and workers"]);
  await page.getByRole("link", { name: "Lessons", exact: true }).focus();
  for (let n = 0; n < 60; n += 1) {
    if (await page.evaluate(() => document.activeElement.matches('.card[href*="lesson-work-queue"]'))) break;
    await page.keyboard.press("Tab");
  }
  await page.keyboard.press("Enter");
  await arrive(/lesson-work-queue/);
  await expect(page.getByRole("heading", { name: "Work queue", exact: true })).toBeVisible();
  await page.locator("a.brand").click();
  await arrive(/\/(index\.html)?(#.*)?$/);
  await expect(page.locator(".card").nth(LESSONS.length)).toBeVisible();
  await page
    .locator("#playgrounds")
    .getByRole("link", { name: /^Work queue/ })
    .click();
  await arrive(/playground-work-queue/);
  await expect(page.locator(".stream-row", { hasText: "TASKS" })).toBeVisible();
  await expect(page).toHaveURL(/\/playground-work-queue\.html$/);
  await page.goBack();
  await started(page);
  await expect(page.locator(".card").nth(LESSONS.length)).toBeVisible();
  await page.getByRole("link", { name: /^One order/ }).click();
  await arrive(/scene-one-order/);
  await expect(page.getByTestId("first-step")).toBeVisible();
  await expect(page).toHaveURL(/\/scene-one-order\.html$/);
  await expect(page.locator("h1").last()).toHaveText("One order, made visible");
});

test("a link in the query of the start page opens a scene", async ({ page }) => {
  await visit(page, "?s=99.AAAA");
  await expect(page.getByTestId("play")).toBeVisible();
  await expect(page.locator(".start")).toHaveCount(0);
});
