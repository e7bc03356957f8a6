// Stepping through a demonstration: the keys of a remote, marks on the timeline, conditions to run to, faults
// set in advance, and a reload in the middle.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import {
  button,
  caption,
  cells,
  clock,
  fault,
  hopForward,
  inspector,
  more,
  open,
  openMenu,
  openTab,
  publish,
  publishAndRest,
  rest,
  restart,
  seconds,
  select,
  timeline,
  toBeginning,
  type,
  visit,
} from "./support/page.mjs";
import { drawn, started } from "./support/wait.mjs";

/** Presses a key of a remote control, and waits until the step is shown. */
async function press(page, key = "PageDown") {
  await page.keyboard.press(key);
  await rest(page);
}

/** Presses the key until the caption says something; the captions on the way. */
async function pressUntil(page, pattern, { key, most = 12 } = {}) {
  const said = [];
  while (said.length < most) {
    await press(page, key);
    said.push(await caption(page).innerText());
    if (pattern.test(said.at(-1))) return said;
  }
  throw new Error(`never said ${pattern}:\n${said.join("\n")}`);
}

test("the keys step from the worker's death to the redelivery", async ({ page }) => {
  await open(page, "scene-work-queue.html");
  const worker = page.getByRole("button", { name: /^app worker-1/ });
  for (let n = 0; n < 20; n += 1) {
    if (/working on 1/.test((await worker.getAttribute("aria-label")) ?? "")) break;
    await press(page);
  }
  await worker.click();
  await button(page, "Kill worker-1").click();
  await rest(page);
  const result = await caption(page).innerText();
  const back = await pressUntil(page, /worker-1 (crashes|is killed)/, { key: "ArrowLeft" });
  const dead = await seconds(page);
  expect([result, ...back].join("\n")).toMatch(/again/);
  expect(back.length, back.join("\n")).toBeLessThanOrEqual(4);
  // The keys of a remote control go by whole actions.
  await press(page, "PageDown");
  await expect(caption(page)).toHaveText(result, AS_SHOWN);
  await press(page, "PageUp");
  expect(await seconds(page)).toBeLessThanOrEqual(dead);
});

test("keys and labels lead through the timeline", async ({ page }) => {
  await open(page, "scene-one-order.html");

  await test.step("labels on the timeline tell what happened, and lead there", async () => {
    await publishAndRest(page);
    const labels = page.locator(".timeline__label");
    await expect.poll(() => labels.count()).toBeGreaterThanOrEqual(3);
    const times = [];
    for (const label of [labels.first(), labels.last()]) {
      const told = await label.getAttribute("title");
      expect(told.length).toBeGreaterThan(10);
      await label.click();
      await expect(caption(page)).toHaveText(told, AS_SHOWN);
      times.push(await seconds(page));
    }
    expect(times[0]).toBeLessThan(times[1]);
    expect(await accessibilityFindings(page)).toEqual([]);
  });

  await test.step("the keys step wherever the focus is", async () => {
    await restart(page);
    for (let n = 0; n < 3; n += 1) await publishAndRest(page);
    const moves = async (key, what) => {
      const before = await timeline(page).inputValue();
      await press(page, key);
      await expect(timeline(page), what).not.toHaveValue(before);
    };
    await timeline(page).click();
    await drawn(page);
    await press(page, "End");
    await moves("PageUp", "after a click on the timeline");
    await moves("ArrowLeft", "after a click on the timeline");
    const speed = page.getByLabel("Speed");
    await speed.selectOption("speed-2");
    await drawn(page);
    await speed.focus();
    await moves("PageDown", "in the list of speeds");
    await expect(speed).toHaveValue("speed-2");
    await openTab(page, "Console");
    await page.locator("#console-input").fill("stream ls");
    await moves("PageUp", "while typing");
    await expect(page.locator("#console-input")).toHaveValue("stream ls");
    // After a click with the mouse, single keys work as well.
    await button(page, "One moment forward").click();
    await rest(page);
    await expect(page.locator("#stage")).toBeFocused();
    await moves("ArrowLeft", "after a click on a button");
    // For keyboard users, the focus stays.
    await button(page, "One moment forward").focus();
    await moves("Enter", "on a button");
    await expect(button(page, "One moment forward")).toBeFocused();
    await timeline(page).focus();
    await moves("ArrowLeft", "on the timeline");
    await expect(timeline(page)).toBeFocused();
  });
});

