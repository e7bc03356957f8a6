// What versions 2.1 and 2.2 stored opens whole. Their own builds wrote the files that these tests read, while
// they were used as the comments below say. A later build cannot make those files again.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { atStep, authored, folderWith, learn } from "./support/course.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { button, cells, enter, more, open, openTab, output, rest, visit } from "./support/page.mjs";
import { code } from "./support/program.mjs";
import { begin, leave, PLATFORM_FILES, pack } from "./support/scorm.mjs";
import { database, expectPhoto, fillDatabase } from "./support/storage.mjs";
import { started } from "./support/wait.mjs";

const path = (name, version = "2.1") =>
  join(import.meta.dirname, `../compatibility/stored-${version}/${name}`);
const fixture = (name, version) => JSON.parse(readFileSync(path(name, version), "utf8"));
const oldEntries = (page) =>
  page.evaluate(() => Object.keys(localStorage).filter((key) => key.startsWith("windtunnel.v2.work")));
const stage = (page) => page.locator(".stage__svg").first();
const savedWork = (page) => page.getByRole("dialog", { name: "Saved work" }).getByRole("listitem");

/** Reloads a tab that a version has left at an address. `areas` names the kinds of storage that it keeps. */
async function reloadAfterUpdate(page, address, areas = ["localStorage", "sessionStorage"], version = "2.1") {
  const body = '<!doctype html><link rel="icon" href="data:,">';
  await page.route(address, (route) => route.fulfill({ body, contentType: "text/html" }), { times: 1 });
  await page.goto(address);
  await page.evaluate(
    ([stored, areas]) => {
      for (const area of areas) Object.assign(window[area], stored[area]);
    },
    [fixture("storage.json", version), areas],
  );
  await page.reload();
  await started(page);
}

/** Waits until the page rests, and checks that it reports nothing as changed or lost. */
async function expectNoNotice(page) {
  await rest(page);
  await expect(page.getByTestId("notice")).toBeHidden();
}

/** The console has built a stream, a consumer and a bucket in the empty cluster, and Program has code. */
async function expectInvoices(page) {
  for (const text of ["first invoice", "second invoice", "last invoice"]) {
    await expect(stage(page)).toContainText(text);
  }
  await expectNoNotice(page);
  expect(await code(page)).toBe('total = 3 * 12\nprint("total", total)');
  await enter(page, "nats kv get prices mug");
  await expect(output(page)).toContainText(/prices > mug revision: 1 .*12/s);
  await enter(page, "nats consumer next INVOICES audit");
  await expect(output(page), "the first one was acknowledged").toContainText("second invoice");
}

/** The learner has come to the task of "A first stream", and has done it with a subject of their own. */
async function expectOwnOrder(frame) {
  await atStep(frame, "Your order");
  await expect(frame.getByTestId("goal")).toContainText("Done");
  await expect(cells(frame)).toContainText(["red mug", "green mug", "orders.mine"]);
  await expectNoNotice(frame);
}

test("saved work of 2.1 is listed, and continues", { tag: "@main" }, async ({ page }) => {
  await reloadAfterUpdate(page, "./", ["localStorage"]);
  await button(page, "Saved work").click();
  await expect(savedWork(page).locator("b")).toHaveText(["Empty cluster", "Bill every order", "Replicas"]);
  await button(savedWork(page), /^Continue Empty cluster/).click();
  await expectInvoices(page);

  // Three sliders were moved to a design that passes.
  await more(page, "Saved work");
  await expect(savedWork(page), "the entry is continued, and not copied").toHaveCount(3);
  await button(savedWork(page), /^Continue Bill every order/).click();
  await expect(page.getByRole("slider", { name: "Ack wait" })).toHaveAttribute("aria-valuetext", "20 s");
  await expectNoNotice(page);
  await button(page, "Run the tests").click();
  await expect(page.getByTestId("test-result")).toContainText("5 of 5 tests pass");
});

test("saved work of 2.2 moves to the database, with one copy of a file that two entries had", async ({
  page,
}) => {
  // The same photo was put into an object store in two playgrounds. The empty cluster also got a key, a
  // written file and code.
  await reloadAfterUpdate(page, "./", ["localStorage"], "2.2");
  await button(page, "Saved work").click();
  await expect(savedWork(page).locator("b")).toHaveText(["Objects", "Empty cluster"]);
  expect(await oldEntries(page)).toEqual([]);
  expect((await database(page)).sizes.toSorted()).toEqual([3_000, "written".length]);
  await button(savedWork(page), /^Continue Empty cluster/).click();
  await started(page);
  await expect(page.getByTestId("console-restored")).toContainText("nats kv put prices mug 12");
  await expectNoNotice(page);
  await expectPhoto(page, 3_000);
  await enter(page, "cat note.txt");
  await expect(output(page).locator(".console__entry").last()).toContainText("written");
  await openTab(page, "Program");
  expect(await code(page)).toBe("print(22)");
});

