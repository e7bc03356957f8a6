// Zooming and panning the stage: by buttons, keys, mouse and fingers.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { accessibilityFindings } from "./support/browser.mjs";
import { drawn, stageFor } from "./support/page.mjs";

const journey = stageFor({ before, after });
const still = { query: "?scene=one-order", reducedMotion: "reduce" };

const stage = (page) => page.getByRole("group", { name: "Play area" });
const part = (page, name) => stage(page).getByRole("button", { name });
const control = (page, name) => page.getByRole("button", { name, exact: true });
const middle = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });
const near = (a, b) => assert.ok(Math.abs(a - b) < 3, `${a} is not ${b}`);

/** Returns the box of a part once the page has drawn. */
async function box(page, name = /^server n2/) {
  await drawn(page);
  return part(page, name).evaluate((element) => element.getBoundingClientRect().toJSON());
}

journey("keys zoom and pan, the focus comes into view, and fit shows everything again", async (page) => {
  const first = await box(page);
  await part(page, /^server n2/).focus();
  for (let n = 0; n < 4; n++) await page.keyboard.press("+");
  const closer = await box(page);
  assert.ok(closer.width > 2 * first.width);
  assert.deepEqual(await accessibilityFindings(page), []);
  await page.keyboard.press("Shift+ArrowRight");
  assert.ok((await box(page)).x < closer.x - 50);
  assert.ok((await box(page, /^app checkout/)).right < 0);
  await part(page, /^app checkout/).focus();
  assert.ok((await box(page, /^app checkout/)).x >= 0);
  await control(page, "Zoom to fit").click();
  assert.deepEqual(await box(page), first);
}, still);

journey("the mouse zooms at the pointer and pans, and a click moves nothing", async (page) => {
  const first = await box(page);
  const at = middle(first);
  await page.mouse.move(at.x, at.y);
  await page.keyboard.down("Control");
  for (let n = 0; n < 2; n++) await page.mouse.wheel(0, -100);
  await page.keyboard.up("Control");
  const closer = await box(page);
  assert.ok(closer.width > 1.2 * first.width);
  near(middle(closer).x, at.x);
  await page.mouse.down();
  await page.mouse.move(at.x + 90, at.y + 30, { steps: 3 });
  await page.mouse.up();
  const moved = await box(page);
  near(moved.x, closer.x + 90);
  assert.equal(await page.locator(".server.selected").count(), 0, "a drag selects nothing");
  await page.mouse.click(at.x + 90, at.y + 30);
  await page.locator(".server.selected").waitFor();
  near((await box(page)).x, moved.x);
}, still);

journey("a line dragged from a stream follows the pointer at any zoom", async (page) => {
  await control(page, "Zoom in").click();
  const from = middle(await box(page, /^stream ORDERS/));
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(from.x + 120, from.y - 40, { steps: 3 });
  const line = await page.locator(".stage__cut").evaluate((path) => path.getBoundingClientRect().toJSON());
  near(line.x, from.x);
  near(line.width, 120);
}, still);

journey("two fingers zoom", async (page) => {
  const first = await box(page);
  const { x, y } = middle(first);
  const browser = await page.context().newCDPSession(page);
  const touch = (type, apart) => {
    const touchPoints = apart ? [{ x: x - apart, y, id: 0 }, { x: x + apart, y, id: 1 }] : [];
    return browser.send("Input.dispatchTouchEvent", { type, touchPoints });
  };
  await touch("touchStart", 40);
  for (const apart of [55, 70, 80]) await touch("touchMove", apart);
  await touch("touchEnd");
  assert.ok((await box(page)).width > 1.5 * first.width);
}, { ...still, viewport: { width: 390, height: 844 }, hasTouch: true });

journey("in an embed, the wheel is left to the page around it", async (page) => {
  await control(page, "Zoom in").click();
  const turn = (svg) => svg.dispatchEvent(new WheelEvent("wheel", { deltaY: 50, cancelable: true }));
  assert.equal(await stage(page).evaluate(turn), true);
}, { ...still, query: "?scene=one-order&embed=1&start=auto", viewport: { width: 700, height: 520 } });
