// The element in a real MkDocs Material site with instant navigation, set up as docs/embedding.md says.
// `cargo xtask test` installs MkDocs, and names it in $PYTHON and $PYTHONPATH.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { launch } from "./support/browser.mjs";
import { TEMPLATE, atStep, example, folderWith, frameOf, learn, start, visit } from "./support/course.mjs";
import { startHost } from "./support/host.mjs";
import { eventually } from "./support/wait.mjs";

const THEME = `
theme:
  name: material
  font: false
  features: [navigation.instant]
  palette:
    - { scheme: default, toggle: { icon: material/weather-night, name: Dark mode } }
    - { scheme: slate, toggle: { icon: material/weather-sunny, name: Light mode } }
plugins: []
`;

let site, course, browser;
before(async () => {
  const folder = folderWith({
    "docs/index.md": "# Welcome\n",
    "docs/orders.md": example("mkdocs-page"),
    "docs/workers.md": '# Workers\n\n<wind-tunnel lesson="3-a-worker-dies"></wind-tunnel>\n',
    "docs/my-lesson.txt": TEMPLATE,
  });
  site = await startHost({ prefix: "/windtunnel/" });
  course = await startHost({ dist: join(folder, "site"), prefix: "/course/", cors: false });
  // Instant navigation follows only links below site_url.
  const config = `site_name: A course\nsite_url: ${course.url}${THEME}${example("mkdocs-config", site.url)}`;
  writeFileSync(join(folder, "mkdocs.yml"), config);
  const build = ["-m", "mkdocs", "build", "--strict"];
  execFileSync(process.env.PYTHON ?? "python3", build, { cwd: folder, stdio: "pipe" });
  browser = await launch();
});
after(() => Promise.all([browser?.close(), site?.stop(), course?.stop()]));

const viewport = { width: 1280, height: 800 };

test("lessons come and go with instant navigation, and follow the dark mode", () =>
  visit(browser, [course, site], async (page) => {
    const arrive = (name) => page.locator("article h1", { hasText: name }).waitFor();
    const goTo = async (name) => {
      await page.locator(".md-nav--primary").getByRole("link", { name }).click();
      await arrive(name);
      return frameOf(page);
    };
    const sitemap = page.waitForEvent("requestfinished", (request) => request.url().endsWith("sitemap.xml"));
    await page.goto(course.url);
    await sitemap;
    // A reload would lose this list.
    const entries = await page.evaluate(() => {
      globalThis.scores = [];
      addEventListener("windtunnel-completed", ({ detail }) => scores.push(detail.score));
      return history.length;
    });

    let frame = await goTo("Orders");
    await start(frame);
    assert.equal((await page.locator("wind-tunnel").boundingBox()).height, 520);
    await learn(frame, { until: "Store an order" });
    await frame.getByRole("button", { name: "Next", exact: true }).click();
    await atStep(frame, "A server dies");
    await page.getByTitle("Dark mode").click();
    await frame.waitForSelector("html[data-theme=dark]");

    frame = await goTo("Workers");
    await frame.getByRole("heading", { name: "A worker dies before its ack" }).waitFor();
    assert.equal(await frame.locator("html").getAttribute("data-theme"), "dark");
    await eventually(() => assert.equal(page.frames().length, 2, "the first lesson is gone"));

    await page.goBack();
    await arrive("Orders");
    frame = await frameOf(page);
    await start(frame);
    await atStep(frame, "A server dies");
    await learn(frame, { choice: 2 });
    await page.waitForFunction(() => scores.length > 0);
    assert.deepEqual(await page.evaluate(() => scores), [{ correct: 1, of: 1 }]);
    assert.equal(await page.evaluate(() => history.length), entries + 2);
  }, { viewport }));
