// One order on its way: every hop is a packet, an arrow, a sentence and a line of the protocol, and
// all of them follow one cursor.

import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import {
  details,
  hopForward,
  inspector,
  open,
  openTab,
  publish,
  rest,
  select,
  tab,
  toBeginning,
} from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

/** The events that a part of the page shows, by their ids. */
const events = (page, selector) =>
  page.locator(selector).evaluateAll((found) => found.map((one) => one.dataset.entity));

test("the stage, the diagram and the wire view show the same hops of an order", async ({ page }) => {
  await open(page, "playground-replicas.html");
  const wire = page.getByTestId("wire");

  await test.step("pointing at a line lights up its packet, and a click tells all about it", async () => {
    await openTab(page, "Wire");
    await publish(page);
    await rest(page);
    await toBeginning(page);
    await hopForward(page);
    const line = page.locator(".wire__line.now");
    await expect(line).toHaveText(/PUB orders\.new _INBOX\.\S+ 7\s+order 3/, AS_SHOWN);
    await hopForward(page);
    const [event] = await events(page, ".packet");
    await wire.locator(`[data-entity="${event}"]`).hover();
    await expect(page.locator(`.packet.hot[data-entity="${event}"]`)).toBeVisible();
    await wire.locator(`[data-entity="${event}"]`).click();
    await expect(inspector(page).locator("h2", { hasText: "orders.new" })).toBeVisible();
    await openTab(page, "Sequence");
    await expect(page.locator(`.diagram__arrow.hot[data-entity="${event}"]`)).toBeAttached();
  });

  await test.step("each packet is an arrow and a line, and the inspector marks what a hop changes", async () => {
    await select(page, ".stream-row [data-stop]", "ORDERS");
    await openTab(page, "Wire");
    const said = [await details(page)];
    const changes = [];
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
      changes.push(...(await inspector(page).locator(".stats .changed").allInnerTexts()));
    }
    expect(packets).toBeGreaterThanOrEqual(8);
    expect(changes.join()).toMatch(/messages\s+3\s+was 2/);
    for (const line of [/RMSG \$G orders\.new/, /RMSG \$SYS \$NRG\.AE\./, /\{"stream":"ORDERS","seq":3\}/]) {
      await expect(wire).toHaveText(line, AS_SHOWN);
    }
  });

  await test.step("a line that is pointed at stays where it is", async () => {
    const top = () => wire.evaluate((element) => element.scrollTop);
    await page.waitForFunction(() => document.querySelector('[data-testid="wire"]').scrollTop > 0);
    await wire.evaluate((element) => {
      element.scrollTop = 0;
    });
    await page.locator(".wire__line").first().hover();
    await expect(page.locator(".wire__line.hot").first()).toBeVisible();
    // What a change of the lines would do, it does with the next picture.
    await drawn(page);
    expect(await top()).toBe(0);
  });

  await test.step("an arrow is selected by a click, and each of its causes can be gone to", async () => {
    await openTab(page, "Sequence");
    await page.locator(".diagram__arrow:not(.future) .diagram__hit").last().dispatchEvent("click");
    await expect(await tab(page, "Event")).toHaveText(/On the wire/i, AS_SHOWN);
    const causes = (await tab(page, "Why")).getByTestId("why").locator("li");
    await expect(causes.last()).toHaveText(/checkout publishes orders\.new/);
    await expect(causes.nth(4)).toBeAttached();
    await causes.getByRole("button").last().click();
    await expect(causes.nth(4)).toHaveCount(0);
    await expect(inspector(page).locator("h2")).toBeVisible();
  });

  await test.step("the legend's switch adds the heartbeats; at the beginning, the wire is empty", async () => {
    const shown = (await openTab(page, "Legend")).getByRole("switch", { name: "Raft and heartbeats" });
    const heartbeats = page.getByRole("checkbox", { name: /^heartbeat/i });
    expect([await shown.isChecked(), await heartbeats.isChecked()]).toEqual([false, false]);
    await shown.check();
    await expect(heartbeats).toBeChecked();
    await toBeginning(page);
    await expect(await openTab(page, "Wire")).toHaveText(/Nothing has been sent yet/, AS_SHOWN);
  });
});
