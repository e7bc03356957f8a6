// For authors: Write a lesson, third-party lessons, and the tab Embed. The limits of a lesson and the HTML of
// an embed are tested natively.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { deflateRawSync } from "node:zlib";
import { accessibilityFindings, assertClean, launch, newPage, started } from "./support/browser.mjs";
import { startHost } from "./support/host.mjs";
import { button } from "./support/page.mjs";
import { eventually } from "./support/wait.mjs";

const TEMPLATE = readFileSync(new URL("../../docs/lesson-template.md", import.meta.url), "utf8");
/** The author's own pages and files, by path. */
const pages = {};
let host, browser;
before(async () => ([host, browser] = await Promise.all([startHost({ pages }), launch()])));
after(() => Promise.all([browser?.close(), host?.stop()]));

function journey(name, address, act, options = {}) {
  test(name, async () => {
    const opened = await newPage(browser, host.origin, { reducedMotion: "reduce", ...options });
    try {
      await opened.page.goto(host.url + address);
      await started(opened.page);
      await act(opened.page);
      assertClean(opened.problems);
    } finally {
      await opened.close();
    }
  });
}

const fragment = (text) => `#md=1.${deflateRawSync(text).toString("base64url")}`;
const editor = (page) => page.getByRole("textbox", { name: "Your lesson, in Markdown" });
const preview = (page) => page.frameLocator("iframe");
const heading = (place, name) => place.getByRole("heading", { name, exact: true });

/** Waits until the editor holds a text. */
async function holds(page, text) {
  await page.waitForFunction((text) => document.querySelector(".editor textarea").value === text, text);
}

journey("a draft is checked by line, previewed, and never lost", "?write", async (page) => {
  await page.getByText("No errors").waitFor();
  await heading(preview(page), "Store an order").waitFor();
  const entries = await page.evaluate(() => history.length);

  const wrong = TEMPLATE.replace("messages == 1", "messages == 7").replace("A server dies", "Boom");
  await editor(page).fill(wrong);
  // The caret is at the end, so the preview shows the last step.
  await heading(preview(page), "Boom").waitFor();
  await preview(page).getByText("This lesson has an error").waitFor();
  assert.equal(await page.evaluate(() => document.activeElement.tagName), "TEXTAREA");
  assert.equal(await page.evaluate(() => history.length), entries);
  await button(page, /^Error in line \d+: .* does not hold/).click();
  const selected = await editor(page).evaluate((it) => it.value.slice(it.selectionStart, it.selectionEnd));
  assert.equal(selected, "stream ORDERS messages == 7");
  await page.getByRole("tab", { name: "Format" }).click();
  await page.getByText("The full guide:").click();
  await heading(page, "Conditions").waitFor();
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 390);
  await page.getByText("The full guide:").click();
  assert.deepEqual(await accessibilityFindings(page), []);

  await page.reload();
  await started(page);
  await holds(page, wrong);
  await editor(page).evaluate((field) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["dropped"], "other.md"));
    field.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  });
  await holds(page, "dropped");
  await editor(page).evaluate((field, text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  }, TEMPLATE);
  await holds(page, TEMPLATE);
  await page.getByLabel("Earlier drafts").selectOption({ index: 1 });
  await button(page, "Bring it back").click();
  await holds(page, wrong);
}, { viewport: { width: 390, height: 844 } });

journey("the file and the HTML from Publish give a page with a tick", "?write", async (page) => {
  await page.getByRole("tab", { name: "Publish" }).click();
  const downloading = page.waitForEvent("download");
  await button(page, "Download my-first-lesson.md").click();
  const file = await downloading;
  pages[`/course/${file.suggestedFilename()}`] = readFileSync(await file.path());
  const html = await page.getByRole("textbox", { name: "The HTML for your page" }).inputValue();
  pages["/course/"] = `<!doctype html><link rel="icon" href="data:,">${html}`;
  await preview(page).getByText("Third-party lesson").waitFor({ state: "attached" });

  await page.goto(`${host.origin}/course/`);
  const lesson = preview(page);
  await lesson.getByText("Is the order lost?").waitFor();
  await button(lesson, /^Start/).click();
  await heading(lesson, "Now publish an order yourself.").waitFor();
  await lesson.getByText("Third-party lesson").waitFor();
  await button(lesson.locator(".stage__svg"), /^shop: publish /).click();
  await lesson.getByText("Well done").waitFor();
  await button(lesson, "Next").click();
  assert.ok(await page.getByText("Lesson completed").isHidden());
  await button(lesson, /two copies are left/).click();
  await page.getByText("✓ Lesson completed").waitFor();
  await page.reload();
  await page.getByText("✓ Lesson completed").waitFor();
});

