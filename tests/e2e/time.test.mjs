// Going through time: steps, whole operations, branches, pace.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before } from "node:test";
import { inflateRawSync } from "node:zlib";
import {
  button, caption, cells, clock, details, enter, hopBack, hopForward, openMenu, openTab, playback,
  publishAndFollow, publishAndRest, rest, seconds, stageFor, status, timeline, toBeginning, toEnd, undo,
} from "./support/page.mjs";

const journey = stageFor({ before, after });
const still = { reducedMotion: "reduce" };

// `tests/determinism.rs` plays this run natively: a leader crashes, another is cut off, orders are published.
const LINK = readFileSync(new URL("../determinism.link", import.meta.url), "utf8").trim();

journey("a world in a browser is the same as natively, going straight or back and forth", async (page) => {
  const { d: digest } = JSON.parse(inflateRawSync(Buffer.from(LINK.split(".")[1], "base64url")));
  const expected = digest.slice(0, 8);
  await rest(page);
  assert.equal((await status(page)).checksum, expected);
  await toBeginning(page);
  assert.notEqual((await status(page)).checksum, expected);
  await toEnd(page);
  assert.equal((await status(page)).checksum, expected);
  // The page itself compares the whole digest when it opens a link.
  assert.equal(await page.getByText("made with another version").count(), 0);
}, { query: `#s=${LINK}` });

journey("one step over an operation goes to its end, and steps back undo it one by one", async (page) => {
  await publishAndFollow(page);
  await playback(page, "the next request is answered");
  assert.match(await details(page), /checkout gets the ack/);
  const end = await status(page);
  const said = [];
  while (said.length < 40 && (await timeline(page).inputValue()) !== "0") {
    said.push(await details(page));
    await hopBack(page);
  }
  assert.ok(said.length >= 8 && said.length < 40, said.join("\n"));
  assert.equal(await cells(page), 0);
  assert.equal(await timeline(page).getAttribute("aria-valuetext"), "The beginning");
  for (const expected of said.reverse()) {
    await hopForward(page);
    assert.equal(await details(page), expected);
  }
  assert.deepEqual(await status(page), end);
  assert.equal(await cells(page), 1);
}, still);

journey("a click on the diagram goes to that moment", async (page) => {
  await publishAndRest(page);
  const end = await status(page);
  await openTab(page, "Sequence");
  await page.locator(".diagram__touch").first().click();
  assert.ok((await status(page)).events < end.events);
  const later = await page.locator(".diagram__arrow.future").count();
  assert.ok(later > 0, "what comes later is known, and faint");
  await toEnd(page);
  assert.deepEqual(await status(page), end);
}, still);

journey("every future stays in the list of runs, and undo goes back", async (page) => {
  await publishAndRest(page);
  await publishAndRest(page);
  for (const subject of ["orders.paid", "orders.shipped"]) {
    await toBeginning(page);
    await enter(page, `pub ${subject} x`);
  }
  const menu = await openMenu(page, "Playback");
  const runs = menu.getByRole("button", { name: /^(The first run|Instead)/ });
  await runs.first().waitFor();
  const names = (await runs.allInnerTexts()).join("\n");
  assert.match(names, /^The first run\nInstead.*orders\.paid.*\nInstead.*orders\.shipped.*$/);
  assert.equal(await runs.last().getAttribute("aria-current"), "true");
  await runs.first().click();
  await toEnd(page);
  assert.equal(await cells(page), 2);
  await openMenu(page, "Playback");
  assert.equal(await runs.first().getAttribute("aria-current"), "true");
  await page.keyboard.press("Escape");
  assert.ok(await menu.isHidden(), "Escape closes the list");
  const moment = async () => [await clock(page), await status(page), await cells(page)];
  const here = await moment();
  await publishAndRest(page);
  assert.notDeepEqual(await moment(), here);
  await undo(page);
  assert.deepEqual(await moment(), here);
}, still);

journey("the pace can be that of a clock", async (page) => {
  const before = await seconds(page);
  await page.getByTestId("pace").selectOption("clock-1");
  await page.getByTestId("play").click();
  await page.waitForFunction(
    (limit) => {
      const text = document.querySelector('[data-testid="clock"]').textContent.match(/(\d+):(\d+)/);
      return Number(text[1]) * 60 + Number(text[2]) > limit;
    },
    before + 1,
  );
  await button(page, "Pause").click();
  await rest(page);
});

journey("scrubbing by keyboard says where one is", async (page) => {
  await publishAndRest(page);
  const result = await caption(page);
  await toBeginning(page);
  assert.equal(await timeline(page).getAttribute("aria-valuetext"), "The beginning");
  await toEnd(page);
  assert.equal(await timeline(page).getAttribute("aria-valuetext"), result);
  assert.equal(await timeline(page).inputValue(), "1000");
}, still);
