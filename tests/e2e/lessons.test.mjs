// Lessons as a learner takes them: by keyboard from beginning to end, trying something out and coming
// back, and what the page says when a lesson cannot be had.

import { readFileSync } from "node:fs";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, fullUnless, test } from "./support/fixtures.mjs";
import {
  announced,
  button,
  caption,
  closeMenu,
  more,
  open,
  openMenu,
  rest,
  status,
  toEnd,
  visit,
} from "./support/page.mjs";
import { drawn, started } from "./support/wait.mjs";

const LESSONS = JSON.parse(
  readFileSync(new URL("../../content/lessons/index.json", import.meta.url), "utf8"),
);
const TALKS = JSON.parse(readFileSync(new URL("../../content/talks/index.json", import.meta.url), "utf8"));
const CHALLENGES = 8;
const BROKEN = `---
title: Broken
summary: A lesson with a mistake.
minutes: 2
topology:
  us-east: n1
---

## A beat

\`\`\`check
stream us-east/ORDERS massages == 1
\`\`\`
`;

const next = (page) => page.getByTestId("lesson-next");
const end = (page) => page.getByTestId("next-lesson");
const heading = (page) => page.getByTestId("beat").locator("h2").innerText();

/** Moves the focus with Tab until it is on what `matches`; the page is a ring, so it comes by. */
async function tabTo(page, matches, what) {
  for (let n = 0; n < 200; n += 1) {
    if (await page.evaluate(matches)) return;
    await page.keyboard.press("Tab");
  }
  throw new Error(`Tab does not get to ${what}`);
}

/** What the page asks of the reader now: an answer, a deed, to go on, or nothing more. */
async function asked(page) {
  const found = await page.waitForFunction(() => {
    if (document.querySelector('[data-testid="playback"][data-busy]')) return false;
    // An embed leads to no next lesson.
    if (document.querySelector('[data-testid="next-lesson"], .embed .ending')) return "end";
    if (document.querySelector(".ask.open")) return "answer";
    if (document.querySelector(".goal.open")) return "deed";
    const next = document.querySelector('[data-testid="lesson-next"]');
    return next?.getAttribute("aria-disabled") === "false" && "next";
  });
  return found.jsonValue();
}

/** Does what the page asks for, and waits for the text that follows. */
async function goOn(page, what) {
  const before = await read(page);
  if (what === "answer") await page.locator(".ask.open .choice").first().click();
  if (what === "deed") await page.getByRole("button", { name: "Do it for me" }).click();
  if (what === "next") await next(page).click();
  await readsOn(page, before);
}

/** Does all that this step asks for, up to its button "Next". */
async function readStep(page) {
  for (let what = await asked(page); what !== "next"; what = await asked(page)) await goOn(page, what);
}

/** The link to this moment. */
async function link(page) {
  await page.getByRole("button", { name: "Share", exact: true }).click();
  const text = await page.getByTestId("share-link").inputValue();
  await drawn(page);
  await page.keyboard.press("Escape");
  return text;
}

/** All there is to read, to notice that it changes. */
const read = (page) => page.getByTestId("beat").innerHTML();

/** Waits until there is something else to read than this. */
async function readsOn(page, before) {
  await page.waitForFunction(
    (before) => document.querySelector('[data-testid="beat"]').innerHTML !== before,
    before,
  );
  await drawn(page);
}

/** What the learner sees: the step, its text with all answers and tasks, what it asks for, and the world. */
const seen = async (page) => [
  await asked(page),
  await heading(page),
  await page.locator(".part").allInnerTexts(),
  await status(page),
];

async function expectSameAfterReload(page, where) {
  const before = await seen(page);
  await page.reload();
  await started(page);
  expect(await seen(page), where).toEqual(before);
}

