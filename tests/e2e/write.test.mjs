// For authors: Write a lesson, third-party lessons, and the tab Embed. The limits of a lesson and the HTML of
// an embed are tested natively.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { accessibilityFindings } from "./support/accessibility.mjs";
import {
  atStep,
  coursePage,
  folderWith,
  fragment,
  frameOf,
  HOMEWORK,
  learn,
  start,
  TEMPLATE,
} from "./support/course.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { button, visit } from "./support/page.mjs";
import { downloadInto } from "./support/scorm.mjs";
import { drawn, started } from "./support/wait.mjs";

const editor = (page) => page.getByRole("textbox", { name: "Your lesson, in Markdown" });
const preview = (page) => page.frameLocator("iframe");
const heading = (place, name) => place.getByRole("heading", { name, exact: true });

test("a draft is checked by line, previewed, and never lost", { tag: "@main" }, async ({
  page,
  problems,
}) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await visit(page, "?write");
  await expect(page.getByText("No errors")).toBeVisible();
  await expect(heading(preview(page), "Store an order")).toBeVisible();
  const entries = await page.evaluate(() => history.length);

  const wrong = TEMPLATE.replace("messages == 1", "messages == 7").replace("A server dies", "Boom");
  await editor(page).fill(wrong);
  // The caret is at the end, so the preview shows the last step.
  await expect(heading(preview(page), "Boom")).toBeVisible();
  await expect(preview(page).getByText("This lesson has an error")).toBeVisible();
  expect(await page.evaluate(() => document.activeElement.tagName)).toBe("TEXTAREA");
  expect(await page.evaluate(() => history.length)).toBe(entries);
  await button(page, /^Error in line \d+: .* does not hold/).click();
  const selected = await editor(page).evaluate((it) => it.value.slice(it.selectionStart, it.selectionEnd));
  expect(selected).toBe("stream ORDERS messages == 7");
  await page.getByRole("tab", { name: "Format" }).click();
  await page.getByText("The full guide:").click();
  await expect(heading(page, "Conditions")).toBeVisible();
  await drawn(page);
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
  await page.getByText("The full guide:").click();
  expect(await accessibilityFindings(page)).toEqual([]);

  await page.reload();
  await started(page);
  await expect(editor(page)).toHaveValue(wrong);
  await editor(page).evaluate((field) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["dropped"], "other.md"));
    field.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  });
  await expect(editor(page)).toHaveValue("dropped");
  await editor(page).evaluate((field, text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  }, TEMPLATE);
  await expect(editor(page)).toHaveValue(TEMPLATE.replace("summary:", "id: my-first-lesson\nsummary:"));
  await page.getByLabel("Earlier drafts").selectOption({ index: 1 });
  await button(page, "Restore").click();
  await expect(editor(page)).toHaveValue(wrong);

  await test.step("a copy of a talk becomes a new draft, unless it cannot be loaded", async () => {
    problems.allow(/404/);
    await page.route("**/talks/quorum-lost.txt", (route) => route.fulfill({ status: 404 }), { times: 1 });
    await page.getByLabel("Start from").selectOption({ label: "Quorum lost" });
    await button(page, "New draft").click();
    await expect(page.getByText(/^Nothing was copied\. .* 404/)).toBeVisible();
    await expect(editor(page)).toHaveValue(wrong);

    await button(page, "New draft").click();
    await expect(editor(page)).toHaveValue(/^---\ntitle: Quorum lost\n/);
    await expect(page.getByText("No errors")).toBeVisible();
    await expect(heading(preview(page), "Three replicas")).toBeVisible();
    await button(page, "Restore").click();
    await expect(editor(page)).toHaveValue(wrong);
  });
});

