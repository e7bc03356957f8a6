// The user's work outlives its tab, no link replaces it, and the page says so if it cannot be saved.

import { readFileSync } from "node:fs";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { coursePage, fragment, frameOf, PLAYGROUND, TEMPLATE } from "./support/course.mjs";
import { AS_SHOWN, expect, fullUnless, test } from "./support/fixtures.mjs";
import { button, enter, more, open, openTab, output, rest, type, visit } from "./support/page.mjs";
import { code, paste } from "./support/program.mjs";
import {
  database,
  dropNoise,
  expectLargeObjectAfterReload,
  expectPhoto,
  fillDatabase,
  putPhoto,
  saved,
  stallDatabase,
} from "./support/storage.mjs";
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
  for (const name of ["localStorage", "sessionStorage", "indexedDB"]) {
    Object.defineProperty(window, name, { get });
  }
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

test("an object of 10 MB has the same digest after a reload", ({ page, site }) =>
  expectLargeObjectAfterReload(page, site));

test("a file outlives its tab and a download, and is stored once until its last entry goes", async ({
  page,
  context,
  newVisitor,
}) => {
  const size = 600_000;
  for (const bucket of ["one", "two"]) {
    const tab = await context.newPage();
    await open(tab, EMPTY);
    await putPhoto(tab, size);
    await enter(tab, `nats kv add ${bucket}`);
    await saved(tab, `KV_${bucket}`);
    await tab.close();
  }
  await open(page, EMPTY);
  expect(await database(page)).toMatchObject({ texts: { length: 2 }, sizes: [size] });
  await more(page, "Saved work");
  await expect(list(page).getByRole("listitem")).toContainText([/60\d kB/, /60\d kB/]);
  const file = await download(page, /^Download Empty/);
  page.on("dialog", (question) => question.accept());
  await button(list(page), /^Delete/).click();
  await expect(list(page).getByRole("listitem")).toHaveCount(1);
  await button(list(page), /^Continue/).click();
  await expect(bucket(page, "one")).toBeVisible();
  await expectPhoto(page, size);
  await more(page, "Saved work");
  await button(list(page), /^Delete/).click();
  await expect(list(page)).toContainText("Nothing is saved yet", AS_SHOWN);
  expect(await database(page)).toEqual({ texts: [], sizes: [] });

  await test.step("the download outlives a reload elsewhere, even without an action", async () => {
    const other = await newVisitor();
    await open(other, "playground-mirror.html");
    await more(other, "Saved work");
    await other.getByLabel("Open a downloaded file").setInputFiles(file);
    await saved(other, "KV_two");
    await other.reload();
    await started(other);
    await openTab(other, "Console");
    await expectPhoto(other, size);
  });
});

