// Following one message. Its journey is tested without a browser, in crates/player.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { button, caption, enter, inspector, ONCE, open, rest, toEnd } from "./support/page.mjs";

test("a message is followed on the stage and in the inspector", { tag: "@main" }, async ({ page }) => {
  await open(page, "playground-replicas.html");

  await test.step("a message that is published by hand lights up, and is followed by keyboard", async () => {
    await enter(page, "nats stream add COPY --mirror ORDERS --defaults");
    await enter(page, `nats stream add BIG --source '{"name":"ORDERS","filter_subject":"*.big"}' --defaults`);
    await enter(page, "nats pub -J orders.new tea");
    await expect(page.locator(`.cell.lit${ONCE}`)).toHaveCount(2);

    await button(page, "Follow").press("Enter");
    await expect(caption(page)).toHaveText("cli publishes it on orders.new.");
    await expect(page.locator(`.cell.lit${ONCE}`)).toHaveCount(0);
    await expect(button(page, "Stop following")).toBeFocused();
    await page.keyboard.press("ArrowRight");
    await expect(page.getByTestId("outlook")).toContainText("moment 2 of 4");

    await button(page, "Stop following").press("Enter");
    await expect(page.locator(`.cell.lit${ONCE}`)).toHaveCount(2);
  });

  await test.step("the inspector lists where a message has been, and why it is not elsewhere", async () => {
    await page.locator(`.cell.lit${ONCE}`).last().click();
    const journey = inspector(page).getByRole("region", { name: "Journey" });
    await expect(page.getByTestId("status")).toContainText(
      /Sourced by BIG.*Filtered out: its subject orders\.new does not match \*\.big/,
    );

    await button(journey, "Follow").click();
    await rest(page);
    await expect(journey.locator("[aria-current]")).toContainText("cli publishes it");
    expect(await accessibilityFindings(page)).toEqual([]);
    await toEnd(page);
    await expect(journey.getByRole("listitem").last()).toHaveAttribute("aria-current", "step");
  });
});
