// What the page finds in storage: left by an earlier visit or another version, damaged, or written by another
// tab.

import { readFileSync } from "node:fs";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { learn } from "./support/course.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import {
  button,
  caption,
  cells,
  clock,
  enter,
  inspector,
  more,
  open,
  openMenu,
  publishAndRest,
  rest,
  select,
  toBeginning,
  visit,
} from "./support/page.mjs";
import { replaceInEntries, saved } from "./support/storage.mjs";
import { started } from "./support/wait.mjs";

/** Puts these entries into both the local storage and the session storage of the site. */
async function store(page, entries) {
  const body = '<!doctype html><link rel="icon" href="data:,">';
  await page.route("blank.html", (route) => route.fulfill({ body, contentType: "text/html" }));
  await page.goto("blank.html");
  await page.evaluate((entries) => {
    for (const storage of [localStorage, sessionStorage]) Object.assign(storage, entries);
  }, entries);
}

const failure = (page) => page.locator(".failure").getByRole("alert");
const language = (page) => page.getByLabel("Language").first();

test("progress, theme and language of an earlier visit are taken over, and changes are kept", async ({
  page,
}) => {
  await store(page, {
    "windtunnel.v2.progress": JSON.stringify({
      lessons: { "put-get-revision.md": "done", "a-worker-dies.md": { reached: { step: 2, of: 5 } } },
    }),
    "windtunnel.v2.theme": "dark",
    "windtunnel.v2.language": "Go",
  });
  await visit(page, "lesson-a-worker-dies.html?theme=light");
  await expect(page.locator(".step.here")).toBeVisible();
  await expect(page.locator("html")).toHaveAttribute("data-theme", "light");
  await select(page, ".stream-row [data-stop]");
  await expect(language(page)).toHaveValue("Go");
  await visit(page, "./");
  await expect(page.locator("html"), "an address's theme is not stored").toHaveAttribute(
    "data-theme",
    "dark",
  );
  await expect(page.locator(".topic", { hasText: "Key-value" }).getByText("✓ 1 done")).toBeVisible();
  for (const topic of ["Key-value", "Work queue"]) await page.locator("summary", { hasText: topic }).click();
  await expect(page.locator(".topic__lesson.done", { hasText: "Put, get" })).toBeVisible();
  await expect(page.locator(".topic__lesson", { hasText: "step 2 of 5" })).toBeVisible();

  await page.getByRole("button", { name: "Clear my progress" }).click();
  await expect(page.locator(".topic__lesson.done")).toHaveCount(0);
  await page.getByRole("button", { name: /^Theme: dark/ }).click();
  await expect(page.getByRole("button", { name: /^Theme: light/ })).toBeVisible();
  await visit(page, "./");
  await expect(page.locator("html")).toHaveAttribute("data-theme", "light");
  await expect(page.locator(".topic__lesson").first()).toBeAttached();
  await expect(page.locator(".topic__lesson.done"), "the old progress does not come back").toHaveCount(0);
});

