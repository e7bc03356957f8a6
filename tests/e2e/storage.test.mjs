// What the page finds in storage: left by an earlier version, damaged, or written by another tab.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startHost } from "./support/host.mjs";
import { assertClean, launch, newPage, started } from "./support/browser.mjs";
import { inspector, select } from "./support/page.mjs";

let host;
let browser;

before(async () => {
  host = await startHost({ pages: { "/blank.html": '<!doctype html><link rel="icon" href="data:,">' } });
  browser = await launch();
});

after(async () => {
  await browser?.close();
  await host?.stop();
});

/** Opens a new page whose local storage and session storage both have these entries. */
async function withStorage(entries) {
  const opened = await newPage(browser, host.origin, { reducedMotion: "reduce" });
  await opened.page.goto(`${host.origin}/blank.html`);
  await opened.page.evaluate((entries) => {
    for (const storage of [localStorage, sessionStorage]) Object.assign(storage, entries);
  }, entries);
  return opened;
}

async function visit(page, query = "") {
  await page.goto(host.url + query);
  await started(page);
}

/** Returns the language of the code, which the inspector shows. */
async function language(page) {
  await select(page, ".tape [data-stop]");
  return inspector(page).getByLabel("Language").inputValue();
}

const theme = (page) => page.locator("html").getAttribute("data-theme");

test("progress, theme and language of an earlier version are taken over", async () => {
  const { page, problems, close } = await withStorage({
    "windtunnel.done": "1,2:2/5",
    "windtunnel.theme": "dark",
    "windtunnel.language": "Go",
    "windtunnel.session": "link\n7\n0100\nc:0",
    "windtunnel.lesson?lesson=2-work-queue": "110- link",
  });
  await visit(page, "?lesson=2-work-queue");
  await page.locator(".step.here").waitFor();
  await visit(page, "?resume");
  assert.equal(await language(page), "Go");
  await visit(page);
  assert.equal(await theme(page), "dark");
  await page.getByRole("link", { name: /^Go on: 2\. / }).waitFor();
  await page.locator(".card.done", { hasText: "1. " }).waitFor();
  await page.locator(".card", { hasText: "step 2 of 5" }).waitFor();

  await page.getByRole("button", { name: "Clear my progress" }).click();
  await page.locator(".card.done").waitFor({ state: "detached" });
  await visit(page);
  await page.locator("#lessons .card").first().waitFor();
  assert.equal(await page.locator(".card.done").count(), 0, "the old progress does not come back");
  assertClean(problems);
  await close();
});

test("damaged entries count as absent, and a damaged session is reported", async () => {
  const { page, problems, close } = await withStorage({
    "windtunnel.progress": '{"lessons":',
    "windtunnel.theme": "purple",
    "windtunnel.language": "Cobol",
    "windtunnel.session": '{"link":"?","position":7,"panels":{}}',
  });
  await visit(page, "?resume");
  await page.getByText("Your last session cannot be restored.").waitFor();
  assert.equal(await language(page), "Python");
  assert.equal(await theme(page), null);
  assertClean(problems);
  await close();
});

test("the user's theme is stored, that of an address is not", async () => {
  const { page, problems, close } = await withStorage({});
  await visit(page, "?theme=light");
  assert.equal(await theme(page), "light");
  await visit(page);
  await page.getByRole("button", { name: /^Theme: auto/ }).click();
  await page.getByRole("button", { name: /^Theme: dark/ }).waitFor();
  await visit(page);
  assert.equal(await theme(page), "dark");
  assertClean(problems);
  await close();
});

test("progress in one tab does not overwrite that of another", async () => {
  const { page, problems, close } = await withStorage({});
  const tabs = [page, await page.context().newPage()];
  await visit(tabs[0], "?lesson=1-everything-is-a-stream");
  await visit(tabs[1], "?lesson=2-work-queue");
  for (const tab of tabs) {
    await tab.getByRole("button", { name: /^Step 2:/ }).click();
    await tab.locator('.step.here[aria-label^="Step 2:"]').waitFor();
  }
  await visit(page);
  await page.locator(".card", { hasText: "step 2 of" }).nth(1).waitFor();
  assertClean(problems);
  await close();
});
