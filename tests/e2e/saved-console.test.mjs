// The console is part of the user's work, a link has dropped files only on request, and Undo lasts.

import { readFileSync } from "node:fs";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { button, enter, more, open, openTab, output, playback, rest, toEnd, visit } from "./support/page.mjs";
import { saved } from "./support/storage.mjs";
import { started } from "./support/wait.mjs";

const notice = (page) => page.getByTestId("notice");
const restored = (page) => page.getByTestId("console-restored");
const lastEntry = (page) => output(page).locator(".console__entry").last();

async function reload(page) {
  await page.reload();
  await started(page);
}

/** Drops a file with this text on the console. */
async function drop(page, name, text) {
  await openTab(page, "Console");
  const dataTransfer = await page.evaluateHandle(
    (file) => {
      const data = new DataTransfer();
      data.items.add(new File([file.text], file.name));
      return data;
    },
    { name, text },
  );
  await page.locator(".console").dispatchEvent("drop", { dataTransfer });
  await expect(lastEntry(page)).toContainText(`${name} is now available`);
}

/** Clicks a button, and returns the path of the file that it downloads. */
async function download(page, trigger) {
  const [file] = await Promise.all([page.waitForEvent("download"), trigger.click()]);
  return file.path();
}

/** Returns the content of an object in the store `b`. */
async function object(page, name) {
  await enter(page, `nats object get b ${name} -f`);
  return readFileSync(await download(page, lastEntry(page).getByTestId("console-save")), "utf8");
}

test("the console outlives a reload, its tab and a download", async ({ page, context }) => {
  const address = "playground-empty-regions.html";
  const last = "cat > s.json <<EOF\nmy file\nEOF";
  const expectConsole = async (tab) => {
    await openTab(tab, "Console");
    await expect(restored(tab)).toContainText("Stream EUROPE was created");
    await enter(tab, "nats stream ls --names");
    await expect(lastEntry(tab)).toContainText("EUROPE");
    await enter(tab, "cat s.json");
    await expect(lastEntry(tab)).toContainText("my file");
  };
  const first = await context.newPage();
  await open(first, address);
  await enter(first, "nats context select eu-west");
  await enter(first, "nats stream add EUROPE --subjects eu --defaults");
  await enter(first, last);
  await reload(first);
  await first.locator("#console-input").press("ArrowUp");
  await expect(first.locator("#console-input")).toHaveValue(last);
  await expectConsole(first);
  expect(await accessibilityFindings(first)).toEqual([]);
  await first.goto("about:blank");
  await first.close();

  await open(page, address);
  await button(notice(page), "Continue").click();
  await expectConsole(page);
  await more(page, "Saved work");
  const file = await download(page, button(page, /^Download Empty/));

  await open(page, "playground-mirror.html");
  await more(page, "Saved work");
  await page.getByLabel("Open a downloaded file").setInputFiles(file);
  await expect(page).toHaveURL(/empty-regions/);
  await expectConsole(page);
});

test("a long saved console shows its latest commands, and the others on request", async ({ page }) => {
  await open(page, "playground-empty.html");
  await enter(page, Array.from({ length: 25 }, (_, n) => `echo line-${n}.`).join("\n"));
  await expect(lastEntry(page)).toContainText("line-24.");
  await reload(page);
  await expect(restored(page)).toContainText("line-24.");
  await expect(restored(page)).not.toContainText("line-0.");
  await button(page, "Show earlier commands").click();
  await expect(restored(page)).toContainText("line-0.");
  await expect(output(page)).toBeFocused();
  await expect(restored(page).getByText("line-4.", { exact: true })).toBeInViewport();
});

test("objects keep their contents, and the page says what is left out", async ({ page, context }) => {
  await open(page, "playground-empty.html");
  await drop(page, "diary.txt", "private");
  for (const line of ["object add b", "echo -n written > note.txt", "object put b note.txt"]) {
    await enter(page, line);
  }
  await enter(page, "object put b diary.txt");
  await reload(page);
  expect(await object(page, "diary.txt")).toBe("private");

  await test.step("there is no link to a run with a dropped file until the sender agrees", async () => {
    await button(page, "Share").click();
    const dialog = page.getByRole("dialog", { name: "Share" });
    const link = dialog.getByRole("textbox", { name: "The link" });
    await expect(dialog).toContainText("This run has used diary.txt from your computer");
    await expect(link).toHaveCount(0);
    expect(await accessibilityFindings(page)).toEqual([]);
    await dialog.getByRole("tab", { name: "Embed" }).click();
    await expect(dialog.getByRole("textbox", { name: "The HTML for your page" })).not.toHaveValue(/s=\d/);
    await expect(dialog.getByRole("option", { name: "This moment" })).toHaveCount(0);
    await dialog.getByRole("tab", { name: "Link" }).click();
    const download = page.waitForEvent("download");
    await dialog.getByRole("button", { name: "Download the run instead" }).click();
    expect((await download).suggestedFilename()).toMatch(/\.windtunnel\.json$/);
    await dialog.getByLabel("I agree that the content of these files may be in the link").press("Space");
    const complete = await link.inputValue();
    await page.keyboard.press("Escape");
    await button(page, "Share").click();
    await expect(link).toHaveCount(0);
    await page.keyboard.press("Escape");

    const recipient = await context.newPage();
    await visit(recipient, complete);
    await expect(restored(recipient)).toHaveCount(0);
    expect(await object(recipient, "note.txt")).toBe("written");
    expect(await object(recipient, "diary.txt")).toBe("private");
    await recipient.close();
  });

  await test.step("a download names the file that it has no room for, and a reload keeps that", async () => {
    await drop(page, "big.txt", "x".repeat(15_000_001));
    await saved(page, "big.txt");
    await more(page, "Saved work");
    await download(page, button(page, /^Download Empty/));
    await expect(page.getByRole("dialog").getByRole("alert")).toHaveText(
      "The download has no room for big.txt.",
    );
    await reload(page);
    await enter(page, "ls");
    await expect(lastEntry(page)).toContainText("big.txt");
  });
});

test("neither Play nor a reload repeats an undone action, and Redo does", async ({ page }) => {
  const bucket = page.locator(".stream-row", { hasText: "KV_config" });
  await open(page, "playground-key-value.html");
  await enter(page, "nats kv del config -f");
  await expect(bucket).toBeHidden();
  await button(page, "Undo").click();
  await expect(bucket).toBeVisible();
  await toEnd(page);
  await expect(bucket).toBeVisible();
  await playback(page, "Redo the undone action");
  await expect(bucket).toBeHidden();
  await page.keyboard.press("z");
  await expect(bucket).toBeVisible();
  await page.keyboard.press("Shift+Z");
  await expect(bucket).toBeHidden();
  await button(page, "Undo").click();
  await rest(page);
  await reload(page);
  await toEnd(page);
  await expect(bucket).toBeVisible();
});