test("a tab of 2.2 keeps its file, and continues its entry", async ({ page }) => {
  await reloadAfterUpdate(page, "playground-objects.html", undefined, "2.2");
  await expectNoNotice(page);
  await expectPhoto(page, 3_000);
  await more(page, "Saved work");
  await expect(savedWork(page)).toHaveCount(2);
});

test("old entries stay, and open, while the database refuses their copies", async ({ page }) => {
  await page.addInitScript(fillDatabase);
  await reloadAfterUpdate(page, "./", ["localStorage"], "2.2");
  await button(page, "Saved work").click();
  await expect(savedWork(page)).toHaveCount(2);
  expect(await oldEntries(page)).toHaveLength(2);
  await button(savedWork(page), /^Continue Empty cluster/).click();
  await expect(page.getByTestId("console-restored")).toBeVisible();
  await expectPhoto(page, 3_000);
});

test("a tab of 2.1 keeps its what-if", async ({ page }) => {
  // Two orders were published, n2 was killed, and the run was compared with one replica.
  await reloadAfterUpdate(page, "playground-replicas.html");
  await expect(page.getByRole("heading", { name: "What if ORDERS had only one replica?" })).toBeVisible();
  await button(page, "Numbers").click();
  const row = page.getByTestId("scoreboard").getByRole("row").filter({ hasText: "Stream stopped" });
  await expect(row.getByRole("cell")).toHaveText(["no", "yes"]);
  await button(page, "End comparison").click();
  await expect(cells(page)).toHaveCount(4);
  await expect(stage(page)).toContainText("2/3 up");
  await expectNoNotice(page);
});

test("a tab of 2.1 keeps the learner's action and answers, and the browser their progress", async ({
  page,
}) => {
  await reloadAfterUpdate(page, "lesson-a-first-stream.html");
  await expectOwnOrder(page);
  // The second choice was taken for every question.
  await page.getByRole("button", { name: /^Step 3:/ }).click();
  await expect(page.getByTestId("beat")).toContainText("Not quite");

  await visit(page, "./");
  await expect(page.locator(".topic__lesson.done")).toContainText("A worker dies");
  await expect(page.locator(".topic__lesson", { hasText: "A first stream" })).toContainText("step 5 of 6");
});

test("the drafts of 2.1 are kept through the next edit", async ({ page }) => {
  const editor = page.getByRole("textbox", { name: "Your lesson, in Markdown" });
  const { text, earlier } = JSON.parse(fixture("storage.json").localStorage["windtunnel.v2.drafts"]);
  await reloadAfterUpdate(page, "./", ["localStorage"]);
  await visit(page, "?write");
  await expect(editor).toHaveValue(text);
  await expect(page.getByRole("heading", { name: "Write a figure" })).toBeVisible();
  await editor.fill(`${text}More.`);
  await page.reload();
  await expect(editor).toHaveValue(`${text}More.`);
  await expect(page.getByLabel("Earlier drafts").getByRole("option")).toHaveText([/^Week 1: Größe/]);
  await button(page, "Restore").click();
  await expect(editor).toHaveValue(/^id: week-1-größe/m);
  expect(await authored(editor)).toBe(earlier[0]);
});

test("a file that 2.1 has downloaded opens", async ({ page }) => {
  await open(page, "playground-mirror.html");
  await more(page, "Saved work");
  await page.getByLabel("Open a downloaded file").setInputFiles(path("empty-cluster.windtunnel.json"));
  await expectInvoices(page);
});

test("a SCORM record of 2.1 resumes in a new package, with its score", async ({ page, serve }) => {
  const folder = folderWith(PLATFORM_FILES);
  await pack(folder, "course", ["A first stream"]);
  await page.goto((await serve({ dist: folder, prefix: "/", cors: false })).url);
  const frame = await begin(page, { href: "launch-1.html" }, fixture("scorm.json"));
  await expectOwnOrder(frame);
  await learn(frame, { choice: 2 });
  await page.waitForFunction(() => committed?.core.lesson_status === "completed");
  expect((await leave(page)).core.score.raw, "two of the three earlier answers were right").toBe("75");
});
