// Lessons as a learner takes them: by keyboard from beginning to end, trying something out and coming
// back, and what the page says when a lesson cannot be had.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { startHost } from "./support/host.mjs";
import { accessibilityFindings, assertClean, launch, newPage, started } from "./support/browser.mjs";
import { button, caption, drawn, more, openMenu, rest, status } from "./support/page.mjs";

const LESSONS = JSON.parse(readFileSync(new URL("../../lessons/index.json", import.meta.url), "utf8"));
const BROKEN = `---
title: Broken
summary: A lesson with a mistake.
order: 1
minutes: 2
topology:
  us-east: n1
---

## A beat

\`\`\`check
stream us-east/ORDERS massages == 1
\`\`\`
`;

let host;
let browser;

before(async () => {
  host = await startHost({ pages: { "/lessons/broken.md": BROKEN } });
  browser = await launch();
});

after(async () => {
  await browser?.close();
  await host?.stop();
});

async function open(query, options = {}) {
  const opened = await newPage(browser, host.origin, options);
  await opened.page.goto(host.url + query);
  await started(opened.page);
  return opened;
}

const next = (page) => page.getByTestId("lesson-next");
const end = (page) => page.getByTestId("next-lesson");
const heading = (page) => page.getByTestId("beat").locator("h2").innerText();

/** Moves the focus with Tab until it is on what `matches`; the page is a ring, so it comes by. */
async function tabTo(page, matches, what) {
  for (let n = 0; n < 200; n += 1) {
    if (await page.evaluate(matches)) return;
    await page.keyboard.press("Tab");
  }
  assert.fail(`Tab does not get to ${what}`);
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
}

test("a lesson is taken from beginning to end with the keyboard alone", async () => {
  const query = "?lesson=1-everything-is-a-stream";
  const { page, problems, close } = await open(query, { reducedMotion: "reduce" });
  await next(page).waitFor();
  assert.deepEqual(await accessibilityFindings(page), []);
  const headings = new Set();
  let answered = 0;
  for (let n = 0; n < 60; n += 1) {
    headings.add(await heading(page));
    const what = await asked(page);
    if (what === "end") break;
    const before = await read(page);
    if (what === "answer") {
      await tabTo(page, () => document.activeElement.matches(".ask.open .choice"), "a choice");
      answered += 1;
    } else if (what === "deed") {
      await tabTo(page, () => document.activeElement.textContent.trim() === "Do it for me", "a task");
    } else {
      await tabTo(page, () => document.activeElement.matches('[data-testid="lesson-next"]'), "the way on");
    }
    await page.keyboard.press("Enter");
    await readsOn(page, before);
  }
  const count = await page.locator(".step").count();
  assert.equal(headings.size, count, "every step was read");
  assert.ok(answered >= 3, "every question was answered");
  assert.equal(await page.locator(".step.over").count(), count);
  assert.match(await end(page).innerText(), /^Next: 2\. /);
  assert.ok(await page.locator(".ending").isVisible(), "what was learnt is in view");
  assert.match(await page.getByTestId("code").innerText(), /await js\.stream_info\("ORDERS"\)/);
  assert.deepEqual(await accessibilityFindings(page), []);
  await end(page).press("Enter");
  await page.waitForURL(/lesson-2-work-queue/);
  await started(page);
  await page.locator("a.brand").click();
  await page.locator(".card.done", { hasText: "done" }).waitFor();
  await started(page);
  assert.equal(await page.locator(".card.done").count(), 1);
  await page.getByRole("button", { name: "Clear my progress" }).click();
  await page.locator(".card.done").waitFor({ state: "detached" });
  assertClean(problems);
  await close();
});

test("the moments of a step can be seen again, and the text stays", async () => {
  const { page, problems, close } = await open("?lesson=2-work-queue", { reducedMotion: "reduce" });
  await readStep(page);
  const told = await caption(page);
  const parts = await page.locator(".part").count();
  const labels = page.locator(".timeline__label");
  await labels.first().click();
  await page.locator(".timeline__mark:not(.past, .now)").first().waitFor();
  assert.notEqual(await caption(page), told);
  assert.equal(await page.locator(".part").count(), parts, "what was read stays");
  assert.equal(await page.locator(".part.here").count(), 1, "the part of this moment is marked");
  await labels.last().click();
  await page.locator(".timeline__mark:not(.past, .now)").first().waitFor({ state: "detached" });
  assert.equal(await caption(page), told);
  await openMenu(page, "Playback");
  await page.getByLabel(/^Details/).check();
  const exact = await page.getByTestId("details").innerText();
  await button(page, "One hop back").click();
  await page.getByTestId("details").filter({ hasNotText: exact }).waitFor();
  assert.equal(await page.locator(".part").count(), parts, "a hop back takes no text away");
  assertClean(problems);
  await close();
});

