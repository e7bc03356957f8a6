// Calls as code: in the inspector and in lessons, in the language that was chosen last, as programs to copy.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { open, rest, select, type, visit } from "./support/page.mjs";
import { code, editor } from "./support/program.mjs";

const STREAM = '.stream-row [aria-label^="stream ORDERS,"]';

const calls = (page) => page.getByTestId("calls");
const language = (page) => calls(page).getByLabel("Language");

test("what is typed or selected is shown as code", async ({ page }) => {
  await open(page, "playground-replicas.html");

  await test.step("an action appears as code, with the forms that fail", async () => {
    // A server has no calls of its own, but there is always an example.
    await select(page, ".server [data-stop]", "n1");
    await expect(calls(page).locator("pre", { hasText: "await " })).toBeVisible();
    await type(page, "kv add config");
    await rest(page);
    await expect(calls(page).locator("pre", { hasText: "create_key_value(" })).toBeVisible();
    await calls(page).getByText("A common mistake with this call").click();
    await expect(calls(page).getByText("With nats-py 2.17, don't write")).toBeVisible();
  });

  await test.step("Python typed at the console can be opened in Program, with the keyboard", async () => {
    const lines = ['kv = await js.key_value("config")', 'await kv.put("db.host", b"db-1")'];
    for (const line of lines) {
      await type(page, line);
      const entry = page.locator(".console__entry", { hasText: line });
      await entry.getByRole("button", { name: "Open in Program" }).press("Enter");
      await expect(editor(page)).toBeFocused();
    }
    await expect.poll(() => code(page)).toBe(lines.join("\n"));
  });

  await test.step("the inspector shows the calls for what is selected, in any language", async () => {
    await select(page, STREAM, "ORDERS");
    await expect(calls(page).locator("pre", { hasText: "await js.add_stream(" })).toBeVisible();
    for (const [name, call] of [
      ["Go", "js.CreateStream(ctx, jetstream.StreamConfig{"],
      ["JavaScript", "await jsm.streams.add("],
      ["nats CLI", "nats stream add ORDERS"],
      ["Rust", "js.create_stream("],
    ]) {
      await language(page).selectOption(name);
      await expect(calls(page).locator("pre", { hasText: call })).toBeVisible();
    }
    expect(await accessibilityFindings(page)).toEqual([]);

    await page.evaluate(() => {
      const writeText = async (text) => (window.copied = text);
      Object.defineProperty(navigator, "clipboard", { value: { writeText } });
    });
    await calls(page).getByRole("button", { name: "Copy the program" }).click();
    await expect(calls(page).getByText("Copied")).toBeVisible();
    const copied = await page.evaluate(() => window.copied);
    expect(copied).toMatch(/^\/\/ cargo add async-nats[\s\S]*async fn main\(\)[\s\S]*"ORDERS"/);

    // The choice is remembered, and applies to lessons.
    await visit(page, "lesson-a-worker-dies.html");
    await page.getByRole("button", { name: "Do it for me" }).click();
    await expect(
      page.getByTestId("code").locator("pre", { hasText: "stream.create_consumer(" }),
    ).toBeVisible();
  });
});
