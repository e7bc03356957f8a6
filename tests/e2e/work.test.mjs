// The user's work outlives its tab, no link replaces it, and the page says so if it cannot be saved.

import { readFileSync } from "node:fs";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { coursePage, fragment, frameOf, PLAYGROUND, TEMPLATE } from "./support/course.mjs";
import { expect, fullUnless, test } from "./support/fixtures.mjs";
import { button, enter, more, open, openTab, rest, visit } from "./support/page.mjs";
import { code, paste } from "./support/program.mjs";
import { started } from "./support/wait.mjs";

const EMPTY = "playground-empty.html";

const notice = (page) => page.getByTestId("notice");
const bucket = (page, name) => page.locator(".stream-row", { hasText: `KV_${name}` });
const draft = (page) => page.getByRole("textbox", { name: "Your lesson, in Markdown" });
const list = (page) => page.getByRole("dialog", { name: "Saved work" });

/** Goes to an address as another site would, with a new page even if only the fragment differs. */
async function arrive(page, address) {
  await page.goto("about:blank");
  await visit(page, address);
}

/** Runs in the page. */
function fillStorage() {
  for (let size = 1 << 22; size >= 1; size >>= 1) {
    try {
      for (;;) localStorage.setItem(`filler ${localStorage.length}`, "x".repeat(size));
    } catch {
      // Smaller entries may still fit.
    }
  }
}

/** Runs in the page. */
function denyStorage() {
  const get = () => {
    throw new DOMException("denied", "SecurityError");
  };
  for (const name of ["localStorage", "sessionStorage"]) Object.defineProperty(window, name, { get });
}

/** Presses a button, and returns the path of the file that it downloads. */
async function download(page, name) {
  const [file] = await Promise.all([page.waitForEvent("download"), button(page, name).click()]);
  return file.path();
}

test("a later visit starts fresh, and continues the world and the code on request", async ({
  page,
  context,
}) => {
  const earlier = await context.newPage();
  await open(earlier, EMPTY);
  await enter(earlier, "nats kv add mine");
  await openTab(earlier, "Program");
  await paste(earlier, "print(1)");
  await earlier.goto("about:blank");
  await earlier.close();

  await open(page, EMPTY);
  await expect(button(notice(page), "Continue")).toBeVisible();
  await expect(bucket(page, "mine")).toBeHidden();
  expect(await accessibilityFindings(page)).toEqual([]);

  await test.step("new work does not replace it", async () => {
    await enter(page, "nats kv add other");
    await expect(notice(page)).toBeHidden();
    await openTab(page, "Program");
    await paste(page, "print(2)");
    await more(page, "Saved work");
    await expect(list(page).getByRole("listitem")).toHaveCount(2);
    expect(await accessibilityFindings(page)).toEqual([]);
    await button(list(page).getByRole("listitem").last(), /^Continue/).click();
    await expect(bucket(page, "mine")).toBeVisible();
    await expect.poll(() => code(page)).toBe("print(1)");
  });

  await test.step("only the user deletes work", async () => {
    await more(page, "Saved work");
    page.once("dialog", (question) => question.accept());
    await button(list(page), /^Delete/).click();
    await expect(list(page).getByRole("listitem")).toHaveCount(1);
    await open(page, EMPTY);
    await button(notice(page), "Continue").click();
    await expect(bucket(page, "mine")).toBeVisible();
  });
});

test("the first work asks the browser to keep it, and the list says whether it has agreed", async ({
  page,
}) => {
  await page.addInitScript(() => {
    Object.assign(globalThis, { requests: 0, hasAgreed: false });
    navigator.storage.persist = async () => void requests++;
    navigator.storage.persisted = async () => hasAgreed;
  });
  const requestCount = () => page.evaluate(() => requests);
  await open(page, EMPTY);
  expect(await requestCount(), "a visit alone asks for nothing").toBe(0);
  await enter(page, "nats kv add mine");
  await expect.poll(requestCount).toBe(1);
  await enter(page, "nats kv add other");
  await more(page, "Saved work");
  await expect(list(page)).toContainText("Safari deletes it after seven days");

  await page.keyboard.press("Escape");
  await page.evaluate(() => (hasAgreed = true));
  await more(page, "Saved work");
  await expect(list(page)).toContainText("has agreed to keep it");
  expect(await requestCount()).toBe(1);
});

test("work in a shared run or a linked playground replaces no other", { tag: "@full" }, async ({ page }) => {
  await open(page, EMPTY);
  await button(page, "Share").click();
  const link = await page.getByRole("textbox", { name: "The link" }).inputValue();
  await page.keyboard.press("Escape");
  await enter(page, "nats kv add mine");
  const [first, second] = ["First", "Second"].map((title) => fragment(PLAYGROUND.replace("My", title)));
  for (const [name, address] of Object.entries({ link, first, second })) {
    await arrive(page, address);
    await enter(page, `nats kv add ${name}`);
  }
  await arrive(page, "?resume");
  await expect(bucket(page, "mine")).toBeVisible();
  await arrive(page, fragment(PLAYGROUND.replace("My", "First").replace("A stream", "Each stream")));
  await button(notice(page), "Continue").click();
  await expect(bucket(page, "first")).toBeVisible();
  await expect(page.locator(".playground__text")).toContainText("Each stream");
});

