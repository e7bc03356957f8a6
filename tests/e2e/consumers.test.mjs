// Consumers on the page: where they are on the tape, what is out, what comes again.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import {
  enter, inspector, openTab, publishAndRest, select, stageFor, stepUntil, tab, toBeginning, typeAndFollow,
} from "./support/page.mjs";

const journey = stageFor({ before, after });
const still = { reducedMotion: "reduce" };

async function withConsumer(page, wait = "30s") {
  for (let n = 0; n < 3; n += 1) await publishAndRest(page);
  await enter(page, `consumer add ORDERS reports --pull --ack explicit --wait ${wait} --defaults`);
  await page.locator("#console-input").press("Escape");
  await page.locator(".consumer").waitFor();
}

journey("a consumer stands at its next message; a ring runs out around what is out", async (page) => {
  await withConsumer(page);
  const caret = () => page.locator(".consumer__caret").boundingBox();
  const before = await caret();
  await enter(page, "consumer next ORDERS reports --no-ack");
  await page.locator("#console-input").press("Escape");
  assert.ok((await caret()).x > before.x, "it goes on");
  assert.equal(await page.locator(".ring").count(), 1);
  await select(page, ".consumer [data-stop]", "reports");
  const stats = await inspector(page).locator(".stats").innerText();
  assert.match(stats, /pending\s+2/);
  assert.match(stats, /ack pending\s+1/);
  assert.match(await tab(page, "Ack pending"), /1\s+orders\.new\s+1\s+\d+/);
  assert.match(await tab(page, "State"), /ack floor\s+delivery 0 · stream 0/);
  await tab(page, "API");
  const info = JSON.parse(await inspector(page).locator("[role=tabpanel] pre").first().innerText());
  assert.equal(info.num_ack_pending, 1);
  assert.equal(info.num_pending, 2);
}, still);

journey("pull, delivery and acknowledgement have shapes, sentences and lines of their own", async (page) => {
  await withConsumer(page);
  await typeAndFollow(page, "consumer next ORDERS reports");
  const end = /passes the ack for sequence 1 of consumer reports to n1, its leader/;
  const story = (await stepUntil(page, end)).join("\n");
  assert.match(story, /^cli /);
  assert.match(story, /1 message of consumer reports/);
  assert.match(story, /delivers orders\.new/);
  const wire = await (await openTab(page, "Wire")).innerText();
  assert.match(wire, /PUB \$JS\.API\.CONSUMER\.MSG\.NEXT\.ORDERS\.reports/);
  assert.match(wire, /MSG orders\.new \d+ \$JS\.ACK\.ORDERS\.reports\.1\.1\.1\./);
  assert.match(wire, /\$JS\.ACK\.ORDERS\.reports\.1\.1\.1\.\S+/);
}, still);

journey("what is not acknowledged in time comes again, and why is told", async (page) => {
  await withConsumer(page, "2s");
  await enter(page, "consumer next ORDERS reports --no-ack");
  await page.locator("#console-input").press("Escape");
  await stepUntil(page, /got no ack for sequence 1 in time/);
  await page.locator(".ring.queued").waitFor();
  await enter(page, "consumer next ORDERS reports --no-ack");
  await page.locator("#console-input").press("Escape");
  await page.locator(".cell", { hasText: "2 deliveries" }).waitFor();
  await select(page, ".consumer [data-stop]", "reports");
  assert.match(await tab(page, "Ack pending"), /1\s+orders\.new\s+2\s+/);
}, still);

journey("a stream lists its consumers; one is opened from there", async (page) => {
  await withConsumer(page);
  await select(page, ".tape [data-stop]", "ORDERS");
  assert.match(await tab(page, "Consumers"), /reports\s+pull\s+3\s+0\s+0/);
  await inspector(page).getByRole("button", { name: "reports" }).click();
  await inspector(page).locator("h2", { hasText: "reports" }).waitFor();
  await page.keyboard.press("Escape");
  await toBeginning(page);
  assert.equal(await page.locator(".consumer").count(), 0, "it was not there yet");
}, still);