const HOSTILE = `---
title: <img src=x onerror=alert(1)>
summary: One step.
order: 3
topology:
  us-east: n1
---
## <script>alert(1)</script>

<img src="https://example.org/a.png"> [a link](https://example.org/)
`;

journey("a third-party lesson is only text, and no progress in ours", fragment(HOSTILE), async (page) => {
  await page.getByText("Third-party lesson").waitFor();
  await heading(page, "<script>alert(1)</script>").waitFor();
  await page.getByRole("link", { name: "All lessons" }).waitFor();
  assert.equal(await page.locator("img").count(), 0);
  assert.equal(await page.getByRole("link", { name: "a link" }).getAttribute("target"), "_blank");
  assert.doesNotMatch(await page.evaluate(() => `${localStorage["windtunnel.progress"]}`), /done/);
  assert.deepEqual(await accessibilityFindings(page), []);
});

const ENDLESS = `${TEMPLATE}\n\`\`\`until\nstream ORDERS messages == 0\nwithin: 1000h\n\`\`\`\n`;

journey("the check of an endless lesson can be stopped, and ends", "embed.html?embed=1&start=auto",
  async (page) => {
    // In one go, because a fast machine may end the check between a look and a click.
    await page.evaluate((hash) => {
      new MutationObserver((_, observer) => {
        const stop = document.querySelector(".reviewing button");
        if (stop) observer.disconnect();
        stop?.click();
      }).observe(document.body, { childList: true, subtree: true });
      location.hash = hash;
    }, fragment(ENDLESS));
    await page.getByText("You stopped the check").waitFor();
    await page.evaluate((hash) => (location.hash = hash), fragment(`${ENDLESS}\n`));
    await page.getByText(/cannot be played\. Line \d+: the lesson does not end/).waitFor();
  });

journey("the tab Embed gives the HTML of what its preview shows", "?scene=work-queue", async (page) => {
  await button(page, "Share").click();
  const dialog = page.getByRole("dialog", { name: "Share" });
  await dialog.getByRole("tab", { name: "Embed" }).click();
  const html = () => dialog.getByRole("textbox", { name: "The HTML for your page" }).inputValue();
  assert.match(await html(), /^<iframe src="http[^"]+\/scene-work-queue\.html\?embed=1" /);
  await preview(page).locator("#start").waitFor();
  await dialog.getByLabel("Show").selectOption({ label: "A worker dies before its ack" });
  await dialog.getByLabel("Theme").selectOption("Dark");
  for (const name of ["Results", "Sequence", "Console", "Program"]) {
    await dialog.getByRole("checkbox", { name }).uncheck();
  }
  await dialog.getByRole("combobox", { name: /^As/ }).selectOption("element");
  assert.match(await html(), /<wind-tunnel lesson="3-a-worker-dies" tick theme="dark" panels="wire,legend" /);
  assert.deepEqual(await accessibilityFindings(page), []);

  const isChosen = (frame) => decodeURIComponent(frame.url()).includes("panels=wire,legend");
  await eventually(() => assert.ok(page.frames().some(isChosen)));
  await button(preview(page), /^Start/).click();
  await started(page.frames().find(isChosen));
  await heading(preview(page), "A worker takes a task").waitFor();
  assert.equal(await preview(page).locator("html").getAttribute("data-theme"), "dark");
  assert.deepEqual(await preview(page).getByRole("tab").allInnerTexts(), ["Wire", "Legend"]);
});