test("a draft keeps its kind and its tick, whatever happens to the others", async ({ page }) => {
  const newDraft = async (template, title) => {
    await page.getByLabel("Start from").selectOption({ label: template });
    await button(page, "New draft").click();
    await expect(editor(page)).toHaveValue(/^title: My /m);
    await editor(page).fill((await editor(page).inputValue()).replace(/^title: .*/m, `title: ${title}`));
  };
  await visit(page, "?write");
  await newDraft("A new lesson", "Alpha");
  await newDraft("A new lesson", "Beta");
  await newDraft("A new playground", "Gamma");
  await page.reload();
  await started(page);
  await expect(heading(page, "Write a playground")).toBeVisible();

  await page.getByRole("tab", { name: "Publish" }).click();
  await page.getByText("Lessons included").click();
  await page.getByRole("checkbox", { name: "Alpha" }).check();
  await page.getByLabel("Earlier drafts").selectOption({ index: 1 });
  await button(page, "Restore").click();
  await expect(page.getByRole("checkbox", { name: "Alpha (your draft)" })).toBeChecked();
  await expect(page.getByRole("checkbox", { name: "Beta" })).not.toBeChecked();
  await page.getByRole("tab", { name: "Preview" }).click();
  await page.getByRole("tab", { name: "Publish" }).click();
  const folder = folderWith({});
  await downloadInto(page, folder);
  const launchPage = readFileSync(join(folder, "course.html"), "utf8");
  expect(launchPage.match(/(?<=<option[^>]*>)(Alpha|Beta|Gamma)/g)).toEqual(["Gamma", "Alpha"]);
});

test("a lesson gets its tick only when its solutions have passed their tests", { tag: "@full" }, async ({
  page,
}) => {
  const findings = page.getByRole("region", { name: "Errors and advice" });
  await visit(page, "?write");
  await editor(page).fill(HOMEWORK.replace("--replicas 3 --max-msgs 5", "--replicas 3"));
  await expect(findings).toContainText("the solution fails: Four orders arrive");
  await expect(findings).not.toContainText("✓");
  await editor(page).fill(HOMEWORK);
  await expect(findings).toContainText("your solutions pass their tests");

  const program = readFileSync(new URL("../../content/lessons/repair-a-counter.md", import.meta.url), "utf8");
  await editor(page).fill(program);
  await expect(findings).toContainText(/in lines? \d+.* not run yet/);
  await expect(findings).not.toContainText("✓");
  await button(findings, "Run the solutions").click();
  await expect(findings).toContainText("✓ No errors");

  await editor(page).fill(program.replace("--- solution\n", "--- solution\nraise ValueError\n"));
  await page.getByRole("tab", { name: "Publish" }).click();
  await expect(findings).toContainText("the solution fails");
  await expect(page.getByText("Your draft has errors")).toBeVisible();
  await button(page, "Download the zip").click();
  await expect(page.getByText(/^Correct “Repair a counter” first/)).toBeVisible();
});

test("a lesson in the HTML keeps its step and its tick through a rewording, and another gets neither", {
  tag: "@full",
}, async ({ page, serve }) => {
  const pages = { "/favicon.ico": "" };
  const { origin } = await serve({ prefix: "/none/", pages });
  const htmlOf = async (text) => {
    await editor(page).fill(text);
    return coursePage(await page.getByRole("textbox", { name: "The HTML for your page" }).inputValue());
  };
  await visit(page, "?write");
  await page.getByRole("tab", { name: "Publish" }).click();
  await page.getByLabel("Include the file in the HTML").check();
  const text = await editor(page).inputValue();
  const first = await htmlOf(text);
  const reworded = await htmlOf(text.replace("My first", "A better").replace("A server dies", "Boom"));
  const other = await htmlOf(text.replace(/^id: .*/m, "id: other"));
  const show = async (html) => {
    pages["/"] = html;
    await page.goto(origin);
    return frameOf(page);
  };
  const begin = async (html) => {
    const frame = await show(html);
    await start(frame);
    return frame;
  };
  const tick = page.getByText("✓ Lesson completed");

  await learn(await begin(first), { choice: 2 });
  await expect(tick).toBeVisible();
  await expect(heading(await begin(other), "Store an order")).toBeVisible();
  await expect(tick).toBeHidden();
  // With a saved step, it starts by itself.
  const frame = await show(reworded);
  await expect(heading(frame, "Boom")).toBeVisible();
  await expect(frame.getByTestId("score")).toContainText("1 of 1 question right");
  await page.evaluate(() => sessionStorage.clear());
  await page.reload();
  await expect(tick).toBeVisible();
});