test("damaged settings count as absent, and damaged work is listed with the reason", async ({ page }) => {
  await store(page, {
    "windtunnel.v2.progress": '{"lessons":',
    "windtunnel.v2.theme": "purple",
    "windtunnel.v2.language": "Cobol",
    "windtunnel.v2.work-1": '{"run":',
  });
  await visit(page, "?resume");
  await expect(failure(page)).toContainText("Your saved work cannot be restored: it is damaged.");
  await visit(page, "?resume=-2");
  await expect(failure(page)).toHaveText("There is no saved work here.");
  await visit(page, "./");
  await button(page, "Saved work").click();
  await expect(page.locator("#resume")).toBeHidden();
  const rows = page.getByRole("dialog", { name: "Saved work" }).getByRole("listitem");
  await expect(rows).toContainText("This cannot be opened: it is damaged.");
  await expect(rows.getByRole("button")).toHaveText(["Download", "Delete"]);
  expect(await accessibilityFindings(page)).toEqual([]);
  const [file] = await Promise.all([page.waitForEvent("download"), button(rows, /^Download/).click()]);
  expect(readFileSync(await file.path(), "utf8")).toBe('{"run":');

  await visit(page, "playground-replicas.html");
  await publishAndRest(page);
  await select(page, ".stream-row [data-stop]");
  await expect(language(page)).toHaveValue("Python");
  await expect(page.locator("html")).not.toHaveAttribute("data-theme");

  await saved(page, "Replicas");
  await page.goto("blank.html");
  await replaceInEntries(page, /"tab":[^,]*/, '"tab":"Radar"');
  await visit(page, "?resume");
  await expect(cells(page), "an unknown panel is no obstacle").toHaveCount(3);

  await saved(page, "Replicas");
  await page.goto("blank.html");
  await replaceInEntries(page, /("run":"[^"]{30})[^"]*/, "$1");
  await visit(page, "?resume");
  await expect(failure(page)).toContainText("Your saved work cannot be restored: it is damaged");
  await visit(page, "./");
  await button(page, "Saved work").click();
  await expect(rows).toContainText([/Replicas.*it is damaged/, /Unreadable work.*it is damaged/]);
  page.once("dialog", (question) => question.accept());
  await button(rows, /^Delete Unreadable/).click();
  await expect(rows).toHaveCount(1);
});

test("switching between two runs leaves one entry for each", async ({ page }) => {
  // The page saves at once when it is hidden.
  const save = () => page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  await visit(page, "playground-empty.html");
  await enter(page, "nats kv add first");
  await save();
  await toBeginning(page);
  await enter(page, "nats kv add second");
  for (let switches = 0; switches < 4; switches += 1) {
    await save();
    const runs = (await openMenu(page, "Playback")).getByRole("group", { name: "Runs" });
    await runs.locator("button:not([aria-current], [aria-disabled])").click();
    await rest(page);
  }
  await page.reload();
  await started(page);
  await more(page, "Saved work");
  const rows = page.getByRole("dialog", { name: "Saved work" }).getByRole("listitem");
  await expect(rows).toHaveText([/second/, /first/]);
});

test("a lesson from a link counts if the learner finishes it, and else says that it does not", async ({
  page,
  newVisitor,
}) => {
  const share = async () => {
    await button(page, "Share").click();
    const link = await page.getByTestId("share-link").inputValue();
    await page.keyboard.press("Escape");
    return link;
  };
  await open(page, "lesson-a-worker-dies.html");
  await learn(page, { until: "The worker dies" });
  const halfway = await share();
  await learn(page);
  const atEnd = await share();

  const other = await newVisitor();
  await other.emulateMedia({ reducedMotion: "reduce" });
  const progress = () => other.evaluate(() => `${localStorage["windtunnel.v2.progress"]}`);
  const warning = other.getByText("does not count towards your progress");
  await open(other, atEnd);
  await expect(warning).toBeVisible();
  expect(await progress()).not.toContain("a-worker-dies");
  await other.goto("about:blank");
  await open(other, halfway);
  await learn(other);
  await expect.poll(progress).toContain('"a-worker-dies.md":"done"');
  await expect(warning).toBeHidden();
});

/** Entries under keys that this version does not use. */
const FOREIGN = {
  "windtunnel.progress": JSON.stringify({ lessons: { "put-get-revision.md": "done" } }),
  "windtunnel.theme": "dark",
  "windtunnel.language": "Go",
  "windtunnel.session": '{"link":"5.AAAA","position":7,"panels":{}}',
};

/** Runs in the page. Makes it an error to read one of these keys. */
function forbidReading(keys) {
  const { getItem } = Storage.prototype;
  Storage.prototype.getItem = function (key) {
    if (keys.includes(key)) console.error(`${key} was read`);
    return getItem.call(this, key);
  };
}

test("an unknown format gets one clear message, and unknown keys are left alone", async ({ page }) => {
  const unknown =
    "its format is unknown to this version of Windtunnel; open it on the site where it was made.";
  await store(page, FOREIGN);
  await page.addInitScript(forbidReading, Object.keys(FOREIGN));

  await test.step("a link", async () => {
    await visit(page, "playground-mirror.html#s=5.AAAA");
    await expect(failure(page)).toHaveText(`The link cannot be opened: ${unknown}`);
  });

  await test.step("a file", async () => {
    await visit(page, "playground-replicas.html");
    await more(page, "Saved work");
    const buffer = Buffer.from(FOREIGN["windtunnel.session"]);
    const file = { name: "a.json", mimeType: "application/json", buffer };
    await page.getByLabel("Open a downloaded file").setInputFiles(file);
    const list = page.getByRole("dialog", { name: "Saved work" });
    await expect(list.getByRole("alert")).toHaveText(`a.json was not opened: ${unknown}`);
  });

  await test.step("the keys are neither read nor changed", async () => {
    await visit(page, "playground-streams.html");
    await enter(page, "nats kv add mine");
    await visit(page, "./");
    await expect(page.getByRole("link", { name: "Continue your last session" })).toBeVisible();
    await expect(page.locator("html")).not.toHaveAttribute("data-theme");
    await expect(page.locator(".topic__lesson.done", { hasText: "Put, get" })).toHaveCount(0);
    await page.getByRole("button", { name: /^Theme:/ }).click();
    const stored = await page.evaluate(() => [{ ...localStorage }, { ...sessionStorage }]);
    expect(stored).toMatchObject([FOREIGN, FOREIGN]);
  });
});

test("progress in one tab does not overwrite that of another", { tag: "@full" }, async ({ page }) => {
  const tabs = [page, await page.context().newPage()];
  await visit(tabs[0], "lesson-everything-is-a-stream.html");
  await visit(tabs[1], "lesson-a-worker-dies.html");
  for (const tab of tabs) {
    await tab.getByRole("button", { name: /^Step 2:/ }).click();
    await expect(tab.locator('.step.here[aria-label^="Step 2:"]')).toBeVisible();
  }
  await visit(page, "./");
  await expect(page.locator(".topic__lesson", { hasText: "step 2 of" })).toHaveCount(2);
});

test("a reload keeps the session, and another day it can be continued", { tag: "@full" }, async ({
  page,
}) => {
  const press = (key) => page.keyboard.press(key).then(() => rest(page));
  await visit(page, "playground-replicas.html");
  await publishAndRest(page);
  await publishAndRest(page);
  await press("ArrowLeft");
  await select(page, '.server:has-text("n2") [data-stop]', "n2");
  const seen = async () => [
    await clock(page).innerText(),
    await cells(page).count(),
    await caption(page).innerText(),
  ];
  const before = await seen();
  const same = async () => {
    await started(page);
    await expect(page.locator(".server").first()).toBeVisible();
    await rest(page);
    expect(await seen()).toEqual(before);
    await expect(inspector(page).locator("h2").first()).toHaveText(/n2/, AS_SHOWN);
  };
  await page.reload();
  await same();
  await visit(page, "./");
  await page.getByRole("link", { name: "Continue your last session" }).click();
  await page.waitForURL(/playground-replicas/);
  await same();
  // An address that names something starts fresh, and so does the button.
  await visit(page, "playground-replicas.html");
  await expect(cells(page)).toHaveCount(2);
  await publishAndRest(page);
  // What follows the shown moment is kept as well.
  await press("Home");
  await expect(cells(page)).toHaveCount(2);
  await page.reload();
  await started(page);
  await press("End");
  await expect(cells(page)).toHaveCount(3);
  await page.getByRole("button", { name: "Reset", exact: true }).click();
  await expect(cells(page)).toHaveCount(2);
  await page.reload();
  await started(page);
  await expect(cells(page)).toHaveCount(2);
});
