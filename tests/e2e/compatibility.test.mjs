// An example of each thing that stays compatible since version 1.0: see CHANGELOG.md.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { atStep, coursePage, folderWith, frameOf, learn, start } from "./support/course.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { DIST } from "./support/host.mjs";
import { open } from "./support/page.mjs";
import { code } from "./support/program.mjs";

const read = (file) => readFileSync(new URL(`../compatibility/${file}`, import.meta.url), "utf8");
const lines = (file) => read(file).trim().split("\n");
const [MOMENT, LESSON] = lines("links.txt");

test("every address still exists", () => {
  expect(lines("addresses.txt").filter((file) => !existsSync(join(DIST, file)))).toEqual([]);
});

test("a link to a moment shows that moment", async ({ page }) => {
  await open(page, `scene-one-order.html${MOMENT}`);
  await expect(page.getByRole("button", { name: /^stream ORDERS.* 18 messages/ })).toBeVisible();
});

test("a link with a lesson shows its Markdown, and says that a relative link has no base", async ({
  page,
}) => {
  await open(page, `${LESSON}&step=3`);
  const text = page.getByTestId("beat");
  await expect(text.getByRole("heading", { name: "A subheading", level: 3 })).toBeVisible();
  await expect(text.locator("ol > li > ul > li")).toHaveText("and one below it");
  await expect(text.getByRole("blockquote")).toHaveText("A quotation.");
  await expect(text.getByRole("columnheader")).toHaveText(["replicas", "may fail"]);
  await expect(text.locator("pre.prose")).toHaveText('{ "name": "ORDERS" }');
  await expect(text).toContainText("week-2.html cannot be opened from here");
  await expect(page.locator(".lesson-errors")).toHaveCount(0);
  expect(await accessibilityFindings(page)).toEqual([]);
});

test("a lesson's file plays in a host that hears and speaks version 1", async ({ page, serve, baseURL }) => {
  const html = `<script src="${baseURL}embed.js"></script><wind-tunnel src="notes/lesson.md"></wind-tunnel>
    <script>heard = []; addEventListener("message", ({ data }) => heard.push(data))</script>`;
  const files = { "index.html": coursePage(html), "notes/lesson.md": read("lesson.md"), "favicon.ico": "" };
  const course = await serve({ dist: folderWith(files), prefix: "/" });
  await page.goto(course.url);
  const frame = await frameOf(page);
  await start(frame);
  await learn(frame, { choice: 2 });
  await expect(frame.getByRole("link", { name: "link", exact: true })).toHaveAttribute(
    "href",
    `${course.url}notes/week-2.html`,
  );
  for (const report of [
    { type: "ready", started: true },
    { type: "step", step: 2, of: 3, title: "A server dies" },
    { type: "answered", step: 2, correct: true },
    { type: "completed", score: { correct: 1, of: 1 } },
    { type: "state", state: expect.any(String) },
  ]) {
    await expect
      .poll(() => page.evaluate(() => heard))
      .toContainEqual(expect.objectContaining({ windtunnel: 1, ...report }));
  }
  await page
    .locator("iframe")
    .evaluate((it) => it.contentWindow.postMessage({ windtunnel: 1, type: "step", step: 1 }, "*"));
  await atStep(frame, "Store an order");
});

test("the work that version 1.2 has saved opens", async ({ page }) => {
  await page.goto("guide-limits.html");
  await page.evaluate(
    ({ local, session }) => {
      Object.assign(localStorage, local);
      Object.assign(sessionStorage, session);
    },
    JSON.parse(read("storage.json")),
  );
  // Every page is then a reload of one that the old version has left.
  await page.addInitScript(() => Object.defineProperty(performance.navigation, "type", { value: 1 }));
  for (const [address, bucket] of [
    ["scene-empty.html", "KV_scene"],
    ["?resume", "KV_scene"],
    ["lesson-work-queue.html", "KV_lesson"],
    ["playground-empty.html", "KV_playground"],
  ]) {
    await open(page, address);
    await expect(page.locator(".stage__svg"), address).toContainText(bucket);
  }
  await page.getByRole("tab", { name: "Program" }).click();
  await expect.poll(() => code(page)).toBe("print('playground')");
  await page.goto("?write");
  await expect(page.getByRole("textbox").first()).toHaveValue("My draft");
});
