// A figure whose source is a block of code in its page, as Markdown processors and highlighters write it.
// mkdocs.test.mjs has a real generator.

import { deflateRawSync } from "node:zlib";
import {
  blockSource,
  blockWithScript,
  coursePage,
  escaped,
  example,
  frameOf,
  inElement,
} from "./support/course.mjs";
import { test as base, expect } from "./support/fixtures.mjs";
import { button, visit } from "./support/page.mjs";

const SOURCE = blockSource();
const EDITOR = { name: "Your lesson, in Markdown" };

const test = base.extend({
  /** Opens a page with the script and this HTML. It keeps the messages of all errors in `errors`. */
  openCourse: ({ page, site, serve }, use) =>
    use(async (html) => {
      const listener = `<script>errors = []; addEventListener("windtunnel-error", (it) => errors.push(it.detail.message))</script>`;
      const pages = {
        "/": coursePage(example("figure-script", site.url) + listener + html),
        "/favicon.ico": "",
      };
      await page.goto((await serve({ prefix: "/none/", pages, hostname: "localhost" })).origin);
    }),
});

test("only a block in the element plays, and it follows its text without changing it", async ({
  page,
  openCourse,
}) => {
  const lines = SOURCE.split("\n").map((line) => `<span>${escaped(line)}<br></span>`);
  const element = inElement(lines.join(""));
  await openCourse(`${element}<div class="comment"><pre><code>${escaped(SOURCE)}</code></pre></div>`);
  const frame = await frameOf(page);
  await button(frame, "Publish an order").click();
  await expect(frame.getByRole("img")).toContainText("order 1");
  await expect(frame.locator(".third-party")).toHaveCount(0);
  await expect(page.locator("iframe")).toHaveAttribute("title", "Windtunnel: One order");
  await expect(page.locator(".comment pre")).toBeVisible();
  const markup = await page.locator("wind-tunnel").evaluate((it) => it.innerHTML);
  expect(markup.replaceAll("&gt;", ">")).toBe(element.replace(/<\/?wind-tunnel.*?>/g, ""));

  await page
    .locator("wind-tunnel code")
    .evaluate((code, text) => code.replaceChildren(text), SOURCE.replace("Publish an order", "Buy"));
  await expect(button(page.frameLocator("iframe"), "Buy")).toBeVisible();
  expect(await page.evaluate(() => errors)).toEqual([]);
});

test("an error takes the block's place, fires an event, and leads to the editor", async ({
  page,
  openCourse,
}) => {
  const unreadable = SOURCE.replace("topology:", "topologie:");
  // This one can be played, though its setup fails.
  const playable = SOURCE.replace("--defaults", "--defaults --replicas 3");
  await openCourse(inElement(escaped(unreadable)) + inElement(escaped(playable)));
  const alerts = page.getByRole("alert");
  await expect(alerts).toContainText([/Line 4: .*topologie/, /Line 9: /]);
  expect(await page.evaluate(() => errors.length)).toBe(2);
  const link = alerts.first().getByRole("link", { name: "Open it in the editor" });
  await visit(page, await link.getAttribute("href"));
  await expect(page.getByRole("textbox", EDITOR)).toHaveValue(unreadable);
});

test("a block plays when it is indented, and a file when it is in UTF-16", async ({ page, openCourse }) => {
  const indented = (text) => text.replace(/^/gm, "    ");
  const raw = indented(`<wind-tunnel figure>\n\`\`\`\`text\n${escaped(SOURCE)}\`\`\`\`\n</wind-tunnel>`);
  await page.route("**/wide.txt", (route) =>
    route.fulfill({ body: Buffer.from(`\ufeff${SOURCE}`, "utf16le") }),
  );
  await openCourse(
    `${raw}${inElement(indented(escaped(SOURCE)))}<wind-tunnel figure src="wide.txt"></wind-tunnel>`,
  );
  for (const element of await page.locator("wind-tunnel").all()) {
    await element.scrollIntoViewIfNeeded();
    await expect(button(element.frameLocator("iframe"), "Publish an order")).toBeVisible();
  }
  expect(await page.evaluate(() => errors)).toEqual([]);
});

