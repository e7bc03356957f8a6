// The downloaded site in a real MkDocs Material site with instant navigation, as docs/embedding.md says.
// `cargo xtask test` installs MkDocs, and names it in $PYTHON and $PYTHONPATH.

import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { atStep, example, folderWith, frameOf, learn, start, TEMPLATE } from "./support/course.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { DIST } from "./support/host.mjs";

const read = (file) => readFileSync(join(DIST, file));
/** Returns the files that "Download this site" packs. */
const downloaded = () => String(read("site-files.txt")).split("\n");

const THEME = `
theme:
  name: material
  font: false
  features: [navigation.instant]
  palette:
    - { scheme: default, toggle: { icon: material/weather-night, name: Dark mode } }
    - { scheme: slate, toggle: { icon: material/weather-sunny, name: Light mode } }
plugins: []
markdown_extensions: [pymdownx.superfences, pymdownx.highlight]
`;

/** Builds the course, and returns its host. */
async function buildCourse(serve) {
  const [ourLesson, ownLesson] = example("generator-page").split("\n\n");
  const folder = folderWith({
    ...Object.fromEntries(downloaded().map((file) => [`docs/windtunnel/${file}`, read(file)])),
    "docs/index.md": "# Welcome\n",
    "docs/orders.md": `# Orders\n\n${ownLesson}`,
    "docs/workers.md": `# Workers\n\n${ourLesson}`,
    "docs/figure.md": `# Figure\n\n${example("figure-block")}\nThe text goes on.`,
    "docs/my-lesson.txt": TEMPLATE,
  });
  const course = await serve({ dist: join(folder, "site"), prefix: "/course/", cors: false });
  // Instant navigation follows only links below site_url.
  const config = `site_name: A course\nsite_url: ${course.url}${THEME}${example("mkdocs-config", "windtunnel/")}`;
  writeFileSync(join(folder, "mkdocs.yml"), config);
  const build = ["-m", "mkdocs", "build", "--strict"];
  execFileSync(process.env.PYTHON ?? "python3", build, { cwd: folder, stdio: "pipe" });
  return course;
}

test.use({ viewport: { width: 1280, height: 800 } });

test("the site needs no file that a generator would convert or leave out", () => {
  const hasFrontMatter = (file) => read(file).toString("utf8", 0, 3) === "---";
  const isSpecial = (file) => /(^|\/)[._#~]|\.(md|markdown)$/.test(file) || hasFrontMatter(file);
  expect(downloaded().filter(isSpecial)).toEqual([]);
  const cached = Array.from(String(read("service-worker.js")).matchAll(/\burl:"([^"]+)"/g), ([, url]) => url);
  expect([...cached, "build.txt", "service-worker.js"].sort()).toEqual(downloaded().sort());
});

test("the guide's block becomes a figure", async ({ page, serve }) => {
  const course = await buildCourse(serve);
  await page.goto(`${course.url}figure/`);
  const frame = await frameOf(page);
  await frame.getByRole("button", { name: "Publish an order" }).click();
  await expect(frame.getByRole("img")).toContainText("order 1");
  await expect(page.locator("article pre")).toBeHidden();
  await expect(page.getByText("The text goes on.")).toBeVisible();
});

test("lessons come and go with instant navigation, and follow the dark mode", { tag: "@full" }, async ({
  page,
  serve,
}) => {
  const course = await buildCourse(serve);
  const arrive = (name) => expect(page.locator("article h1", { hasText: name })).toBeVisible();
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
  expect((await page.locator("wind-tunnel").boundingBox()).height).toBe(520);
  await learn(frame, { until: "Store an order" });
  await frame.getByRole("button", { name: "Next", exact: true }).click();
  await atStep(frame, "A server dies");
  await page.getByTitle("Dark mode").click();
  await frame.waitForSelector("html[data-theme=dark]");

  frame = await goTo("Workers");
  await expect(frame.getByRole("heading", { name: "A worker dies before its ack" })).toBeVisible();
  await expect(frame.locator("html")).toHaveAttribute("data-theme", "dark");
  await expect.poll(() => page.frames(), "the first lesson is gone").toHaveLength(2);
  await start(frame);
  await atStep(frame, "A worker takes a task");

  await page.goBack();
  await arrive("Orders");
  frame = await frameOf(page);
  await atStep(frame, "A server dies");
  await learn(frame, { choice: 2 });
  await page.waitForFunction(() => scores.length > 0);
  expect(await page.evaluate(() => scores)).toEqual([{ correct: 1, of: 1 }]);
  expect(await page.evaluate(() => history.length)).toBe(entries + 2);
});