test("a lesson is taken from beginning to end with the keyboard alone", { tag: "@main" }, async ({
  page,
}) => {
  // With motion, it would take as long as it does for a learner.
  await page.emulateMedia({ reducedMotion: "reduce" });
  await open(page, "lesson-a-first-stream.html");
  await expect(next(page)).toBeVisible();
  expect(await accessibilityFindings(page)).toEqual([]);
  const headings = new Set();
  let answered = 0;
  for (let n = 0; n < 60; n += 1) {
    headings.add(await heading(page));
    const what = await asked(page);
    if (what === "end") break;
    const before = await read(page);
    if (what === "answer") {
      await expect(announced(page)).toContainText(await page.locator(".ask.open h3").textContent());
      await tabTo(page, () => document.activeElement.matches(".ask.open .choice"), "a choice");
      answered += 1;
    } else if (what === "deed") {
      await expect(announced(page)).toContainText("Your turn: Publish the order");
      await tabTo(page, () => document.activeElement.textContent === "Skip to the controls", "a task");
      await page.keyboard.press("Enter");
      await expect(page.getByRole("textbox", { name: "Subject" })).toBeFocused();
      await page.keyboard.press("ControlOrMeta+a");
      await page.keyboard.type("orders.new");
      await page.keyboard.press("Tab");
    } else {
      await tabTo(page, () => document.activeElement.matches('[data-testid="lesson-next"]'), "the way on");
    }
    await page.keyboard.press("Enter");
    await readsOn(page, before);
    if (what === "answer") {
      await rest(page);
      await expect(page.locator(".column:focus-within"), "the focus stays in the text").toBeAttached();
      await expect(announced(page)).toContainText("The answer is: ");
    } else if (!headings.has(await heading(page))) {
      await expect(page.getByTestId("beat").locator("h2"), "a new step takes the focus").toBeFocused();
    }
  }
  const count = await page.locator(".step").count();
  expect(headings.size, "every step was read").toBe(count);
  expect(answered, "every question was answered").toBe(4);
  await expect(page.locator(".step.over")).toHaveCount(count);
  await expect(end(page)).toHaveText(/^Next: Why did my consumer vanish\?/, AS_SHOWN);
  await expect(announced(page)).toContainText("Next: Why did my consumer");
  await expect(page.locator(".column:focus-within"), "Tab leads to that link").toBeAttached();
  await expect(page.getByRole("link", { name: "Read more at docs.nats.io" })).toBeVisible();
  await expect(page.locator(".ending"), "what was learnt is in view").toBeVisible();
  await expect(page.getByTestId("code")).toHaveText(/await js\.add_consumer\(/, AS_SHOWN);
  expect(await accessibilityFindings(page)).toEqual([]);
  await end(page).press("Enter");
  await page.waitForURL(/lesson-a-consumer-vanishes/);
  await started(page);
  await page.locator(".step").last().click();
  for (let what = await asked(page); what !== "end"; what = await asked(page)) await goOn(page, what);
  await expect(end(page)).toHaveAttribute("href", "lesson-a-stream-answers.html");
  await page.locator("a.brand").click();
  await expect(page.getByText("✓ 2 done")).toBeVisible();
  await started(page);
  await expect(page.locator(".topic__lesson.done")).toHaveCount(2);
});

test("a learner looks back in a step, tries something out, and shares it", async ({ page, newVisitor }) => {
  await open(page, "lesson-a-worker-dies.html");

  await test.step("menus, tabs, zoom and the clock are behind Tools", async () => {
    const tools = page.locator(
      ".header__menus, .header__present, .drawer, .stage__zoom, .playback__clock, .playback__menu",
    );
    await expect(tools.filter({ visible: true })).toHaveCount(0);
    await button(page, "Tools").click();
    await expect(tools.filter({ visible: true })).toHaveCount(6);
  });

  await test.step("the moments of a step can be seen again, and the text stays", async () => {
    await readStep(page);
    const told = await caption(page).innerText();
    const parts = await page.locator(".part").count();
    const labels = page.locator(".timeline__label");
    await labels.first().click();
    await expect(page.locator(".timeline__mark:not(.past, .now)").first()).toBeVisible();
    await expect(caption(page)).not.toHaveText(told, AS_SHOWN);
    await drawn(page);
    await expect(page.locator(".part"), "what was read stays").toHaveCount(parts);
    await expect(page.locator(".part.here"), "the part of this moment is marked").toHaveCount(1);
    await toEnd(page);
    await expect(page.locator(".timeline__mark:not(.past, .now)")).toHaveCount(0);
    await expect(caption(page)).toHaveText(told, AS_SHOWN);
    await openMenu(page, "Playback");
    await page.getByLabel(/^Details/).check();
    const exact = await page.getByTestId("details").innerText();
    await button(page, "One hop back").click();
    await expect(page.getByTestId("details").filter({ hasNotText: exact })).toBeVisible();
    await drawn(page);
    await expect(page.locator(".part"), "a hop back takes no text away").toHaveCount(parts);
  });

  await test.step("a reload changes nothing", async () => {
    await closeMenu(page, "Playback");
    await toEnd(page);
    await expectSameAfterReload(page, "at the end of the step");
  });

  await test.step("a link that is made beside the lesson leads there, with the way back", async () => {
    const [title, before] = [await heading(page), await status(page)];
    await page.locator("body").press("/");
    await page.locator("#console-input").fill("nats pub -J tasks.mail hello");
    await page.locator("#console-input").press("Enter");
    await expect(page.getByText("You are experimenting")).toBeVisible();
    await rest(page);
    const [address, beside] = [await link(page), await status(page)];
    expect(beside).not.toEqual(before);
    expect(address.length).toBeLessThanOrEqual(2000);
    await button(page, "Back to the lesson").click();
    await expect(page.getByText("You are experimenting")).toHaveCount(0);
    expect(await status(page)).toEqual(before);

    const other = await newVisitor();
    await open(other, address.slice(address.indexOf("#")));
    await expect(button(other, "Back to the lesson")).toBeVisible();
    expect(await status(other)).toEqual(beside);
    await button(other, "Back to the lesson").click();
    await expect(next(other)).toBeVisible();
    expect(await heading(other)).toBe(title);
  });
});

test("each link opens its own moment, also in a tab with another one", { tag: "@full" }, async ({ page }) => {
  await open(page, "lesson-a-worker-dies.html");
  const shared = new Map();
  for (let n = 0; n < 20 && shared.size < 3; n += 1) {
    const what = await asked(page);
    const title = await heading(page);
    if (!shared.has(title)) shared.set(title, await link(page));
    await goOn(page, what);
  }
  await visit(page, "./");
  for (const [title, address] of [...shared, ...shared]) {
    await page.goto(address);
    await expect(
      page.getByTestId("beat").getByRole("heading", { name: title, level: 2, exact: true }),
    ).toBeVisible();
    await started(page);
  }
});

test("a lesson is the same after a reload at every stop", { tag: "@full" }, async ({ page }) => {
  await open(page, "lesson-a-worker-dies.html");
  for (let n = 0; n < 40; n += 1) {
    const what = await asked(page);
    await expectSameAfterReload(page, `after ${n} steps, at the ${what}`);
    if (what === "end") break;
    await goOn(page, what);
  }
  await expect(end(page)).toBeVisible();
  // The browser's way back from the next lesson leads to the end of this one.
  const last = await seen(page);
  await end(page).click();
  await page.waitForURL(/lesson-acknowledged-too-late/);
  await started(page);
  await page.goBack();
  await started(page);
  await expect(end(page)).toBeVisible();
  expect(await seen(page)).toEqual(last);
  // A link to a finished lesson leads to its beginning.
  await visit(page, "lesson-a-worker-dies.html");
  await expect(page.locator(".step.here[aria-label^='Step 1:']")).toBeVisible();
});

test("words light up what they stand for, and keep the focus while the text grows", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await open(page, "lesson-a-worker-dies.html");
  await page.getByRole("textbox", { name: "Subject" }).fill("tasks.mail");
  await page.locator(".word", { hasText: "TASKS" }).first().focus();
  await expect(page.locator(".stream-row.hot").first()).toBeVisible();
  await expect(page.locator(".goal.open", { hasText: "Publish a task." })).toBeVisible();
  // Not a real click, which would move the focus.
  await page.locator(".controls .btn.pri").dispatchEvent("click");
  await expect(page.locator(".part", { hasText: "That limit is called" })).toBeVisible();
  await expect(page.locator(".word:focus")).toHaveText("TASKS", AS_SHOWN);
});