test("a learner tries something out, and comes back to the same world", async () => {
  const { page, problems, close } = await open("?lesson=3-a-worker-dies", { reducedMotion: "reduce" });
  await next(page).waitFor();
  const before = await leave(page);
  await page.getByRole("button", { name: "Back to the lesson" }).click();
  await page.getByText("You are trying something out").waitFor({ state: "detached" });
  assert.deepEqual(await status(page), before);
  assertClean(problems);
  await close();
});

/** Goes to where the lesson waits for its reader, and types something there; the state before that. */
async function leave(page) {
  await readStep(page);
  const before = await status(page);
  await page.locator("body").press("/");
  await page.locator("#console-input").fill("nats pub -J tasks.mail hello");
  await page.locator("#console-input").press("Enter");
  await page.getByText("You are trying something out").waitFor();
  await rest(page);
  assert.notDeepEqual(await status(page), before);
  return before;
}

test("a link that is made in a lesson leads back into it, or beside it with the way back", async () => {
  const { page, problems, close } = await open("?lesson=2-work-queue", { reducedMotion: "reduce" });
  await next(page).waitFor();
  await leave(page);
  await page.getByRole("button", { name: "Back to the lesson" }).click();
  await next(page).waitFor();
  const title = await heading(page);
  const within = await link(page);
  const there = await leave(page);
  const beside = await link(page);
  const elsewhere = await status(page);
  await close();

  for (const [address, free, state] of [[within, 0, there], [beside, 1, elsewhere]]) {
    assert.ok(address.length <= 2000, `${address.length} characters`);
    const again = await open(address.slice(address.indexOf("#")), { reducedMotion: "reduce" });
    const back = again.page.getByRole("button", { name: "Back to the lesson" });
    await (free ? back : next(again.page)).waitFor();
    assert.equal(await heading(again.page), title);
    assert.deepEqual(await status(again.page), state);
    if (free) {
      await back.click();
      await next(again.page).waitFor();
      assert.equal(await heading(again.page), title);
    }
    assertClean(again.problems);
    await again.close();
  }
  assertClean(problems);
});

test("each link opens its own moment, also in a tab with another one", async () => {
  const { page, problems, close } = await open("?lesson=2-work-queue", { reducedMotion: "reduce" });
  const shared = new Map();
  for (let n = 0; n < 20 && shared.size < 3; n += 1) {
    const what = await asked(page);
    const title = await heading(page);
    if (!shared.has(title)) shared.set(title, await link(page));
    await goOn(page, what);
  }
  await page.goto(host.url);
  await started(page);
  for (const [title, address] of [...shared, ...shared]) {
    await page.goto(address);
    await page.getByTestId("beat").getByRole("heading", { name: title, level: 2, exact: true }).waitFor();
    await started(page);
  }
  assertClean(problems);
  await close();
});

test("a lesson is the same after a reload", async () => {
  const { page, problems, close } = await open("?lesson=2-work-queue", { reducedMotion: "reduce" });
  await next(page).waitFor();
  /** What the learner sees: the step, its text with all answers and tasks, and the world. */
  const seen = async () => [
    await heading(page),
    await page.locator(".part").allInnerTexts(),
    await status(page),
  ];
  for (let n = 0; n < 40; n += 1) {
    const what = await asked(page);
    const before = await seen();
    await page.reload();
    await started(page);
    assert.equal(await asked(page), what);
    assert.deepEqual(await seen(), before, `after ${n} steps, at the ${what}`);
    if (what === "end") break;
    await goOn(page, what);
  }
  assert.ok(await end(page).isVisible());
  // The browser's way back from the next lesson leads to the end of this one.
  const last = await seen();
  await end(page).click();
  await page.waitForURL(/lesson-3-/);
  await started(page);
  await page.goBack();
  await started(page);
  await end(page).waitFor();
  assert.deepEqual(await seen(), last);
  // A link to a finished lesson leads to its beginning.
  await page.goto(`${host.url}?lesson=2-work-queue`);
  await started(page);
  await page.locator(".step.here[aria-label^='Step 1:']").waitFor();
  assertClean(problems);
  await close();
});

