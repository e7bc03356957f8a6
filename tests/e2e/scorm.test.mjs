// The packages that the page makes, in scorm-again: a SCORM runtime that is not ours, and that
// refuses values and calls which the standard does not allow.

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { accessibilityFindings } from "./support/accessibility.mjs";
import {
  atStep,
  authored,
  COURSE_WINDOW,
  folderWith,
  fragment,
  frameOf,
  learn,
  start,
  TEMPLATE,
} from "./support/course.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { button, visit } from "./support/page.mjs";
import { control, editor, paste } from "./support/program.mjs";
import { begin, downloadInto, leave, PLATFORM_FILES, pack } from "./support/scorm.mjs";

test.use({
  viewport: COURSE_WINDOW,
  hasServiceWorker: true,
  baseURL: async ({ serve }, use) => {
    const platform = await serve({ dist: folder, prefix: "/", cors: false });
    await use(platform.url);
  },
});

let folder;

test.beforeAll(() => {
  folder = folderWith(PLATFORM_FILES);
});

/** Opens the platform, and returns what it reads in the manifest. */
async function enrol(page) {
  await page.goto("./");
  return page.evaluate(async () => {
    const text = await (await fetch("course/imsmanifest.xml")).text();
    const xml = new DOMParser().parseFromString(text, "text/xml");
    const items = Array.from(xml.querySelectorAll("item"), (item) => {
      const sco = xml.querySelector(`resource[identifier="${item.getAttribute("identifierref")}"]`);
      return { title: item.querySelector("title").textContent, href: sco.getAttribute("href") };
    });
    const files = Array.from(xml.querySelectorAll("file"), (file) => file.getAttribute("href"));
    return { title: xml.querySelector("organization > title").textContent, items, files };
  });
}

/** Returns what a platform keeps of a record for the next session. */
function kept({ suspend_data, core: { lesson_status, lesson_location } }) {
  return { suspend_data, core: { lesson_status, lesson_location, entry: "resume" } };
}

const completed = (page) => page.waitForFunction(() => committed?.core.lesson_status === "completed");

test("a playground in a package is complete after its first action", { tag: "@full" }, async ({ page }) => {
  await pack(folder, "play", ["Mirror (playground)"]);
  await page.goto("./");
  const manifest = readFileSync(join(folder, "play", "imsmanifest.xml"), "utf8");
  const frame = await begin(page, {
    href: /<resource [^>]*href="([^"]+)"/.exec(manifest)[1],
    course: "play",
  });
  await start(frame);
  expect(await page.evaluate(() => API.cmi.core.lesson_status)).not.toBe("completed");
  await button(frame, "Publish an order").click();
  await completed(page);
  await leave(page);
});

test("by default, only all lessons complete a package, and its score is their average", {
  tag: "@full",
}, async ({ page }) => {
  await pack(folder, "all", ["My first lesson", "A worker dies before its ack"]);
  await page.goto("./");
  const manifest = readFileSync(join(folder, "all", "imsmanifest.xml"), "utf8");
  const scos = Array.from(manifest.matchAll(/"sco" href="([^"]+)"/g), ([, href]) => ({
    href,
    course: "all",
  }));
  expect(scos).toHaveLength(1);
  const launch = () => page.frame("sco");
  const choose = async (index) => {
    await launch().getByRole("combobox", { name: "Lesson" }).selectOption({ index });
    return frameOf(launch());
  };

  await begin(page, scos[0]);
  let frame = await choose(1);
  await start(frame);
  await learn(frame, { until: "The worker dies" });
  await button(frame, "Next").click();
  await atStep(frame, "Ten seconds later");
  frame = await choose(0);
  await start(frame);
  await learn(frame, { choice: 2 });
  await expect(launch().getByRole("status")).toHaveText("1 of 2 completed");
  await expect(button(launch(), "Next lesson")).toBeInViewport();
  expect(await accessibilityFindings(launch())).toEqual([]);
  const half = await leave(page);
  expect([half.core.lesson_status, half.core.score.raw, half.core.exit]).toEqual([
    "incomplete",
    "50",
    "suspend",
  ]);

  await begin(page, scos[0], kept(half));
  await button(launch(), "Next lesson").click();
  frame = await frameOf(launch());
  await atStep(frame, "Ten seconds later");
  await learn(frame);
  await completed(page);
  await expect(button(launch(), "Next lesson")).toBeHidden();
  expect((await leave(page)).core.score.raw, "the average of 100 and 67").toBe("83");
});

