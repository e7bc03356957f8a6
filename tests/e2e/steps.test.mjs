// Stepping through a demonstration: the keys of a remote, marks on the timeline, conditions to run to, faults
// set in advance, and a reload in the middle.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startHost } from "./support/host.mjs";
import { accessibilityFindings, assertClean, launch, newPage, started } from "./support/browser.mjs";
import {
  button, caption, cells, clock, fault, hopForward, inspector, more, openMenu, openTab, publish,
  publishAndRest, rest, select, stageFor, timeline, toBeginning, type,
} from "./support/page.mjs";

const journey = stageFor({ before, after });
const still = { reducedMotion: "reduce" };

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
    said.push(await caption(page));
    if (pattern.test(said.at(-1))) return said;
  }
  throw new Error(`never said ${pattern}:\n${said.join("\n")}`);
}

journey("the keys step from the worker's death to the redelivery", async (page) => {
  const worker = page.getByRole("button", { name: /^app worker-1/ });
  for (let n = 0; n < 20; n += 1) {
    if (/working on 1/.test((await worker.getAttribute("aria-label")) ?? "")) break;
    await press(page);
  }
  await worker.click();
  await button(page, "Kill worker-1").click();
  await rest(page);
  const result = await caption(page);
  const back = await pressUntil(page, /worker-1 (crashes|is killed)/, { key: "ArrowLeft" });
  const dead = await clock(page);
  assert.match([result, ...back].join("\n"), /again/);
  assert.ok(back.length <= 4, back.join("\n"));
  // The keys of a remote control go by whole actions.
  await press(page, "PageDown");
  assert.equal(await caption(page), result);
  await press(page, "PageUp");
  assert.ok((await clock(page)) <= dead);
}, { query: "?scene=work-queue", ...still });

journey("the keys step wherever the focus is", async (page) => {
  for (let n = 0; n < 3; n += 1) await publishAndRest(page);
  const moves = async (key, what) => {
    const before = await timeline(page).inputValue();
    await press(page, key);
    assert.notEqual(await timeline(page).inputValue(), before, what);
  };
  const focused = () => page.evaluate(() => document.activeElement.ariaLabel);
  await timeline(page).click();
  await press(page, "End");
  await moves("PageUp", "after a click on the timeline");
  await moves("ArrowLeft", "after a click on the timeline");
  const speed = page.getByLabel("Speed");
  await speed.selectOption("speed-2");
  await speed.focus();
  await moves("PageDown", "in the list of speeds");
  assert.equal(await speed.inputValue(), "speed-2");
  await openTab(page, "Console");
  await page.locator("#console-input").fill("stream ls");
  await moves("PageUp", "while typing");
  assert.equal(await page.locator("#console-input").inputValue(), "stream ls");
  // After a click with the mouse, single keys work as well.
  await button(page, "One moment forward").click();
  await rest(page);
  assert.equal(await page.evaluate(() => document.activeElement.id), "stage");
  await moves("ArrowLeft", "after a click on a button");
  // For keyboard users, the focus stays.
  await button(page, "One moment forward").focus();
  await moves("Enter", "on a button");
  assert.equal(await focused(), "One moment forward");
  await timeline(page).focus();
  await moves("ArrowLeft", "on the timeline");
  assert.equal(await focused(), "Timeline");
}, still);

journey("labels on the timeline tell what happened, and lead there", async (page) => {
  await publishAndRest(page);
  const labels = page.locator(".timeline__label");
  assert.ok((await labels.count()) >= 3);
  const times = [];
  for (const label of [labels.first(), labels.last()]) {
    const told = await label.getAttribute("title");
    assert.ok(told.length > 10);
    await label.click();
    assert.equal(await caption(page), told);
    times.push(await clock(page));
  }
  assert.ok(times[0] < times[1], times.join(" "));
  assert.deepEqual(await accessibilityFindings(page), []);
}, still);

journey("it runs until what was chosen or typed happens", async (page) => {
  // Going hop by hop keeps the election from being played at once.
  await hopForward(page);
  await fault(page, /^Kill leader/);
  await select(page, ".tape [data-stop]", "ORDERS");
  assert.equal(await page.locator(".server.crowned:not(.down)").count(), 0);
  const list = (await openMenu(page, "Playback")).getByRole("group", { name: "Run until" });
  await list.waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  await list.getByRole("button", { name: "ORDERS has a leader" }).click();
  await rest(page);
  await page.locator(".server.crowned:not(.down)").first().waitFor();
  await type(page, "until event nonsense");
  await page.getByTestId("console-output").getByText(/event "nonsense" is not known/).waitFor();
}, still);

journey("a leader is killed between append and reply, as set in advance", async (page) => {
  const leader = page.locator(".server.crowned").first();
  await leader.locator(".server__hex").click({ button: "right" });
  await page.getByRole("menuitem", { name: "Kill after it appends, before it replies" }).click();
  await publish(page);
  await rest(page);
  // On a part of the stage, the arrows would move the focus.
  await toBeginning(page);
  const said = await pressUntil(page, /crashes/, { key: "ArrowRight" });
  assert.ok(said.length <= 3, said.join("\n"));
  assert.equal(await cells(page), 0);
  await pressUntil(page, /asks for votes/, { key: "ArrowRight" });
  await pressUntil(page, /is stored, although checkout never got an ack/, { key: "ArrowRight", most: 2 });
  assert.equal(await page.locator(".server.crowned:not(.down)").count(), 1);
  assert.equal(await cells(page), 1, "the order is stored, although there was no ack");
}, still);

test("a reload keeps the session, and another day it can be continued", async () => {
  const host = await startHost();
  const browser = await launch();
  const { page, problems, close } = await newPage(browser, host.origin, still);
  try {
    const open = async (address) => {
      await page.goto(host.url + address);
      await started(page);
    };
    await open("?scene=one-order");
    await publishAndRest(page);
    await publishAndRest(page);
    await press(page, "PageUp");
    await select(page, '.server:has-text("n2") [data-stop]', "n2");
    const seen = async () => [await clock(page), await cells(page), await caption(page)];
    const before = await seen();
    const same = async () => {
      await started(page);
      await page.locator(".server").first().waitFor();
      await rest(page);
      assert.deepEqual(await seen(), before);
      assert.match(await inspector(page).locator("h2").first().innerText(), /n2/);
    };
    await page.reload();
    await same();
    await open("");
    await page.getByRole("link", { name: "Continue your last session" }).click();
    await same();
    // An address that names something begins anew, and so does the button.
    await open("?scene=one-order");
    assert.equal(await cells(page), 0);
    await publishAndRest(page);
    // What follows the shown moment is kept as well.
    await press(page, "Home");
    assert.equal(await cells(page), 0);
    await page.reload();
    await started(page);
    await press(page, "End");
    assert.equal(await cells(page), 1);
    await more(page, "Restart this scene");
    assert.equal(await cells(page), 0);
    await page.reload();
    await started(page);
    assert.equal(await cells(page), 0);
    assertClean(problems);
  } finally {
    await close();
    await browser.close();
    await host.stop();
  }
});
