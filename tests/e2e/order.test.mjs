// One order on its way: every hop is a packet, an arrow, a sentence and a line of the protocol, and
// all of them follow one cursor.

import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import {
  cells,
  details,
  hopForward,
  inspector,
  open,
  openTab,
  publishAndFollow,
  publishAndRest,
  restart,
  stepUntil,
  toBeginning,
} from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

/** The events that a part of the page shows, by their ids. */
const events = (page, selector) =>
  page.locator(selector).evaluateAll((found) => found.map((one) => one.dataset.entity));

test("the stage, the diagram and the wire view show the same hops of an order", async ({ page }) => {
  await open(page, "scene-one-order.html");

  await test.step("each hop of an order is seen, drawn, told and written down", async () => {
    await publishAndFollow(page);
    const said = [await details(page)];
    let packets = 0;
    while (said.length < 40 && !/gets the ack/.test(said.at(-1))) {
      await hopForward(page);
      said.push(await details(page));
      expect(said.at(-1)).not.toBe(said.at(-2));
      // What moves on the stage is an arrow of the diagram and a line of the wire view: the same event.
      const moving = await events(page, ".packet");
      for (const [key, selector] of [
        ["3", ".diagram__arrow"],
        ["5", ".wire__line"],
      ]) {
        await page.locator("#stage").press(key);
        await expect(page.locator(selector).first()).toBeAttached();
        const shown = await events(page, selector);
        for (const event of moving) expect(shown, `${event} is a ${selector}`).toContain(event);
      }
      packets += moving.length;
    }
    expect(packets).toBeGreaterThanOrEqual(8);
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
      expect(story).toMatch(part);
    }
    await expect(cells(page)).toHaveCount(1);
  });

  await test.step("the wire view writes the exact lines, and marks those of this moment", async () => {
    await restart(page);
    await openTab(page, "Wire");
    await publishAndFollow(page);
    const first = page.locator(".wire__line.now");
    await expect(first).toHaveText(/PUB orders\.new _INBOX\.\S+ 10\s+\{"id":101\}/, AS_SHOWN);
    await stepUntil(page, /gets the ack/);
    const wire = page.getByTestId("wire");
    for (const line of [
      /RMSG \$G orders\.new/,
      /RMSG \$SYS \$NRG\.AE\./,
      /MSG orders\.new 1 _INBOX\.\S+ 10/,
      /\{"stream":"ORDERS","seq":1\}/,
    ]) {
      await expect(wire).toHaveText(line, AS_SHOWN);
    }
    await toBeginning(page);
    await expect(page.getByTestId("wire")).toHaveText(/Nothing was sent yet/, AS_SHOWN);
  });

  await test.step("pointing at a line lights up its packet, and a click tells all about it", async () => {
    await restart(page);
    await openTab(page, "Wire");
    await publishAndFollow(page);
    await stepUntil(page, /n3 delivers orders\.new to audit/);
    const line = page.locator(".wire__line").filter({ hasText: /→ audit\s*MSG orders\.new/ });
    const event = await line.getAttribute("data-entity");
    await line.hover();
    await expect(page.locator(`.packet.hot[data-entity="${event}"]`)).toBeVisible();
    await line.click();
    await expect(inspector(page).locator("h2", { hasText: "orders.new" })).toBeVisible();
    await expect(inspector(page)).toHaveText(/n3 delivers orders\.new to audit/, AS_SHOWN);
    await openTab(page, "Sequence");
    await expect(page.locator(`.diagram__arrow.hot[data-entity="${event}"]`)).toBeAttached();
  });

  await test.step("a line that is pointed at stays where it is", async () => {
    await restart(page);
    await publishAndRest(page);
    await openTab(page, "Wire");
    const list = page.getByTestId("wire");
    const top = () => list.evaluate((element) => element.scrollTop);
    await page.waitForFunction(() => document.querySelector('[data-testid="wire"]').scrollTop > 0);
    await list.evaluate((element) => {
      element.scrollTop = 0;
    });
    await page.locator(".wire__line").first().hover();
    await expect(page.locator(".wire__line.hot").first()).toBeVisible();
    // What a change of the lines would do, it does with the next picture.
    await drawn(page);
    expect(await top()).toBe(0);
  });
});
