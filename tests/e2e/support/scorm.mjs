// Makes SCORM packages, and a learning platform to play them in.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect } from "@playwright/test";
import { hideServiceWorkers, launch } from "./browser.mjs";
import { coursePage } from "./course.mjs";
import { startHost } from "./host.mjs";
import { button, visit } from "./page.mjs";
import { PATIENCE } from "./wait.mjs";

const RUNTIME = createRequire(import.meta.url).resolve("scorm-again/scorm12");
const PLATFORM = coursePage(`
  <script src="/runtime.js"></script>
  <iframe name="sco" title="The lesson" width="700" height="520"></iframe>`);

/** The files of the platform, by path. */
export const PLATFORM_FILES = {
  "runtime.js": readFileSync(RUNTIME),
  "index.html": PLATFORM,
  "favicon.ico": "",
};

/** Presses the button of the open form, and unpacks its zip into a folder. */
export async function downloadInto(page, folder, label = "Download the zip") {
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, label).click()]);
  execFileSync(process.env.PYTHON ?? "python3", ["-m", "zipfile", "-e", await download.path(), folder]);
}

/** Packs the lessons with these titles as an author does, with the template as the draft, into `name`. */
export async function pack(folder, name, lessons, { title, isPerLesson } = {}) {
  const [host, browser] = await Promise.all([startHost(), launch()]);
  try {
    const page = await browser.newPage();
    page.setDefaultTimeout(PATIENCE);
    await page.addInitScript(hideServiceWorkers);
    await visit(page, `${host.url}?write`);
    await page.getByRole("tab", { name: "Publish" }).click();
    await page.getByText("Lessons included").click();
    await page.getByLabel("your draft").uncheck();
    for (const lesson of lessons) await page.getByLabel(lesson).check();
    if (title) await page.getByLabel("Course title").fill(title);
    if (isPerLesson) await page.getByLabel("Report each lesson separately").check();
    await downloadInto(page, join(folder, name));
  } finally {
    await Promise.all([browser.close(), host.stop()]);
  }
}

/** Begins a session with the learner's record so far. Returns the lesson's frame. */
export async function begin(page, { href, course = "course" }, cmi = {}) {
  const loaded = page.waitForEvent("framenavigated", (frame) => frame.url().includes("embed=1"));
  await page.evaluate(
    ([href, cmi]) => {
      globalThis.API = new Scorm12API({ logLevel: 4 });
      API.loadFromJSON({ cmi });
      API.on("LMSCommit", () => (globalThis.committed = API.renderCMIToJSONObject().cmi));
      globalThis.committed = undefined;
      frames.sco.location.replace(href);
    },
    [`${course}/${href}`, cmi],
  );
  return loaded;
}

/** Leaves the lesson. Returns the record as it was last committed. */
export async function leave(page) {
  await expect(page.frame("sco").locator("#notice"), "the runtime refused nothing").toHaveText("");
  await page.evaluate(() => frames.sco.location.replace("about:blank"));
  await page.waitForFunction(() => API.isTerminated());
  return page.evaluate(() => committed);
}