test("a package of 2.2 is revised in another browser, and each result stays with its lesson", async ({
  page,
  serve,
}) => {
  const stored = (name) =>
    JSON.parse(readFileSync(new URL(`../compatibility/stored-2.2/${name}`, import.meta.url)));
  const old = stored("scorm-package.json");
  const zip = join(folderWith({}), "old.zip");
  const python = ["-m", "zipfile", "-c", zip, ...new Set(Object.keys(old).map((path) => path.split("/")[0]))];
  execFileSync(process.env.PYTHON ?? "python3", python, { cwd: folderWith(old) });
  const draft = page.getByRole("textbox", { name: "Your lesson, in Markdown" });
  const order = page.getByRole("list", { name: "Order of the lessons" }).locator("[translate]");
  const identifiers = (manifest) => manifest.match(/<(manifest|item) identifier="[^"]+"/g);

  await page.setViewportSize({ width: 1366, height: 768 });
  await visit(page, `${(await serve()).url}?write`);
  await draft.fill((await draft.inputValue()).replace("My first lesson", "Added"));
  await page.getByRole("tab", { name: "Publish" }).click();
  await page.getByLabel("Open a package's zip").setInputFiles(zip);
  await expect(order).toHaveText(["My first lesson", "A worker dies before its ack", "Mirror"]);
  await page.getByText("Lessons included").click();
  await page.getByLabel("Added (your draft)").check();
  await button(page, "Remove: Mirror").click();
  await button(page, "Up: Added (new in this package)").press("Enter");
  await expect(button(page, "Up: Added (new in this package)")).toBeFocused();
  await page.keyboard.press("Enter");
  await button(page, "Down: My first lesson").click();
  await button(page, "Restore").click();
  await draft.fill((await draft.inputValue()).replace("My first lesson", "Reworded"));
  expect(await accessibilityFindings(page)).toEqual([]);
  await downloadInto(page, join(folder, "revised"));
  const manifest = readFileSync(join(folder, "revised", "imsmanifest.xml"), "utf8");
  expect(identifiers(manifest)).toEqual(identifiers(old["imsmanifest.xml"]));

  await test.step("the browser remembers the package, and refuses a lesson twice", async () => {
    await page.reload();
    await page.getByRole("tab", { name: "Publish" }).click();
    await expect(order).toHaveText(["Added", "A worker dies before its ack", "Reworded"]);
    await expect(page.getByLabel("Course title")).toHaveValue("Q&A");
    const copy = (await draft.inputValue()).replace("Reworded", "Copy");
    await button(page, "Down: Added").click();
    await page
      .getByLabel("Open a file")
      .setInputFiles({ name: "a.md", mimeType: "", buffer: Buffer.from(copy) });
    await page.getByText("Lessons included").click();
    await page.getByLabel("Copy (your draft)").check();
    await button(page, "Download the zip").click();
    await expect(page.getByText("“Reworded” and “Copy” have the same id")).toBeVisible();
    await page.getByLabel("Copy (your draft)").uncheck();
    await button(page, "Download the zip").click();
    await expect(page.getByText("Your later draft “Copy” has the id of “Reworded”")).toBeVisible();
  });

  await test.step("a revised file takes the place of its lesson", async () => {
    const text = `${(await draft.inputValue()).replace("Copy", "Reworded")}\nA new last line.\n`;
    await page
      .getByLabel("Open a file")
      .setInputFiles({ name: "a.md", mimeType: "", buffer: Buffer.from(text) });
    await expect(page.getByLabel("Reworded (your draft)")).toBeChecked();
    await expect(page.getByLabel("Reworded (an earlier draft)")).toHaveCount(0);
    await downloadInto(page, join(folder, "again"));
    const pages = readdirSync(join(folder, "again"), { recursive: true }).filter((it) =>
      it.endsWith(".html"),
    );
    const texts = pages.map((name) => readFileSync(join(folder, "again", name), "utf8"));
    expect(texts.filter((it) => it.includes("A new last line."))).toHaveLength(1);
  });

  // The learner has finished the first of three lessons, and is in the second.
  await page.goto("./");
  const sco = { href: "course.html", course: "revised" };
  const menu = () => page.frame("sco").getByRole("combobox", { name: "Lesson" });
  const choose = async (index) => {
    await menu().selectOption({ index });
    return frameOf(page.frame("sco"));
  };
  let frame = await begin(page, sco, stored("scorm.json"));
  await atStep(frame, "Ten seconds later");
  await expect(menu().getByRole("option")).toHaveText([
    "1. Added",
    "2. A worker dies before its ack",
    "3. Reworded (completed)",
  ]);
  await learn(frame);
  frame = await choose(0);
  await start(frame);
  await learn(frame, { choice: 1 });
  await completed(page);
  const done = await leave(page);
  expect(done.core.score.raw, "the average of 0, 67 and 100").toBe("55");

  // Without room for any run, a finished lesson still has its answers, and a second try changes nothing.
  const withoutRuns = done.suspend_data.replace(/,\d+\.[\w-]+(?=\||$)/g, ",");
  expect(withoutRuns).not.toBe(done.suspend_data);
  expect(withoutRuns, "each entry ends with an empty state").toMatch(/^3\|\d+\|\w+(\|[^|]*,)+$/);
  frame = await begin(page, sco, kept({ ...done, suspend_data: withoutRuns }));
  await expect(frame.getByTestId("score")).toContainText("0 of 1 question right");
  await expect(frame.getByTestId("beat")).toContainText("Not quite");
  await button(frame, "Restart this step").click();
  await frame.locator(".ask.open").waitFor();
  await learn(frame, { choice: 2 });
  expect((await leave(page)).core.score.raw).toBe("55");
});

