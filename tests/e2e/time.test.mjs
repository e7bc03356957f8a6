// Going through time: pauses, hops, moments, the timeline, other runs, and conditions to run to.

import { readFileSync } from "node:fs";
import { inflateRawSync } from "node:zlib";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import {
  button,
  caption,
  cells,
  clock,
  details,
  enter,
  fault,
  hopBack,
  hopForward,
  open,
  openMenu,
  openTab,
  playback,
  publish,
  publishAndRest,
  rest,
  seconds,
  select,
  status,
  timeline,
  toBeginning,
  toEnd,
} from "./support/page.mjs";
import { appears, drawn } from "./support/wait.mjs";

// `tests/determinism.rs` plays this run natively: a leader crashes, another is cut off, orders are published.
const LINK = readFileSync(new URL("../determinism.link", import.meta.url), "utf8").trim();

test("a world in a browser is the same as natively, going straight or back and forth", async ({ page }) => {
  await open(page, `#s=${LINK}`);
  const { d: digest } = JSON.parse(inflateRawSync(Buffer.from(LINK.split(".")[1], "base64url")));
  const expected = digest.slice(0, 8);
  await rest(page);
  expect((await status(page)).checksum).toBe(expected);
  await toBeginning(page);
  expect((await status(page)).checksum).not.toBe(expected);
  await toEnd(page);
  expect((await status(page)).checksum).toBe(expected);
  // The page itself compares the whole digest when it opens a link.
  await expect(page.getByText("another version")).toHaveCount(0);
});

test("an order is followed forwards and back, by hops, on the timeline and in the diagram", {
  tag: "@main",
}, async ({ page }) => {
  await open(page, "playground-replicas.html");

  await test.step("it moves while it plays, and stands still when it is paused", async () => {
    // Pauses in the very picture that has a packet, however slow the machine is.
    await appears(page, 'body:has(.packet) [aria-label="Pause"]', () => publish(page), { click: true });
    await rest(page);
    const places = () =>
      page.locator(".packet__symbol").evaluateAll((all) => all.map((one) => one.getAttribute("transform")));
    const before = await places();
    expect(before.length).toBeGreaterThan(0);
    for (let n = 0; n < 25; n += 1) await drawn(page);
    expect(await places()).toEqual(before);
    await button(page, "Play").click();
    await expect(cells(page)).toHaveCount(3);
    await rest(page);
  });

  await test.step("labels on the timeline tell what happened, and lead there", async () => {
    const labels = page.locator(".timeline__label");
    await expect(labels.first()).toHaveText("published");
    await expect(labels.last()).toHaveText("ack");
    const times = [];
    for (const label of [labels.first(), labels.last()]) {
      const told = await label.getAttribute("title");
      expect(told.length).toBeGreaterThan(10);
      await label.click();
      await expect(caption(page)).toHaveText(told, AS_SHOWN);
      times.push(await seconds(page));
    }
    expect(times[0]).toBeLessThan(times[1]);
  });

  await test.step("scrubbing by keyboard and by pointer says where one is", async () => {
    await toEnd(page);
    const [end, result] = [await clock(page).innerText(), await caption(page).innerText()];
    await timeline(page).fill("0");
    await expect(cells(page)).toHaveCount(2);
    await expect(clock(page)).not.toHaveText(end, AS_SHOWN);
    await expect(timeline(page)).toHaveAttribute("aria-valuetext", "The beginning");
    await timeline(page).press("ArrowRight");
    await expect(caption(page)).toHaveText("checkout publishes an order.", AS_SHOWN);
    await toEnd(page);
    await expect(cells(page)).toHaveCount(3);
    await expect(timeline(page)).toHaveAttribute("aria-valuetext", result);
    await expect(timeline(page)).toHaveValue("1000");
  });

  await test.step("one step over an operation goes to its end, and hops lead back and forth", async () => {
    // A control plays to its end, like a typed line, so the hops begin after going back.
    await toBeginning(page);
    await hopForward(page);
    await playback(page, "the next request is answered");
    expect(await details(page)).toMatch(/checkout gets the ack/);
    const end = await status(page);
    const said = [];
    while (said.length < 3) {
      said.push(await details(page));
      await hopBack(page);
    }
    expect(new Set(said).size, said.join("\n")).toBe(3);
    for (const expected of said.reverse()) {
      await hopForward(page);
      expect(await details(page)).toBe(expected);
    }
    expect(await status(page)).toEqual(end);
  });

  await test.step("a click on the diagram goes to that moment", async () => {
    await toEnd(page);
    const end = await status(page);
    await openTab(page, "Sequence");
    await page.locator(".diagram__touch").first().click();
    expect((await status(page)).events).toBeLessThan(end.events);
    const later = await page.locator(".diagram__arrow.future").count();
    expect(later, "what comes later is known, and faint").toBeGreaterThan(0);
    await toEnd(page);
    expect(await status(page)).toEqual(end);
  });
});

/** Presses a key of a remote control, and waits until the step is shown. */
async function press(page, key) {
  await page.keyboard.press(key);
  await rest(page);
}

test("keys and the playback menu lead through a run and its alternatives", async ({ page }) => {
  await open(page, "playground-replicas.html");

  await test.step("the keys step wherever the focus is", async () => {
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

  await test.step("an action in the past makes a second run, and the first stays in the list", async () => {
    await toBeginning(page);
    await enter(page, "pub orders.paid x");
    await expect(cells(page)).toHaveCount(3);
    const menu = await openMenu(page, "Playback");
    const runs = menu.getByRole("button", { name: /^(The first run|Instead)/ });
    await expect(runs).toHaveText(["The first run", /^Instead, at [\d.]+ m?s: .*orders\.paid/]);
    await expect(runs.last()).toHaveAttribute("aria-current", "true");
    await runs.first().click();
    await toEnd(page);
    await expect(cells(page)).toHaveCount(5);
    await openMenu(page, "Playback");
    await expect(runs.first()).toHaveAttribute("aria-current", "true");
    await page.keyboard.press("Escape");
    await expect(menu, "Escape closes the list").toBeHidden();
  });

  await test.step("it runs until what was chosen happens", async () => {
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
  });
});
