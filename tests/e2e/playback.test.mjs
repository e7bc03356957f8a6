// The caption and the playback bar: the result of an action stays, and every moment can be visited.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { button, caption, open, rest } from "./support/page.mjs";

async function publish(page) {
  await page.locator("[data-press]").first().click();
  await expect(page.getByTestId("film").getByText("ack", { exact: true })).toBeVisible();
  await rest(page);
}

test("the timeline's keys go from moment to moment, and hops are in the menu", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await open(page, "scene-one-order.html");
  await publish(page);
  const timeline = page.getByRole("slider", { name: "Timeline" });
  await timeline.press("Home");
  await timeline.press("ArrowRight");
  await expect(caption(page)).toHaveText("checkout publishes an order.", AS_SHOWN);
  await timeline.press("ArrowRight");
  await expect(timeline).toHaveAttribute("aria-valuetext", /audit gets the order/);
  await page.getByLabel("More playback controls").click();
  await button(page, "One hop back").click();
  await expect(page.getByTestId("details")).toHaveText(/orders\.new/, AS_SHOWN);
  expect(await accessibilityFindings(page)).toEqual([]);
});

test("an action in the past makes a second run, named after it", { tag: "@full" }, async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await open(page, "scene-one-order.html");
  await publish(page);
  await button(page, "One moment back").click();
  await publish(page);
  await page.getByLabel("More playback controls").click();
  const runs = page.getByRole("group", { name: "Runs" });
  await expect(runs).toHaveText(
    /The first run\s+Instead, at [\d.]+ s: checkout publishes orders.new/,
    AS_SHOWN,
  );
});
