// The tour as a reader meets it. What its figures say is in their transcripts.

import { expect, test } from "./support/fixtures.mjs";
import { button, cells } from "./support/page.mjs";

test.use({ hasServiceWorker: true, viewport: { width: 390, height: 844 } });

test("the tour fits a phone, works offline, and runs only the figures in view", async ({ page, serve }) => {
  const host = await serve();
  async function scrollTo(name) {
    const element = page.locator(`wind-tunnel[playground="tour-${name}"]`);
    await element.scrollIntoViewIfNeeded();
    return element.frameLocator("iframe");
  }
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await page.goto(`${host.url}guide-tour.html`);

  const streams = await scrollTo("streams");
  const publish = button(streams, "Publish an order");
  await expect(publish).toBeVisible();
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
  expect(host.served.filter(({ file }) => file.endsWith(".wasm"))).toEqual([]);

  await test.step("every figure prints, also those that were never in view", async () => {
    await page.emulateMedia({ media: "print" });
    const images = page.locator("wind-tunnel img:visible");
    await expect(images).toHaveCount(await page.locator("wind-tunnel").count());
    await expect(page.locator("iframe:visible")).toHaveCount(0);
    await page.emulateMedia({ media: "screen" });
  });

  await scrollTo("streams");
  await publish.click();
  await expect(streams.locator("html[data-started]")).toBeAttached();
  await expect(cells(streams)).toHaveCount(1);

  await test.step("a figure out of view waits while another one plays", async () => {
    const mirror = await scrollTo("mirror");
    await button(mirror, "Publish an order").click();
    await expect(mirror.getByText("copies message 2").first()).toBeAttached();
    await publish.dispatchEvent("click");
    await button(mirror, "Publish an order").click();
    await expect(mirror.getByText("copies message 3").first()).toBeAttached();
    await expect(cells(streams)).toHaveCount(1);
    await scrollTo("streams");
    await expect(cells(streams)).toHaveCount(2);
  });

  await test.step("offline, a figure starts for the first time", async () => {
    await page.waitForFunction(() => navigator.serviceWorker.controller?.state === "activated");
    await host.stop();
    await page.goto(`${host.url}guide-tour.html`);
    const prices = await scrollTo("key-value");
    await button(prices, "Raise the mug price").click();
    await expect(prices.getByText("mug is now 13").first()).toBeAttached();
  });
});
