// The start page for a first visitor: its live mirror, and its links to everything else.

import { readFileSync } from "node:fs";
import { expect, test } from "./support/fixtures.mjs";
import { button, visit } from "./support/page.mjs";
import { drawn, started } from "./support/wait.mjs";

const LESSONS = JSON.parse(readFileSync(new URL("../../lessons/index.json", import.meta.url), "utf8"));
const CHALLENGES = 6;

const play = (page) => page.locator("#hero-play");

test("the start page plays a mirror that can be broken, and fits every window", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await visit(page, "./");

  await test.step("orders flow, a region can be killed, and nothing is saved", async () => {
    await expect(page.getByRole("heading", { name: "See JetStream flow. Then break it." })).toBeVisible();
    await expect(page.locator(".cell.live", { hasText: "#5" }).first()).toBeVisible();
    await button(page, "Kill us-east").click();
    await expect(page.locator(".server.down")).toHaveCount(3);
    await button(page, "Restart us-east").click();
    await expect(page.locator(".server.down")).toHaveCount(0);
    expect(
      await page.evaluate(() => [localStorage, sessionStorage].flatMap(Object.values).join()),
    ).not.toMatch(/mirror/);
  });

  await test.step("it waits while it is out of view, and a pause stays", async () => {
    await page.locator(".start__footer").scrollIntoViewIfNeeded();
    await expect(play(page)).toHaveAccessibleName("Play");
    await play(page).scrollIntoViewIfNeeded();
    await page.locator("#hero-title").scrollIntoViewIfNeeded();
    await expect(play(page)).toHaveAccessibleName("Pause");
    await play(page).click();
    await expect(play(page)).toHaveAccessibleName("Play");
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
      const wider = await page.evaluate(() => {
        const start = document.querySelector(".start");
        return [...start.querySelectorAll("main *, .header *")]
          .filter((part) => !part.closest("svg, pre"))
          .filter((part) => part.getBoundingClientRect().right > start.clientWidth + 1)
          .map((part) => part.className || part.tagName);
      });
      expect(wider, `${width} px`).toEqual([]);
      if (width === 1440) {
        expect(await page.locator(".start").evaluate((it) => it.scrollHeight)).toBeLessThan(2.2 * height);
      }
    });
  }
});

test("with reduced motion the mirror waits, and every lesson is a key away", async ({ page }) => {
  await visit(page, "./");
  await drawn(page);
  await expect(play(page)).toHaveAccessibleName("Play");
  // Leaving a page whose engine is under way would make it report an error.
  const arrive = (address) => page.waitForURL(address).then(() => started(page));
  await expect(page.locator(".topic__lesson")).toHaveCount(LESSONS.length + CHALLENGES);
  await expect(page.getByRole("link", { name: /^TTL/ })).toBeVisible();
  await page.locator(".topic", { hasText: "Work queue" }).locator("summary").press("Enter");
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await arrive(/lesson-acknowledged-too-late/);
  await page.locator("a.brand").click();
  await arrive(/\/(index\.html)?(#.*)?$/);
  await page.getByRole("link", { name: "Play: Work queue" }).click();
  await arrive(/playground-work-queue/);
  await expect(page.locator(".stream-row", { hasText: "TASKS" })).toBeVisible();
  await page.locator(".places__menu > summary").click();
  await page.getByRole("link", { name: "Retention" }).click();
  await button(page, "Publish an order").click();
  await expect(page.locator(".cell.live", { hasText: "limits.order" })).toBeVisible();
  await expect(page).toHaveURL(/\/playground-retention\.html$/);
});

test("a link in the query of the start page opens a scene", async ({ page }) => {
  await visit(page, "?s=99.AAAA");
  await expect(page.getByTestId("play")).toBeVisible();
  await expect(page.locator(".start")).toHaveCount(0);
});
