// One chapter as a reader meets it. What the figures say is in their transcripts.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { button } from "./support/page.mjs";
import { started } from "./support/wait.mjs";

const CHAPTER = "chapter-key-value.html";

const engineDownloads = (host) => host.served.filter(({ file }) => file.endsWith(".wasm"));

test.use({ hasServiceWorker: true, viewport: { width: 390, height: 844 } });

test("a chapter fits a phone, shows its code and its HTML, and works offline", { tag: "@full" }, async ({
  page,
  serve,
}) => {
  const host = await serve();
  async function scrollTo(name) {
    const element = page.locator(`wind-tunnel[figure="key-value-${name}"]`);
    await element.scrollIntoViewIfNeeded();
    return element.frameLocator("iframe");
  }
  const expectToFit = async () =>
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await page.goto(host.url + CHAPTER);

  // A screen reader names the group when the focus enters it.
  const title = await page.locator("wind-tunnel").first().getAttribute("title");
  const history = (await scrollTo("history")).getByRole("group", { name: title, exact: true });
  const raise = button(history, "Raise the mug price");
  await expect(raise).toBeVisible();
  await expectToFit();
  await expect.poll(() => engineDownloads(host), "it is downloaded before any press").not.toEqual([]);

  await test.step("every figure prints, also those that were never in view", async () => {
    await page.emulateMedia({ media: "print" });
    const images = page.locator("wind-tunnel img:visible");
    await expect(images).toHaveCount(await page.locator("wind-tunnel").count());
    await expect(page.locator("iframe:visible")).toHaveCount(0);
    await page.emulateMedia({ media: "screen" });
  });

  await test.step("after a screen reader's jump to a heading, the focus has left the figure", async () => {
    await raise.focus();
    await expect(page.locator("wind-tunnel").first()).toBeFocused();
    await page
      .locator("h2")
      .nth(1)
      .evaluate((heading) => getSelection().collapse(heading));
    await expect(page.locator("wind-tunnel").first()).not.toBeFocused();
  });

  const first = page.locator("figure").first();
  await test.step("an answer is veiled until the reader has scrolled past its figure", async () => {
    const answer = page.locator("figure + p").first();
    await expect(answer).toHaveClass("veiled");
    await answer.evaluate((it) => it.scrollIntoView());
    await expect(answer).not.toHaveClass("veiled");
  });

  await test.step("the code is folded, and one choice of a language applies to all of it", async () => {
    const put = first.locator("pre", { hasText: "await kv.put(" }).first();
    await expect(put).toBeHidden();
    await first.locator("summary", { hasText: "Code" }).click();
    await expect(put).toBeVisible();
    await first.getByRole("combobox", { name: "Language" }).selectOption("Go");
    await expect(put).toBeHidden();
    await expectToFit();
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.reload();
    const last = page.locator("figure").last();
    await last.locator("summary", { hasText: "Code" }).click();
    await expect(last.locator('[data-language="Go"]')).toBeVisible();
  });

  await test.step("Embed has HTML for this site, and opens a copy in the editor", async () => {
    await first.locator("summary", { hasText: "Embed" }).click();
    await expect(first.locator("pre[data-site]")).toContainText(`<script src="${host.url}embed.js">`);
    await expect(first.locator("pre[data-site]")).toContainText('<wind-tunnel figure="key-value-history"');
    await expectToFit();
    const block = await first.locator("pre").last().textContent();
    const [, source] = /^<div .*\n\n````text\n([\s\S]*)````\n\n<\/div><\/wind-tunnel>/.exec(block);
    await first.getByRole("link", { name: "open a copy in the editor" }).click();
    await started(page);
    await expect(page.getByRole("textbox", { name: "Your lesson, in Markdown" })).toHaveValue(source);
  });

  await test.step("offline, a press has its effect, and the experiment runs untouched", async () => {
    await page.waitForFunction(() => navigator.serviceWorker.controller?.state === "activated");
    // A page from before the service worker may still download the simulator from the host.
    await page.goto("about:blank");
    await host.stop();
    await page.goto(host.url + CHAPTER);
    const race = await scrollTo("race");
    await button(race, "Both change the price").click();
    await expect(race.locator(".figure__caption", { hasText: "A mug still costs 14" })).toBeVisible();
    await expect(page.locator("#key-value-race + p")).not.toHaveClass("veiled");
    await expect(button(await scrollTo("ttl"), "Pause")).toBeVisible();
  });

  await test.step("Next leads to the challenge", async () => {
    await page.getByRole("link", { name: /^Next: a challenge/ }).click();
    await expect(button(page, "Run the tests")).toBeVisible();
  });
});

test.describe(() => {
  test.use({ hasServiceWorker: false });

  test("a reader who saves data gets the simulator only at the first press", async ({ page, serve }) => {
    const host = await serve();
    await page.addInitScript(() => Object.defineProperty(navigator.connection, "saveData", { value: true }));
    await page.goto(host.url + CHAPTER, { waitUntil: "networkidle" });
    const figure = page.locator("wind-tunnel").first();
    await figure.scrollIntoViewIfNeeded();
    const raise = button(figure.frameLocator("iframe"), "Raise the mug price");
    await expect(raise).toBeVisible();
    expect(engineDownloads(host)).toEqual([]);
    await raise.click();
    await expect.poll(() => engineDownloads(host)).not.toEqual([]);
  });

  test("a press on the words of a switch unveils the answer", { tag: "@full" }, async ({ page }) => {
    await page.goto("chapter-work-queue.html");
    const figure = page.locator('wind-tunnel[figure="work-queue-crash"]');
    await figure.scrollIntoViewIfNeeded();
    const frame = figure.frameLocator("iframe");
    const answer = page.locator("#work-queue-crash + p");
    await expect(async () => {
      await frame.getByText("Crash a busy packer").click();
      await expect(button(frame, "Restart the packer")).toBeVisible({ timeout: 5000 });
    }).toPass();
    await expect(answer).not.toHaveClass("veiled");
  });

  test("a chapter lists all chapters, and keeps the theme for the next one", async ({ page }) => {
    await page.goto(CHAPTER);
    await page.getByRole("button", { name: /^Theme: auto/ }).click();
    await page.getByText("Chapter 4 of 9").click();
    const chapters = page.getByRole("navigation", { name: "Chapters" });
    await expect(chapters.locator("[aria-current]")).toHaveText("Key-value");
    expect(await accessibilityFindings(page)).toEqual([]);
    await chapters.getByRole("link", { name: "Replicas" }).click();
    await expect(page.getByRole("button", { name: /^Theme: dark/ })).toBeVisible();
  });

  test("without scripts, a chapter shows the image of each figure", async ({ browser, site }) => {
    const context = await browser.newContext({ javaScriptEnabled: false });
    const page = await context.newPage();
    await page.goto(site.url + CHAPTER);
    await expect(page.locator("figure img:visible")).toHaveCount(await page.locator("figure").count());
    await context.close();
  });
});
