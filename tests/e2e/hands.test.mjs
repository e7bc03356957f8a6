// Things that articles on JetStream show, done by pointing alone: with the mouse on a large screen, and with
// a finger on a phone. That every action works is tested natively.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, fullUnless, test } from "./support/fixtures.mjs";
import { add, enter, inspector, open, openTab, run } from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

const SIZES = { "a large screen": { width: 1440, height: 900 }, "a phone": { width: 390, height: 844 } };

const form = (page) => page.getByTestId("form");
const onStage = (page, name) => page.locator(".stage__svg").getByRole("button", { name }).first();

/** Closes the inspector, which covers a part of the stage. */
async function uncover(page) {
  const close = inspector(page).getByRole("button", { name: "Close", exact: true });
  if (await close.isVisible()) await close.click();
}

/** Selects something on the stage by a click. */
async function pick(page, name) {
  await uncover(page);
  // The words on a consumer's bar may take the click, with the same effect.
  await onStage(page, name).click({ force: /consumer/.test(name) });
  await drawn(page);
}

/** Presses an action of the selected thing, or of a part of the page. */
async function press(page, name, place = inspector(page)) {
  const button = place.getByRole("button", { name, exact: true }).first();
  const more = place.locator(".offers__more:not([open]) > summary").first();
  if (!(await button.isVisible()) && (await more.isVisible())) await more.click();
  await button.click();
  await drawn(page);
}

/** Sends the open form, which closes when the server has done it. It does not wait for a countdown. */
async function send(page) {
  await form(page).getByRole("button", { name: "Run" }).click();
  await expect(form(page)).toBeHidden();
  await run(page);
}

async function act(page, name, place) {
  await press(page, name, place);
  await run(page);
}

/** Drags from one place on the stage to another: with a finger on a touch screen, else with the mouse. */
async function drag(page, from, to) {
  const at = (part) => ({ x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part });
  const parts = [0.2, 0.4, 0.6, 0.8, 1];
  if (await page.evaluate(() => navigator.maxTouchPoints > 0)) {
    const session = await page.context().newCDPSession(page);
    const touch = (type, touchPoints) => session.send("Input.dispatchTouchEvent", { type, touchPoints });
    await touch("touchStart", [from]);
    for (const part of parts) await touch("touchMove", [at(part)]);
    return touch("touchEnd", []);
  }
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  for (const part of parts) await page.mouse.move(at(part).x, at(part).y);
  await page.mouse.up();
  await drawn(page);
}

/** The middle of a thing on the stage. */
async function middle(page, name) {
  const { x, y, width, height } = await onStage(page, name).boundingBox();
  return { x: x + width / 2, y: y + height / 2 };
}

/** Chooses one of the values that a field suggests: a test cannot click the browser's own list. */
async function suggested(page, label, value) {
  const field = form(page).getByLabel(label, { exact: true });
  await field.evaluate((input, value) => {
    if (![...input.list.options].some((option) => option.value === value))
      throw new Error(`no ${value} in ${input.list.innerHTML}`);
    input.value = value;
    input.dispatchEvent(new Event("input", { bubbles: true }));
  }, value);
}

/** Returns what the console has printed, and gives its room back to the stage. */
async function said(page) {
  const entries = await (await openTab(page, "Console")).locator(".console__entry").allInnerTexts();
  await page.getByRole("tab", { name: "Console" }).click();
  return entries.join("\n");
}

