// What the tests of course pages share: the examples of docs/embedding.md, a course's files on a host of
// their own, and a learner.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { deflateRawSync } from "node:zlib";
import { expect } from "@playwright/test";
import { drawn } from "./wait.mjs";

const read = (file) => readFileSync(new URL(`../../../${file}`, import.meta.url), "utf8");

/** The lesson that an author begins with: a task, then a question whose second choice is right. */
export const TEMPLATE = read("content/templates/lesson.md");

/** The playground that an author begins with. */
export const PLAYGROUND = read("content/templates/playground.md");

/** Returns the text in the editor without the lines that the editor writes. */
export async function authored(editor) {
  return (await editor.inputValue()).replace(/^(id|kind): .*\n/gm, "");
}

/** The challenge in the guide for authors: two sliders, and two tests. */
export const HOMEWORK = /````markdown\n([\s\S]*?)````/.exec(read("docs/course.md"))[1];

/** Returns the fragment of a link that holds a lesson. */
export const fragment = (text) => `#md=1.${deflateRawSync(text).toString("base64url")}`;

/** The blocks of code in the guides, each with the name that follows its language. */
export const EXAMPLES = Array.from(
  (read("docs/figures.md") + read("docs/embedding.md")).matchAll(/^ *(`{3,})\w* ?(.*)\n([\s\S]*?)^ *\1$/gm),
  ([, , name, code]) => ({ name, code }),
);

/** Returns an example of the guide, for the Windtunnel at this address. */
export function example(name, site = "") {
  const found = EXAMPLES.filter((one) => one.name === name);
  expect(found, `the guide has one example called ${name}`).toHaveLength(1);
  return found[0].code.replaceAll("https://HOST/PATH/", site);
}

/** Returns the figure that the guide writes as a fenced block. */
export const blockSource = () => /````text\n([\s\S]*)````/.exec(example("figure-block"))[1];

export const escaped = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");

/** Returns the HTML that Markdown makes of a figure's block, for code that is already escaped. */
export const inElement = (code) => `<wind-tunnel figure><pre><code>${code}</code></pre></wind-tunnel>`;

/** Returns the HTML of the guide's block, with the script that plays it. */
export const blockWithScript = (site) => example("figure-script", site) + inElement(escaped(blockSource()));

/** Returns a whole page. Its head stays open, so that the HTML may begin with a <meta>. */
export const coursePage = (html) =>
  `<!doctype html><html lang="en"><meta charset="utf-8"><title>A course</title>${html}`;

const folders = [];
process.on("exit", () => {
  for (const folder of folders) rmSync(folder, { recursive: true, force: true });
});

/** Returns a new folder with these files, by path. It is removed when the process ends. */
export function folderWith(files) {
  const folder = mkdtempSync(join(tmpdir(), "windtunnel-"));
  folders.push(folder);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

/** A window in which an embed is 700 pixels wide. */
export const COURSE_WINDOW = { width: 716, height: 700 };

/** Returns the frame of the nth iframe of a page, also within an element. */
export async function frameOf(page, nth = 0) {
  const frame = await (await page.locator("iframe").nth(nth).elementHandle()).contentFrame();
  await frame.waitForURL(/embed=1/);
  return frame;
}

/** Waits until the lesson shows the step with this heading. */
export async function atStep(frame, title) {
  await frame.getByRole("heading", { name: title, exact: true }).and(frame.locator(".read *")).waitFor();
}

// The learner uses only what Playwright and Puppeteer have in common.

/** Presses the start button of an embed, and waits for the simulator. */
export async function start(frame) {
  await frame.locator("#start").click();
  await frame.waitForSelector("html[data-started]");
}

/**
 * Does what the lesson asks for, up to its end or to the end of the step `until`. Takes the choice with this
 * number for every question, and lets the lesson do its tasks.
 */
export async function learn(frame, { choice = 1, until } = {}) {
  const text = () => frame.evaluate(() => document.querySelector(".read").innerHTML);
  for (let turn = 0; turn < 100; turn += 1) {
    const found = await frame.waitForFunction(() => {
      if (document.querySelector('[data-testid="playback"][data-busy]')) return false;
      const parts = [".ending", ".ask.open", ".goal.open", '.way__next[aria-disabled="false"]'];
      return parts.find((part) => document.querySelector(part));
    });
    // The text scrolls to what is new.
    await drawn(frame);
    const [part, before] = [await found.jsonValue(), await text()];
    if (part === ".ending") return;
    if (part === ".ask.open") await (await frame.$$(".ask.open .choice"))[choice - 1].click();
    else if (part === ".goal.open") await (await buttonCalled(frame, "Do it for me")).click();
    else if (until && before.includes(until)) return;
    else await frame.locator(part).click();
    // The drivers pass arguments to this wait in different ways.
    await frame.evaluate((html) => (globalThis.readBefore = html), before);
    await frame.waitForFunction(() => document.querySelector(".read").innerHTML !== readBefore);
  }
  throw new Error("the lesson does not end");
}

function buttonCalled(frame, name) {
  const find = (name) => [...document.querySelectorAll("button")].find((it) => it.innerText.trim() === name);
  return frame.evaluateHandle(find, name);
}
