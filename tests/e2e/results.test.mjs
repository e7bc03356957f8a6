// The tab Results: counts, the way to a message and back, charts and their data.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before } from "node:test";
import { accessibilityFindings } from "./support/browser.mjs";
import { button, rest, stageFor } from "./support/page.mjs";

const journey = stageFor({ before, after });

/** Opens the results at the end of the demonstration about duplicates. */
async function toTheEnd(page) {
  await page.getByRole("tab", { name: "Results" }).click();
  await button(page, "Published: 0").waitFor();
  for (const count of ["Unanswered but stored: 1", "Stored twice: 1", "Published: 2", "Acknowledged: 2"]) {
    await rest(page);
    await page.keyboard.press("PageDown");
    await button(page, count).waitFor();
  }
}

const options = {
  query: "?lesson=demos/duplicate-after-a-timeout&present=1",
  viewport: { width: 1280, height: 720 },
  reducedMotion: "reduce",
};

journey("a count names its messages, and leads to their moment and back", async (page) => {
  await toTheEnd(page);
  assert.deepEqual(await accessibilityFindings(page), []);
  await button(page, "Stored twice: 1").click();
  const list = page.getByRole("region", { name: "Stored twice" });
  assert.match(await list.innerText(), /sent it 2 times and got an ack\. ORDERS stored it as 1 and 2/);
  await list.getByRole("button", { name: /^Go to/ }).click();
  await button(page, "Acknowledged: 0").waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  await page.getByRole("button", { name: /^Back to \d/ }).click();
  await button(page, "Acknowledged: 2").waitFor();
}, options);

journey("a chart has a table and a CSV file, and a click on it moves the cursor", async (page) => {
  await toTheEnd(page);
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    button(page, "Download CSV: Acknowledged").click(),
  ]);
  const csv = await readFile(await download.path(), "utf8");
  assert.match(csv, /^Time \(s\),"Acknowledged \(per second\)",Faults/);
  await button(page, "Table: Acknowledged").click();
  await page.getByRole("columnheader", { name: "Acknowledged (per second)" }).waitFor();
  await button(page, "Close the list").click();
  await page.getByRole("img", { name: /^Acknowledged over time/ }).click({ position: { x: 8, y: 20 } });
  await button(page, "Stored twice: 0").waitFor();
}, options);