for (const [size, viewport] of Object.entries(SIZES)) {
  test.describe(() => {
    const isPhone = size === "a phone";
    test.use({ viewport, hasTouch: isPhone });

    test(
      `pointing on ${size}: a bucket with a history, and an update that comes too late`,
      fullUnless(isPhone),
      async ({ page }) => {
        await open(page, "playground-empty.html");
        await add(page, "Key-value bucket");
        await form(page).getByRole("button", { name: "More: History" }).click();
        await expect(form(page).getByLabel("History", { exact: true })).not.toHaveValue("5");
        await send(page);
        await press(page, "Put");
        await send(page);
        const key = inspector(page).getByTestId("holdings").locator("li").first();
        await press(page, "Update", key);
        await send(page);
        await inspector(page)
          .getByRole("button", { name: /revision 1/ })
          .click();
        await press(page, "Update");
        await form(page).getByRole("button", { name: "Run" }).click();
        await expect(
          form(page)
            .getByTestId("form-error")
            .getByText(/API error.*wrong last sequence: 2/),
        ).toBeVisible();
        expect(await accessibilityFindings(page)).toEqual([]);
        await form(page).getByRole("button", { name: "Close" }).click();
        await act(page, "Purge");
        expect(await said(page)).toMatch(/kv update settings db\.host db-2 1[\s\S]*kv purge settings/);
      },
    );

    test(`pointing on ${size}: a work queue, answered by hand, and a worker that dies`, {
      tag: "@full",
    }, async ({ page }) => {
      await open(page, "playground-replicas.html");
      await add(page, "Stream");
      await form(page).getByLabel("Retention", { exact: true }).selectOption("workq");
      await send(page);
      await pick(page, /stream EVENTS/);
      for (const name of ["Publish", "Create consumer"]) {
        await press(page, name);
        await send(page);
      }
      await pick(page, /consumer workers/);
      await act(page, "Receive a message");
      await press(page, "Nak message 1");
      await form(page).getByRole("button", { name: "Less: Delay" }).click();
      await send(page);
      await act(page, "Receive a message");
      await act(page, "Ack message 1");
      expect(await said(page)).toMatch(/tries: 2[\s\S]*\+ACK/);
      await act(page, "Add worker");
      await act(page, "Add worker");
      await pick(page, /^app worker-1/);
      await press(page, "Kill worker-1");
      await expect(inspector(page).getByRole("button", { name: "Restart worker-1" })).toBeVisible();
    });

    test(
      `dragging on ${size}: a link gets another latency, and a stream a mirror`,
      fullUnless(isPhone),
      async ({ page }) => {
        await open(page, "playground-mirror.html");
        const from = await page
          .locator(".link .link__hit")
          .first()
          .evaluate((path) => {
            const { x, y } = path
              .getPointAtLength(path.getTotalLength() / 2)
              .matrixTransform(path.getScreenCTM());
            return { x, y };
          });
        await drag(page, from, { x: from.x + 60, y: from.y });
        // A level line has no height, which Playwright takes for hidden.
        await expect(page.locator(".link.selected")).toBeAttached();
        expect(await said(page)).toMatch(/link .* --latency/);

        await uncover(page);
        await drag(page, await middle(page, /^stream ORDERS,/), await middle(page, /cluster eu-west/));
        await suggested(page, "Mirror filter", "orders.>");
        await send(page);
        await expect(onStage(page, /^stream ORDERS-COPY/)).toBeAttached();
        await add(page, "Stream");
        await send(page);
        await press(page, "Add source");
        await suggested(page, "Source transform", "us-east.>");
        await send(page);
        expect(await said(page)).toMatch(/stream edit EVENTS --source/);
      },
    );
  });
}

test("the controls of forms and of the inspector keep their values and the focus", { tag: "@full" }, async ({
  page,
}) => {
  await open(page, "playground-empty.html");

  await test.step("a button says what it does now, and the stage has the focus after a menu", async () => {
    await enter(page, "stream add ORDERS --subjects orders.new --defaults");
    await enter(page, "pub orders.new a -J --count 2");
    await enter(page, "consumer add ORDERS workers --wait 1h --defaults");
    await openTab(page, "Controls");
    await pick(page, /consumer workers/);
    await act(page, "Receive a message");
    await expect(inspector(page).getByRole("button", { name: "Ack message 1" })).toBeVisible();
    await act(page, "Receive a message");
    await act(page, "Ack message 2");
    await expect(inspector(page).getByRole("button", { name: "Ack message 1" })).toBeVisible();
    await press(page, "Pause");
    await send(page);
    await act(page, "Resume");
    await uncover(page);
    await onStage(page, /consumer workers/).click({ button: "right" });
    await page.getByRole("menuitem", { name: "Receive a message" }).click();
    await drawn(page);
    await expect(page.locator(".stage__svg:focus-within")).toBeAttached();
  });

  await test.step("a number is dragged back to where it was, and the button released outside", async () => {
    await add(page, "Key-value bucket");
    const field = form(page).getByLabel("History", { exact: true });
    const { x, y, width, height } = await field.boundingBox();
    const to = (by) => page.mouse.move(x + width / 2 + by, y + height / 2);
    await to(0);
    await page.mouse.down();
    await to(40);
    await expect(field).toHaveValue("8");
    await to(0);
    await page.mouse.up();
    await drawn(page);
    await expect(field).toHaveValue("5");
    await to(60);
    await expect(field).toHaveValue("5");
    await form(page)
      .getByLabel("Max value size", { exact: true })
      .evaluate((input) => {
        input.value = "much";
        input.dispatchEvent(new Event("input", { bubbles: true }));
      });
    await form(page).getByRole("button", { name: "Run" }).click();
    const wrong = form(page).getByLabel("Max value size", { exact: true });
    await drawn(page);
    await expect(wrong, "the wrong field is shown").toBeFocused();
    await expect(wrong).toHaveAttribute("aria-invalid", "true");
  });
});