test("a run that is too long for the tab is reloaded from its entry", async ({ page }) => {
  await open(page, EMPTY);
  await enter(page, "nats kv add mine");
  await openTab(page, "Program");
  await paste(page, `# first\n${"x = 1\n".repeat(60_000)}# last`);
  await saved(page, "# last");
  expect(await page.evaluate(() => JSON.stringify(sessionStorage).length)).toBeLessThan(1_000);
  await page.reload();
  await started(page);
  await expect(bucket(page, "mine")).toBeVisible();
  expect(await code(page)).toMatch(/^# first\nx = 1/);
});

test("an action outlives a tab that closes during its write, and a larger write asks first", async ({
  page,
  context,
}) => {
  const tab = await context.newPage();
  await open(tab, EMPTY);
  await enter(tab, "nats kv add one");
  await saved(tab, "KV_one");
  await tab.evaluate(stallDatabase);
  const asksBeforeLeaving = () =>
    tab.evaluate(() => !dispatchEvent(new Event("beforeunload", { cancelable: true })));
  await enter(tab, "nats kv add two");
  expect(await asksBeforeLeaving()).toBe(false);
  await dropNoise(tab, "photo", 1_000);
  expect(await asksBeforeLeaving()).toBe(true);
  await type(tab, "nats kv del one\nnats kv add three");
  await tab.getByTestId("console-question").waitFor();
  await tab.close();

  await open(page, "?resume");
  await expect(bucket(page, "two")).toBeVisible();
  await expect(output(page)).toContainText(/had not run.*kv del one\s+nats kv add three/s);
  expect((await database(page)).texts).toHaveLength(1);
  await expect.poll(() => page.evaluate(() => Object.keys(localStorage).join())).not.toContain("pending");
});

test("work that the browser has refused survives a reload, and is saved once there is room", async ({
  page,
}) => {
  await page.addInitScript(fillDatabase);
  page.on("dialog", (question) => question.accept());
  await open(page, EMPTY);
  await putPhoto(page, 1_000);
  await expect(notice(page)).toContainText("storage is full");
  await page.reload();
  await started(page);
  await expect(notice(page)).toContainText("storage is full");
  await page.evaluate(() => (isFull = false));
  await expectPhoto(page, 1_000);
  await expect(notice(page)).toBeHidden();
  await saved(page, "object get");
  expect(await database(page)).toMatchObject({ texts: { length: 1 }, sizes: [1_000] });
});

test("Undo after a reload takes its command out of the console, and adds no entry", async ({ page }) => {
  await open(page, EMPTY);
  await enter(page, "nats stream add MINE --subjects a --defaults");
  await enter(page, "nats stream rm MINE -f");
  await page.reload();
  await started(page);
  await expect(output(page)).toContainText("stream rm MINE");
  await button(page, "Undo").click();
  await expect(page.locator(".stream-row", { hasText: "MINE" })).toBeVisible();
  await expect(output(page)).toContainText("stream add MINE");
  await expect(output(page)).not.toContainText("stream rm MINE");
  await more(page, "Saved work");
  await expect(list(page).getByRole("listitem")).toHaveText([/MINE/]);
});

test("a host that keeps a longer state gets the code too, for another computer", async ({
  page,
  browser,
  serve,
  baseURL,
}) => {
  const html = `<link rel="icon" href="data:,"><script src="${baseURL}embed.js"></script>
    <wind-tunnel playground="empty" start="auto" max-state="50000"></wind-tunnel>`;
  const { origin } = await serve({ pages: { "/": coursePage(html) } });
  const openProgram = async (host) => {
    await host.goto(origin);
    const frame = await frameOf(host);
    await started(frame);
    await button(frame, "More controls").click();
    await openTab(frame, "Program");
    return frame;
  };
  const typed = `// ${Array.from({ length: 3_000 }, (_, n) => (n * 7_919) % 10_007).join("\n// ")}`;
  const frame = await openProgram(page);
  await paste(frame, `// mine\n${typed}`);
  const getState = () => page.locator("wind-tunnel").evaluate((element) => element.getState());
  await expect.poll(async () => (await getState()).length).toBeGreaterThan(4_096);
  await expect(frame.getByText("Your code is kept only in this tab")).toBeHidden();

  const elsewhere = await browser.newPage();
  const other = await openProgram(elsewhere);
  await elsewhere
    .locator("wind-tunnel")
    .evaluate((element, text) => element.setState(text), await getState());
  await expect.poll(() => code(other)).toMatch(/^\/\/ mine\n\/\/ 0\n\/\/ 7919\n/);
  await elsewhere.close();
});

test("a frame uses no database", async ({ page, serve, baseURL }) => {
  await page.addInitScript(() => {
    IDBFactory.prototype.open = () => console.error("the database was opened");
  });
  const iframe = `<iframe src="${baseURL}${EMPTY}" width="1200" height="800"></iframe>`;
  const pages = { "/": coursePage(`<link rel="icon" href="data:,">${iframe}`) };
  await page.goto((await serve({ pages })).origin);
  const frame = await (await page.locator("iframe").elementHandle()).contentFrame();
  await started(frame);
  await openTab(frame, "Console");
  await putPhoto(frame, 1_000);
  await expect(notice(frame)).toContainText("only until you close this tab");
  await Promise.all([frame.waitForNavigation(), frame.evaluate(() => location.reload())]);
  await started(frame);
  await expectPhoto(frame, 1_000);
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
  expect(JSON.stringify(await database(page)).length).toBeLessThan(10_000);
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
      await page.addInitScript(fillDatabase);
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
