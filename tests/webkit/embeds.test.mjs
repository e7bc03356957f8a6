// Windtunnel in a course on another site, in WebKit: the guide's embeds, those that cannot run, and SCORM.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { Key } from "selenium-webdriver";
import {
  blockWithScript,
  coursePage,
  example,
  folderWith,
  learn,
  start,
  TEMPLATE,
} from "../e2e/support/course.mjs";
import { DIST } from "../e2e/support/host.mjs";
import { PLATFORM_FILES, pack } from "../e2e/support/scorm.mjs";
import { started } from "../e2e/support/wait.mjs";
import { test as base, expect } from "./support/fixtures.mjs";
import { runToEnd } from "./support/program.mjs";

const TITLE = "A worker dies before its ack";

const test = base.extend({
  /** Opens a course page with this HTML, and enters its frame. The options are those of its host. */
  openCourse: ({ webkit, serve, tls }, use) =>
    use(async (html, options) => {
      const pages = { "/": coursePage(html), "/my-lesson.md": TEMPLATE, "/favicon.ico": "" };
      const course = await serve({ pages, hostname: "localhost", cors: false, tls, ...options });
      await webkit.goto(course.origin);
      await webkit.enterFrame();
    }),
});

test("an author's lesson in a plain embed gets its tick", async ({ webkit, site, openCourse }) => {
  await openCourse(example("own-lesson", site.url));
  await start(webkit);
  await learn(webkit);
  await webkit.leaveFrames();
  await webkit.waitForFunction(() =>
    document.querySelector("wind-tunnel").shadowRoot.textContent.includes("Lesson completed"),
  );
});

test("a figure in a fenced block is stepped back and explained", { tag: "@full" }, async ({
  webkit,
  site,
  openCourse,
}) => {
  await openCourse(blockWithScript(site.url));
  // WebDriver cannot move the focus into a frame of another site, but a click can.
  await webkit.locator(".control button").click();
  await webkit.waitForSelector(".timeline__label", "ack");
  await webkit.locator("[role=toolbar]").press(Key.ARROW_RIGHT);
  await webkit.waitForSelector("[role=tooltip]", "shop");
  await webkit.locator(".timeline input").press(Key.HOME);
  await webkit.waitForSelector(".figure__caption", "ORDERS is empty");
  await webkit.locator(".timeline input").press(Key.ARROW_RIGHT);
  await webkit.waitForSelector(".motion .packet");
});

test("a sandboxed embed starts, and runs a program", { tag: "@full" }, async ({
  webkit,
  site,
  openCourse,
}) => {
  const address = `${site.url}playground-replicas.html?embed=1&tab=program`;
  await openCourse(`<iframe sandbox="allow-scripts" width="1200" height="700" src="${address}"></iframe>`);
  await start(webkit);
  expect(await webkit.evaluate(() => origin)).toBe("null");
  const { output } = await runToEnd(
    webkit,
    'console.log("stored in", (await js.publish("orders.new")).stream);',
  );
  expect(output).toContain("stored in ORDERS");
});

test("over HTTP, a sandboxed embed starts if the policy names the site", { tag: "@full" }, async ({
  webkit,
  serve,
  openCourse,
}) => {
  // As the build does with SITE_URL, which cannot know this host's port.
  async function read(file) {
    const bytes = await readFile(join(DIST, file));
    return file.endsWith(".html")
      ? Buffer.from(`${bytes}`.replaceAll("'self'", `'self' ${site.url}`))
      : bytes;
  }
  const site = await serve({ read });
  await openCourse(example("sandbox", site.url), { tls: undefined });
  await start(webkit);
  await webkit.waitForSelector(".stage__svg .server");
});

/** Runs in a frame. Returns what a reader finds there: text, and the link that is in view. */
function readFrame() {
  const shown = (selector) => [...document.querySelectorAll(selector)].filter((it) => it.checkVisibility());
  const link = shown("a").find((it) => it.innerText.includes("in a new tab"));
  return {
    text: document.body.innerText,
    link: link?.getBoundingClientRect().bottom <= innerHeight && link.href,
    pictures: shown("svg").length,
    buttons: shown("button").length,
  };
}

test("an embed whose files are all blocked is text, with a link", { tag: "@full" }, async ({
  webkit,
  serve,
  tls,
  problems,
  openCourse,
}) => {
  problems.allow(/Refused to load/);
  // WebKitGTK 2.50 does this by itself to a sandboxed frame over HTTP, where 'self' matches nothing. The
  // header makes every version do it.
  const site = await serve({ tls, headers: { "Content-Security-Policy": "default-src 'none'" } });
  await openCourse(example("sandbox", site.url));
  const { text, link, ...rest } = await webkit.evaluate(readFrame);
  expect(text).toMatch(new RegExp(`^The simulator .* cannot run here.*${TITLE}.*Ten seconds later`, "s"));
  expect(link).toBe(`${site.url}lesson-a-worker-dies.html?embed=1`);
  expect(rest).toEqual({ pictures: 0, buttons: 0 });
});

test("an embed that cannot load the engine says why, and its link starts it", { tag: "@full" }, async ({
  webkit,
  serve,
  tls,
  problems,
  openCourse,
}) => {
  problems.allow(/Access-Control-Allow-Origin|access control|Cross-origin|could not start/);
  const site = await serve({ tls, cors: false });
  await openCourse(example("sandbox", site.url));
  await webkit.locator("#start").click();
  await webkit.waitForSelector("#panic", "could not start");
  const { text, link } = await webkit.evaluate(readFrame);
  expect(text).toContain(TITLE);
  await webkit.goto(link);
  await start(webkit);
});

test("a SCORM package reports a learner's score, and resumes", { tag: "@full" }, async ({
  webkit,
  serve,
  tls,
}) => {
  const folder = folderWith(PLATFORM_FILES);
  await pack(folder, "course", ["My first lesson"]);
  const platform = await serve({ dist: folder, prefix: "/", cors: false, tls });

  async function begin(cmi) {
    await webkit.goto(platform.url);
    await webkit.evaluate((cmi) => {
      globalThis.API = new Scorm12API({ logLevel: 4 });
      API.loadFromJSON({ cmi });
      API.on("LMSCommit", () => (globalThis.committed = API.renderCMIToJSONObject().cmi));
      document.querySelector("iframe").src = "course/launch-1.html";
    }, cmi);
    await webkit.enterFrame("launch-1");
    await webkit.enterFrame();
  }

  await begin({});
  await start(webkit);
  await learn(webkit, { choice: 2 });
  await webkit.leaveFrames();
  await webkit.waitForFunction(() => globalThis.committed?.core.lesson_status === "completed");
  await webkit.evaluate(() => frames.sco.location.replace("about:blank"));
  await webkit.waitForFunction(() => API.isTerminated());
  const { core, suspend_data } = await webkit.evaluate(() => committed);
  expect(core.score.raw).toBe("100");

  await begin({ suspend_data, core: { lesson_location: core.lesson_location, entry: "resume" } });
  await started(webkit);
  await webkit.waitForSelector(".read", "A server dies");
});
