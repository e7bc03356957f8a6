// A file of one's own: put into an object store of the simulated cluster, and had back, byte for byte.

import { createHash } from "node:crypto";
import { readFile, rm, writeFile } from "node:fs/promises";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { button, enter, hopForward, inspector, open, openTab, output, run, type } from "./support/page.mjs";
import { appears } from "./support/wait.mjs";

const digest = (bytes) => createHash("sha256").update(bytes).digest("hex");

/** Bytes that follow from a number. */
function made(size, seed) {
  const bytes = Buffer.alloc(size);
  let state = seed;
  for (let n = 0; n < size; n += 1) {
    state = (Math.imul(state, 1103515245) + 12345) >>> 0;
    bytes[n] = state >>> 16;
  }
  return bytes;
}

/** Selects the store, so that the place for files is there. */
async function store(page) {
  // On its name, because a message may be in its middle.
  await page
    .locator('[data-entity^="t:"]')
    .first()
    .click({ position: { x: 20, y: 8 } });
  await expect(page.getByTestId("drop")).toBeVisible();
}

/** What is dragged when these bytes are dragged as a file. */
function dragged(page, name, bytes) {
  return page.evaluateHandle(
    ([name, text]) => {
      const transfer = new DataTransfer();
      const bytes = Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
      transfer.items.add(new File([bytes], name));
      return transfer;
    },
    [name, bytes.toString("base64")],
  );
}

async function download(page, act) {
  const [download] = await Promise.all([page.waitForEvent("download"), act()]);
  return { name: download.suggestedFilename(), bytes: await readFile(await download.path()) };
}

test("an object store takes a file up to its limit, and gives it back", { tag: "@main" }, async ({
  page,
}) => {
  await open(page, "playground-objects.html");
  await store(page);

  await test.step("a chosen file is stored and had back, byte for byte", async () => {
    const bytes = made(3_000_000, 7);
    await page.getByLabel("Choose a file for assets").setInputFiles({
      name: "photo.png",
      mimeType: "image/png",
      buffer: bytes,
    });
    const wanted = page.getByRole("button", { name: /^Download photo\.png/ });
    await expect(wanted).toBeVisible();
    const file = await download(page, () => wanted.click());
    expect(file.name).toBe("photo.png");
    expect(digest(file.bytes)).toBe(digest(bytes));
    // The console shows the digest that the client computed.
    await type(page, "object info assets photo.png");
    await expect(output(page).getByText(digest(bytes))).toBeVisible();
  });

  await test.step("a file that is too large is refused in words", async () => {
    await page.getByLabel("Choose a file for assets").evaluate((input) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([new Uint8Array(65 * 1024 * 1024)], "film.mkv"));
      input.files = transfer.files;
      input.dispatchEvent(new Event("change", { bubbles: true }));
    });
    await expect(page.getByText("film.mkv is too large (65 MiB)")).toBeVisible();
  });
});

test("dropped files go into an object store, but not into a sealed one, nor a large one into a link", async ({
  page,
}) => {
  await open(page, "playground-objects.html");

  await test.step("while a file is dragged the stage shows where it can be dropped, and takes it", async () => {
    // Nothing is selected: the place in the inspector is not there.
    await expect(page.getByTestId("drop")).toHaveCount(0);
    const bytes = made(70_000, 5);
    const data = await dragged(page, "card.bin", bytes);
    const card = page.locator(".stream-row[data-takes]");
    const edge = card.locator(".takes");
    await expect(card).toHaveCount(1);
    await expect(edge).toBeHidden();
    const over = (target) => target.dispatchEvent("dragover", { dataTransfer: data });
    const refused = (target) =>
      target.evaluate((element, dataTransfer) => {
        const event = new DragEvent("dragover", { dataTransfer, bubbles: true, cancelable: true });
        element.dispatchEvent(event);
        return [event.defaultPrevented, event.dataTransfer.dropEffect];
      }, data);
    // Elsewhere it is not taken, and the browser does not leave the page for it either.
    expect(await refused(page.locator(".stage__grid"))).toEqual([true, "none"]);
    await expect(page.getByText("Drop a file here")).toBeVisible();
    await expect(page.locator(".stream-row.over")).toHaveCount(0);
    await over(card.locator(".stream-row__box"));
    await expect(page.locator(".stream-row.over[data-takes]")).toBeVisible();
    await page.locator("body").dispatchEvent("dragleave", { dataTransfer: data });
    await expect(edge).toBeHidden();
    await over(card.locator(".stream-row__box"));
    await card.locator(".stream-row__box").dispatchEvent("drop", { dataTransfer: data });
    await expect(edge).toBeHidden();
    // The store is selected now, and the keyboard's way to the same is there, with a name.
    const wanted = page.getByRole("button", { name: /^Download card\.bin/ });
    await expect(wanted).toBeVisible();
    await expect(page.getByLabel("Choose a file for assets")).toBeAttached();
    const file = await download(page, () => wanted.click());
    expect(digest(file.bytes)).toBe(digest(bytes));
    // The same on the plain stream row, which a low stage shows instead of the objects.
    await page.setViewportSize({ width: 700, height: 520 });
    await openTab(page, "Wire");
    await button(inspector(page).getByRole("group", { name: "Shown as" }), "Stream").click();
    await expect(button(page, "OBJ_assets: show the object store")).toBeVisible();
    const other = await dragged(page, "tape.bin", made(2_000, 6));
    await card.locator(".stream-row__box").dispatchEvent("drop", { dataTransfer: other });
    await expect(page.getByRole("button", { name: /^Download tape\.bin/ })).toBeVisible();
    await page.setViewportSize({ width: 1440, height: 900 });
  });

  await test.step("a dropped file goes the same way, and the console has it as well", async () => {
    const bytes = made(50_000, 3);
    const data = await dragged(page, "notes.bin", bytes);
    const drop = page.getByTestId("drop");
    await drop.dispatchEvent("dragover", { dataTransfer: data });
    await drop.dispatchEvent("drop", { dataTransfer: data });
    await expect(page.getByRole("button", { name: /^Download notes\.bin/ }).first()).toBeVisible();
    await expect(await openTab(page, "Console")).toHaveText(/object put assets notes\.bin/, AS_SHOWN);
    await type(page, "object get assets notes.bin");
    const save = page.getByTestId("console-save").filter({ hasText: "notes.bin" });
    await expect(save).toBeVisible();
    const file = await download(page, () => save.click());
    expect(digest(file.bytes)).toBe(digest(bytes));
    expect(await accessibilityFindings(page)).toEqual([]);
  });

  await test.step("an upload has a bar, and a button that ends it", async () => {
    await run(page);
    // After a step by one hop, the upload waits for more steps.
    await hopForward(page);
    await page
      .getByTestId("drop")
      .dispatchEvent("drop", { dataTransfer: await dragged(page, "late.bin", made(300_000, 4)) });
    await expect(page.getByRole("progressbar", { name: "Uploading late.bin" })).toBeVisible();
    await button(page, "Cancel: Uploading late.bin").click();
    await run(page);
    await expect(page.getByTestId("upload")).toHaveCount(0);
    await expect(button(page, /^Download late\.bin/)).toHaveCount(0);
  });

  await test.step("a sealed store takes no file, and says so", async () => {
    await enter(page, "object seal assets -f");
    await expect(page.locator(".stream-row:not([data-takes])")).toBeVisible();
    await expect(page.getByText("This store is sealed: you cannot add files.")).toBeVisible();
  });

  await test.step("a link holds a large file by its name only, and says so", async () => {
    await page.getByRole("button", { name: /share/i }).first().click();
    await page.getByLabel("I agree that the content of these files may be in the link").check();
    await expect(page.getByRole("dialog")).toContainText(/leaves out the content of .*card\.bin/);
    const link = await page.getByTestId("share-link").inputValue();
    // The link has the small files, but not the 70,000 bytes of card.bin.
    expect(link.length).toBeLessThan(5_000);
    await page.goto("about:blank");
    await page.goto(link);
    const told = /The content of .*card\.bin .* was left out of this run/;
    await expect(page.getByText(told).first()).toBeVisible();
  });
});

