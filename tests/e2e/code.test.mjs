// Calls as code: in the inspector and in lessons, in the language that was chosen last, as programs to copy.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { accessibilityFindings, started } from "./support/browser.mjs";
import { output, rest, select, stageFor, type } from "./support/page.mjs";

const journey = stageFor({ before, after });

const STILL = { reducedMotion: "reduce" };
const STREAM = '.tape [aria-label^="stream ORDERS,"]';

const calls = (page) => page.getByTestId("calls");
const language = (page) => page.getByLabel("Language").first();

journey("the inspector shows the calls for what is selected, in any language", async (page) => {
  // A server has no calls of its own, but there is always an example.
  await select(page, ".server [data-stop]", "n1");
  await calls(page).locator("pre", { hasText: "await " }).waitFor();
  await select(page, STREAM, "ORDERS");
  await calls(page).locator("pre", { hasText: "await js.add_stream(" }).waitFor();
  for (const [name, call] of [
    ["Go", "js.CreateStream(ctx, jetstream.StreamConfig{"],
    ["JavaScript", "await jsm.streams.add("],
    ["nats CLI", "nats stream add ORDERS"],
    ["Rust", "js.create_stream("],
  ]) {
    await language(page).selectOption(name);
    await calls(page).locator("pre", { hasText: call }).waitFor();
  }
  assert.deepEqual(await accessibilityFindings(page), []);

  await page.evaluate(() => {
    const writeText = async (text) => (window.copied = text);
    Object.defineProperty(navigator, "clipboard", { value: { writeText } });
  });
  await calls(page).getByRole("button", { name: "Copy the program" }).click();
  await calls(page).getByText("Copied").waitFor();
  const copied = await page.evaluate(() => window.copied);
  assert.match(copied, /^\/\/ cargo add async-nats[^]*async fn main\(\)[^]*"ORDERS"/);

  // The choice is remembered, and applies to lessons.
  await page.reload();
  await started(page);
  assert.equal(await language(page).inputValue(), "Rust");
  await page.goto(page.url().replace(/[?#].*$/, "?lesson=2-work-queue"));
  await started(page);
  await page.locator(".ask.open .choice").first().click();
  await page.getByTestId("code").locator("pre", { hasText: "stream.create_consumer(" }).waitFor();
}, STILL);

journey("an action appears as code, with the forms that fail", async (page) => {
  await select(page, ".server [data-stop]", "n1");
  await type(page, "kv add config");
  await rest(page);
  await calls(page).locator("pre", { hasText: "create_key_value(" }).waitFor();
  await calls(page).getByText("A common mistake with this call").click();
  await calls(page).getByText("With nats-py 2.16, don't write").waitFor();

  await type(page, 'await kv.put("db.host", b"db-1")');
  await output(page).getByText("nats kv put config db.host db-1").waitFor();
}, STILL);
