// From the start page to a design of one's own, its zip, the editor, and back into the console.

import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { authored } from "./support/course.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { button, enter, open, openTab, output, visit } from "./support/page.mjs";
import { started } from "./support/wait.mjs";

const LIST_ZIP = `
import json, sys, zipfile
archive = zipfile.ZipFile(sys.argv[1])
print(json.dumps({name: archive.read(name).decode() for name in archive.namelist()}))`;

/** Writes files, given their texts by their paths, and drags their folder to the console. */
async function dropFolder(page, files) {
  for (const [path, text] of Object.entries(files)) {
    const file = test.info().outputPath(path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  await openTab(page, "Console");
  const { x, y, width, height } = await page.locator(".console").boundingBox();
  const data = { items: [], files: [test.info().outputPath("nats-design")], dragOperationsMask: 1 };
  const session = await page.context().newCDPSession(page);
  for (const type of ["dragEnter", "dragOver", "drop"]) {
    await session.send("Input.dispatchDragEvent", { type, x: x + width / 2, y: y + height / 2, data });
  }
  await expect(output(page).getByText("is now available")).toHaveCount(Object.keys(files).length);
}

test("a design is exported, opens in the editor, and comes back by its script", async ({ page, context }) => {
  await visit(page, "./");
  await page.getByRole("link", { name: "Build your own" }).click();
  await page.getByRole("link", { name: /^With leaf links/ }).click();
  await started(page);
  await enter(page, "nats stream add ORDERS --subjects 'orders.>' --defaults");
  await enter(
    page,
    `cli-eu-west> nats stream add COPY --mirror '{"name":"ORDERS","domain":"us-east"}' --defaults`,
  );

  await button(page, "Export").click();
  const dialog = page.getByRole("dialog", { name: "Export" });
  await dialog.getByRole("combobox").selectOption("jetstream/eu-west-COPY.json");
  const shown = await dialog.getByRole("textbox").inputValue();
  expect(JSON.parse(shown).mirror.external.api).toBe("$JS.us-east.API");
  expect(await accessibilityFindings(page)).toEqual([]);
  const [zip] = await Promise.all([
    page.waitForEvent("download"),
    button(dialog, "Download the zip").click(),
  ]);
  const files = JSON.parse(execFileSync(process.env.PYTHON ?? "python3", ["-c", LIST_ZIP, await zip.path()]));
  expect(files["nats-design/jetstream/eu-west-COPY.json"]).toBe(shown);
  expect(Object.keys(files).filter((path) => path.endsWith(".conf"))).toHaveLength(6);

  await test.step("the editor plays it as a playground", async () => {
    const link = dialog.getByRole("link", { name: "Open the design in the editor" });
    const [editor] = await Promise.all([context.waitForEvent("page"), link.click()]);
    await expect(editor.getByRole("heading", { name: "Write a playground" })).toBeVisible();
    const text = editor.getByRole("textbox", { name: /in Markdown/ });
    await expect.poll(() => authored(text)).toBe(files["nats-design/playground.md"]);
    await editor.close();
  });

  await test.step("the script adds the missing region", async () => {
    await open(page, "playground-empty.html");
    await dropFolder(page, files);
    await enter(page, "sh setup.sh");
    await expect(output(page)).toContainText("Stream COPY was created");
    await enter(page, "cli-eu-west> nats stream ls --names");
    await expect(output(page).locator(".console__entry").last()).toContainText("COPY");
  });
});
