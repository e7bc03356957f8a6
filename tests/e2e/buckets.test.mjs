// Buckets and object stores on the page: as what they are used, and as the streams they are.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { button, enter, inspector, open, openTab, rest, select, tab } from "./support/page.mjs";

/** The cells of a kind in the stream's own row, and in the rows of its keys or objects. */
const messages = (page, kind) => page.locator(`.cell.${kind}:not(.rows .cell)`);
const inRows = (page, kind) => page.locator(`.rows .cell.${kind}`);

test("a bucket shows its keys, their history and its watchers", { tag: "@main" }, async ({ page }) => {
  await open(page, "playground-key-value.html");
  const put = async (value) => {
    await page.getByRole("textbox", { name: "Value", exact: true }).fill(value);
    await button(page, "Put").click();
    await rest(page);
  };
  // With a second value for db.host, there are more messages than keys.
  await put("db2");

  await test.step("the stream's messages and the keys are seen together", async () => {
    await expect(messages(page, "live")).toHaveCount(4);
    await expect(inRows(page, "live"), "one value a key").toHaveCount(3);
    await expect(page.locator(".switch")).toHaveCount(0);
  });

  await test.step("on a low stage, a switch shows the bucket as a stream, by keyboard as well", async () => {
    await page.setViewportSize({ width: 700, height: 520 });
    await openTab(page, "Wire");
    const toStream = page.getByRole("button", { name: "KV_config: show the plain stream" });
    await toStream.focus();
    await page.keyboard.press("Enter");
    const toBucket = page.getByRole("button", { name: "KV_config: show the bucket" });
    await expect(toBucket).toBeVisible();
    await expect(page.locator(".cell.live"), "a cell for each message").toHaveCount(4);
    await select(page, ".stream-row__box", "KV_config");
    await expect(inspector(page).getByRole("tabpanel")).toHaveText(/\$KV\.config\.db\.port/, AS_SHOWN);
    const shown = inspector(page).getByRole("group", { name: "Shown as" });
    await expect(shown.getByRole("button", { name: "Stream" })).toHaveAttribute("aria-pressed", "true");
    await shown.getByRole("button", { name: "Bucket" }).press("Enter");
    await expect(toStream).toBeVisible();
    await expect(inspector(page).getByTestId("holdings")).toBeVisible();
    await expect(page.locator(".cell.live")).toHaveCount(3);
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.setViewportSize({ width: 1440, height: 900 });
  });

  await test.step("who watches a bucket is seen below it and in the inspector", async () => {
    await expect(page.locator(".app", { hasText: "api" })).toHaveText(/watches db\.\*/);
    await select(page, ".stream-row__box", "config");
    await expect(await tab(page, "Keys")).toHaveText(/api\s+db\.\*/, AS_SHOWN);
  });

  await test.step("a late update is marked, and listed with its revisions", async () => {
    await button(page, "Update").click();
    await expect(page.locator(".lost")).toBeVisible();
    await expect(await tab(page, "Keys")).toHaveText(/web\s+db\.host\s+1\s+4/, AS_SHOWN);
    await rest(page);
  });

  await test.step("a key gets a revision; the history stays as a row of cells", async () => {
    await put("db3");
    const row = await page.locator(".stream-row").first().textContent();
    expect(row).toMatch(/db\.host/);
    await expect(inRows(page, "live"), "one value a key").toHaveCount(3);
    await expect(page.locator(".cell.old"), "db.host was something before").toHaveCount(2);
    await expect(page.locator(".stream-row__box")).toHaveAttribute("aria-label", /db\.host: db3/);
    expect(await accessibilityFindings(page)).toEqual([]);
  });
});

test("the inspector of a bucket shows markers and time limits, and a phone shows its keys", {
  tag: "@full",
}, async ({ page }) => {
  await open(page, "playground-key-value.html");

  await test.step("a watcher knows what it has read", async () => {
    await select(page, '.app [aria-label*="app api"]', "api");
    await expect(await tab(page, "Now")).toHaveText(/db\.host\s+db1/, AS_SHOWN);
    await expect(inspector(page).getByLabel("Keys to watch")).toHaveValue("db.*");
  });

  await test.step("a phone shows both the stream and the keys", async () => {
    await button(inspector(page), "Close").click();
    await page.setViewportSize({ width: 390, height: 844 });
    expect(await accessibilityFindings(page)).toEqual([]);
    await expect(messages(page, "live").last()).toBeVisible();
    await expect(inRows(page, "live")).toHaveCount(3);
    await page.setViewportSize({ width: 1440, height: 900 });
  });

  await test.step("the marker of a purge leads to its message", async () => {
    await enter(page, "kv purge config db.host -f");
    await expect(page.locator(".cell.tombstone").first()).toHaveText(/PURGE/);
    await select(page, ".stream-row__box", "config");
    await expect(await tab(page, "Keys")).toHaveText(/db\.host\s+purged/, AS_SHOWN);
    await button(inspector(page), /^db\.host: PURGE 4/).click();
    await expect(inspector(page).locator("h2", { hasText: "KV_config 4" })).toBeVisible();
    const told = inspector(page).getByRole("tabpanel");
    await expect(told).toHaveText(/key\s+db\.host[\s\S]*operation\s+purged/, AS_SHOWN);
  });

  await test.step("a key that will expire has a bar", async () => {
    await enter(page, "kv edit config --marker-ttl 5s");
    await enter(page, "kv create config lease me --ttl 8s");
    await expect(page.locator(".countdown.expiry")).toBeVisible();
    await select(page, ".stream-row__box", "config");
    await expect(await tab(page, "Keys")).toHaveText(/lease[\s\S]*of 8 s left/, AS_SHOWN);
  });
});

test("the inspector of a store shows orphaned chunks, and which servers have them", { tag: "@full" }, async ({
  page,
}) => {
  await open(page, "playground-objects.html");
  await enter(page, "fault crash n3");
  await enter(page, "pub '$O.assets.C.Zz9' more");
  await expect(inRows(page, "orphan")).toHaveCount(1);
  await select(page, ".stream-row__box", "assets");
  const objects = await tab(page, "Objects");
  for (const part of [/logo\.svg[\s\S]*n1\s+2 of 2/, /SHA-256=/, /orphaned/, /n3\s+0 of 1/]) {
    await expect(objects).toHaveText(part, AS_SHOWN);
  }
  expect(await accessibilityFindings(page)).toEqual([]);
});