test("two embeds with one address each keep their own code", { tag: "@full" }, async ({
  page,
  serve,
  baseURL,
}) => {
  const address = `${baseURL}${EMPTY}?embed=1&start=auto&tab=program`;
  const frames = ["one", "two"].map(
    (name) => `<iframe name="${name}" src="${address}" width="700" height="520"></iframe>`,
  );
  const pages = { "/": coursePage(`<link rel="icon" href="data:,">${frames.join("")}`) };
  await page.goto((await serve({ pages })).origin);
  for (const nth of [0, 1]) {
    const frame = await frameOf(page, nth);
    await started(frame);
    await expect(frame.getByTestId("program-unsaved")).toHaveCount(0);
    await paste(frame, `print(${nth})`);
    await expect(frame.getByTestId("program-unsaved")).toBeVisible();
  }
  await page.reload();
  for (const nth of [0, 1]) {
    const frame = await frameOf(page, nth);
    await started(frame);
    expect(await code(frame)).toBe(`print(${nth})`);
  }
});

test("very long code is not laid out as a whole, and takes no room in the browser", { tag: "@full" }, async ({
  page,
  problems,
}) => {
  await open(page, EMPTY);
  await enter(page, "nats kv add mine");
  await more(page, "Saved work");
  const work = JSON.parse(readFileSync(await download(page, /^Download Empty/), "utf8"));
  const long = { code: "x = 1\n".repeat(20_000), language: "python", region: "", is_sample: false };
  Object.assign(work.programs, { current: "", all: { "": long } });
  work.panels.tab = "Program";
  problems.allow(/ERR_FAILED/);
  // Without the editor, the plain text stays in view.
  await page.route("**/programs/editor.js", (route) => route.abort());
  const file = { name: "a.json", mimeType: "application/json", buffer: Buffer.from(JSON.stringify(work)) };
  await page.getByLabel("Open a downloaded file").setInputFiles(file);
  await expect(page.locator(".code-editor__text pre")).toHaveText(/^x = 1.*…$/s);
  expect(await page.evaluate(() => JSON.stringify(localStorage).length)).toBeLessThan(10_000);
});

test("links to the editor change no draft", { tag: "@full" }, async ({ page }) => {
  await visit(page, "?write");
  await draft(page).fill("mine");
  const stored = () => page.evaluate(() => localStorage["windtunnel.v2.drafts"]);
  await expect.poll(stored).toContain("mine");
  const before = await stored();
  await visit(page, `?write=1${fragment("theirs")}`);
  await expect(draft(page)).toHaveValue("theirs");
  expect(await stored()).toBe(before);
  await draft(page).fill("theirs, edited");
  await page.reload();
  await started(page);
  await expect(draft(page)).toHaveValue("theirs, edited");
  await button(page, "Restore").click();
  await expect(draft(page)).toHaveValue("mine");
});

for (const [state, breakStorage] of Object.entries({ full: fillStorage, denied: denyStorage })) {
  test(
    `with ${state} storage, the page says so at once and offers a download`,
    fullUnless(state === "full"),
    async ({ page }) => {
      await page.addInitScript(breakStorage);
      const questions = [];
      page.on("dialog", (question) => {
        questions.push(question.type());
        question.accept();
      });
      await visit(page, "?write");
      await draft(page).fill(`${TEMPLATE}\nMine.`);
      await expect(page.getByText("Your latest changes are not saved")).toBeVisible();
      await expect(page.getByText("Your draft is saved in this browser")).toBeHidden();
      expect(readFileSync(await download(page, "Download this draft"), "utf8")).toContain("Mine.");

      await open(page, EMPTY);
      expect(questions).toEqual(["beforeunload"]);
      await enter(page, "nats kv add mine");
      await expect(notice(page)).toContainText("storage is full");
      const file = await download(page, "Download");
      await button(notice(page), "Dismiss").click();
      await enter(page, "nats kv add more");
      // The page saves at once when it is hidden.
      await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
      await rest(page);
      await expect(notice(page)).not.toContainText("storage is full");

      await open(page, "playground-mirror.html");
      expect(questions).toHaveLength(2);
      await more(page, "Saved work");
      await page.getByLabel("Open a downloaded file").setInputFiles(file);
      await expect(bucket(page, "mine")).toBeVisible();
      await expect(page).toHaveURL(new RegExp(`${EMPTY}$`));
    },
  );
}
