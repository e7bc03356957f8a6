// Buckets and object stores on the page: as what they are used, and as the streams they are.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import {
  add,
  button,
  caption,
  enter,
  hopForward,
  inspector,
  open,
  rest,
  restart,
  run,
  select,
  stepUntil,
  tab,
  typeAndFollow,
} from "./support/page.mjs";

/** What is written on the cells of the stage of a kind. */
const written = (page, kind) => page.locator(`.cell.${kind}`).allTextContents();
/** The cells of a kind in the stream's own row, and in the rows of its keys or objects. */
const messages = (page, kind) => page.locator(`.cell.${kind}:not(.rows .cell)`);
const inRows = (page, kind) => page.locator(`.rows .cell.${kind}`);
const leave = (page) => page.locator("#console-input").press("Escape");

/** Steps forward until something is to be seen. */
async function hopUntil(page, seen) {
  for (let n = 0; n < 80 && !(await seen()); n += 1) await hopForward(page);
  expect(await seen(), `never seen: ${seen}`).toBeTruthy();
}

async function enterAndLeave(page, line) {
  await enter(page, line);
  await leave(page);
}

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
    await page.setViewportSize({ width: 700, height: 400 });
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

test("deleting leaves a marker and the history, purging leaves a marker only", { tag: "@full" }, async ({
  page,
}) => {
  await open(page, "scene-config-bucket.html");
  await enterAndLeave(page, "kv del config db.host -f");
  expect((await written(page, "tombstone"))[0]).toMatch(/DEL/);
  await expect(page.locator(".cell.old")).toHaveCount(2);
  await enterAndLeave(page, "kv purge config db.host -f");
  expect((await written(page, "tombstone"))[0]).toMatch(/PURGE/);
  await expect(page.locator(".cell.old")).toHaveCount(0);
  await select(page, ".stream-row__box", "config");
  const keys = await tab(page, "Keys");
  await expect(keys).toHaveText(/db\.host\s+purged/, AS_SHOWN);
  await expect(keys).toHaveText(/PURGE 6/, AS_SHOWN);
  await inspector(page)
    .getByRole("button", { name: /^db\.host: PURGE 6/ })
    .click();
  await expect(inspector(page).locator("h2", { hasText: "KV_config 6" })).toBeVisible();
  const told = inspector(page).getByRole("tabpanel");
  await expect(told).toHaveText(/key\s+db\.host[\s\S]*operation\s+purged/, AS_SHOWN);
});

test("a bucket marks a late update and an expired key", async ({ page }) => {
  await open(page, "scene-config-bucket.html");

  await test.step("who is late with an update loses, and is named", async () => {
    await typeAndFollow(page, "kv update config db.host mine 1");
    const said = await stepUntil(page, /cli is too late/);
    const wanted = /It wants to update revision 1 of config\/db\.host, but the key is at revision 3/;
    expect(said.at(-1)).toMatch(wanted);
    expect(said.at(-1)).toMatch(/wrong last sequence: 3 \(error 10071\)/);
    await expect(page.locator(".lost")).toBeVisible();
    await select(page, ".stream-row__box", "config");
    await expect(await tab(page, "Keys")).toHaveText(/cli\s+db\.host\s+1\s+3/, AS_SHOWN);
    await run(page);
    await enterAndLeave(page, "kv put config db.host db-2.internal");
    await expect(page.locator(".lost"), "the key has changed since").toHaveCount(0);
  });

  await test.step("what runs out has a bar, then a marker with its word", async () => {
    await restart(page);
    await enterAndLeave(page, "kv create config lease me --ttl 8s");
    await expect(page.locator(".countdown.expiry")).toBeVisible();
    await select(page, ".stream-row__box", "config");
    await expect(await tab(page, "Keys")).toHaveText(/lease[\s\S]*of 8 s left/, AS_SHOWN);
    await stepUntil(page, /lease has expired/);
    expect((await written(page, "tombstone"))[0]).toMatch(/TTL/);
  });
});

test("an object store shows its chunks, and which servers have them", async ({ page }) => {
  await open(page, "scene-object-store.html");

  await test.step("a server that was away lacks chunks until it has caught up", async () => {
    await select(page, '.server [aria-label*="server n3"]');
    await button(page, "Kill n3").click();
    await rest(page);
    await enterAndLeave(page, "pub '$O.assets.C.Zz9' more");
    await select(page, ".stream-row__box", "assets");
    await expect(await tab(page, "Objects")).toHaveText(/n3\s+0 of 1/, AS_SHOWN);
    expect((await caption(page).innerText()).length).toBeGreaterThan(0);
  });

  await test.step("objects are rows of chunks; what belongs to none is marked", async () => {
    await restart(page);
    await expect(inRows(page, "live"), "three chunks and one").toHaveCount(4);
    await expect(inRows(page, "orphan")).toHaveCount(2);
    await select(page, ".stream-row__box", "assets");
    const objects = await tab(page, "Objects");
    await expect(objects).toHaveText(/logo\.svg[\s\S]*n1\s+4 of 4/, AS_SHOWN);
    await expect(objects).toHaveText(/SHA-256=/, AS_SHOWN);
    await expect(objects).toHaveText(/orphaned/, AS_SHOWN);
    expect(await accessibilityFindings(page)).toEqual([]);
    await expect(messages(page, "live"), "with the metadata of both").toHaveCount(6);
  });
});

test("an application that watches knows what it has read", { tag: "@full" }, async ({ page }) => {
  await open(page, "scene-config-bucket.html");
  await enterAndLeave(page, "kv put config db.host db9");
  await expect(page.locator(".app", { hasText: "db.host = db9" })).toBeVisible();
  await select(page, '.app [aria-label*="app api"]', "api");
  await expect(await tab(page, "Now")).toHaveText(/db\.host\s+db9/, AS_SHOWN);
  await expect(inspector(page).getByLabel("Keys to watch")).toHaveValue("db.>");
});

test("who is elected wears a crown, and the other does not", { tag: "@full" }, async ({ page }) => {
  await open(page, "scene-config-bucket.html");
  for (let n = 0; n < 2; n += 1) {
    await add(page, "Elector");
    await rest(page);
  }
  await hopUntil(page, () => page.locator(".app.leads").count());
  await expect(page.locator(".app.leads")).toHaveCount(1);
  expect(await accessibilityFindings(page)).toEqual([]);
});

test("a phone shows both the stream and the keys", { tag: "@full" }, async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page, "scene-config-bucket.html");
  await expect(messages(page, "live").last()).toBeVisible();
  await expect(inRows(page, "live")).toHaveCount(3);
  expect(await accessibilityFindings(page)).toEqual([]);
});
