// A page that frames Windtunnel, or frames a course, gets none of the visitor's work and forges no result.

import { authored, coursePage, fragment, frameOf, TEMPLATE } from "./support/course.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { enter, open, visit } from "./support/page.mjs";
import { started } from "./support/wait.mjs";

const ICON = '<link rel="icon" href="data:,">';

/** Opens a page of the same site that frames these addresses. Returns its frames, once they have started. */
async function frameAll(page, serve, addresses) {
  const html = addresses.map(
    (it) => `<iframe src="${new URL(it, page.url())}" width="600" height="640"></iframe>`,
  );
  const host = await serve({ pages: { "/": coursePage(ICON + html.join("")) } });
  await page.goto(host.origin);
  const frames = page.mainFrame().childFrames();
  for (const frame of frames) await started(frame);
  return frames;
}

test("a frame on the same site does not read the visitor's work, and says that it keeps none", async ({
  page,
  serve,
}) => {
  await open(page, "playground-empty.html?tab=console");
  await enter(page, "nats kv add secret");
  const frames = await frameAll(page, serve, ["playground-empty.html?tab=console", "./?resume"]);
  for (const frame of frames) await expect(frame.locator("body")).not.toContainText("secret");
  await expect(frames[0].getByTestId("notice")).toHaveText("");
  await enter(frames[0], "nats kv add other");
  await expect(frames[0].getByTestId("notice")).toContainText("only until you close this tab");
});

test("a frame on the same site neither reads the visitor's draft nor changes their progress", {
  tag: "@full",
}, async ({ page, serve }) => {
  await visit(page, "?write");
  await page.getByRole("textbox").first().fill("secret");
  const [editor, lesson] = await frameAll(page, serve, ["./?write", "lesson-a-worker-dies.html"]);
  await expect.poll(() => authored(editor.getByRole("textbox").first())).toBe(TEMPLATE);
  await page.evaluate(() => window[1].postMessage({ windtunnel: 1, type: "step", step: 3 }, "*"));
  await expect(lesson.locator('.step.here[aria-label^="Step 3:"]')).toBeAttached();
  await visit(page, "./");
  await expect(page.locator('[href="lesson-a-worker-dies.html"] .card__progress')).toBeEmpty();
});

test("the element hears only its own content, and only scores that are in range", async ({
  page,
  serve,
  baseURL,
}) => {
  const course = `${ICON}<script src="${baseURL}embed.js"></script><wind-tunnel lesson="a-worker-dies"></wind-tunnel>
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
  // What happens at another link is not kept for the original address, not even after a return to it.
  const kept = await frame.evaluate(
    async (link) => {
      windtunnelHost.report('{"type":"state","state":"earned"}');
      for (const hash of [link, "#"]) {
        location.replace(hash);
        await new Promise((done) => addEventListener("hashchange", done));
        windtunnelHost.report('{"type":"state","state":"forged"}');
      }
      return Object.values(sessionStorage);
    },
    `${fragment(TEMPLATE)}&step=3`,
  );
  expect(kept).toEqual(["earned"]);
  // A fresh frame is trusted again, so the checks below do not depend on this one.
  await frame.goto(frame.url().split("#")[0]);
  await frame.goto(`${host.origin}/other`);
  await complete(2);
  await frame.goto(`${baseURL}lesson-a-worker-dies.html?embed=1${fragment(TEMPLATE)}`);
  // Taking the link out of the address again wins no trust back.
  await frame.evaluate(() => {
    location.replace("#");
    windtunnelHost.connect();
  });
  await complete(3);
  await page.waitForFunction(() => arrived === 4);
  expect(await page.evaluate(() => scores)).toEqual([1]);
});
