// Several clusters: what flows between streams, links that are tuned while the world runs, lanes that
// fold, traffic that is hidden.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { accessibilityFindings } from "./support/browser.mjs";
import {
  add, button, enter, inspector, openTab, output, publish, rest, select, stageFor, stepUntil, tab, undo,
} from "./support/page.mjs";

const journey = stageFor({ before, after });
const regions = { query: "?scene=two-regions", reducedMotion: "reduce" };

const badge = (page) => page.locator(".tape__badge text").first().innerHTML();

/** Publishes an order in us-east. The action lasts until the mirror has it. */
async function mirrored(page) {
  await publish(page);
  await page.locator(".cell.live").nth(1).waitFor();
  await rest(page);
}

/** Opens the legend and returns its switch for Raft and heartbeats. */
const innerSwitch = async (page) =>
  (await openTab(page, "Legend")).getByRole("switch", { name: "Raft and heartbeats" });

/** Returns the number of Raft's lines on the wire. */
async function raftLines(page) {
  const lines = (await openTab(page, "Wire")).locator(".wire__line");
  await lines.first().waitFor();
  return lines.filter({ hasText: "$NRG" }).count();
}

journey("a mirror is a labelled flow: keys select it, and it tells of its consumer", async (page) => {
  await mirrored(page);
  assert.equal(await badge(page), "up to date");
  const flow = page.locator(".flow__hit").first();
  assert.equal(
    await flow.getAttribute("aria-label"),
    "mirror ORDERS_MIRROR in eu-west of ORDERS in us-east: up to date",
  );
  assert.match(await page.locator(".flow__plate text").first().innerHTML(), /^mirror/);
  await select(page, ".flow__hit", "ORDERS → ORDERS_MIRROR");
  const told = await tab(page, "Status");
  assert.match(told, /JS_MIRROR_/);
  assert.match(told, /internal push consumer/);
  assert.match(told, /Only messages are copied, not deletes/);
  assert.equal(await page.locator(".flow.selected").count(), 1);
  // Its origin tells of it too, and leads there.
  await select(page, '.tape [aria-label^="stream ORDERS,"]', "ORDERS");
  await inspector(page).getByRole("button", { name: "eu-west ORDERS_MIRROR", exact: true }).click();
  await inspector(page).locator("h2", { hasText: "ORDERS → ORDERS_MIRROR" }).waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  await undo(page);
  await stepUntil(page, /leader of ORDERS_MIRROR, adds orders\.new to its log/);
}, regions);

journey("what is deleted at the origin stays in the mirror, and both are seen to differ", async (page) => {
  await mirrored(page);
  assert.equal(await page.locator(".cell.kept").count(), 0);
  await enter(page, "nats stream rmm ORDERS 1 -f");
  await page.locator(".cell.kept").waitFor();
  assert.match(await page.locator(".cell.kept title").innerHTML(), /which its origin has no more/);
  await select(page, ".flow__hit", "ORDERS → ORDERS_MIRROR");
  assert.match(await tab(page, "Status"), /removed in ORDERS in us-east, still kept here/i);
}, regions);

journey("a leaf link is tuned by its sliders: each turn is an input that undo takes back", async (page) => {
  await select(page, ".link.leaf .link__hit", "us-east");
  const tuner = page.getByTestId("tuner");
  const latency = tuner.getByRole("slider", { name: "Latency" });
  assert.equal(await latency.getAttribute("aria-valuetext"), "45 ms");
  for (const name of ["Jitter", "Loss", "Bandwidth"]) {
    assert.equal(await tuner.getByRole("slider", { name }).count(), 1, name);
  }
  await latency.focus();
  await latency.press("ArrowRight");
  assert.equal(await latency.getAttribute("aria-valuetext"), "50 ms");
  await tuner.getByRole("slider", { name: "Loss" }).press("ArrowRight");
  assert.equal(await tuner.getByRole("slider", { name: "Loss" }).getAttribute("aria-valuetext"), "1 %");
  const plate = page.locator(".link__pill.leaf text").first();
  assert.match(await plate.innerHTML(), /50 ms · 1 % lost/);
  // What was done is written into the console, as the line that does the same.
  await openTab(page, "Console");
  assert.match(await output(page).innerText(), /link .*--latency 50ms/);
  await tuner.getByRole("button", { name: "Reset" }).click();
  assert.equal(await latency.getAttribute("aria-valuetext"), "45 ms");
  await undo(page);
  assert.equal(await latency.getAttribute("aria-valuetext"), "50 ms");
  assert.deepEqual(await accessibilityFindings(page), []);
}, regions);