test.describe("a package that reports two lessons separately", () => {
  // In one worker, so that the package is made only once.
  test.describe.configure({ mode: "default" });

  test.beforeAll(() =>
    pack(folder, "course", ["A worker dies before its ack", "My first lesson"], {
      title: "Queues and streams",
      isPerLesson: true,
    }),
  );

  test("the manifest lists the lessons and every file, and none is there without need", async ({ page }) => {
    const { title, items, files } = await enrol(page);
    expect(title).toBe("Queues and streams");
    expect(items.map((item) => item.title)).toEqual(["A worker dies before its ack", "My first lesson"]);
    const packed = readdirSync(join(folder, "course"), { recursive: true })
      .filter((path) => statSync(join(folder, "course", path)).isFile())
      .map((path) => path.replaceAll("\\", "/"));
    expect([...files, "imsmanifest.xml"].sort()).toEqual(packed.sort());
    const needless = /service-worker|stills|talk|guide|lesson-(?!a-worker-dies)|programs/;
    expect(packed.filter((path) => needless.test(path))).toEqual([]);
  });

  test("a learner leaves, comes back at the same step, and is scored for both sessions", async ({ page }) => {
    const [lesson] = (await enrol(page)).items;
    let frame = await begin(page, lesson);
    await start(frame);
    await learn(frame, { until: "The worker dies" });
    await frame.getByRole("button", { name: "Next", exact: true }).click();
    await page.waitForFunction(() => committed.core.lesson_location === "3");
    const address = frame.url();
    const first = await leave(page);
    expect([first.core.lesson_status, first.core.exit]).toEqual(["incomplete", "suspend"]);
    expect(first.core.score.raw).toBe("");
    expect(first.core.session_time).not.toBe("00:00:00");
    expect(first.suspend_data).toMatch(/^[!-~]{1,4096}$/);

    // Another learner at the same computer begins at the beginning.
    frame = await begin(page, lesson);
    expect(frame.url(), "code is kept under the address").not.toBe(address);
    await start(frame);
    await atStep(frame, "A worker takes a task");
    await leave(page);

    frame = await begin(page, lesson, kept(first));
    await atStep(frame, "Ten seconds later");
    await learn(frame);
    await completed(page);
    const { core } = await leave(page);
    // The first choice is right in the first two of three questions.
    expect([core.score.raw, core.score.min, core.score.max]).toEqual(["67", "0", "100"]);
    expect([core.lesson_location, core.exit]).toEqual(["5", ""]);
    expect(await page.evaluate(() => navigator.serviceWorker.getRegistrations())).toEqual([]);
  });

  test("an answer is saved while its outcome plays, and a refused save is sent again", async ({ page }) => {
    const [lesson] = (await enrol(page)).items;
    let frame = await begin(page, lesson, { core: { lesson_location: "2" } });
    const choices = () => frame.locator(".ask.open .choice");
    await choices().first().waitFor();
    const record = () => page.evaluate(() => committed.suspend_data);
    await expect.poll(record).not.toBe("");
    const unanswered = await record();
    await page.emulateMedia({ reducedMotion: "no-preference" });
    await choices().last().click();
    await expect.poll(record).not.toBe(unanswered);
    const answered = kept(await leave(page));

    await page.emulateMedia({ reducedMotion: "reduce" });
    frame = await begin(page, lesson, answered);
    await expect(frame.locator(".ask")).toBeVisible();
    await expect(choices()).toHaveCount(0);

    await page.evaluate(() => {
      globalThis.setValue = API.LMSSetValue;
      API.LMSSetValue = () => "false";
    });
    await button(frame, "Next").click();
    await choices().or(frame.locator('.way__next[aria-disabled="false"]')).first().waitFor();
    const notice = page.frame("sco").getByRole("alert");
    await expect(notice).toContainText("did not save your latest progress");
    await page.evaluate(() => (API.LMSSetValue = setValue));
    await button(frame, "Restart this step").click();
    await expect(notice).toBeHidden();
    expect((await leave(page)).core.lesson_location).toBe("3");
  });

  test("an author's lesson keeps its step when its state no longer fits, and stays completed", {
    tag: "@full",
  }, async ({ page }) => {
    const [, lesson] = (await enrol(page)).items;
    const old = { suspend_data: "of-another-version", core: { lesson_location: "2" } };
    let frame = await begin(page, lesson, old);
    await atStep(frame, "A server dies");
    await learn(frame, { choice: 2 });
    await expect(page.frame("sco").getByRole("alert"), "its task was never tried").toContainText("do step 1");
    expect(await page.evaluate(() => API.cmi.core.lesson_status)).toBe("incomplete");
    await button(frame, "Back").click();
    await atStep(frame, "Store an order");
    await button(frame, "Restart this step").click();
    await frame.locator(".goal.open").waitFor();
    await learn(frame, { choice: 1 });
    await completed(page);
    const done = await leave(page);
    expect(done.core.score.raw).toBe("100");

    frame = await begin(page, lesson, kept(done));
    await expect(frame.getByTestId("beat").getByText("No order was lost")).toBeVisible();
    expect((await leave(page)).core.lesson_status).toBe("completed");

    frame = await begin(page, lesson, { core: { lesson_mode: "browse" } });
    await expect(frame.getByRole("heading", { name: "My first lesson" })).toBeVisible();
    await frame.waitForLoadState();
    expect(await leave(page), "a preview records nothing").toBe(undefined);
  });

  test("no link and no message makes it play other content, and without a platform it says that nothing is saved", async ({
    page,
  }) => {
    const markdown = TEMPLATE.replace("Store an order", "Log in again");
    await visit(page, `course/site/lesson-a-worker-dies.html?write&start=auto${fragment(markdown)}`);
    await atStep(page, "A worker takes a task");
    await page.goto("course/launch-2.html");
    await expect(page.getByRole("alert").getByText("your progress is not saved")).toBeVisible();
    expect(await accessibilityFindings(page)).toEqual([]);
    const frame = await frameOf(page);
    await page.evaluate(
      (markdown) => window[0].postMessage({ windtunnel: 1, type: "open", markdown }, "*"),
      markdown,
    );
    await start(frame);
    await atStep(frame, "Store an order");
  });

  test("a score counts only if it is in range, and comes from the lesson's own page", async ({
    page,
    serve,
  }) => {
    const stranger = await serve({ pages: { "/": "<!doctype html>" } });
    const frame = await begin(page, (await enrol(page)).items[0]);
    const launch = page.frame("sco");
    await launch.evaluate(() => {
      globalThis.arrived = 0;
      addEventListener("message", ({ data }) => (arrived += data.type === "completed"));
    });
    const complete = (correct) =>
      frame.evaluate((correct) => {
        const report = { type: "completed", score: { correct, of: 4 }, tested: { solved: 0, of: 0 } };
        parent.postMessage({ windtunnel: 1, ...report }, "*");
      }, correct);
    await complete(1);
    await complete(28);
    await launch.waitForFunction(() => arrived === 2);
    for (const elsewhere of [stranger.origin, new URL("index.html", launch.url()).href]) {
      await frame.goto(elsewhere);
      await complete(4);
    }
    await launch.waitForFunction(() => arrived === 4);
    expect((await leave(page)).core.score.raw).toBe("25");
  });

  test("on a static host, the same files are a site that lists its lessons", { tag: "@full" }, async ({
    page,
  }) => {
    await page.goto("course/");
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.getByRole("link", { name: "My first lesson" }).click();
    const frame = await frameOf(page);
    await start(frame);
    await atStep(frame, "Store an order");
    await expect(page.getByRole("alert")).toHaveCount(0);
    await page.getByRole("link", { name: "All lessons" }).click();
    await expect(page.getByRole("heading", { name: "Queues and streams" })).toBeVisible();
  });
});