test("words light up what they stand for, and keep the focus while the text grows", async () => {
  const { page, problems, close } = await open("?lesson=3-a-worker-dies");
  await page.locator(".word", { hasText: "TASKS" }).first().focus();
  await page.locator(".tape.hot").first().waitFor();
  await page.locator(".goal.open", { hasText: "Publish a task." }).waitFor();
  // Not a real click, which would move the focus.
  await page.locator("[data-press]").first().dispatchEvent("click");
  await page.locator(".part", { hasText: "That limit is called" }).waitFor();
  assert.equal(await page.locator(".word:focus").innerText(), "TASKS");
  assertClean(problems);
  await close();
});

test("the list of lessons opens one", async () => {
  const { page, problems, close } = await open("?scene=one-order");
  await more(page, "Lessons");
  const cards = page.locator(".card");
  await cards.first().waitFor();
  assert.equal(await cards.count(), LESSONS.length);
  assert.deepEqual(await accessibilityFindings(page), []);
  await cards.nth(1).press("Enter");
  await page.waitForURL(/\/lesson-2-work-queue\.html$/);
  await started(page);
  await page.getByRole("heading", { name: LESSONS[1].title, exact: true }).waitFor();
  assertClean(problems);
  await close();
});

test("a lesson that is missing or wrong says so, and the page goes on", async () => {
  const missing = await open("?lesson=no-such-lesson");
  const alert = missing.page.getByTestId("notice");
  await alert.getByText("lessons/no-such-lesson.md cannot be loaded: the host answers 404").waitFor();
  assert.equal(await missing.page.locator(".server").count(), 3, "the sandbox is there");
  await missing.close();
  const broken = await open("?lesson=broken");
  await broken.page.getByTestId("notice").getByText(/broken\.md:13: .*massages/).waitFor();
  assertClean(broken.problems);
  await broken.close();
});

/** Whether all of a part of the lesson's text is to be seen in its column. */
async function isInView(page, part) {
  const [inner, column] = [await part.boundingBox(), await page.locator(".read").boundingBox()];
  return inner.y >= column.y && inner.y + inner.height <= column.y + column.height;
}

test("what is to be done is in view, on every screen", async () => {
  for (const [query, viewport] of [
    ["?lesson=2-work-queue", { width: 1440, height: 900 }],
    ["?lesson=2-work-queue", { width: 1280, height: 720 }],
    ["?lesson=2-work-queue", { width: 390, height: 844 }],
    ["?lesson=2-work-queue&embed=1&start=auto", { width: 820, height: 560 }],
  ]) {
    const at = `${query} at ${viewport.width}`;
    const { page, problems, close } = await open(query, { viewport, reducedMotion: "reduce" });
    await next(page).waitFor();
    for (let n = 0; n < 40; n += 1) {
      const what = await asked(page);
      if (what === "end") break;
      const where = `${at}, after ${n} steps`;
      await drawn(page);
      const [wider, top] = await page.evaluate(() => [
        document.documentElement.scrollWidth - innerWidth,
        document.querySelector(".page").getBoundingClientRect().top,
      ]);
      assert.ok(wider <= 0 && top >= 0, `${where}: ${wider} px too wide, scrolled by ${-top} px`);
      const target = {
        answer: page.locator(".ask.open .choice").first(),
        deed: page.getByRole("button", { name: "Do it for me" }),
        next: next(page),
      }[what];
      // A small window shows a step from its beginning, and a button that leads to what is to be done.
      const isSmall = viewport.width < 1000;
      for (let turns = 0; what !== "next" && !(await isInView(page, target)); turns += 1) {
        assert.ok(isSmall && turns < 8, `${where}: the ${what} is out of view`);
        await page.getByRole("button", { name: "Your turn" }).click();
      }
      const before = await read(page);
      await target.click();
      await readsOn(page, before);
    }
    const last = query.includes("embed") ? page.locator(".ending") : end(page);
    assert.ok(await last.isVisible(), `${at}: the end`);
    const { width, height } = await page.locator("#stage").boundingBox();
    assert.ok(height >= 200 && width >= 350, `${at}: the stage has ${width}x${height}`);
    assertClean(problems);
    await close();
  }
});