test("a run stops or breaks at a moment that is chosen in advance", async ({ page }) => {
  await open(page, "scene-one-order.html");

  await test.step("it runs until what was chosen or typed happens", async () => {
    // Going hop by hop keeps the election from being played at once.
    await hopForward(page);
    await fault(page, /^Kill leader/);
    await select(page, ".stream-row [data-stop]", "ORDERS");
    await expect(page.locator(".server.crowned:not(.down)")).toHaveCount(0);
    const list = (await openMenu(page, "Playback")).getByRole("group", { name: "Run until" });
    await expect(list).toBeVisible();
    expect(await accessibilityFindings(page)).toEqual([]);
    await list.getByRole("button", { name: "ORDERS has a leader" }).click();
    await rest(page);
    await expect(page.locator(".server.crowned:not(.down)").first()).toBeVisible();
    await type(page, "until event nonsense");
    await expect(page.getByTestId("console-output").getByText(/event "nonsense" is not known/)).toBeVisible();
  });

  await test.step("a leader is killed between append and reply, as set in advance", async () => {
    await restart(page);
    const leader = page.locator(".server.crowned").first();
    await leader.locator(".server__hex").click({ button: "right" });
    await page.getByRole("menuitem", { name: "Kill after it appends, before it replies" }).click();
    await publish(page);
    await rest(page);
    // On a part of the stage, the arrows would move the focus.
    await toBeginning(page);
    const said = await pressUntil(page, /crashes/, { key: "ArrowRight" });
    expect(said.length, said.join("\n")).toBeLessThanOrEqual(3);
    await expect(cells(page)).toHaveCount(0);
    await pressUntil(page, /cannot tell whether the order was stored/, { key: "ArrowRight" });
    await pressUntil(page, /although checkout gave up without an ack/, { key: "ArrowRight", most: 2 });
    await expect(page.locator(".server.crowned:not(.down)")).toHaveCount(1);
    await expect(cells(page), "the order is stored, although there was no ack").toHaveCount(1);
    await pressUntil(page, /The ack arrives too late/, { key: "ArrowRight", most: 2 });
  });
});

test("a reload keeps the session, and another day it can be continued", async ({ page }) => {
  await visit(page, "scene-one-order.html");
  await publishAndRest(page);
  await publishAndRest(page);
  await press(page, "PageUp");
  await select(page, '.server:has-text("n2") [data-stop]', "n2");
  const seen = async () => [
    await clock(page).innerText(),
    await cells(page).count(),
    await caption(page).innerText(),
  ];
  const before = await seen();
  const same = async () => {
    await started(page);
    await expect(page.locator(".server").first()).toBeVisible();
    await rest(page);
    expect(await seen()).toEqual(before);
    await expect(inspector(page).locator("h2").first()).toHaveText(/n2/, AS_SHOWN);
  };
  await page.reload();
  await same();
  await visit(page, "./");
  await page.getByRole("link", { name: "Continue your last session" }).click();
  await page.waitForURL(/scene-one-order/);
  await same();
  // An address that names something begins anew, and so does the button.
  await visit(page, "scene-one-order.html");
  await expect(cells(page)).toHaveCount(0);
  await publishAndRest(page);
  // What follows the shown moment is kept as well.
  await press(page, "Home");
  await expect(cells(page)).toHaveCount(0);
  await page.reload();
  await started(page);
  await press(page, "End");
  await expect(cells(page)).toHaveCount(1);
  await more(page, "Start again");
  await expect(cells(page)).toHaveCount(0);
  await page.reload();
  await started(page);
  await expect(cells(page)).toHaveCount(0);
});