test("a lesson with a program brings Python, and runs it", { tag: "@full" }, async ({ page, serve }) => {
  await page.goto(`${(await serve()).url}ways-to-embed.html`);
  await button(page, "Download a SCORM package").click();
  await page.getByLabel("Repair a counter").check();
  expect(await accessibilityFindings(page)).toEqual([]);
  await downloadInto(page, join(folder, "repair"));
  await page.goto("./");
  const lesson = { course: "repair", href: "launch-1.html" };
  const frame = await begin(page, lesson, { core: { lesson_location: "3" } });
  await expect(editor(frame).getByText("wrap the mug")).toBeVisible();
  await control(frame, "Run").click();
  await expect(frame.getByTestId("test-result").getByText("The sellers sold 20 mugs")).toBeVisible();

  await paste(frame, "my_own_code");
  const record = kept(await leave(page));
  await expect(editor(await begin(page, lesson, record))).toContainText("my_own_code");
  await leave(page);
  const other = await begin(page, lesson, { core: { lesson_location: "3", student_id: "other" } });
  await expect(editor(other), "the next learner in this tab").toContainText("wrap the mug");
});

test("an edited draft becomes a package that is completed", { tag: "@main" }, async ({ page, serve }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  const linked = `${TEMPLATE}\n> Their note.\n`;
  await visit(page, `${(await serve()).url}?write${fragment(linked)}`);
  const draft = page.getByRole("textbox", { name: "Your lesson, in Markdown" });
  await expect.poll(() => authored(draft)).toBe(linked);
  await page.reload();
  await expect.poll(() => authored(draft), "it is kept before the first edit").toBe(linked);
  await draft.fill(linked.replace("Their note", "My note"));
  await page.getByRole("tab", { name: "Publish" }).click();
  await downloadInto(page, join(folder, "draft"));

  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.goto("./");
  const frame = await begin(page, { course: "draft", href: "launch-1.html" });
  await start(frame);
  await learn(frame, { choice: 2 });
  await completed(page);
  await expect(frame.getByRole("blockquote")).toHaveText("My note.");
  expect((await leave(page)).core.score.raw).toBe("100");
});
