// One lesson and one embed in the system's Firefox, over WebDriver BiDi. Puppeteer drives it, because
// Playwright needs its own build of Firefox, or commands that the extended support release lacks.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import puppeteer from "puppeteer-core";
import { assertClean } from "./support/browser.mjs";
import { TEMPLATE, coursePage, example, learn, start } from "./support/course.mjs";
import { startHost } from "./support/host.mjs";
import { PATIENCE } from "./support/wait.mjs";

const pages = { "/my-lesson.md": TEMPLATE, "/favicon.ico": "" };
let site, course, browser;
before(async () => {
  assert.ok(process.env.FIREFOX, "set $FIREFOX to the path of Firefox, as `cargo xtask test` does");
  site = await startHost({ prefix: "/windtunnel/" });
  course = await startHost({ pages, prefix: "/nothing/", cors: false });
  browser = await puppeteer.launch({
    browser: "firefox",
    executablePath: process.env.FIREFOX,
    extraPrefsFirefox: { "ui.prefersReducedMotion": 1 },
    defaultViewport: { width: 1280, height: 720 },
    timeout: PATIENCE,
  });
});
after(() => Promise.all([browser?.close(), site?.stop(), course?.stop()]));

async function visit(address, act) {
  const page = await browser.newPage();
  page.setDefaultTimeout(PATIENCE);
  const problems = [];
  page.on("pageerror", (error) => problems.push(`uncaught: ${error.message}`));
  page.on("console", (line) => ["error", "warn"].includes(line.type()) && problems.push(line.text()));
  try {
    await page.goto(address);
    await act(page);
    assertClean(problems);
  } finally {
    await page.close();
  }
}

test("a lesson is taken to its end in Firefox", () =>
  visit(`${site.url}lesson-2-work-queue.html`, async (page) => {
    await page.waitForSelector("html[data-started]");
    await page.waitForSelector(".stage__svg .server", { visible: true });
    await learn(page);
    await page.waitForSelector('[data-testid="next-lesson"]', { visible: true });
  }));

test("an author's lesson in a page of another site gets its tick in Firefox", () => {
  pages["/"] = coursePage(example("own-lesson", site.url));
  return visit(course.origin.replace("127.0.0.1", "localhost"), async (page) => {
    const frame = await page.waitForFrame((one) => one.url().includes("embed=1"));
    await start(frame);
    await page.waitForSelector("wind-tunnel >>> [role=status]:empty");
    await learn(frame);
    await page.waitForSelector("wind-tunnel >>> ::-p-text(Lesson completed)", { visible: true });
  });
});
