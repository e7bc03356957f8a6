// Applications: one is added by keyboard, a knob of it is turned, it is killed and comes back; scenes.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { accessibilityFindings, started } from "./support/browser.mjs";
import { hopForward, inspector, openMenu, pause, stageFor, undo } from "./support/page.mjs";

const journey = stageFor({ before, after });
const still = { reducedMotion: "reduce" };
const queue = { ...still, query: "?scene=work-queue" };

const knob = (page, name) => page.getByTestId("knobs").getByLabel(name, { exact: true });

journey("an app is added, its knob is turned, it is killed and comes back", async (page) => {
  await (await openMenu(page, "Add")).getByRole("button", { name: /^Worker/ }).focus();
  await page.keyboard.press("Enter");
  await inspector(page).getByRole("heading", { name: "worker-1" }).waitFor();
  await page.getByRole("button", { name: /^app worker-1/ }).waitFor();

  // A slider goes through usual values; a field takes any.
  const crash = knob(page, "Crash before ack");
  assert.equal(await crash.getAttribute("aria-valuetext"), "0%");
  await crash.focus();
  await page.keyboard.press("End");
  await page.waitForFunction(() => document.getElementById("knob-crash")?.ariaValueText === "100%");
  const exact = page.locator("#knob-crash-value");
  await exact.fill("12%");
  await exact.press("Enter");
  await page.waitForFunction(() => document.getElementById("knob-crash")?.ariaValueText === "12%");
  assert.equal(await exact.inputValue(), "12%");

  // What makes no sense is refused with a sentence, and the field says again what holds.
  await exact.fill("often");
  await exact.press("Enter");
  await page.getByTestId("knobs").getByRole("alert").getByText("10%").waitFor();
  assert.equal(await exact.inputValue(), "12%");

  await page.getByRole("button", { name: "Kill worker-1" }).click();
  await page.getByRole("button", { name: "Restart worker-1" }).click();
  await page.getByRole("button", { name: "Kill worker-1" }).waitFor();
  await page.getByRole("button", { name: "Switch off worker-1" }).click();
  await page.getByRole("button", { name: "Switch on worker-1" }).waitFor();
  await pause(page);
  assert.deepEqual(await accessibilityFindings(page), []);
}, still);

journey("an app is removed, and stepping back brings it back", async (page) => {
  const worker = page.getByRole("button", { name: /^app worker-3/ });
  await worker.focus();
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Remove worker-3" }).focus();
  await page.keyboard.press("Enter");
  await worker.waitFor({ state: "detached" });
  await inspector(page).waitFor({ state: "detached" });
  assert.equal(await page.getByRole("button", { name: /^app worker-[12]/ }).count(), 2);
  await undo(page);
  await worker.waitFor();
  await page.getByRole("button", { name: "Remove worker-3" }).waitFor();
  // The console is where lines are typed: it stays.
  await page.getByRole("button", { name: /^app cli/ }).click();
  await page.getByRole("button", { name: "Kill cli" }).waitFor();
  assert.equal(await page.getByRole("button", { name: "Remove cli" }).count(), 0);
}, queue);

journey("a worker at work is seen, and what it held when it was killed", async (page) => {
  const worker = page.getByRole("button", { name: /^app worker-1/ });
  // Hop by hop, until it has something in hand.
  for (let hop = 0; hop < 80; hop += 1) {
    if (/working on 1/.test((await worker.getAttribute("aria-label")) ?? "")) break;
    await hopForward(page);
  }
  assert.match(await worker.getAttribute("aria-label"), /working on 1/);
  assert.equal(await page.locator(".work__done").count(), 1);
  await worker.click();
  await page.getByRole("button", { name: "Kill worker-1" }).click();
  await page.waitForFunction(() =>
    [...document.querySelectorAll("[aria-label^='app worker-1']")].some((part) =>
      part.getAttribute("aria-label").includes("crashed while working on 1"),
    ),
  );
}, queue);

journey("another scene is one choice away", async (page) => {
  await page.getByTestId("scenes").selectOption("three-retentions");
  await page.waitForURL(/scene-three-retentions\.html$/);
  await started(page);
  for (const stream of ["LIMITS", "INTEREST", "WORK"]) {
    await page.getByRole("button", { name: new RegExp(`^stream ${stream},`) }).waitFor();
  }
}, still);
