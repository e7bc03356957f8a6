// Turn into a talk: from a run, through the dialog and the editor, to the last slide of the presentation. The
// commands for each kind of action are tested natively, in crates/authoring/src/talk_draft.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { button, cells, enter, more, open, openTab, output, rest, type } from "./support/page.mjs";
import { ends, runCode } from "./support/program.mjs";
import { drawn, started } from "./support/wait.mjs";

/** @typedef {import("@playwright/test").Page} Page */

test.use({ viewport: { width: 1280, height: 720 } });

/** In Replicas, these lines make n3 the leader although it lacks two acknowledged orders. */
const LOST_ORDERS = `fault partition n3 n1,n2 --silent
sleep 10
checkout> nats pub -J orders.new 'order 3'
checkout> nats pub -J orders.new 'order 4'
fault crash n1 --lose-disk
sleep 3
fault crash n2
sleep 3
fault heal n3 n1
fault heal n3 n2
sleep 2
fault restart n1
sleep 5
fault heal all
sleep 15`;

const TWO_REGIONS = `nats stream add ORDERS --subjects 'orders.>' --replicas 3 --defaults
cli-eu-west> nats stream add BACKUP --mirror '{"name":"ORDERS","domain":"us-east"}' --defaults
nats pub -J orders.new one
sleep 3
fault dark eu-west
nats pub -J orders.new two`;

const SAME_ENDING = /^The talk has \d+ steps\. It ends as your run does\.$/;

/** @param {Page} page */
const dialog = (page) => page.getByRole("dialog", { name: "Turn into a talk" });

/**
 * Pastes lines into the console, and waits until the last has run.
 * @param {Page} page
 * @param {string} lines
 */
async function paste(page, lines) {
  await type(page, lines);
  await expect(output(page)).toContainText(lines.split("\n").at(-1));
  await rest(page);
}

/**
 * Opens the dialog, and checks its verdict.
 * @param {Page} page
 * @param {RegExp} verdict
 */
async function turnIntoTalk(page, verdict) {
  await more(page, "Turn into a talk");
  await expect(dialog(page).getByRole("status")).toHaveText(verdict);
  expect(await accessibilityFindings(page), "the dialog").toEqual([]);
}

/**
 * Follows a link that opens a new tab, and returns that tab.
 * @param {Page} page
 * @param {string} name
 * @returns {Promise<Page>}
 */
async function follow(page, name) {
  const opening = page.context().waitForEvent("page");
  await page.getByRole("link", { name }).click();
  const tab = await opening;
  await started(tab);
  return tab;
}

/**
 * Goes from the dialog through the editor to the presentation, and returns that at its takeaway.
 * @param {Page} page
 * @returns {Promise<Page>}
 */
async function presentToEnd(page) {
  const editor = await follow(page, "Open the talk in the editor");
  await expect(editor.getByText("✓ No errors")).toBeVisible();
  await editor.getByRole("tab", { name: "Publish" }).click();
  const talk = await follow(editor, "Open it as a presentation");
  await expect(talk.getByTestId("slide")).toHaveText("Say here what the audience sees.");
  await expect(async () => {
    await talk.keyboard.press("PageDown");
    await drawn(talk);
    await rest(talk);
    expect(await talk.locator(".slide__takeaway").count()).toBe(1);
  }).toPass({ intervals: [0] });
  return talk;
}

test("a pasted failure becomes a talk that loses the same orders", async ({ page }) => {
  await open(page, "playground-replicas.html");
  await turnIntoTalk(page, /^This run has no action/);
  await page.keyboard.press("Escape");
  await paste(page, LOST_ORDERS);
  await expect(page.locator(".harm-badge")).toContainText("2 lost");
  await turnIntoTalk(page, SAME_ENDING);
  const talk = await presentToEnd(page);
  await expect(talk.locator(".harm-badge")).toContainText("2 lost");
  await expect(talk.locator(".stage__svg")).toContainText("n2 has diverged");
  expect(await accessibilityFindings(talk), "the last slide").toEqual([]);
});

test("presses become steps, and a program is named as left out", { tag: "@full" }, async ({ page }) => {
  await open(page, "playground-replicas.html");
  for (const name of ["Kill", "Restart and reconnect", "Publish an order"]) {
    await button(page, name).click();
    await drawn(page);
    await rest(page);
  }
  await turnIntoTalk(page, SAME_ENDING);
  await expect(dialog(page).getByRole("status")).toContainText("4 steps");
  await page.keyboard.press("Escape");

  await openTab(page, "Program");
  await page.getByLabel("Runs as").selectOption("javascript");
  await runCode(page, 'await js.publish("orders.new", "mine");');
  await ends(page, "js-1 has finished");
  await enter(page, "fault crash n3");
  await page.setViewportSize({ width: 390, height: 844 });
  await turnIntoTalk(page, /Its ending differs/);
  const notes = dialog(page).getByRole("listitem");
  await expect(notes).toContainText([/^Left out.*js-1/, /4 in your run, 3 in the talk/]);
  await expect(dialog(page)).toBeInViewport({ ratio: 1 });
  await expect(cells(await presentToEnd(page))).toHaveCount(3);
});

test("a design with two regions becomes a talk, also after a reload", { tag: "@full" }, async ({ page }) => {
  await open(page, "playground-empty-regions.html");
  await paste(page, TWO_REGIONS);
  await page.reload();
  await started(page);
  await turnIntoTalk(page, SAME_ENDING);
  const talk = await presentToEnd(page);
  await expect(talk.locator(".cluster")).toHaveCount(2);
  await expect(cells(talk), "two orders, and the copy of the first").toHaveCount(3);
});
