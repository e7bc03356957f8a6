// The two forms of a region: folded, it shows its data; unfolded, its servers and hops.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { enter, hopForward, open, restart, select, timeline } from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

const folds = (page) => page.locator(".fold [role=button]");
const fold = (page, name) => page.getByRole("button", { name: new RegExp(`^${name}, .*: show`) });
const expanded = (page) =>
  folds(page).evaluateAll((all) => all.map((one) => one.getAttribute("aria-expanded")));

test("four regions fold and unfold, on a large screen and on a phone", async ({ page }) => {
  await open(page, "scene-whole-picture.html");

  await test.step("of many arrows between regions, those of the selected stream are drawn", async () => {
    const arrows = page.locator(".flow [data-stop]");
    await expect(arrows, "the one within analytics").toHaveCount(1);
    await select(page, '[aria-label^="stream ORDERS-GLOBAL"]');
    await expect(arrows, "and one from each region").toHaveCount(4);
  });

  await test.step("regions show their data, and unfold and fold by keyboard", async () => {
    await restart(page);
    await expect.poll(() => expanded(page)).toEqual(["false", "false", "false", "false"]);
    await expect(page.locator(".stream-row"), "a line for every stream").toHaveCount(20);
    await expect(page.locator(".server")).toHaveCount(10);
    const told = await fold(page, "eu-west").getAttribute("aria-label");
    expect(told).toMatch(/3\/3 up, 6 streams, 6 apps, .* leads/);
    expect(await accessibilityFindings(page)).toEqual([]);
    await fold(page, "eu-west").focus();
    await page.keyboard.press("Enter");
    await expect.poll(() => expanded(page)).toEqual(["false", "true", "false", "false"]);
    await drawn(page);
    const focused = await page.evaluate(() => document.activeElement.getAttribute("aria-label"));
    expect(focused, "the focus stays at the button").toMatch(/^eu-west, .*: show the data$/);
    await expect(page.locator(".app__pill[aria-label^='app shop-eu']")).toBeVisible();
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.keyboard.press("Enter");
    await expect.poll(() => expanded(page)).toEqual(["false", "false", "false", "false"]);
  });

  await test.step("a folded region says that it is dark", async () => {
    await restart(page);
    await enter(page, "fault dark ap-south");
    await expect(page.locator(".health.dark")).toBeAttached();
    await expect(fold(page, "ap-south")).toHaveAttribute("aria-label", /0\/3 up/);
    expect(await accessibilityFindings(page)).toEqual([]);
  });

  await test.step("a choice stays when time passes and when the window changes", async () => {
    await restart(page);
    await fold(page, "us-east").click();
    await timeline(page).press("ArrowRight");
    await page.setViewportSize({ width: 820, height: 560 });
    await drawn(page);
    await page.setViewportSize({ width: 390, height: 844 });
    await drawn(page);
    await expect.poll(() => expanded(page)).toEqual(["true", "false", "false", "false"]);
    expect(await accessibilityFindings(page)).toEqual([]);
  });

  await test.step("on a phone the longest name of a stream is whole, and what is cut is in a title", async () => {
    await fold(page, "us-east").click();
    await restart(page);
    const names = () => page.locator(".stream-row > text:first-of-type").allTextContents();
    expect(await names(), (await names()).join()).toContain("HIGH-VALUE-ORDERS");
    await enter(
      page,
      "stream add A-STREAM-WITH-A-NAME-THAT-IS-LONGER-THAN-ANY-PHONE-IS-WIDE --subjects long --defaults",
    );
    await expect(page.locator(".stream-row", { hasText: /^A-/ })).toBeVisible();
    const cut = (await names()).find((name) => /^A-.+…/.test(name));
    expect(cut, (await names()).join()).toBeTruthy();
    const title = page.locator(".stream-row > title", {
      hasText: "A-STREAM-WITH-A-NAME-THAT-IS-LONGER-THAN-ANY-PHONE-IS-WIDE",
    });
    await expect(title).toBeAttached();
  });
});

test("one line joins two regions, until one steps from hop to hop", async ({ page }) => {
  await open(page, "scene-two-regions.html");
  await expect.poll(() => expanded(page)).toEqual(["false", "false"]);
  await expect(page.locator(".link.leaf")).toHaveCount(1);
  await hopForward(page);
  await expect.poll(() => expanded(page)).toEqual(["true", "true"]);
  await expect(page.locator(".link.leaf"), "also between unfolded regions").toHaveCount(1);
});
