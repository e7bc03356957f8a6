// The browser's database of saved work, as a test reads, damages and fills it.

import { createHash } from "node:crypto";
import { expect } from "@playwright/test";
import { started } from "./wait.mjs";

/** Runs in a page of the site. Resolves to the texts of all entries, and the sizes of all files. */
async function readDatabase() {
  const result = (request) =>
    new Promise((resolve, reject) => Object.assign(request, { onsuccess: resolve, onerror: reject })).then(
      () => request.result,
    );
  const database = await result(indexedDB.open("windtunnel"));
  const all = (name) => result(database.transaction(name).objectStore(name).getAll());
  const [entries, files] = [await all("entries"), await all("files")];
  database.close();
  return { texts: entries.map(({ text }) => text), sizes: files.map(({ length }) => length) };
}

/** Returns the `texts` of all entries and the `sizes` of all files. The page must have used the database. */
export const database = (page) => page.evaluate(readDatabase);

/** Waits until an entry has this in its text, and no write is pending. */
export async function saved(page, text) {
  await expect.poll(async () => (await database(page)).texts.join()).toContain(text);
  await page.waitForFunction(() => !("saving" in document.documentElement.dataset));
}

/** Replaces the matches of a pattern in the texts of all entries. */
export function replaceInEntries(page, pattern, replacement) {
  const replace = ([pattern, replacement]) =>
    new Promise((resolve) => {
      // The next page would repair the entries from these.
      for (const key of Object.keys(localStorage)) {
        if (key.startsWith("windtunnel.v2.pending")) localStorage.removeItem(key);
      }
      indexedDB.open("windtunnel").onsuccess = ({ target: { result: database } }) => {
        const transaction = database.transaction("entries", "readwrite");
        const store = transaction.objectStore("entries");
        store.getAll().onsuccess = ({ target: { result: entries } }) => {
          for (const entry of entries)
            store.put({ ...entry, text: entry.text.replace(pattern, replacement) });
        };
        transaction.oncomplete = () => resolve(database.close());
      };
    });
  return page.evaluate(replace, [pattern, replacement]);
}

/** Runs in the page. While `isFull` is true there, each write fails as it does on a full disk. */
export function fillDatabase() {
  globalThis.isFull = true;
  const { put } = IDBObjectStore.prototype;
  IDBObjectStore.prototype.put = function (...values) {
    const request = put.apply(this, values);
    if (isFull) request.addEventListener("success", () => this.transaction.abort());
    return request;
  };
}

/** Runs in the page. From now on the database does not answer, so each write stays pending. */
export function stallDatabase() {
  const request = indexedDB.open("windtunnel");
  request.onsuccess = () => {
    const store = request.result.transaction("entries", "readwrite").objectStore("entries");
    const keepBusy = () => (store.count().onsuccess = keepBusy);
    keepBusy();
  };
  return new Promise((resolve) => request.addEventListener("success", resolve));
}

/** Returns bytes that cannot be compressed, and are the same in a page and in Node. */
function noise(size) {
  let state = 1;
  return new Uint8Array(size).map(() => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) | 0;
    return state >>> 24;
  });
}

// The rest uses only what the drivers of all three browsers have in common.

/** Waits until the console's last entry has this text, and returns all of its text. */
async function lastOutput(page, text) {
  await page.evaluate((text) => Reflect.set(globalThis, "awaitedOutput", text), text);
  const found = await page.waitForFunction(() => {
    const last = [...document.querySelectorAll(".console__entry")].at(-1)?.textContent;
    return last?.includes(awaitedOutput) && last;
  });
  return found.jsonValue();
}

/** Enters a line in the open console, and returns its output once that has this text. */
async function command(page, line, text) {
  await page.waitForSelector("#console-input");
  await page.evaluate((line) => {
    const input = document.querySelector("#console-input");
    input.value = line;
    input.dispatchEvent(new Event("input", { bubbles: true }));
    input.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true, cancelable: true }));
  }, line);
  await lastOutput(page, line);
  return lastOutput(page, text);
}

/** Drops a file of noise on the open console. */
export async function dropNoise(page, name, size) {
  await page.waitForSelector("#console-input");
  await page.evaluate(`void (globalThis.noise = ${noise})`);
  await page.evaluate(
    ({ name, size }) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([noise(size)], name));
      const drop = new Event("drop", { bubbles: true, cancelable: true });
      Object.defineProperty(drop, "dataTransfer", { value: dataTransfer });
      document.querySelector(".console").dispatchEvent(drop);
    },
    { name, size },
  );
  await lastOutput(page, `${name} is now available`);
}

/** Puts a file of noise into a new object store, as `photo`. */
export async function putPhoto(page, size) {
  await dropNoise(page, "photo", size);
  await command(page, "nats object add media", "Information for");
  await command(page, "nats object put media photo", "Digest");
}

/** Checks that the object `photo` has the digest of noise of this size, and that its chunks match that. */
export async function expectPhoto(page, size) {
  const digest = createHash("sha256").update(noise(size)).digest("hex");
  expect(await command(page, "nats object info media photo", "Digest")).toContain(digest);
  await command(page, "nats object get media photo -f", "Wrote");
}

/** Stores an object of 10 MB in the empty playground, reloads the page, and checks the object. */
export async function expectLargeObjectAfterReload(page, site) {
  const size = 10_000_000;
  await page.goto(`${site.url}playground-empty.html`);
  await started(page);
  await putPhoto(page, size);
  await saved(page, "OBJ_media");
  await page.reload();
  await started(page);
  await expectPhoto(page, size);
}
