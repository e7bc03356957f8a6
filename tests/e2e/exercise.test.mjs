// A lesson in which the learner repairs a program.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { button, stageFor } from "./support/page.mjs";
import { code, control } from "./support/program.mjs";
import { eventually } from "./support/wait.mjs";

const journey = stageFor({ before, after });

journey("the lesson's code fails its test, and the solution passes it", async (page) => {
  // Each run starts Python.
  const says = (text) => page.getByTestId("test-result").getByText(text).waitFor({ timeout: 180_000 });
  await page.getByRole("button", { name: /^Step 3:/ }).click();
  await eventually(async () => assert.match(await code(page), /kv\.put/));
  await control(page, "Run").click();
  await says("Not yet.");
  assert.match(await page.getByTestId("test-result").innerText(), /the counter says\s+1\d/);
  await button(page, "Show a solution").click();
  await eventually(async () => assert.match(await code(page), /kv\.update/));
  await control(page, "Run").click();
  await says("Passed.");
  await page.locator('.way__next[aria-disabled="false"]').click();
  await page.locator(".ending").waitFor();
}, { query: "?lesson=24-repair-a-counter", reducedMotion: "reduce" });