test("in an embed, the last lesson names other lessons without links", { tag: "@full" }, async ({ page }) => {
  const table = page.getByTestId("beat").getByRole("table");
  await open(page, "lesson-putting-it-all-together.html?embed=1&start=auto");
  await page.getByRole("button", { name: /^Step 7:/ }).click();
  await expect(table).toContainText("Electing a leader");
  await expect(table).not.toContainText("cannot be opened");
  await expect(table.getByRole("link")).toHaveCount(0);
});

test("the last lesson and the list of lessons link to other lessons", async ({ page }) => {
  const table = page.getByTestId("beat").getByRole("table");
  await open(page, "lesson-putting-it-all-together.html");
  await page.getByRole("button", { name: /^Step 7:/ }).click();
  await expect(table.getByRole("link")).toHaveCount(6);
  for (const link of await table.getByRole("link").all()) {
    const [text, address] = await link.evaluate((it) => [it.textContent, it.href]);
    const name = [...LESSONS, ...TALKS].find(({ title }) => title === text).file.replace(/\.md$/, "");
    const stem = name.startsWith("talks/") ? name.replace("talks/", "talk-") : `lesson-${name}`;
    expect(address, text).toBe(new URL(`${stem}.html`, page.url()).href);
  }

  await more(page, "Lessons");
  const cards = page.locator(".card");
  await expect(cards.first()).toBeVisible();
  await expect(cards).toHaveCount(LESSONS.length + CHALLENGES);
  expect(await accessibilityFindings(page)).toEqual([]);
  await expect(cards.nth(1)).toContainText(LESSONS[1].title);
  await expect(cards.nth(1)).toHaveAttribute("href", "lesson-a-consumer-vanishes.html");
});

