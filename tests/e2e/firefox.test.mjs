// A lesson, an embed and a figure in the system's Firefox.

import { blockWithScript, coursePage, example, learn, start, TEMPLATE } from "./support/course.mjs";
import { test } from "./support/fixtures.mjs";
import { expectLargeObjectAfterReload } from "./support/storage.mjs";

// In one worker, so that Firefox starts only once.
test.describe.configure({ mode: "default" });

test.beforeEach(async ({ firefoxPage, problems }) => {
  problems.watchConsole(firefoxPage);
  await firefoxPage.setViewport({ width: 1280, height: 720 });
});

test("a lesson is taken to its end in Firefox", { tag: "@full" }, async ({ firefoxPage: page, site }) => {
  await page.goto(`${site.url}lesson-a-worker-dies.html`);
  await page.waitForSelector("html[data-started]");
  await page.waitForSelector(".stage__svg .server", { visible: true });
  await learn(page);
  await page.waitForSelector('[data-testid="next-lesson"]', { visible: true });
});

test(
  "an object of 10 MB has the same digest after a reload in Firefox",
  { tag: "@full" },
  ({ firefoxPage, site }) => expectLargeObjectAfterReload(firefoxPage, site),
);

test("an author's lesson in a page of another site gets its tick in Firefox", async ({
  firefoxPage: page,
  site,
  serve,
}) => {
  const pages = {
    "/": coursePage(example("own-lesson", site.url)),
    "/my-lesson.md": TEMPLATE,
    "/favicon.ico": "",
  };
  const course = await serve({ pages, hostname: "localhost", cors: false });
  await page.goto(course.origin);
  const frame = await page.waitForFrame((one) => one.url().includes("embed=1"));
  await start(frame);
  await page.waitForSelector("wind-tunnel >>> [role=status]:empty");
  await learn(frame);
  await page.waitForSelector("wind-tunnel >>> ::-p-text(Lesson completed)", { visible: true });
});

test("a figure in a fenced block is stepped back and explained in Firefox", { tag: "@full" }, async ({
  firefoxPage: page,
  site,
  serve,
}) => {
  const pages = { "/": coursePage(blockWithScript(site.url)), "/favicon.ico": "" };
  await page.goto((await serve({ pages, hostname: "localhost", cors: false })).origin);
  const frame = await page.waitForFrame((one) => one.url().includes("embed=1"));
  await frame.locator("button::-p-text(Publish an order)").click();
  await frame.waitForSelector(".timeline__label::-p-text(ack)");
  await frame.focus("[role=toolbar]");
  await page.keyboard.press("ArrowRight");
  await frame.waitForSelector("[role=tooltip]::-p-text(shop)", { visible: true });
  await frame.focus(".timeline input");
  await page.keyboard.press("Home");
  await frame.waitForSelector(".figure__caption::-p-text(ORDERS is empty)");
  await page.keyboard.press("ArrowRight");
  await frame.waitForSelector(".motion .packet");
});
