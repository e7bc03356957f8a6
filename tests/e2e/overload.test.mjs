// Big numbers and large messages: the page goes on answering, and a reload brings the work back.

import { expect, test } from "./support/fixtures.mjs";
import { enter, open, openTab, output, rest, status, type } from "./support/page.mjs";
import { control, runCode, state } from "./support/program.mjs";
import { started } from "./support/wait.mjs";

async function expectSameAfterReload(page) {
  const before = await status(page);
  await page.reload();
  await started(page);
  expect(await status(page)).toEqual(before);
}

/**
 * Runs in the page, in each frame. Presses Ctrl+C as soon as a burst shows this progress and a stored
 * message. A burst takes many frames on any machine, but a key that the test sends could come after the last.
 */
function interruptBurst(progress) {
  const shows = (busy) => busy.checkVisibility() && busy.textContent.includes(progress);
  if (![...document.querySelectorAll(".busy")].some(shows)) return false;
  // The stream's count, because during a burst its visible cells are those that are not committed yet.
  // The lesson begins with one message.
  if (document.querySelector('[aria-label^="stream ORDERS, 1 message,"]')) return false;
  const key = new KeyboardEvent("keydown", { key: "c", ctrlKey: true, bubbles: true });
  document.querySelector("#console-input").dispatchEvent(key);
  return true;
}

/** Returns the number of messages in the stream ORDERS, as the console reports it. */
async function storedOrders(page) {
  const messages = /(?<!Maximum )Messages: +([\d,]+)/;
  await enter(page, "nats stream info ORDERS");
  await expect(output(page)).toContainText(messages);
  return Number((await output(page).innerText()).match(messages)[1].replaceAll(",", ""));
}

test("a reload brings back a burst and a large message", async ({ page }) => {
  // On a playground's slow links, playback rests after a few hundred messages, too soon to show any progress.
  await open(page, "talk-a-rolling-upgrade.html");

  await test.step("a burst shows its progress, and Ctrl+C ends it", async () => {
    await Promise.all([
      page.waitForFunction(interruptBurst, "publishes 10,000 messages"),
      type(page, "nats pub -J orders.new hi --count 10000"),
    ]);
    await rest(page);
    const stored = await storedOrders(page);
    expect(stored).toBeGreaterThan(1);
    expect(stored).toBeLessThan(10_000);
  });

  await test.step("a message of 1 MB is saved with the burst before it", async () => {
    await enter(page, "nats object add files --replicas 3");
    await enter(page, "nats object put files photo.png --size 1MB --chunk-size 1MB");
    await expect(output(page)).toContainText("Chunks: 1");
    await expectSameAfterReload(page);
  });
});

test("a program that floods can be stopped", { tag: "@full" }, async ({ page }) => {
  // On a playground's slow links, most of the flood would still be on its way.
  await open(page, "lesson-a-consumer-vanishes.html");
  await openTab(page, "Program");
  await runCode(page, 'for i in range(100000):\n    await nc.publish("orders.new", b"x")');
  await expect(page.locator(".busy")).toContainText("publishes many messages");
  await control(page, "Stop").click();
  await rest(page);
  await expect(state(page)).toContainText(/stopped|ended|interrupted/i);
});

test("each of two tabs keeps its own work, and the one that acted last is resumed", { tag: "@full" }, async ({
  page,
}) => {
  const other = await page.context().newPage();
  for (const [tab, bucket] of [
    [page, "first"],
    [other, "second"],
  ]) {
    await open(tab, "playground-replicas.html");
    await enter(tab, `nats kv add ${bucket}`);
    await expectSameAfterReload(tab);
  }
  const last = await status(other);
  await expectSameAfterReload(page);
  await open(page, "?resume");
  expect(await status(page)).toEqual(last);
});
