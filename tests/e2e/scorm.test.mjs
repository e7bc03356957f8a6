// The package that docs/embedding.md makes, in scorm-again: a SCORM runtime that is not ours, and that
// refuses values and calls which the standard does not allow.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, readdirSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { accessibilityFindings, launch } from "./support/browser.mjs";
import { TEMPLATE, atStep, coursePage, example, folderWith, learn, start, visit } from "./support/course.mjs";
import { DIST, startHost } from "./support/host.mjs";
import { control, editor } from "./support/program.mjs";

/** `cargo xtask test` names its own program, so that this test need not wait for a compiler. */
const XTASK = process.env.XTASK ?? fileURLToPath(new URL("../../target/debug/xtask", import.meta.url));
const RUNTIME = createRequire(import.meta.url).resolve("scorm-again/scorm12");
const PLATFORM = coursePage(`
  <script src="/runtime.js"></script>
  <iframe name="sco" title="The lesson" width="700" height="520"></iframe>`);

let folder, platform, browser;

/** Runs xtask with these arguments, which make the package `name`.zip, and unpacks that. */
function pack(name, words) {
  const options = { cwd: folder, env: { ...process.env, DIST: resolve(DIST) } };
  execFileSync(XTASK, words, options);
  execFileSync(process.env.PYTHON ?? "python3", ["-m", "zipfile", "-e", `${name}.zip`, name], options);
}

before(async () => {
  folder = folderWith({
    "my-lesson.md": TEMPLATE,
    "runtime.js": readFileSync(RUNTIME),
    "index.html": PLATFORM,
    "favicon.ico": "",
  });
  const [cargo, xtask, ...words] = example("scorm").match(/"[^"]*"|\S+/g);
  assert.deepEqual([cargo, xtask], ["cargo", "xtask"]);
  pack("course", words.map((word) => word.replaceAll('"', "")));
  platform = await startHost({ dist: folder, cors: false });
  browser = await launch();
});
after(() => Promise.all([browser?.close(), platform?.stop()]));

/** Opens the platform, and returns what it reads in the manifest. */
async function enrol(page) {
  await page.goto(platform.url);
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

/** Begins a session with the learner's record so far. Returns the lesson's frame. */
async function begin(page, { href, course = "course" }, cmi = {}) {
  const loaded = page.waitForEvent("framenavigated", (frame) => frame.url().includes("embed=1"));
  await page.evaluate(([href, cmi]) => {
    globalThis.API = new Scorm12API({ logLevel: 4 });
    API.loadFromJSON({ cmi });
    API.on("LMSCommit", () => (globalThis.committed = API.renderCMIToJSONObject().cmi));
    globalThis.committed = undefined;
    frames.sco.location.replace(href);
  }, [`${course}/${href}`, cmi]);
  return loaded;
}

/** Leaves the lesson. Returns the record as it was last committed. */
async function leave(page) {
  assert.equal(await page.frame("sco").locator("#notice").textContent(), "", "the runtime refused nothing");
  await page.evaluate(() => frames.sco.location.replace("about:blank"));
  await page.waitForFunction(() => API.isTerminated());
  return page.evaluate(() => committed);
}

/** Returns what a platform keeps of a record for the next session. */
function kept({ suspend_data, core: { lesson_status, lesson_location } }) {
  return { suspend_data, core: { lesson_status, lesson_location, entry: "resume" } };
}

const completed = (page) => page.waitForFunction(() => committed?.core.lesson_status === "completed");

test("the manifest lists the lessons and every file, and none is there without need", () =>
  visit(browser, [platform], async (page) => {
    const { title, items, files } = await enrol(page);
    assert.equal(title, "Queues and streams");
    assert.deepEqual(items.map((item) => item.title), ["A worker dies before its ack", "My first lesson"]);
    const packed = readdirSync(join(folder, "course"), { recursive: true })
      .filter((path) => statSync(join(folder, "course", path)).isFile())
      .map((path) => path.replaceAll("\\", "/"));
    assert.deepEqual([...files, "imsmanifest.xml"].sort(), packed.sort());
    const needless = /service-worker|stills|demo|scene|lesson-[^3]|programs/;
    assert.deepEqual(packed.filter((path) => needless.test(path)), []);
  }));

test("a learner leaves, comes back at the same step, and is scored for both sessions", () =>
  visit(browser, [platform], async (page) => {
    const [lesson] = (await enrol(page)).items;
    let frame = await begin(page, lesson);
    await start(frame);
    await learn(frame, { until: "The worker dies" });
    await frame.getByRole("button", { name: "Next", exact: true }).click();
    await page.waitForFunction(() => committed.core.lesson_location === "3");
    const first = await leave(page);
    assert.deepEqual([first.core.lesson_status, first.core.exit], ["incomplete", "suspend"]);
    assert.equal(first.core.score.raw, "");
    assert.notEqual(first.core.session_time, "00:00:00");
    assert.match(first.suspend_data, /^[!-~]{1,4096}$/);

    // Another learner at the same computer begins at the beginning.
    frame = await begin(page, lesson);
    await start(frame);
    await atStep(frame, "A worker takes a task");
    await leave(page);

    frame = await begin(page, lesson, kept(first));
    await atStep(frame, "Ten seconds later");
    await learn(frame);
    await completed(page);
    const { core } = await leave(page);
    // The first choice is right in the first two of three questions.
    assert.deepEqual([core.score.raw, core.score.min, core.score.max], ["67", "0", "100"]);
    assert.deepEqual([core.lesson_location, core.exit], ["5", ""]);
    assert.deepEqual(await page.evaluate(() => navigator.serviceWorker.getRegistrations()), []);
  }, { serviceWorkers: "allow" }));

test("an author's lesson keeps its step when its state no longer fits, and stays completed", () =>
  visit(browser, [platform], async (page) => {
    const [, lesson] = (await enrol(page)).items;
    const old = { suspend_data: "of-another-version", core: { lesson_location: "2" } };
    let frame = await begin(page, lesson, old);
    await atStep(frame, "A server dies");
    await learn(frame, { choice: 2 });
    await completed(page);
    const done = await leave(page);
    assert.equal(done.core.score.raw, "100");

    frame = await begin(page, lesson, kept(done));
    await frame.getByText("No order was lost").waitFor();
    assert.equal((await leave(page)).core.lesson_status, "completed");

    frame = await begin(page, lesson, { core: { lesson_mode: "browse" } });
    await frame.getByRole("heading", { name: "My first lesson" }).waitFor();
    await frame.waitForLoadState();
    assert.equal(await leave(page), undefined, "a preview records nothing");
  }));

test("a lesson with a program brings Python, and runs it", () =>
  visit(browser, [platform], async (page) => {
    pack("repair", ["scorm", "24-repair-a-counter", "--output", "repair.zip"]);
    await page.goto(platform.url);
    const lesson = { course: "repair", href: "launch-1.html" };
    const frame = await begin(page, lesson, { core: { lesson_location: "3" } });
    await editor(frame).getByText("print the ticket").waitFor();
    await control(frame, "Run").click();
    await frame.getByTestId("test-result").getByText("The two sellers sell 20 tickets").waitFor();
  }));

test("without a platform, the lesson plays and says that nothing is saved", () =>
  visit(browser, [platform], async (page) => {
    await page.goto(`${platform.url}course/launch-2.html`);
    await page.getByRole("alert").getByText("your progress is not saved").waitFor();
    assert.deepEqual(await accessibilityFindings(page), []);
    const frame = page.frames()[1];
    await start(frame);
    await atStep(frame, "Store an order");
  }));
