// A lesson in which the learner repairs a program.

import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { button, open } from "./support/page.mjs";
import { code, control } from "./support/program.mjs";

test("the lesson's code fails its test, and the solution passes it", async ({ page }) => {
  await open(page, "lesson-repair-a-counter.html");
  const says = (text) => expect(page.getByTestId("test-result").getByText(text)).toBeVisible();
  await page.getByRole("button", { name: /^Step 3:/ }).click();
  await expect.poll(() => code(page)).toMatch(/kv\.put/);
  await control(page, "Run").click();
  await says("Not yet.");
  await expect(page.getByTestId("test-result")).toHaveText(/the counter says\s+1\d/, AS_SHOWN);
  await button(page, "Show a solution").click();
  await expect.poll(() => code(page)).toMatch(/kv\.update/);
  await control(page, "Run").click();
  await says("Passed.");
  await page.locator('.way__next[aria-disabled="false"]').click();
  await expect(page.locator(".ending")).toBeVisible();
});
