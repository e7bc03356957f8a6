// Someone who has built a design in the console sees what works, tests the design, and watches a row.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, fullUnless, test } from "./support/fixtures.mjs";
import { button, enter, open, openMenu, openTab, output, pause } from "./support/page.mjs";
import { started } from "./support/wait.mjs";

const DESIGN = [
  "nats stream add ORDERS --subjects 'orders.>' --replicas 3 --defaults",
  `cli-eu-west> nats stream add COPY --mirror '{"name":"ORDERS","domain":"us-east"}' --defaults`,
];
const CUT = "The link eu-west – us-east is cut";

for (const viewport of [
  { width: 1366, height: 768 },
  { width: 390, height: 844 },
]) {
  const isWide = viewport.width > 900;
  test(`a design is tested and watched at ${viewport.width} pixels`, fullUnless(isWide), async ({ page }) => {
    await page.setViewportSize(viewport);
    await open(page, "playground-empty-regions.html");
    for (const line of DESIGN) await enter(page, line);
    const dialog = page.getByRole("dialog", { name: "Test this design" });
    const row = (name) => dialog.getByRole("row").filter({ has: page.getByRole("rowheader", { name }) });
    const answers = (label) => page.locator(".design-row tr", { hasText: label }).locator("td");

    await test.step("what works now has dashes, and the reason of a failure", async () => {
      await button(page, "What works now").click();
      await expect(answers("Write COPY")).toHaveText(["–", "–"]);
      await enter(page, "fault cut eu-west us-east");
      await expect(answers("Write ORDERS")).toHaveText(["✓", "✕"]);
      await expect(page.locator(".design-row")).toContainText("The link between eu-west and us-east is down");
      expect(await accessibilityFindings(page)).toEqual([]);
    });

    await test.step("the test says what stopped, and what was lost", async () => {
      await button(page, "Test this design").press("Enter");
      await expect(dialog.getByRole("status")).toContainText("are done");
      await expect(row("No fault")).not.toContainText("recovered");
      await expect(row("us-east loses power")).toContainText("Lost but copied");
      await row(CUT).locator("summary", { hasText: "Copying to COPY" }).press("Enter");
      await expect(row(CUT).getByRole("listitem").last()).toContainText("is down");
      expect(await dialog.evaluate((it) => it.scrollWidth <= it.clientWidth)).toBe(true);
      expect(await accessibilityFindings(page)).toEqual([]);
    });

    await test.step("a row is watched, and the user's own run stays", async () => {
      await button(dialog, `Watch: ${CUT}`).press("Enter");
      await expect(button(page, "All rows")).toBeFocused();
      await expect(page.locator(".run-switch")).toContainText(CUT);
      await pause(page);
      expect(await accessibilityFindings(page)).toEqual([]);
      await button(page, "All rows").click();
      await expect(dialog.getByRole("status")).toContainText("are done");
      await page.keyboard.press("Escape");
      await button(page, "Back to your design").click();
      await openTab(page, "Console");
      await expect(output(page)).toContainText("fault cut eu-west us-east");
    });

    await test.step("a reload while a row is watched restores the user's run", async () => {
      await button(await openMenu(page, "Faults"), "Test this design").click();
      await button(dialog, "Watch: us-east goes down").click();
      await expect(button(page, "All rows")).toBeVisible();
      await page.reload();
      await started(page);
      await enter(page, "topology");
      await expect(output(page)).toContainText("cli-eu-west");
      await expect(output(page)).toContainText("fault cut eu-west us-east");
      await expect(output(page)).not.toContainText("test-us-east");
    });
  });
}
