// The inspector: its tabs, the focus, and the ways from one thing to another. That every kind of thing has an
// inspection is tested natively.

import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import {
  button,
  cells,
  enter,
  inspector,
  open,
  openTab,
  publishAndRest,
  select,
  tab,
  toBeginning,
  toEnd,
} from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

const selectStream = (page) => select(page, ".stream-row [data-stop]", "ORDERS");

/** Returns the JSON in the tab API. */
const answer = async (page) => JSON.parse(await (await tab(page, "API")).locator("pre").first().innerText());

/** Adds a consumer, and takes its first message without an ack. */
async function consume(page) {
  await enter(page, "consumer add ORDERS reports --pull --ack explicit --wait 1h --defaults");
  await enter(page, "consumer next ORDERS reports --no-ack");
  await openTab(page, "Controls");
}

test("the inspector of a stream keeps its tab, lists the Raft log and leads to a consumer", async ({
  page,
}) => {
  await open(page, "playground-replicas.html");
  await enter(page, "pub -J orders.new order --count 12");
  await consume(page);
  await selectStream(page);

  await test.step("the answer of the API is JSON, and the Raft log shows more on request", async () => {
    expect((await answer(page)).state.messages).toBe(14);
    const log = (await tab(page, "Raft")).getByTestId("raft-log");
    await expect(log).toHaveText(/15\s+1\s+publish orders\.new\s+applied\s+applied\s+applied/, AS_SHOWN);
    await expect(log.locator("tbody tr")).toHaveCount(12);
    await log.getByRole("button", { name: "Show more (3 older)" }).click();
    await expect(log.getByRole("row", { name: /^1 1 3 group members/ })).toBeVisible();
    await expect(log.locator("tbody tr")).toHaveCount(15);
  });

  await test.step("the selected tab and the focus stay while one steps", async () => {
    const raft = inspector(page).getByRole("tab", { name: "Raft" });
    await raft.focus();
    for (const key of ["PageUp", "PageDown"]) {
      await page.keyboard.press(key);
      await drawn(page);
      await expect(raft).toBeFocused();
    }
    await expect(raft).toHaveAttribute("aria-selected", "true");
  });

  await test.step("a consumer is opened from its stream, and a bar runs out below what awaits an ack", async () => {
    await toEnd(page);
    await expect(page.locator(".countdown.ack-wait")).toHaveCount(1);
    await expect(await tab(page, "Consumers")).toHaveText(/reports\s+pull\s+13\s+1\s+0/, AS_SHOWN);
    await button(inspector(page), "reports").click();
    await expect(inspector(page).locator("h2", { hasText: "reports" })).toBeVisible();
    await expect(inspector(page).locator(".stats")).toHaveText(
      /pending\s+13[\s\S]*ack pending\s+1/,
      AS_SHOWN,
    );
    await toBeginning(page);
    await expect(page.locator(".consumer"), "it was not there yet").toHaveCount(0);
  });
});

test("each tab of the inspector has the state of its thing", { tag: "@full" }, async ({ page }) => {
  await open(page, "playground-replicas.html");
  const expectTabs = async (patterns) => {
    for (const [name, pattern] of Object.entries(patterns)) {
      await expect(await tab(page, name), name).toHaveText(pattern, AS_SHOWN);
    }
  };
  await enter(page, "app add subscriber audit --set subject=orders.*");
  await openTab(page, "Controls");
  await publishAndRest(page);
  await consume(page);

  await test.step("a stream", async () => {
    await selectStream(page);
    await expect(page.getByTestId("status")).toContainText("3 messages (1 awaiting an ack, 2 waiting)");
    await expectTabs({
      Messages: /3\s+orders\.new\s+order 3[\s\S]*n1\s+follower[\s\S]*n2\s+leader[\s\S]*n3\s+follower/,
      Raft: /majority\s+2[\s\S]*n1\s+follower\s+1[\s\S]*n2\s+leader\s+1[\s\S]*n3\s+follower\s+1/,
      Config: /num_replicas\s+3/,
      State: /last sequence\s+3/,
    });
    expect(await answer(page)).toMatchObject({
      type: "io.nats.jetstream.api.v1.stream_info_response",
      config: { subjects: ["orders.>"] },
    });
  });

  await test.step("a consumer, and its pull and delivery on the wire", async () => {
    await select(page, ".consumer [data-stop]", "reports");
    await expectTabs({
      "Ack pending": /1\s+orders\.new\s+1\s+\d+/,
      State: /ack floor\s+delivery 0 · stream 0/,
    });
    expect(await answer(page)).toMatchObject({ num_ack_pending: 1, num_pending: 2 });
    const wire = await openTab(page, "Wire");
    await expect(wire).toHaveText(/PUB \$JS\.API\.CONSUMER\.MSG\.NEXT\.ORDERS\.reports/, AS_SHOWN);
    await expect(wire).toHaveText(/MSG orders\.new \d+ \$JS\.ACK\.ORDERS\.reports\.1\.1\.1\./, AS_SHOWN);
    await button(page, "Close the drawer").click();
  });

  await test.step("a server, an application and a link", async () => {
    await select(page, ".server [data-stop]", "n1");
    await expectTabs({
      State: /cluster\s+us-east/,
      Raft: /ORDERS/,
      Connections: /checkout/,
      Interest: /CONSUMER\.MSG\.NEXT\.ORDERS\.reports/,
    });
    await select(page, '.app:has-text("checkout") [data-stop]', "checkout");
    await expectTabs({ Operations: /publishes orders\.new/ });
    await select(page, '.app:has-text("audit") [data-stop]', "audit");
    await expectTabs({ Received: /orders\.new\s+order 3/ });
    await select(page, ".link [data-stop]", "n1");
    await expectTabs({ Link: /latency\s+200 ms/ });
  });

  await test.step("a message, with its subject, headers and data", async () => {
    await enter(page, "pub -J orders.paid hello -H Trace:abc");
    await openTab(page, "Controls");
    await cells(page).last().click();
    await expect(inspector(page)).toHaveText(/orders\.paid[\s\S]*Trace\s+abc[\s\S]*hello/, AS_SHOWN);
  });
});
