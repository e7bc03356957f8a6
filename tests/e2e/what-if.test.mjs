// What if…: from a demonstration to two runs side by side, the switch, the link, and other seeds.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { accessibilityFindings, assertClean, launch, newPage, started } from "./support/browser.mjs";
import { startHost } from "./support/host.mjs";

let host;
let browser;

before(async () => {
  host = await startHost();
  browser = await launch();
});

after(async () => {
  await browser?.close();
  await host?.stop();
});

const button = (page, name) => page.getByRole("button", { name, exact: true });
const shown = (page, name) => page.getByRole("button", { name, pressed: true }).waitFor();

async function openMenu(demo) {
  const opened = await newPage(browser, host.origin, { reducedMotion: "reduce" });
  await opened.page.goto(`${host.url}?lesson=demos/${demo}`);
  await started(opened.page);
  await opened.page.locator(".workspace:not(.loading)").waitFor();
  await opened.page.getByText("What if…", { exact: true }).click();
  return opened;
}

test("two clicks compare a demonstration with R1; a key switches, and a reload keeps the pair", async () => {
  const { page, problems, close } = await openMenu("leader-dies-before-the-ack");
  await button(page, "R1").waitFor();
  assert.deepEqual(await accessibilityFindings(page), [], "the menu");
  await button(page, "R1").click();
  await shown(page, "with R1");
  assert.match(await page.getByTestId("difference").innerText(), /only on unreachable servers/);
  await page.getByTestId("caption").getByText("only on unreachable servers").waitFor();
  await button(page, "Longest outage, with R1: still down").waitFor();
  assert.deepEqual(await accessibilityFindings(page), [], "the pair");
  await page.keyboard.press("w");
  await shown(page, "original");
  await page.reload();
  await started(page);
  await shown(page, "original");
  await button(page, "End comparison").click();
  await page.getByText("is about to publish an order").first().waitFor();
  assertClean(problems);
  await close();
});

test("a wrong value says what would be right, and seeds can be stopped and opened", async () => {
  const { page, problems, close } = await openMenu("power-cut");
  const field = page.getByRole("textbox", { name: "Latency: another value" });
  await field.fill("soon");
  await field.press("Enter");
  await page.getByRole("alert").filter({ hasText: "such as 250 ms" }).waitFor();
  // In one go, because the last run may end between a look and a click.
  const stopped = page.waitForFunction(() => {
    if (!/An acknowledged message was lost in \d+ of \d+ runs/.test(document.body.innerText)) return false;
    document.querySelector(".what-if-summary__work button").click();
    return true;
  });
  await Promise.all([stopped, button(page, "Try 100 seeds").click()]);
  await button(page, "Stop").waitFor({ state: "detached" });
  await button(page, "Show one").first().click();
  await shown(page, "with seed 43");
  assertClean(problems);
  await close();
});
