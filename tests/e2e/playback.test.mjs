// The caption and the playback bar: the result of an action stays, and every moment can be visited.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { button, caption, cells, open, publish, rest, restart, seconds } from "./support/page.mjs";
import { appears, drawn } from "./support/wait.mjs";

async function publishAndWatch(page) {
  await page.locator("[data-press]").first().click();
  await expect(page.getByTestId("film").getByText("ack", { exact: true })).toBeVisible();
  await rest(page);
}

test("an order is stepped through, paused on its way, and played by the clock", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await open(page, "scene-one-order.html");

  await test.step("the timeline's keys go from moment to moment, and hops are in the menu", async () => {
    await publishAndWatch(page);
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

  await test.step("moves while it plays, and stands still when it is paused", async () => {
    await restart(page);
    // Pauses in the very picture that has a packet, however slow the machine is.
    await appears(page, 'body:has(.packet) [aria-label="Pause"]', () => publish(page), { click: true });
    await rest(page);
    const places = () =>
      page.locator(".packet__shape").evaluateAll((all) => all.map((one) => one.getAttribute("transform")));
    const before = await places();
    expect(before.length).toBeGreaterThan(0);
    for (let n = 0; n < 25; n += 1) await drawn(page);
    expect(await places()).toEqual(before);
    await button(page, "Play").click();
    await expect(cells(page)).toBeVisible();
  });

  await test.step("the pace can be that of a clock", async () => {
    await restart(page);
    const before = await seconds(page);
    await page.getByTestId("pace").selectOption("clock-1");
    await page.getByTestId("play").click();
    await expect.poll(async () => Math.floor(await seconds(page))).toBeGreaterThan(before + 1);
    await button(page, "Pause").click();
    await rest(page);
  });
});

test("an action in the past makes a second run, named after it", { tag: "@full" }, async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await open(page, "scene-one-order.html");
  await publishAndWatch(page);
  await button(page, "One moment back").click();
  await publishAndWatch(page);
  await page.getByLabel("More playback controls").click();
  const runs = page.getByRole("group", { name: "Runs" });
  await expect(runs).toHaveText(
    /The first run\s+Instead, at [\d.]+ s: checkout publishes orders.new/,
    AS_SHOWN,
  );
});