test("the link of an author's finished lesson shows its answer and score in another browser", {
  tag: "@full",
}, async ({ page, browser }) => {
  await visit(page, `./${fragment(TEMPLATE)}`);
  await started(page);
  await learn(page, { choice: 1 });
  await expect(page.getByTestId("score")).toContainText("Your score: 0 of 1 question right");
  const answered = await page.getByTestId("beat").innerText();
  await button(page, "Share").click();
  const link = await page.getByTestId("share-link").inputValue();

  const elsewhere = await browser.newPage();
  await elsewhere.goto(link);
  for (const _ of ["opened", "reloaded"]) {
    await started(elsewhere);
    await expect(elsewhere.getByTestId("score")).toContainText(
      "The score in this link: 0 of 1 question right",
    );
    expect(await elsewhere.getByTestId("beat").innerText()).toBe(
      answered.replace("Your score", "The score in this link"),
    );
    await elsewhere.reload();
  }
  await elsewhere.close();
});

test("a figure gets no tick while it has a likely mistake or an error", async ({ page }) => {
  await visit(page, "?write");
  await page.getByLabel("Start from").selectOption({ label: "A new figure" });
  await button(page, "New draft").click();
  const findings = page.getByRole("region", { name: "Errors and advice" });
  await expect(findings).toContainText("✓ No errors");
  const front = (await editor(page).inputValue()).match(/^---\n[\s\S]*?^---\n/m)[0];
  /** @type {[string[], RegExp][]} */
  const drafts = [
    [["nats pub -J order.new x"], /1 likely mistake.*never reached a stream/],
    [Array(5).fill("nats pub -J orders.new x"), /leaves out 1 control.*does not show this control/],
    [["fault crash biler"], /an error instead of the figure.*biler/],
  ];
  for (const [commands, text] of drafts) {
    const controls = commands.map((command, n) => `button: Try ${n}\ndo: ${command}\n`).join("");
    await editor(page).fill(`${front}\n\`\`\`controls\n${controls}\`\`\`\n`);
    await expect(findings).toContainText(text);
    await expect(findings).not.toContainText("✓");
  }
  expect(await accessibilityFindings(page)).toEqual([]);
});

test("the file and the HTML from Publish give a page with a tick", { tag: "@main" }, async ({
  page,
  serve,
}) => {
  const pages = {};
  const host = await serve({ pages });
  await visit(page, "?write");
  await page.getByRole("tab", { name: "Publish" }).click();
  const downloading = page.waitForEvent("download");
  await button(page, "Download my-first-lesson.txt").click();
  const file = await downloading;
  pages[`/course/${file.suggestedFilename()}`] = readFileSync(await file.path());
  const html = await page.getByRole("textbox", { name: "The HTML for your page" }).inputValue();
  pages["/course/"] = `<!doctype html><link rel="icon" href="data:,">${html}`;
  await expect(preview(page).locator(".stage__svg .server").first()).toBeAttached();
  await expect(preview(page).getByText("Third-party lesson"), "it is the author's own draft").toHaveCount(0);

  await page.goto(`${host.origin}/course/`);
  const lesson = preview(page);
  await expect(lesson.getByText("Is the order lost?")).toBeVisible();
  await button(lesson, /^Start/).click();
  await expect(heading(lesson, "Now publish an order yourself.")).toBeVisible();
  await expect(lesson.getByText("Third-party lesson"), "the page itself supplies it").toHaveCount(0);
  await button(lesson.locator(".stage__svg"), /^shop: publish /).click();
  await expect(lesson.getByTestId("beat").getByText("Well done")).toBeVisible();
  await button(lesson, "Next").click();
  await expect(button(lesson, /two replicas remain/)).toBeVisible();
  await drawn(page);
  await expect(page.getByText("Lesson completed")).toBeHidden();
  await button(lesson, /two replicas remain/).click();
  await expect(page.getByText("✓ Lesson completed")).toBeVisible();
  await page.reload();
  await expect(page.getByText("✓ Lesson completed")).toBeVisible();
});

