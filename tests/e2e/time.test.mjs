// Going through time: steps, whole operations, branches, pace.

import { readFileSync } from "node:fs";
import { inflateRawSync } from "node:zlib";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import {
  caption,
  cells,
  clock,
  details,
  enter,
  hopBack,
  hopForward,
  open,
  openMenu,
  openTab,
  playback,
  publishAndRest,
  rest,
  restart,
  status,
  timeline,
  toBeginning,
  toEnd,
  undo,
} from "./support/page.mjs";

// `tests/determinism.rs` plays this run natively: a leader crashes, another is cut off, orders are published.
const LINK = readFileSync(new URL("../determinism.link", import.meta.url), "utf8").trim();

test("a world in a browser is the same as natively, going straight or back and forth", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "no-preference" });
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
  await expect(page.getByText("made with another version")).toHaveCount(0);
});

test("an order is followed forwards and back, by hops, on the timeline and in the diagram", {
  tag: "@main",
}, async ({ page }) => {
  await open(page, "playground-replicas.html");

  await test.step("one step over an operation goes to its end, and steps back undo it one by one", async () => {
    // A control plays to its end, like a typed line, so the hops begin after an undo.
    await publishAndRest(page);
    await undo(page);
    await hopForward(page);
    await playback(page, "the next request is answered");
    expect(await details(page)).toMatch(/checkout gets the ack/);
    const end = await status(page);
    const said = [];
    while (said.length < 40 && (await timeline(page).inputValue()) !== "0") {
      said.push(await details(page));
      await hopBack(page);
    }
    expect(said.length, said.join("\n")).toBeGreaterThanOrEqual(8);
    expect(said.length, said.join("\n")).toBeLessThan(40);
    await expect(cells(page)).toHaveCount(2);
    await expect(timeline(page)).toHaveAttribute("aria-valuetext", "The beginning");
    for (const expected of said.reverse()) {
      await hopForward(page);
      expect(await details(page)).toBe(expected);
    }
    expect(await status(page)).toEqual(end);
    await expect(cells(page)).toHaveCount(3);
  });

  await test.step("scrubbing by keyboard says where one is", async () => {
    await restart(page);
    await publishAndRest(page);
    const result = await caption(page).innerText();
    await toBeginning(page);
    await expect(timeline(page)).toHaveAttribute("aria-valuetext", "The beginning");
    await toEnd(page);
    await expect(timeline(page)).toHaveAttribute("aria-valuetext", result);
    await expect(timeline(page)).toHaveValue("1000");
  });

  await test.step("scrubs to the beginning and the end", async () => {
    const [end, result] = [await clock(page).innerText(), await caption(page).innerText()];
    await timeline(page).fill("0");
    await expect(cells(page)).toHaveCount(2);
    await expect(clock(page)).not.toHaveText(end, AS_SHOWN);
    await timeline(page).fill("1000");
    await expect(cells(page)).toHaveCount(3);
    await expect(timeline(page)).toHaveAttribute("aria-valuetext", result);
  });

  await test.step("a click on the diagram goes to that moment", async () => {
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

test("every future stays in the list of runs, and undo goes back", async ({ page }) => {
  await open(page, "scene-one-order.html");
  await publishAndRest(page);
  await publishAndRest(page);
  for (const subject of ["orders.paid", "orders.shipped"]) {
    await toBeginning(page);
    await enter(page, `pub ${subject} x`);
  }
  const menu = await openMenu(page, "Playback");
  const runs = menu.getByRole("button", { name: /^(The first run|Instead)/ });
  await expect(runs.first()).toBeVisible();
  const names = (await runs.allInnerTexts()).join("\n");
  expect(names).toMatch(/^The first run\nInstead.*orders\.paid.*\nInstead.*orders\.shipped.*$/);
  await expect(runs.last()).toHaveAttribute("aria-current", "true");
  await runs.first().click();
  await toEnd(page);
  await expect(cells(page)).toHaveCount(2);
  await openMenu(page, "Playback");
  await expect(runs.first()).toHaveAttribute("aria-current", "true");
  await page.keyboard.press("Escape");
  await expect(menu, "Escape closes the list").toBeHidden();
  const moment = async () => [await clock(page).innerText(), await status(page), await cells(page).count()];
  const here = await moment();
  await publishAndRest(page);
  expect(await moment()).not.toEqual(here);
  await undo(page);
  expect(await moment()).toEqual(here);
});
