// One order on its way: every hop is a packet, an arrow, a sentence and a line of the protocol, and
// all of them follow one cursor.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import {
  button, cells, details, drawn, hopForward, inspector, openTab, publish, publishAndFollow, publishAndRest,
  rest, stageFor, stepUntil, toBeginning,
} from "./support/page.mjs";
import { appears } from "./support/wait.mjs";

const journey = stageFor({ before, after });
const still = { reducedMotion: "reduce" };

/** The events that a part of the page shows, by their ids. */
const events = (page, selector) =>
  page.locator(selector).evaluateAll((found) => found.map((one) => one.dataset.entity));

journey("each hop of an order is seen, drawn, told and written down", async (page) => {
  await publishAndFollow(page);
  const said = [await details(page)];
  let packets = 0;
  while (said.length < 40 && !/gets the ack/.test(said.at(-1))) {
    await hopForward(page);
    said.push(await details(page));
    assert.notEqual(said.at(-1), said.at(-2));
    // What moves on the stage is an arrow of the diagram and a line of the wire view: the same event.
    const moving = await events(page, ".packet");
    for (const [key, selector] of [["3", ".diagram__arrow"], ["5", ".wire__line"]]) {
      await page.locator("#stage").press(key);
      await page.locator(selector).first().waitFor({ state: "attached" });
      const shown = await events(page, selector);
      for (const event of moving) assert.ok(shown.includes(event), `${event} is a ${selector}`);
    }
    packets += moving.length;
  }
  assert.ok(packets >= 8, `${packets} packets were seen`);
  const story = said.join("\n");
  for (const part of [
    /checkout publishes orders\.new/,
    /n1 routes orders\.new to n2, the leader of ORDERS/,
    /n2, the leader of ORDERS, adds orders\.new to its log as entry \d+ and sends it to n1 and n3/,
    /n[13] adds entry \d+ to its log of ORDERS/,
    /quorum|committed/,
    /sequence 1/,
    /audit receives orders\.new/,
    /checkout gets the ack: ORDERS has the message as sequence 1/,
  ]) {
    assert.match(story, part);
  }
  assert.equal(await cells(page), 1);
}, still);

journey("the wire view writes the exact lines, and marks those of this moment", async (page) => {
  await openTab(page, "Wire");
  await publishAndFollow(page);
  const first = page.locator(".wire__line.now");
  assert.match(await first.innerText(), /PUB orders\.new _INBOX\.\S+ 10\s+\{"id":101\}/);
  await stepUntil(page, /gets the ack/);
  const wire = await page.getByTestId("wire").innerText();
  for (const line of [
    /RMSG \$G orders\.new/,
    /RMSG \$SYS \$NRG\.AE\./,
    /MSG orders\.new 1 _INBOX\.\S+ 10/,
    /\{"stream":"ORDERS","seq":1\}/,
  ]) {
    assert.match(wire, line);
  }
  await toBeginning(page);
  assert.match(await page.getByTestId("wire").innerText(), /Nothing was sent yet/);
}, still);

journey("pointing at a line lights up its packet, and a click tells all about it", async (page) => {
  await openTab(page, "Wire");
  await publishAndFollow(page);
  await stepUntil(page, /n3 delivers orders\.new to audit/);
  const line = page.locator(".wire__line").filter({ hasText: /→ audit\s*MSG orders\.new/ });
  const event = await line.getAttribute("data-entity");
  await line.hover();
  await page.locator(`.packet.hot[data-entity="${event}"]`).waitFor();
  await line.click();
  await inspector(page).locator("h2", { hasText: "orders.new" }).waitFor();
  assert.match(await inspector(page).innerText(), /n3 delivers orders\.new to audit/);
  await openTab(page, "Sequence");
  await page.locator(`.diagram__arrow.hot[data-entity="${event}"]`).waitFor({ state: "attached" });
}, still);

journey("a line that is pointed at stays where it is", async (page) => {
  await publishAndRest(page);
  await openTab(page, "Wire");
  const list = page.getByTestId("wire");
  const top = () => list.evaluate((element) => element.scrollTop);
  await page.waitForFunction(() => document.querySelector('[data-testid="wire"]').scrollTop > 0);
  await list.evaluate((element) => { element.scrollTop = 0; });
  await page.locator(".wire__line").first().hover();
  await page.locator(".wire__line.hot").first().waitFor();
  // What a change of the lines would do, it does with the next picture.
  await drawn(page);
  assert.equal(await top(), 0);
}, still);

journey("moves while it plays, and stands still when it is paused", async (page) => {
  // Pauses in the very picture that has a packet, however slow the machine is.
  await appears(page, 'body:has(.packet) [aria-label="Pause"]', () => publish(page), { click: true });
  await rest(page);
  const places = () =>
    page.locator(".packet__shape").evaluateAll((all) => all.map((one) => one.getAttribute("transform")));
  const before = await places();
  assert.ok(before.length > 0);
  for (let n = 0; n < 25; n += 1) await drawn(page);
  assert.deepEqual(await places(), before);
  await button(page, "Play").click();
  await page.locator(".cell.live").waitFor();
});
