// The caption and the playback bar: the result of an action stays, and every moment can be visited.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { accessibilityFindings } from "./support/browser.mjs";
import { button, caption, rest, stageFor } from "./support/page.mjs";

const journey = stageFor({ before, after });

async function publish(page) {
  await page.locator("[data-press]").first().click();
  await page.getByTestId("film").getByText("ack", { exact: true }).waitFor();
  await rest(page);
}

journey("the timeline's keys go from moment to moment, and hops are in the menu", async (page) => {
  await publish(page);
  const timeline = page.getByRole("slider", { name: "Timeline" });
  await timeline.press("Home");
  await timeline.press("ArrowRight");
  assert.equal(await caption(page), "checkout publishes an order.");
  await timeline.press("ArrowRight");
  assert.match(await timeline.getAttribute("aria-valuetext"), /audit gets the order/);
  await page.getByLabel("More playback controls").click();
  await button(page, "One hop back").click();
  assert.match(await page.getByTestId("details").innerText(), /orders\.new/);
  assert.deepEqual(await accessibilityFindings(page), []);
});

journey("an action in the past makes a second run, named after it", async (page) => {
  await publish(page);
  await button(page, "One moment back").click();
  await publish(page);
  await page.getByLabel("More playback controls").click();
  const runs = await page.getByRole("group", { name: "Runs" }).innerText();
  assert.match(runs, /The first run\s+Instead, at [\d.]+ s: checkout publishes orders.new/);
});
