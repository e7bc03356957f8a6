// A page that frames Windtunnel, or frames a course, gets none of the visitor's work and forges no result.

import { coursePage, fragment, frameOf, TEMPLATE } from "./support/course.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { enter, open, visit } from "./support/page.mjs";
import { started } from "./support/wait.mjs";

const ICON = '<link rel="icon" href="data:,">';

test("a frame on the same site neither reads nor changes the visitor's work", async ({
  page,
  serve,
  baseURL,
}) => {
  await open(page, "playground-empty.html");
  await enter(page, "nats kv add secret");
  await visit(page, "?write");
  await page.getByRole("textbox").first().fill("secret");
  const frames = ["playground-empty.html", "?resume", "?write", "lesson-work-queue.html"];
  const html = frames.map((it) => `<iframe src="${baseURL}${it}" width="600" height="340"></iframe>`);
  const host = await serve({ pages: { "/": coursePage(ICON + html.join("")) } });
  await page.goto(host.origin);
  const [playground, resumed, editor, lesson] = page.mainFrame().childFrames();
  for (const frame of [playground, resumed, editor, lesson]) await started(frame);
  for (const frame of [playground, resumed]) {
    await expect(frame.locator("body")).not.toContainText("secret");
  }
  await expect(editor.getByRole("textbox").first()).toHaveValue(TEMPLATE);
  await page.evaluate(() => window[3].postMessage({ windtunnel: 1, type: "step", step: 3 }, "*"));
  await expect(lesson.locator('.step.here[aria-label^="Step 3:"]')).toBeAttached();
  await visit(page, "./");
  await expect(page.locator("#next-lesson")).toHaveText("Take the tour");
});

test("the element hears only its own content, and only scores that are in range", async ({
  page,
  serve,
  baseURL,
}) => {
  const course = `${ICON}<script src="${baseURL}embed.js"></script><wind-tunnel lesson="work-queue"></wind-tunnel>
    <script>
      arrived = 0;
      scores = [];
      addEventListener("message", ({ data }) => (arrived += data.type === "completed"));
      addEventListener("windtunnel-completed", ({ detail }) => scores.push(detail.score.correct));
    </script>`;
  const host = await serve({ pages: { "/": coursePage(course), "/other": coursePage("") } });
  await page.goto(host.origin);
  const frame = await frameOf(page);
  const complete = (correct) =>
    frame.evaluate((correct) => {
      const none = { solved: 0, of: 0 };
      const report = { type: "completed", score: { correct, of: 5 }, tasks: none, tested: none };
      parent.postMessage({ windtunnel: 1, ...report }, "*");
    }, correct);
  await complete(1);
  await complete(7);
  await frame.goto(`${host.origin}/other`);
  await complete(2);
  await frame.goto(`${baseURL}lesson-work-queue.html?embed=1${fragment(TEMPLATE)}`);
  // Taking the link out of the address again wins no trust back.
  await frame.evaluate(() => {
    location.replace("#");
    windtunnelHost.connect();
  });
  await complete(3);
  await page.waitForFunction(() => arrived === 4);
  expect(await page.evaluate(() => scores)).toEqual([1]);
});
