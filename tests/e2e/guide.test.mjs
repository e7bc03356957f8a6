// Every example of docs/embedding.md does what the guide says, in a page on another origin.

import assert from "node:assert/strict";
import { readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { after, before, test } from "node:test";
import { launch } from "./support/browser.mjs";
import { EXAMPLES, TEMPLATE, example } from "./support/course.mjs";
import { atStep, coursePage, folderWith, frameOf, learn, start, visit } from "./support/course.mjs";
import { DIST, startHost } from "./support/host.mjs";

/** The examples that need more than a page, and the files that run them. */
const ELSEWHERE = { "mkdocs-config": "mkdocs", "mkdocs-page": "mkdocs", scorm: "scorm" };

const pages = {};
let site, course, browser;
before(async () => {
  const folder = folderWith({ "my-lesson.md": TEMPLATE, "favicon.ico": "" });
  symlinkSync(resolve(DIST), join(folder, "windtunnel"), "junction");
  site = await startHost({ prefix: "/some/path/" });
  course = await startHost({ dist: folder, pages, cors: false });
  browser = await launch();
});
after(() => Promise.all([browser?.close(), site?.stop(), course?.stop()]));

const theme = (frame) => frame.locator("html").getAttribute("data-theme");

async function startsLesson3(page) {
  const frame = await frameOf(page);
  await frame.getByRole("heading", { name: "A worker dies before its ack" }).waitFor();
  await start(frame);
  await atStep(frame, "A worker takes a task");
}

/** What each example must do, by its name. */
const CHECKS = {
  iframe: startsLesson3,
  sandbox: startsLesson3,
  "own-copy": startsLesson3,

  async "own-lesson"(page) {
    const frame = await frameOf(page);
    await start(frame);
    await learn(frame, { until: "Store an order" });
    assert.ok(await page.getByText("Lesson completed").isHidden());
    await learn(frame);
    await page.getByText("✓ Lesson completed").waitFor();
    const later = await page.context().newPage();
    await later.goto(page.url());
    await later.getByText("✓ Lesson completed").waitFor();
  },

  async options(page) {
    const frame = await frameOf(page);
    await frame.waitForSelector("html[data-started]");
    assert.equal(await theme(frame), "dark");
    const tabs = frame.getByRole("region", { name: "Drawer" }).getByRole("tab");
    assert.deepEqual(await tabs.allInnerTexts(), ["Results", "Console"]);
  },

  async element(page) {
    const shown = [];
    for (const nth of [0, 1, 2]) {
      await page.locator("wind-tunnel").nth(nth).scrollIntoViewIfNeeded();
      const frame = await frameOf(page, nth);
      await frame.locator("#start").waitFor();
      shown.push(`${await frame.locator("html").getAttribute("data-opens")} ${await theme(frame)}`);
    }
    assert.deepEqual(shown, [
      "lesson=3-a-worker-dies light",
      "scene=work-queue dark",
      "lesson=demos/split-brain light",
    ]);
  },

  async progress(page) {
    const frame = await frameOf(page);
    await start(frame);
    await page.getByText("Step 1 of 2: Store an order").waitFor();
    await learn(frame, { until: "Store an order" });
    await frame.getByRole("button", { name: "Next", exact: true }).click();
    await page.getByText("Step 2 of 2: A server dies").waitFor();

    // A new tab, in which the frame itself remembers nothing.
    const later = await page.context().newPage();
    await later.goto(page.url());
    await later.getByText("Step 2 of 2: A server dies").waitFor();
    await learn(await frameOf(later), { choice: 2 });
    await later.getByText("Done: 1 of 1 right").waitFor();
  },

  async methods(page) {
    await page.getByRole("button", { name: "Go to the crash" }).click();
    const frame = await frameOf(page);
    await atStep(frame, "The worker dies");
    await page.getByRole("button", { name: "Next lesson" }).click();
    await atStep(frame, /^## (.*)/m.exec(readFileSync(join(DIST, "lessons/4-a-poison-task.md"), "utf8"))[1]);
  },

  async "small-lesson"(page) {
    const frame = await frameOf(page);
    await start(frame);
    await learn(frame);
    await frame.getByText("NATS dropped the order").waitFor();
    await page.getByText("Done: 1 of 1 right").waitFor();
  },

  async protocol(page) {
    await page.getByText("The worker dies").waitFor();
    assert.equal(await page.locator("iframe").getAttribute("height"), "520");
  },

  async policy(page) {
    const frame = await frameOf(page);
    await start(frame);
    await atStep(frame, "Store an order");
  },
};

/** Returns the HTML that runs an example. A lesson goes into the page that shows a score. */
function htmlOf(name) {
  if (name !== "small-lesson") return example(name, site.url);
  pages["/small.md"] = example(name);
  return example("progress", site.url).replace("my-lesson.md", "small.md");
}

for (const [name, check] of Object.entries(CHECKS)) {
  test(`the example "${name}" works`, () =>
    visit(browser, [course, site], async (page) => {
      pages[`/${name}.html`] = coursePage(htmlOf(name));
      await page.goto(`${course.url}${name}.html`);
      await check(page);
    }));
}

test("the guide has no example without a test", () => {
  const tested = Object.keys({ ...CHECKS, ...ELSEWHERE });
  assert.deepEqual(EXAMPLES.map(({ name }) => name).sort(), tested.sort());
  for (const [name, file] of Object.entries(ELSEWHERE)) {
    const source = readFileSync(new URL(`${file}.test.mjs`, import.meta.url), "utf8");
    assert.ok(source.includes(`example("${name}"`), `${file}.test.mjs runs ${name}`);
  }
});