test("64 MiB go in and out in slices, with a bar that moves and a button that ends it", {
  tag: "@full",
}, async ({ page }) => {
  await open(page, "playground-objects.html");
  await store(page);
  await openTab(page, "Wire");
  // Every change of every bar, every portion that is handed to the browser, and how much the protocol lines
  // are at most: chunks that are written out are what a browser lays out for seconds.
  await page.evaluate(() => {
    globalThis.bars = {};
    globalThis.portions = [];
    globalThis.wire = 0;
    const lines = document.querySelector('[data-testid="wire"]');
    new MutationObserver(() => {
      globalThis.wire = Math.max(globalThis.wire, lines.textContent.length);
      for (const bar of document.querySelectorAll("progress.drop__bar")) {
        globalThis.bars[bar.ariaLabel] ??= [];
        const told = globalThis.bars[bar.ariaLabel];
        if (told.at(-1) !== bar.value) told.push(bar.value);
      }
    }).observe(document.body, { subtree: true, childList: true, attributes: true });
    const Real = globalThis.Blob;
    globalThis.Blob = class extends Real {
      constructor(parts, ...rest) {
        super(parts, ...rest);
        const bytes = parts.filter((part) => ArrayBuffer.isView(part)).map((part) => part.byteLength);
        if (bytes.length > 0) globalThis.portions.push(bytes.reduce((a, b) => a + b));
      }
    };
  });
  const size = 64 * 1024 * 1024;
  const path = test.info().outputPath("windtunnel.bin");
  const bytes = made(size, 9);
  await writeFile(path, bytes);
  const choose = page.getByLabel("Choose a file for assets");
  await choose.setInputFiles(path);
  const wanted = page.getByRole("button", { name: /^Download windtunnel/ });
  // On a busy machine, the whole upload takes minutes. It has only failed if its bar stands still.
  for (const percent of [20, 40, 60, 80]) {
    const hasReached = (percent) =>
      Object.entries(bars).some(([label, told]) => label.startsWith("Uploading") && told.at(-1) >= percent);
    await page.waitForFunction(hasReached, percent);
  }
  await expect(wanted).toBeVisible();
  const file = await download(page, () => wanted.click());
  expect(digest(file.bytes)).toBe(digest(bytes));
  const { bars, portions, wire } = await page.evaluate(() => ({ bars, portions, wire }));
  expect(wire).toBeGreaterThan(1_000);
  expect(wire).toBeLessThan(60_000);
  for (const verb of ["Reading", "Uploading", "Downloading", "Saving"]) {
    const [, told] = Object.entries(bars).find(([label]) => label.startsWith(verb)) ?? [];
    expect(told?.length, `${verb} was told ${told?.length} times: ${Object.keys(bars)}`).toBeGreaterThan(8);
    expect(told, `${verb} only goes up`).toEqual(told.toSorted((a, b) => a - b));
  }
  expect(portions.reduce((a, b) => a + b)).toBe(size);
  expect(Math.max(...portions)).toBeLessThanOrEqual(2 * 1024 * 1024);
  // What is being got can be given up.
  await appears(page, 'button[aria-label^="Cancel: Downloading"]', () => wanted.click(), { click: true });
  await expect(page.getByTestId("upload")).toHaveCount(0);
  await rm(path);
});
