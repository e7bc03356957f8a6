// An example of each thing that stays compatible since version 1.0: see CHANGELOG.md.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { atStep, coursePage, folderWith, frameOf, learn, start } from "./support/course.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { DIST } from "./support/host.mjs";
import { button, cells, open } from "./support/page.mjs";
import { code } from "./support/program.mjs";
import { started } from "./support/wait.mjs";

const read = (file) => readFileSync(new URL(`../compatibility/${file}`, import.meta.url), "utf8");
const lines = (file) => read(file).trim().split("\n");
const [MOMENT, LESSON] = lines("links.txt");
/** The problem that a visit to a scene is in all other tests. */
const SCENE = /leads to no scene/;

test("every address still exists", () => {
  expect(lines("addresses.txt").filter((file) => !existsSync(join(DIST, file)))).toEqual([]);
});

test("a scene still opens: on its page, in the element, by a message, and in a frame that names nothing", async ({
  page,
  serve,
  baseURL,
  problems,
}) => {
  problems.allow(SCENE);
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route("**/*.wasm", (route) => released.then(() => route.continue()));
  await page.goto("scene-work-queue.html");
  await button(page, "Start the scene").click();
  release();
  await started(page);
  // Without the early click, the world would rest under reduced motion.
  await expect(button(page, "Pause").or(cells(page)).first()).toBeVisible();

  const html = `<link rel="icon" href="data:,"><script src="${baseURL}embed.js"></script>
    <wind-tunnel scene="two-regions"></wind-tunnel><iframe id="embed" src="${baseURL}?embed=1"></iframe>
    <iframe id="plain" src="${baseURL}" width="820" height="560"></iframe>
    <iframe id="sandboxed" sandbox="allow-scripts" src="${baseURL}" width="820" height="560"></iframe>`;
  await page.goto((await serve({ pages: { "/": coursePage(html) } })).origin);
  const element = page.locator("wind-tunnel");
  const frame = await frameOf(element);
  await start(frame);
  await expect(frame.getByRole("heading", { level: 1 })).toHaveText(/regions/i);
  await element.evaluate((it) => it.open({ scene: "one-order" }));
  await expect(frame.getByRole("heading", { level: 1 })).toHaveText(/^One order/);

  await expect(page.frameLocator("#embed").locator("html")).toHaveAttribute("data-opens", "scene=one-order");
  for (const id of ["#plain", "#sandboxed"]) {
    await page.locator(id).scrollIntoViewIfNeeded();
    await expect(page.frameLocator(id).locator("html[data-started]").getByTestId("play")).toBeVisible();
  }
});

test("a link to a moment shows that moment", async ({ page, problems }) => {
  problems.allow(SCENE);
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

/** Gives the browser what version 1.2 has left in it. Every page is then a reload of one of that version. */
async function restoreStorage(page) {
  await page.goto("guide-limits.html");
  await page.evaluate(
    ({ local, session }) => {
      Object.assign(localStorage, local);
      Object.assign(sessionStorage, session);
    },
    JSON.parse(read("storage.json")),
  );
  await page.addInitScript(() => Object.defineProperty(performance.navigation, "type", { value: 1 }));
}

test("the playground and the code that version 1.2 has saved open", async ({ page }) => {
  await restoreStorage(page);
  await open(page, "playground-empty.html");
  await expect(page.locator(".stage__svg")).toContainText("KV_playground");
  await page.getByRole("tab", { name: "Program" }).click();
  await expect.poll(() => code(page)).toBe("print('playground')");
});

test("the scene, the lesson and the draft that version 1.2 has saved open", { tag: "@full" }, async ({
  page,
  problems,
}) => {
  problems.allow(SCENE);
  await restoreStorage(page);
  for (const [address, bucket] of [
    ["scene-empty.html", "KV_scene"],
    ["?resume", "KV_scene"],
    ["lesson-work-queue.html", "KV_lesson"],
  ]) {
    await open(page, address);
    await expect(page.locator(".stage__svg"), address).toContainText(bucket);
  }
  await page.goto("?write");
  await expect(page.getByRole("textbox").first()).toHaveValue("My draft");
});
