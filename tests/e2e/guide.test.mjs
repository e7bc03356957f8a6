// Every example of docs/embedding.md does what the guide says, in a page on another origin.

import { readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  atStep,
  COURSE_WINDOW,
  coursePage,
  EXAMPLES,
  example,
  folderWith,
  frameOf,
  learn,
  start,
  TEMPLATE,
} from "./support/course.mjs";
import { AS_SHOWN, expect, fullUnless, test } from "./support/fixtures.mjs";
import { DIST } from "./support/host.mjs";

/** The examples that need more than a page, and the files that run them. */
const ELSEWHERE = {
  "figure-block": "mkdocs",
  "figure-script": "figure-block",
  "figure-file": "figure-element",
  "figure-controls": "figure-element",
  "figure-spent": "figure-element",
  "figure-caption": "figure-element",
  "figure-chart": "figure-element",
  "figure-look": "figure-element",
  figures: "figure-element",
  "figure-image": "figure-element",
  "mkdocs-config": "mkdocs",
  "generator-page": "mkdocs",
  reveal: "deck",
  deck: "deck",
};
/** The recipes for site generators that are too large to install for a test. */
const TRIED_BY_HAND = ["docusaurus-config", "vitepress-config", "hugo-shortcode"];
/** The examples that run by default. Other tests use the features of the rest. */
const REPRESENTATIVES = ["element", "methods"];

test.use({ viewport: COURSE_WINDOW });

const theme = (frame) => frame.locator("html").getAttribute("data-theme");

async function startsLesson(page) {
  const frame = await frameOf(page);
  await expect(frame.getByRole("heading", { name: "A worker dies before its ack" })).toBeVisible();
  await start(frame);
  await atStep(frame, "A worker takes a task");
}

/** What each example must do, by its name. */
const CHECKS = {
  iframe: startsLesson,
  sandbox: startsLesson,
  "own-copy": startsLesson,

  async "own-lesson"(page) {
    const frame = await frameOf(page);
    await start(frame);
    await learn(frame, { until: "Store an order" });
    await expect(page.getByText("Lesson completed")).toBeHidden();
    await learn(frame);
    await expect(page.getByText("✓ Lesson completed")).toBeVisible();
    const later = await page.context().newPage();
    await later.goto(page.url());
    await expect(later.getByText("✓ Lesson completed")).toBeVisible();
  },

  async options(page) {
    const frame = await frameOf(page);
    await frame.waitForSelector("html[data-started]");
    await expect.poll(() => theme(frame)).toBe("dark");
    await frame.getByRole("button", { name: "More controls" }).click();
    const tabs = frame.getByRole("region", { name: "Drawer" }).getByRole("tab");
    await expect(tabs).toHaveText(["Results", "Console"], AS_SHOWN);
  },

  async element(page) {
    const shown = [];
    for (const nth of [0, 1, 2]) {
      await page.locator("wind-tunnel").nth(nth).scrollIntoViewIfNeeded();
      const frame = await frameOf(page, nth);
      await expect(frame.locator("#start")).toBeVisible();
      shown.push(`${await frame.locator("html").getAttribute("data-opens")} ${await theme(frame)}`);
    }
    expect(shown).toEqual(["a-worker-dies light", "playgrounds/work-queue dark", "talks/split-brain light"]);
  },

  async progress(page) {
    const frame = await frameOf(page);
    await start(frame);
    await expect(page.getByText("Step 1 of 2: Store an order")).toBeVisible();
    await learn(frame, { until: "Store an order" });
    await frame.getByRole("button", { name: "Next", exact: true }).click();
    await expect(page.getByText("Step 2 of 2: A server dies")).toBeVisible();

    // A new tab, in which the frame itself remembers nothing.
    const later = await page.context().newPage();
    await later.goto(page.url());
    await expect(later.getByText("Step 2 of 2: A server dies")).toBeVisible();
    await learn(await frameOf(later), { choice: 2 });
    await expect(later.getByText("Done: 1 of 1 right")).toBeVisible();
  },

  async methods(page) {
    await page.getByRole("button", { name: "Go to the crash" }).click();
    const frame = await frameOf(page);
    await atStep(frame, "The worker dies");
    await page.getByRole("button", { name: "Next lesson" }).click();
    await atStep(frame, /^## (.*)/m.exec(readFileSync(join(DIST, "lessons/a-poison-task.md"), "utf8"))[1]);
  },

  async "small-lesson"(page) {
    const frame = await frameOf(page);
    await start(frame);
    await learn(frame);
    await expect(frame.getByTestId("beat").getByText("NATS dropped the order")).toBeVisible();
    await expect(page.getByText("Done: 1 of 1 right")).toBeVisible();
  },

  async protocol(page) {
    await expect(page.getByText("The worker dies")).toBeVisible();
    await expect(page.locator("iframe")).toHaveAttribute("height", "520");
  },

  async policy(page) {
    const frame = await frameOf(page);
    await start(frame);
    await atStep(frame, "Store an order");
  },
};

/** Returns the files that run an example. A lesson goes into the page that shows a score. */
function filesOf(name, site) {
  const isLesson = name === "small-lesson";
  return {
    "index.html": coursePage(example(isLesson ? "progress" : name, site.url)),
    "my-lesson.md": isLesson ? example(name) : TEMPLATE,
    "favicon.ico": "",
  };
}

for (const [name, check] of Object.entries(CHECKS)) {
  test(
    `the example "${name}" works`,
    fullUnless(REPRESENTATIVES.includes(name)),
    async ({ page, site, serve }) => {
      const folder = folderWith(filesOf(name, site));
      symlinkSync(resolve(DIST), join(folder, "windtunnel"), "junction");
      const course = await serve({ dist: folder, prefix: "/", cors: false });
      await page.goto(course.url);
      await check(page);
    },
  );
}

test("the guide has no example without a test", () => {
  const tested = [...Object.keys({ ...CHECKS, ...ELSEWHERE }), ...TRIED_BY_HAND];
  expect(EXAMPLES.map(({ name }) => name).sort()).toEqual(tested.sort());
  for (const [name, file] of Object.entries(ELSEWHERE)) {
    const source = readFileSync(new URL(`${file}.test.mjs`, import.meta.url), "utf8");
    expect(source, `${file}.test.mjs runs ${name}`).toContain(`example("${name}"`);
  }
});
