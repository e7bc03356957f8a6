// Readers use a figure before its engine has come, and click twice. Neither may spoil what they meant.

import { expect, test } from "./support/fixtures.mjs";
import { started } from "./support/wait.mjs";

/** Opens a figure, and returns a function that lets its engine arrive. */
async function openWithoutEngine(page, name) {
  let sendEngine;
  const isSent = new Promise((resolve) => {
    sendEngine = resolve;
  });
  await page.route("**/*.wasm", (route) => isSent.then(() => route.continue()));
  await page.goto(`figure-${name}.html?figure=1`);
  return sendEngine;
}

test("a drag outlasts the arrival of the engine", async ({ page }) => {
  const sendEngine = await openWithoutEngine(page, "mirror-lag");
  const { x, y, width, height } = await page.getByRole("slider").boundingBox();
  await page.mouse.move(x + 5, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(x + width / 4, y + height / 2);
  sendEngine();
  await expect(page.locator(".figure-page:not(#still, .loading)")).toBeAttached({ timeout: 60_000 });
  // Without the drag, the still would have faded by now.
  await page.waitForTimeout(1000);
  await page.mouse.move(x + width, y + height / 2);
  await page.mouse.up();
  await started(page);
  await expect(page.getByRole("slider", { name: "Latency" })).toHaveAttribute("aria-valuetext", "3 s");
});

test("a double click on a still runs a press once", async ({ page }) => {
  const sendEngine = await openWithoutEngine(page, "key-value-race");
  const first = page.locator(".control button").first();
  await first.dblclick();
  sendEngine();
  await started(page);
  await expect(first).toHaveAttribute("aria-disabled", "true");
  await expect(first).not.toHaveAttribute("aria-disabled", "true", { timeout: 30_000 });
  await expect(page.locator(".figure__caption")).toContainText("Bob expected revision 1");
});

test("a double click does not press the button that its first click has brought", async ({ page }) => {
  await page.goto("figure-replicas-majority.html?figure=1&start=auto");
  await started(page);
  await page.getByRole("button", { name: "Kill n3" }).dblclick({ delay: 100 });
  await expect(page.getByRole("button", { name: "Restart n3" })).toBeVisible();
});
