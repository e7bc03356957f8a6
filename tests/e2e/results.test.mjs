// The tab Results: counts, the way to a message and back, charts and their data.

import { readFile } from "node:fs/promises";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { button, open, rest } from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

/** Opens the results at the end of the talk about duplicates. */
async function toTheEnd(page) {
  await page.getByRole("tab", { name: "Results" }).click();
  await expect(button(page, "All counts")).toBeVisible();
  await expect(button(page, "Published: 0"), "zeros are one click away").toHaveCount(0);
  await button(page, "All counts").click();
  await expect(button(page, "Published: 0")).toBeVisible();
  await drawn(page);
  for (const count of [
    "Unanswered but stored: 1",
    "Stored twice: 1",
    "Published: 2",
    "Acknowledged publishes: 2",
  ]) {
    // Questions and answers take presses of their own.
    await expect(async () => {
      await rest(page);
      if (!(await button(page, count).isVisible())) await page.keyboard.press("PageDown");
      await rest(page);
      expect(await button(page, count).isVisible()).toBe(true);
    }).toPass({ intervals: [0] });
  }
}

test("the results of a talk lead to its messages and its moments", { tag: "@main" }, async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.setViewportSize({ width: 1280, height: 720 });
  await open(page, "talk-duplicate-after-a-timeout.html?present=1");
  await toTheEnd(page);

  await test.step("a count names its messages, and leads to their moment and back", async () => {
    expect(await accessibilityFindings(page)).toEqual([]);
    await button(page, "Stored twice: 1").click();
    const list = page.getByRole("region", { name: "Stored twice" });
    await expect(list).toHaveText(/sent it 2 times and got an ack\. ORDERS stored it as 1 and 2/, AS_SHOWN);
    await list.getByRole("button", { name: /^Go to/ }).click();
    await expect(button(page, "Acknowledged publishes: 0")).toBeVisible();
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.getByRole("button", { name: /^Back to \d/ }).click();
    await expect(button(page, "Acknowledged publishes: 2")).toBeVisible();
  });

  await test.step("the badge on the stage lists the same messages, also from the keyboard", async () => {
    await button(page, "Close the list").click();
    await page.getByRole("tab", { name: "Results" }).click();
    await page.getByRole("button", { name: /^us-east: 1 stored twice/ }).press("Enter");
    await expect(page.getByRole("region", { name: "Stored twice" })).toBeVisible();
    // The tab was closed, so it hides the zeros again.
    await button(page, "All counts").click();
  });

  await test.step("a chart has a table and a CSV file, and a click on it moves the cursor", async () => {
    await button(page, "Close the list").click();
    await button(page, "Charts").click();
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      button(page, "Download CSV: Acknowledged publishes").click(),
    ]);
    const csv = await readFile(await download.path(), "utf8");
    expect(csv).toMatch(/^Time \(s\),"Acknowledged publishes \(per second\)",Faults/);
    await button(page, "Table: Acknowledged publishes").click();
    await expect(
      page.getByRole("columnheader", { name: "Acknowledged publishes (per second)" }),
    ).toBeVisible();
    await button(page, "Close the list").click();
    await page
      .getByRole("img", { name: /^Acknowledged publishes over time/ })
      .click({ position: { x: 8, y: 20 } });
    await expect(button(page, "Stored twice: 0")).toBeVisible();
  });
});