test("the iframe from Publish plays a lesson or a figure in a page without scripts", async ({
  page,
  serve,
}) => {
  const pages = { "/favicon.ico": "" };
  const { origin } = await serve({ prefix: "/none/", pages, hostname: "localhost" });
  await visit(page, "?write");
  await page.getByRole("tab", { name: "Publish" }).click();
  const iframe = page.getByRole("textbox", { name: "The iframe" });
  pages["/lesson"] = coursePage(await iframe.inputValue());
  await page.getByLabel("Start from").selectOption({ label: "A new figure" });
  await button(page, "New draft").click();
  await expect(iframe).toHaveValue(/^<iframe [^<>]*figure=1[^<>]*><\/iframe>$/);
  pages["/figure"] = coursePage(await iframe.inputValue());

  await page.goto(`${origin}/lesson`);
  const lesson = await frameOf(page);
  await start(lesson);
  await expect(heading(lesson, "Store an order")).toBeVisible();

  await page.goto(`${origin}/figure`);
  await button(preview(page), "Order a mug").click();
  await expect(preview(page).getByRole("img")).toContainText("mug 3");
});

const HOSTILE = `---
title: <img src=x onerror=alert(1)>
summary: One step.
topology:
  us-east: n1
---
## <script>alert(1)</script>

\\<img src="https://example.org/a.png"> [a link](https://school.example@example.org/)
`;

test("a third-party lesson is only text, and no progress in ours", async ({ page }) => {
  await visit(page, fragment(HOSTILE));
  await expect(page.getByText("Third-party lesson")).toBeVisible();
  await expect(heading(page, "<script>alert(1)</script>")).toBeVisible();
  await expect(page.getByRole("link", { name: "All topics" })).toBeVisible();
  await expect(page.locator("img")).toHaveCount(0);
  await expect(page.getByRole("link", { name: "a link" })).toHaveAttribute("target", "_blank");
  await expect(page.getByTestId("beat"), "a link shows its real host").toContainText("a link (example.org)");
  expect(await page.evaluate(() => `${localStorage["windtunnel.v2.progress"]}`)).not.toMatch(/done/);
  expect(await accessibilityFindings(page)).toEqual([]);
});

const WITH_NOTES = `${TEMPLATE}
## Notes

### A subheading

1. A point with a [link](week-2.html)
   - and one below it

> A quotation.

| replicas | may fail |
|---|---|
| 3 | **1** |

\`\`\`json
{ "name": "ORDERS" }
\`\`\`
`;

