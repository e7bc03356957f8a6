// From the start page to a design of one's own, its page and its zip, the editor, and back.

import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { authored } from "./support/course.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { button, enter, open, openTab, output, restart, visit } from "./support/page.mjs";
import { code, paste } from "./support/program.mjs";
import { started } from "./support/wait.mjs";

const LIST_ZIP = `
import json, sys, zipfile
archive = zipfile.ZipFile(sys.argv[1])
print(json.dumps({name: archive.read(name).decode() for name in archive.namelist()}))`;

const PROGRAM = 'print("not yet")';

/** Writes files, given their texts by their paths. */
function write(files) {
  for (const [path, text] of Object.entries(files)) {
    const file = test.info().outputPath(path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}

/** Drags a file or folder from the test's output to an element. */
async function drop(page, selector, path) {
  const { x, y, width, height } = await page.locator(selector).first().boundingBox();
  const data = { items: [], files: [test.info().outputPath(path)], dragOperationsMask: 1 };
  const session = await page.context().newCDPSession(page);
  for (const type of ["dragEnter", "dragOver", "drop"]) {
    await session.send("Input.dispatchDragEvent", { type, x: x + width / 2, y: y + height / 2, data });
  }
}

/** Presses a button of the dialog with the keyboard, and returns the path of what it downloads. */
async function download(page, label) {
  const [file] = await Promise.all([page.waitForEvent("download"), button(page, label).press("Enter")]);
  const path = test.info().outputPath(file.suggestedFilename());
  await file.saveAs(path);
  return path;
}

/** Downloads the zip, and returns its texts by their paths. */
async function zippedFiles(page) {
  const zip = await download(page, "Download the zip");
  return JSON.parse(execFileSync(process.env.PYTHON ?? "python3", ["-c", LIST_ZIP, zip]));
}

async function openExport(page) {
  await openTab(page, "Console");
  await button(page, "Export").click();
}

test("a design is handed in, opens in the editor, and comes back by a drop", { tag: "@full" }, async ({
  page,
  context,
}) => {
  await visit(page, "./");
  await page.getByRole("link", { name: "Build your own" }).click();
  await started(page);
  for (const line of [
    "region add eu-west --servers 1 --latency 70ms --force",
    "nats stream add ORDERS --subjects 'orders.>' --defaults",
    `cli-eu-west> nats stream add COPY --mirror '{"name":"ORDERS","domain":"us-east"}' --defaults`,
    "app add publisher till --set subject=orders.new --set every=1h",
  ]) {
    await enter(page, line);
  }
  await openTab(page, "Program");
  await paste(page, PROGRAM);

  await openExport(page);
  const dialog = page.getByRole("dialog", { name: "Export" });
  await dialog.getByRole("textbox", { name: "Title" }).fill("Orders <b>");
  await dialog.getByText("Show the files").press("Enter");
  await dialog.getByRole("combobox").selectOption("jetstream/eu-west-COPY.json");
  const shown = await dialog.getByRole("textbox", { name: "The file's text" }).inputValue();
  expect(JSON.parse(shown).mirror.external.api).toBe("$JS.us-east.API");
  expect(await accessibilityFindings(page)).toEqual([]);
  const files = await zippedFiles(page);
  expect(files["nats-design/jetstream/eu-west-COPY.json"]).toBe(shown);
  expect(files["nats-design/programs/draft.py"]).toBe(PROGRAM);

  await test.step("the page and the map can be downloaded alone", async () => {
    const html = readFileSync(await download(page, "Download the page"), "utf8");
    expect(html).toBe(files["nats-design/design.html"]);
    expect(html).toContain("<h1>Orders &lt;b&gt;</h1>");
    expect(html).toContain(readFileSync(await download(page, "Download the map (SVG)"), "utf8"));
  });

  await test.step("the editor plays it as a playground", async () => {
    const link = dialog.getByRole("link", { name: "open the design in the editor" });
    const [editor] = await Promise.all([context.waitForEvent("page"), link.click()]);
    await expect(editor.getByRole("heading", { name: "Write a playground" })).toBeVisible();
    const text = editor.getByRole("textbox", { name: /in Markdown/ });
    await expect.poll(() => authored(text)).toBe(files["nats-design/playground.md"]);
    await editor.close();
  });

  await test.step("the zip opens on another playground, and outlasts a reload and Reset", async () => {
    await open(page, "playground-streams.html");
    await drop(page, "header", "nats-design.zip");
    await expect(page.getByRole("heading", { level: 1 })).toHaveText("Orders <b>");
    await page.reload();
    await started(page);
    await restart(page);
    await openTab(page, "Program");
    await expect.poll(() => code(page)).toBe(PROGRAM);
    await openExport(page);
    expect(await zippedFiles(page)).toEqual(files);
  });

  await test.step("the script points to the zip, and the folder opens on the console", async () => {
    // After the servers have run, the folder has many files with one name.
    write({ ...files, "nats-design/data/n1/meta.inf": "", "nats-design/data/n2/meta.inf": "" });
    await open(page, "playground-work-queue.html");
    await openTab(page, "Console");
    await drop(page, ".console", "nats-design/setup.sh");
    await expect(output(page)).toContainText("is now available");
    await enter(page, "sh setup.sh");
    await expect(output(page)).toContainText("drop its zip");
    await drop(page, ".console", "nats-design");
    await expect(page.getByRole("heading", { level: 1 })).toHaveText("Orders <b>");
    await openExport(page);
    expect(await zippedFiles(page)).toEqual(files);
  });

  await test.step("the start page refuses another file, and opens the zip", async () => {
    await visit(page, "./");
    await drop(page, "h1", "nats-design/setup.sh");
    await expect(page.getByRole("dialog", { name: "Open a design" })).toContainText("not a design");
    await page.keyboard.press("Escape");
    await drop(page, "h1", "nats-design.zip");
    // While the playground loads, its still has a heading too.
    await expect(page.getByRole("heading", { level: 1 })).toHaveText(["Orders <b>"]);
    await openExport(page);
    expect(await zippedFiles(page)).toEqual(files);
  });

  await test.step("a zip or folder that is dropped while the start page loads opens after that", async () => {
    for (const path of ["nats-design.zip", "nats-design"]) {
      const dropped = Promise.withResolvers();
      await page.route("**/*.wasm", (route) => dropped.promise.then(() => route.continue()), { times: 1 });
      await page.goto("./");
      await drop(page, "h1", path);
      await expect(page.locator("html")).not.toHaveAttribute("data-started");
      dropped.resolve();
      await expect(page.getByRole("heading", { level: 1 })).toHaveText(["Orders <b>"]);
      await started(page);
    }
  });

  // This comes last, because its download replaces the zip by one without programs.
  await test.step("the playground's file alone opens on a lesson", async () => {
    await open(page, "lesson-everything-is-a-stream.html");
    await drop(page, "header", "nats-design/playground.md");
    await expect(page.getByRole("heading", { level: 1 })).toHaveText("Orders <b>");
    await openExport(page);
    await expect(dialog.getByRole("status").last()).toContainText("the design opens with its apps");
    const path = "nats-design/playground.md";
    expect((await zippedFiles(page))[path]).toBe(files[path]);
  });
});
