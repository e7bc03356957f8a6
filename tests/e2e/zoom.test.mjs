// Zooming and panning the stage: by buttons, keys, mouse and fingers.

import { accessibilityFindings, obscuredTabStops } from "./support/accessibility.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { inspector, open, select } from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

const stage = (page) => page.getByRole("group", { name: "Play area" });
const part = (page, name) => stage(page).getByRole("button", { name });
const control = (page, name) => page.getByRole("button", { name, exact: true });
const middle = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });
const near = (a, b) => expect(Math.abs(a - b), `${a} is near ${b}`).toBeLessThan(3);

/** Returns the box of a part once the page has drawn. */
async function box(page, name = /^server n2/) {
  await drawn(page);
  return part(page, name).evaluate((element) => element.getBoundingClientRect().toJSON());
}

test.use({ hasTouch: true });

test("keys, the mouse and two fingers zoom and pan the stage", async ({ page }) => {
  await open(page, "playground-replicas.html");

  await test.step("keys zoom and pan, the focus comes into view, and fit shows everything again", async () => {
    const first = await box(page);
    await part(page, /^server n2/).focus();
    for (let n = 0; n < 5; n++) await page.keyboard.press("+");
    const closer = await box(page);
    expect(closer.width).toBeGreaterThan(2 * first.width);
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.keyboard.press("Shift+ArrowRight");
    expect((await box(page)).x).toBeLessThan(closer.x - 50);
    expect((await box(page, /^app checkout/)).right).toBeLessThan(0);
    await part(page, /^app checkout/).focus();
    expect((await box(page, /^app checkout/)).x).toBeGreaterThanOrEqual(0);
    const { x } = await box(page);
    await control(page, "Pan right").click();
    expect((await box(page)).x, "the arrow at the edge pans").toBeLessThan(x - 50);
    expect(await obscuredTabStops(page)).toEqual([]);
    await control(page, "Zoom to fit").click();
    expect(await box(page)).toEqual(first);
  });

  await test.step("the mouse zooms at the pointer and pans, and a click moves nothing", async () => {
    // The first selection opens the inspector, for which the stage gives way.
    await select(page, '[aria-label^="stream ORDERS"]');
    const first = await box(page);
    const at = middle(first);
    await page.mouse.move(at.x, at.y);
    await page.keyboard.down("Control");
    for (let n = 0; n < 2; n++) await page.mouse.wheel(0, -100);
    await page.keyboard.up("Control");
    const closer = await box(page);
    expect(closer.width).toBeGreaterThan(1.2 * first.width);
    near(middle(closer).x, at.x);
    await page.mouse.down();
    await page.mouse.move(at.x + 90, at.y + 30, { steps: 3 });
    await page.mouse.up();
    const moved = await box(page);
    near(moved.x, closer.x + 90);
    await expect(page.locator(".server.selected"), "a drag selects nothing").toHaveCount(0);
    await page.mouse.click(at.x + 90, at.y + 30);
    await expect(page.locator(".server.selected")).toBeVisible();
    near((await box(page)).x, moved.x);
  });

  await test.step("a line dragged from a stream follows the pointer at any zoom", async () => {
    await control(page, "Zoom to fit").click();
    await control(page, "Zoom in").click();
    const from = middle(await box(page, /^stream ORDERS/));
    await page.mouse.move(from.x, from.y);
    await page.mouse.down();
    await page.mouse.move(from.x + 120, from.y - 40, { steps: 3 });
    const line = await page.locator(".stage__cut").evaluate((path) => path.getBoundingClientRect().toJSON());
    near(line.x, from.x);
    near(line.width, 120);
    await page.mouse.up();
  });

  await test.step("on a phone, two fingers zoom", async () => {
    await control(page, "Zoom to fit").click();
    await control(inspector(page), "Close").click();
    await page.setViewportSize({ width: 390, height: 844 });
    const first = await box(page);
    const { x, y } = middle(first);
    const browser = await page.context().newCDPSession(page);
    const touch = (type, apart) => {
      const touchPoints = apart
        ? [
            { x: x - apart, y, id: 0 },
            { x: x + apart, y, id: 1 },
          ]
        : [];
      return browser.send("Input.dispatchTouchEvent", { type, touchPoints });
    };
    await touch("touchStart", 40);
    for (const apart of [55, 70, 80]) await touch("touchMove", apart);
    await touch("touchEnd");
    expect((await box(page)).width).toBeGreaterThan(1.5 * first.width);
  });
});

test("in an embed, the wheel is left to the page around it", async ({ page }) => {
  await page.setViewportSize({ width: 700, height: 520 });
  await open(page, "playground-replicas.html?embed=1&start=auto");
  await control(page, "Zoom in").click();
  const turn = (svg) => svg.dispatchEvent(new WheelEvent("wheel", { deltaY: 50, cancelable: true }));
  expect(await stage(page).evaluate(turn)).toBe(true);
});