test("an element that has nothing to show says why, and can still be given content", async ({
  page,
  openCourse,
}) => {
  await page.route("**/latin.txt", (route) =>
    route.fulfill({ body: Buffer.from(`${SOURCE}Größe`, "latin1") }),
  );
  const attributes = ["", "figure", 'class="a" leson="a-worker-dies"', 'src="latin.txt"'];
  await openCourse(attributes.map((it) => `<wind-tunnel ${it}></wind-tunnel>`).join(""));
  const causes = [/nothing to show\./, /nothing to show\./, /"leson" is not/, /not UTF-8/];
  await expect(page.getByRole("alert")).toContainText(causes);
  expect(await page.evaluate(() => errors.length)).toBe(causes.length);

  const first = page.locator("wind-tunnel").first();
  await first.evaluate((element, markdown) => element.open({ markdown }), SOURCE);
  await expect(first.frameLocator("iframe").getByText("ORDERS is empty.")).toBeVisible();

  await page.evaluate(
    (markdown) => {
      const element = document.createElement("wind-tunnel");
      element.open({ markdown });
      document.body.prepend(element);
    },
    SOURCE.replace("is empty.", "waits."),
  );
  await expect(first.frameLocator("iframe").getByText("ORDERS waits.")).toBeVisible();
  expect(await page.evaluate(() => errors.length)).toBe(causes.length);
});

test("the editor takes a published block, and a link that mail has changed", async ({ page }) => {
  const body = deflateRawSync(SOURCE).toString("base64url");
  await visit(page, `?write#md%3D1.${body.slice(0, 40)}%20${body.slice(40)}.&utm_source=mail`);
  const editor = page.getByRole("textbox", EDITOR);
  await expect(editor).toHaveValue(SOURCE);
  await editor.evaluate(
    (field, text) => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/plain", text);
      field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
    },
    example("figure-block").replace("One order", "Pasted"),
  );
  await expect(editor).toHaveValue(SOURCE.replace("One order", "Pasted"));
});

test("an image that a generator has renamed is an error", async ({ page, openCourse }) => {
  await openCourse('<wind-tunnel figure><img src="data:image/svg+xml,<svg/>" alt="Renamed"></wind-tunnel>');
  await expect(page.getByRole("alert")).toContainText("does not end in -light.svg");
  expect(await page.evaluate(() => errors.length)).toBe(1);
});

test("a figure stays a figure on a server that drops the query when it redirects", async ({
  page,
  serve,
}) => {
  const pages = { "/": coursePage(blockWithScript("/windtunnel/")), "/favicon.ico": "" };
  await page.goto((await serve({ prefix: "/windtunnel/", pages, cleanUrls: true })).origin);
  const frame = page.frameLocator("iframe");
  await button(frame, "Publish an order").click();
  await expect(frame.locator(".figure__picture")).toContainText("order 1");
});

test("a draft whose preview did not finish waits for a press", async ({ page, context }) => {
  await visit(page, "?write");
  // A frozen tab never gets to remove its mark.
  await page.evaluate(() => (Storage.prototype.removeItem = () => {}));
  await page.getByRole("textbox", EDITOR).fill(SOURCE);
  await expect(button(page.frameLocator("iframe"), "Publish an order")).toBeVisible();
  await page.close();

  const again = await context.newPage();
  await visit(again, "?write");
  await expect(again.getByRole("textbox", EDITOR)).toHaveValue(SOURCE);
  await expect(again.getByText("did not finish last time")).toBeVisible();
  await expect(again.locator("iframe")).toHaveCount(0);
  await button(again, "Check and preview it").click();
  await expect(button(again.frameLocator("iframe"), "Publish an order")).toBeVisible();
  await again.reload();
  await expect(button(again.frameLocator("iframe"), "Publish an order")).toBeVisible();
});