test("a third-party lesson shows its Markdown, and a relative link needs its file", async ({
  page,
  serve,
  baseURL,
}) => {
  await test.step("from a link, there is no base", async () => {
    await visit(page, `${fragment(WITH_NOTES)}&step=3`);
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

  await test.step("from a file, it leads to the same folder", async () => {
    const html = `<script src="${baseURL}embed.js"></script>
      <wind-tunnel src="notes/lesson.md"></wind-tunnel>`;
    const files = { "index.html": coursePage(html), "notes/lesson.md": WITH_NOTES, "favicon.ico": "" };
    const course = await serve({ dist: folderWith(files), prefix: "/" });
    await page.goto(course.url);
    const frame = await frameOf(page);
    await start(frame);
    await learn(frame, { choice: 2 });
    const link = frame.getByRole("link", { name: "link", exact: true });
    await expect(link).toHaveAttribute("href", `${course.url}notes/week-2.html`);
  });
});

const ENDLESS = `${TEMPLATE}\n\`\`\`until\nstream ORDERS messages == 0\nwithin: 1000h\n\`\`\`\n`;

test("the check of an endless lesson can be stopped", async ({ page }) => {
  await visit(page, `embed.html?embed=1&start=auto${fragment(TEMPLATE)}`);
  // In one go, because a fast machine may end the check between a look and a click.
  await page.evaluate((hash) => {
    new MutationObserver((_, observer) => {
      const stop = document.querySelector(".reviewing button");
      if (stop) observer.disconnect();
      stop?.click();
    }).observe(document.body, { childList: true, subtree: true });
    location.hash = hash;
  }, fragment(ENDLESS));
  await expect(page.getByText("You stopped the check")).toBeVisible();
});

test("the tab Embed gives the HTML of what its preview shows", async ({ page }) => {
  await visit(page, "playground-mirror.html");
  await button(page, "Share").click();
  const dialog = page.getByRole("dialog", { name: "Share" });
  await dialog.getByRole("tab", { name: "Embed" }).click();
  const html = () => dialog.getByRole("textbox", { name: "The HTML for your page" }).inputValue();
  await expect.poll(html).toMatch(/figure=1" .* height="(?!450)\d+"/);
  // The figure can report another height between the two reads.
  await expect(async () => {
    const height = await dialog.locator("iframe").getAttribute("height");
    expect(await html()).toContain(`height="${height}"`);
  }).toPass();
  await dialog.getByRole("checkbox", { name: /^Figure/ }).uncheck();
  await expect.poll(html).toMatch(/^<iframe src="http[^"]+\/playground-mirror\.html\?embed=1" /);
  await expect(preview(page).locator("#start")).toBeVisible();
  await dialog.getByLabel("Show").selectOption({ label: "A worker dies before its ack" });
  await dialog.getByLabel("Theme").selectOption("Dark");
  for (const name of ["Results", "Sequence", "Console", "Program"]) {
    await dialog.getByRole("checkbox", { name }).uncheck();
  }
  await dialog.getByRole("combobox", { name: /^As/ }).selectOption("element");
  await expect
    .poll(html)
    .toMatch(/<wind-tunnel lesson="a-worker-dies" tick theme="dark" panels="wire,legend" /);
  expect(await accessibilityFindings(page)).toEqual([]);

  const isChosen = (frame) => decodeURIComponent(frame.url()).includes("panels=wire,legend");
  await expect.poll(() => page.frames().some(isChosen)).toBeTruthy();
  await button(preview(page), /^Start/).click();
  await started(page.frames().find(isChosen));
  await expect(heading(preview(page), "A worker takes a task")).toBeVisible();
  await expect(preview(page).locator("html")).toHaveAttribute("data-theme", "dark");
  await button(preview(page), "Tools").click();
  await expect(preview(page).getByRole("tab")).toHaveText(["Wire", "Legend"], AS_SHOWN);
});

test("the tick and the state of 2.2 stay with a lesson in the HTML that has got an id and other words", async ({
  page,
  serve,
  baseURL,
}) => {
  const stored = JSON.parse(
    readFileSync(new URL("../compatibility/stored-2.2/inline-lesson.json", import.meta.url)),
  );
  const revised = stored.markdown.replace("title: My first", "id: my-first-lesson\ntitle: A better");
  const element = `<wind-tunnel link="embed.html${fragment(revised)}" tick></wind-tunnel>`;
  const html = `<link rel="icon" href="data:,"><script src="${baseURL}embed.js"></script>${element}`;
  await page.goto((await serve({ pages: { "/": coursePage(html) } })).origin);
  await page.evaluate((stored) => Object.assign(localStorage, stored), stored.localStorage);
  await page.reload();
  await expect(page.getByText("✓ Lesson completed, with help")).toBeVisible();
  await page.evaluate((state) => document.querySelector("wind-tunnel").setState(state), stored.state);
  await expect((await frameOf(page)).getByTestId("score")).toContainText("1 of 1 question right");
});

test("Write a lesson opens a lesson, also after a figure's draft", async ({ page }) => {
  const draftFigure = async () => {
    await visit(page, "?write=figure");
    await editor(page).fill(`${await editor(page).inputValue()}\n`);
    await expect(page).toHaveURL(/\?write$/);
  };
  await draftFigure();
  await visit(page, "?write=lesson");
  await expect(heading(page, "Write a lesson")).toBeVisible();
  await editor(page).fill((await editor(page).inputValue()).replace("A server dies", "Boom"));
  await draftFigure();
  await visit(page, "?write=lesson");
  await expect(editor(page)).toHaveValue(/Boom/);
});

test("a jump to the end of an embedded lesson earns no tick", async ({ page, serve, baseURL }) => {
  const element = `<wind-tunnel link="embed.html${fragment(TEMPLATE)}" tick></wind-tunnel>`;
  const html = `<link rel="icon" href="data:,"><script src="${baseURL}embed.js"></script>${element}`;
  await page.goto((await serve({ pages: { "/": coursePage(html) } })).origin);
  const frame = await frameOf(page);
  await start(frame);
  const last = TEMPLATE.match(/^## /gm).length;
  await page.evaluate((step) => document.querySelector("wind-tunnel").step(step), last);
  await atStep(frame, TEMPLATE.match(/(?<=^## ).*/gm).at(-1));
  await learn(frame);
  await expect(page.getByText(/^To complete the lesson, go back to step/)).toBeVisible();
  await expect(page.getByText("Lesson completed")).toBeHidden();
});