journey("a link is tuned on the stage as well, by the slider beside it and by keys", async (page) => {
  const link = page.locator(".link.leaf .link__hit").first();
  await select(page, ".link.leaf .link__hit", "us-east");
  const tuner = page.getByTestId("stage-tuner");
  const latency = tuner.getByRole("slider", { name: "Latency" });
  await link.press("+");
  assert.equal(await latency.getAttribute("aria-valuetext"), "50 ms");
  await link.press("-");
  await link.press("-");
  assert.equal(await latency.getAttribute("aria-valuetext"), "20 ms");
  await latency.press("ArrowRight");
  assert.equal(await latency.getAttribute("aria-valuetext"), "45 ms");
  await tuner.getByText("More").click();
  await tuner.getByRole("slider", { name: "Bandwidth" }).press("ArrowLeft");
  assert.equal(
    await tuner.getByRole("slider", { name: "Bandwidth" }).getAttribute("aria-valuetext"),
    "100.0 MiB/s",
  );
  // The link stays selected while it is tuned.
  assert.equal(await page.locator(".link.selected").count(), 1);
}, regions);

journey("the lanes of a cluster fold into one, by keyboard", async (page) => {
  await mirrored(page);
  await openTab(page, "Sequence");
  await page.locator(".diagram__lane").first().waitFor({ state: "attached" });
  const lanes = () => page.locator(".diagram__lane").count();
  const before = await lanes();
  const head = page.getByTestId("folds").getByRole("button", { name: "5 lanes of us-east" });
  assert.equal(await head.getAttribute("aria-expanded"), "true");
  await head.focus();
  await head.press("Enter");
  await page.waitForFunction((n) => document.querySelectorAll(".diagram__lane").length === n, before - 4);
  assert.equal(await head.getAttribute("aria-expanded"), "false");
  await page.getByRole("img", { name: /Sequence diagram: 6 lanes/ }).waitFor();
  await head.press(" ");
  await page.waitForFunction((n) => document.querySelectorAll(".diagram__lane").length === n, before);
}, regions);

journey("Raft and heartbeats are hidden where clusters are several, and one key shows them", async (page) => {
  await mirrored(page);
  assert.equal(await raftLines(page), 0);
  assert.equal(await (await innerSwitch(page)).isChecked(), false);
  await page.keyboard.press("h");
  assert.ok((await raftLines(page)) > 0);
  const shown = await innerSwitch(page);
  assert.equal(await shown.isChecked(), true);
  await shown.uncheck();
  assert.equal(await raftLines(page), 0);
}, regions);

journey("a single cluster shows its Raft traffic, and the switch adds the heartbeats", async (page) => {
  await publish(page);
  await rest(page);
  assert.ok((await raftLines(page)) > 0);
  const shown = await innerSwitch(page);
  const heartbeats = page.getByRole("checkbox", { name: /^heartbeat/i });
  assert.deepEqual([await shown.isChecked(), await heartbeats.isChecked()], [false, false]);
  await shown.check();
  assert.equal(await heartbeats.isChecked(), true);
}, { reducedMotion: "reduce" });

journey("a world grows to many clusters, and works", async (page) => {
  await add(page, "Region");
  const form = page.getByTestId("form");
  await form.getByLabel("To", { exact: true }).selectOption("eu-west");
  await form.getByText("The servers of eu-west restart").waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  await button(form, "Run").click();
  await page.locator(".cluster").nth(2).waitFor();
  await rest(page);
  for (const name of ["us-west", "eu-north", "ap-east", "af-south", "sa-east"]) {
    await enter(page, `region add ${name} --servers 1`);
    await rest(page);
  }
  await page.locator(".cluster").nth(7).waitFor();
  assert.equal(await page.locator(".link.leaf, .link.joined").count() > 0, true);
  await enter(page, "nats stream add EVENTS --subjects events.> --defaults");
  const mirror = '{"name":"EVENTS","domain":"us-east"}';
  await enter(page, `nats --domain sa-east stream add COPY --mirror '${mirror}' --defaults`);
  await enter(page, "nats pub -J events.new hello");
  await enter(page, "nats --domain sa-east stream get COPY 1");
  assert.match(await output(page).innerText(), /hello/);
  assert.deepEqual(await accessibilityFindings(page), []);
}, regions);
