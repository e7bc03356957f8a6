// A still has the same controls as the live page that takes its place. Most of their markup is written once,
// in crates/shapes/src/html. This compares the twins that are left: fields, sliders and a playground's frame.

import { expect, test } from "./support/fixtures.mjs";
import { started } from "./support/wait.mjs";

/** Between them, they have every kind of control, a chart and a status table. */
const PLAYGROUNDS = ["key-value", "objects", "mirror", "whole-picture"];
const FIGURES = ["key-value-watch", "streams-window", "streams-replay", "streams-retry"];

/**
 * Returns what `read` finds in a page's still, and in the live page.
 * @param {(root: import("@playwright/test").Locator) => Promise<unknown>} read
 */
async function stillAndLive(page, address, read) {
  let sendEngine;
  const isSent = new Promise((resolve) => {
    sendEngine = resolve;
  });
  await page.route("**/*.wasm", (route) => isSent.then(() => route.continue()), { times: 1 });
  await page.goto(address, { waitUntil: "domcontentloaded" });
  const still = await read(page.locator("#still"));
  sendEngine();
  await started(page);
  return { still, live: await read(page.locator("body")) };
}

async function readPlayground(root) {
  // Only the live page can explain a term of the glossary, so only there is it a button.
  await root.locator(".playground__main").evaluate((main) => {
    for (const term of main.querySelectorAll(".term")) term.replaceWith(term.textContent);
  });
  // Browsers open a file picker only at once after a click, so the still has a disabled button instead.
  const pickers = await root.locator(".control--file").allInnerTexts();
  await root.locator(".control--file").evaluateAll((all) => {
    for (const picker of all) picker.hidden = true;
  });
  const words = async (selector) => (await root.locator(selector).innerText()).split(/\s+/).join(" ");
  return {
    pickers,
    column: await root.locator(".playground__main").ariaSnapshot(),
    tabs: await root.locator(".places").ariaSnapshot(),
    // These parts of the still are inert, so only their words count.
    header: await words(".header"),
    way: await words(".playground__way"),
    drawer: await words(".drawer .drawer__tabs"),
  };
}

for (const name of PLAYGROUNDS) {
  test(`the still of the playground ${name} reads like the live page`, async ({ page }) => {
    const { still, live } = await stillAndLive(page, `playground-${name}.html`, readPlayground);
    expect(still.column).toContain('group "Controls"');
    expect(still).toEqual(live);
  });
}

for (const name of FIGURES) {
  test(`the still of the figure ${name} reads like the live figure`, async ({ page }) => {
    const read = async (root) => ({
      caption: await root.locator(".figure__caption").ariaSnapshot(),
      controls: await root.locator(".controls").ariaSnapshot(),
    });
    const { still, live } = await stillAndLive(page, `figure-${name}.html?figure=1&loading=eager`, read);
    expect(still.controls).toContain('group "Controls"');
    expect(still).toEqual(live);
  });
}