test("a lesson that is missing says so, and shows no other world", async ({ page, problems }) => {
  problems.allow(/404/);
  await page.route("**/lessons/a-worker-dies.txt", (route) => route.fulfill({ status: 404 }));
  await visit(page, "lesson-a-worker-dies.html");
  await expect(page.getByRole("alert")).toContainText(
    "a-worker-dies.txt cannot be loaded: the host returned 404",
  );
  await expect(page.locator("#stage")).toBeHidden();
});

test("a lesson that is wrong names the line", { tag: "@full" }, async ({ page }) => {
  await page.route("**/lessons/a-worker-dies.txt", (route) => route.fulfill({ body: BROKEN }));
  await visit(page, "lesson-a-worker-dies.html");
  await expect(page.getByRole("alert")).toHaveText(/a-worker-dies\.md:12: .*massages/);
});

/** Whether all of a part of the lesson's text is to be seen in its column. */
async function isInView(page, part) {
  const [inner, column] = [await part.boundingBox(), await page.locator(".read").boundingBox()];
  return inner.y >= column.y && inner.y + inner.height <= column.y + column.height;
}

for (const [query, viewport] of [
  ["lesson-a-worker-dies.html", { width: 1440, height: 900 }],
  ["lesson-a-worker-dies.html", { width: 1280, height: 720 }],
  ["lesson-a-worker-dies.html", { width: 390, height: 844 }],
  ["lesson-a-worker-dies.html?embed=1&start=auto", { width: 820, height: 560 }],
]) {
  test(
    `what is to be done is in view at ${viewport.width} px`,
    fullUnless(viewport.width === 1280),
    async ({ page }) => {
      const at = `${query} at ${viewport.width}`;
      await page.setViewportSize(viewport);
      await open(page, query);
      await expect(next(page)).toBeVisible();
      for (let n = 0; n < 40; n += 1) {
        const what = await asked(page);
        if (what === "end") break;
        const where = `${at}, after ${n} steps`;
        await drawn(page);
        const [wider, top] = await page.evaluate(() => [
          document.documentElement.scrollWidth - innerWidth,
          document.querySelector(".page").getBoundingClientRect().top,
        ]);
        expect(wider, `${where}: ${wider} px too wide, scrolled by ${-top} px`).toBeLessThanOrEqual(0);
        expect(top, `${where}: ${wider} px too wide, scrolled by ${-top} px`).toBeGreaterThanOrEqual(0);
        const target = {
          answer: page.locator(".ask.open .choice").first(),
          deed: page.getByRole("button", { name: "Do it for me" }),
          next: next(page),
        }[what];
        // A small window shows a step from its beginning, and a button that leads to what is to be done.
        const isSmall = viewport.width < 1000;
        for (let turns = 0; what !== "next" && !(await isInView(page, target)); turns += 1) {
          expect(isSmall, `${where}: the ${what} is out of view`).toBeTruthy();
          expect(turns, `${where}: the ${what} is out of view`).toBeLessThan(8);
          await page.getByRole("button", { name: "Your turn" }).click();
          await drawn(page);
        }
        const before = await read(page);
        await target.click();
        await readsOn(page, before);
      }
      const last = query.includes("embed") ? page.locator(".ending") : end(page);
      await expect(last, `${at}: the end`).toBeVisible();
      const { width, height } = await page.locator("#stage").boundingBox();
      expect(height, `${at}: the stage has ${width}x${height}`).toBeGreaterThanOrEqual(200);
      expect(width, `${at}: the stage has ${width}x${height}`).toBeGreaterThanOrEqual(350);
    },
  );
}
