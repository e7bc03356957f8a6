// Applications: one is added by keyboard, a setting of it is changed, and it is killed and removed.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { button, inspector, open, openMenu, pause, type } from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

test("an app is added, set up, killed and removed in the inspector", async ({ page }) => {
  await open(page, "playground-replicas.html");
  const worker = page.getByRole("button", { name: /^app worker-1/ });
  const settings = page.getByTestId("settings");
  const crash = settings.getByLabel("Crash before ack", { exact: true });
  const exact = page.locator("#setting-crash-value");

  await test.step("a new app is selected; its slider has usual values, and its field takes any", async () => {
    await button(await openMenu(page, "Add"), /^Worker/).press("Enter");
    await expect(inspector(page).getByRole("heading", { name: "worker-1" })).toBeVisible();
    await expect(worker).toBeVisible();
    // With an order left, the setting below would crash the worker at some moment of the later steps.
    await expect(page.locator(".stage__svg")).toContainText("2 done");
    await pause(page);
    await expect(crash).toHaveAttribute("aria-valuetext", "0%");
    await crash.press("End");
    await expect(crash).toHaveAttribute("aria-valuetext", "100%");
    await exact.fill("12%");
    await exact.press("Enter");
    await expect(crash).toHaveAttribute("aria-valuetext", "12%");
  });

  await test.step("a refused value is explained below its field, which keeps the old one", async () => {
    await exact.fill("often");
    await exact.press("Enter");
    await expect(settings.getByRole("alert").getByText("10%")).toBeVisible();
    await expect(exact).toHaveValue("12%");
    await drawn(page);
    // In one frame, because the world plays on, and a diagnosis above both can come or go.
    const gap = await settings.getByRole("alert").evaluate((error) => {
      const field = document.getElementById("setting-crash-value");
      return error.getBoundingClientRect().top - field.getBoundingClientRect().bottom;
    });
    expect(gap).toBeGreaterThanOrEqual(-1);
    expect(gap).toBeLessThan(30);
  });

  await test.step("it is killed, restarted and switched off", async () => {
    await button(page, "Kill worker-1").click();
    await button(page, "Restart worker-1").click();
    await expect(button(page, "Kill worker-1")).toBeVisible();
    await button(page, "Switch off worker-1").click();
    await expect(button(page, "Switch on worker-1")).toBeVisible();
    await pause(page);
    expect(await accessibilityFindings(page)).toEqual([]);
  });

  await test.step("it is removed, and Undo brings it back; the console cannot be removed", async () => {
    await button(page, "Remove worker-1").press("Enter");
    await expect(worker).toHaveCount(0);
    await expect(inspector(page)).toHaveCount(0);
    await button(page, "Undo").click();
    await expect(worker).toBeVisible();
    await expect(button(page, "Remove worker-1")).toBeVisible();
    await type(page, "nats stream ls");
    await pause(page);
    await button(page, /^app cli/).click();
    await expect(button(page, "Kill cli")).toBeVisible();
    await expect(button(page, "Remove cli")).toHaveCount(0);
  });
});
