// Embeds in a course on another origin: the element <wind-tunnel>, the messages of a plain frame, and a
// sandboxed frame. What the messages mean for score and state is tested natively, in crates/view/src/host.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { accessibilityFindings, launch, newPage, started } from "./support/browser.mjs";
import { startHost } from "./support/host.mjs";
import { add, button, clock, drawn, enter, openTab, output, rest } from "./support/page.mjs";
import { printed, runCode } from "./support/program.mjs";
import { eventually } from "./support/wait.mjs";

const LESSON = "3-a-worker-dies";
const OWN_LESSON = `---
title: My own lesson
summary: One question.
order: 1
minutes: 1
topology:
  eu: n1
---

## The only step

\`\`\`ask
Is the server up?
- [x] up: yes
- [ ] down: no
answer: server eu/n1 state
\`\`\`
`;

const pages = { "/mine.md": OWN_LESSON };
let site;
let course;
let browser;

before(async () => {
  site = await startHost({ prefix: "/windtunnel/", pages });
  course = await startHost({ prefix: "/none/", pages, cors: false });
  browser = await launch();
});

after(async () => {
  await browser?.close();
  await site?.stop();
  await course?.stop();
});

/** Tests a course page with a strict policy. `expected` matches the problems that the test provokes. */
function inCourse(name, body, act, { expected = /^$/, sameOrigin, otherSite, ...options } = {}) {
  test(name, async () => {
    // Another port is another origin, but the same site.
    const origin = otherSite ? course.origin.replace("127.0.0.1", "localhost") : course.origin;
    const policy = `default-src 'self'; img-src data:; script-src ${site.origin}; frame-src ${site.origin}`;
    pages["/course.html"] = `<!doctype html><html lang="en"><title>A course</title>
      <meta http-equiv="Content-Security-Policy" content="${policy}"><link rel="icon" href="data:,">
      <main><h1>A course</h1>${body()}</main>`;
    const settings = { viewport: { width: 836, height: 720 }, reducedMotion: "reduce", ...options };
    const { page, problems, close } = await newPage(browser, site.origin, settings);
    page.engines = [];
    page.on("request", (request) => request.url().endsWith(".wasm") && page.engines.push(request.frame()));
    await page.addInitScript(() => {
      globalThis.heard = [];
      globalThis.fired = [];
      addEventListener("message", ({ data }) => heard.push(data));
      for (const type of ["ready", "step", "answered", "completed", "state", "error"]) {
        addEventListener(`windtunnel-${type}`, (e) => fired.push({ ...e.detail, from: e.target.id }));
      }
    });
    try {
      await page.goto(`${sameOrigin ? site.origin : origin}/course.html`);
      await act(page);
      const isOwn = (problem) => problem.startsWith(`foreign request: ${origin}/`);
      assert.deepEqual(problems.filter((problem) => !isOwn(problem) && !expected.test(problem)), []);
    } finally {
      await close();
    }
  });
}

const script = (type = "") => `<script ${type} src="${site.url}embed.js"></script>`;
const iframe = (address, more = "") =>
  `<iframe title="Windtunnel" width="820" height="600" src="${site.url}${address}" ${more}></iframe>`;
const frameIn = async (page, selector) => (await page.locator(selector).elementHandle()).contentFrame();
const themeIs = (frame, theme) =>
  frame.waitForFunction((theme) => document.documentElement.dataset.theme === theme, theme);

/** Waits for a message with these fields, in `heard` or `fired`, and takes it out. */
async function hear(page, fields, list = "heard") {
  const found = await page.waitForFunction(([fields, list]) => {
    const matches = (message) => Object.entries(fields).every(([name, value]) => message[name] === value);
    const index = globalThis[list].findIndex(matches);
    return index >= 0 && globalThis[list].splice(index, 1)[0];
  }, [fields, list]);
  return found.jsonValue();
}

const post = (page, ...messages) => page.evaluate((messages) => {
  for (const message of messages) frames[0].postMessage({ windtunnel: 1, ...message }, "*");
}, messages);

/** Returns the frame's state, after it has handled all earlier messages. */
async function getState(page) {
  await post(page, { type: "getState", id: "state" });
  return (await hear(page, { type: "state", id: "state" })).state;
}

async function refuses(page, message, reason) {
  await post(page, { ...message, id: 7 });
  assert.match((await hear(page, { type: "error", id: 7 })).message, reason);
}

async function start(page, id) {
  await page.locator(`#${id}`).scrollIntoViewIfNeeded();
  const frame = await frameIn(page, `#${id} iframe`);
  await frame.locator("#start").click();
  await started(frame);
  return frame;
}

const TEN = [
  `lesson="${LESSON}" title="Who does the task?"`, `lesson="${LESSON}"`, 'lesson="2-work-queue" theme="dark"',
  'lesson="6-put-get-revision"', 'scene="one-order" panels="none"', 'scene="two-regions"', 'demo="power-cut"',
  'demo="leader-dies-before-the-ack"', 'src="mine.md"', "",
].map((attributes, n) => `<wind-tunnel id="e${n}" ${attributes}></wind-tunnel>`).join("");

inCourse("ten embeds are stills that follow the page", () => script() + script('type="module"') + TEN,
  async (page) => {
    for (let n = 0; n < 10; n++) {
      await page.locator(`#e${n}`).scrollIntoViewIfNeeded();
      await hear(page, { type: "ready", started: false, from: `e${n}` }, "fired");
    }
    await page.frameLocator("#e8 iframe").getByRole("heading", { name: "My own lesson" }).waitFor();
    assert.equal(await page.locator("#e0 iframe").getAttribute("title"), "Who does the task?");
    assert.deepEqual(await accessibilityFindings(page), []);

    await page.locator("#e0").scrollIntoViewIfNeeded();
    const frame = await frameIn(page, "#e0 iframe");
    for (const [element, name, value] of [
      ["body", "data-md-color-scheme", "slate"],
      ["html", "data-theme", "dark"],
      ["body", "data-theme", "dark"],
      ["html", "class", "js navy"],
    ]) {
      await page.locator(element).evaluate((own, attribute) => own.setAttribute(...attribute), [name, value]);
      await themeIs(frame, "dark");
      await page.locator(element).evaluate((own, name) => own.removeAttribute(name), name);
      await themeIs(frame, "light");
    }
    await page.emulateMedia({ colorScheme: "dark" });
    await themeIs(frame, "dark");
    await page.locator("main").evaluate((main) => (main.style.colorScheme = "light"));
    await themeIs(frame, "light");
    await themeIs(await frameIn(page, "#e2 iframe"), "dark");

    for (const [width, height] of [[374, 640], [716, 520]]) {
      await page.setViewportSize({ width, height: 720 });
      await page.waitForFunction((height) => document.getElementById("e0").offsetHeight === height, height);
    }
    assert.equal(page.engines.length, 0);
    await start(page, "e0");
    assert.deepEqual(page.engines, [frame]);
    // The accessibility checker tries to reach into the frames.
  }, { expected: /postMessage.*target origin/ });

const TWINS = ["a", "b"].map((id) => `<wind-tunnel id="${id}" lesson="${LESSON}"></wind-tunnel>`).join("");

inCourse("an embed keeps to itself, and survives navigation", () => script('type="module"') + TWINS,
  async (page) => {
    const entries = await page.evaluate(() => history.length);
    await page.locator("#a").evaluate((embed) => embed.step(5));
    await hear(page, { type: "step", from: "a", step: 5, of: 5 }, "fired");
    const frame = await frameIn(page, "#a iframe");
    await started(frame);
    await frame.getByRole("button", { name: /only worker-2/ }).click();
    await hear(page, { type: "answered", from: "a", step: 5, correct: true }, "fired");
    const { score } = await hear(page, { type: "completed", from: "a", lesson: LESSON }, "fired");
    assert.deepEqual(score, { correct: 1, of: 3 });
    await frame.getByRole("link", { name: "Skip to the play area" }).press("Enter");
    assert.equal(await frame.evaluate(() => document.activeElement.id), "stage");
    assert.equal(await frame.locator("a[href]:not([target=_blank], .skip)").count(), 0);
    assert.equal(await frame.evaluate(() => localStorage.getItem("windtunnel.progress")), null);

    // As a site with client-side navigation does when the reader comes back.
    await page.evaluate(() => {
      fired.length = 0;
      const main = document.querySelector("main");
      main.replaceWith(main.cloneNode(true));
    });
    for (const [id, step] of [["a", 5], ["b", 1]]) {
      await start(page, id);
      assert.equal((await hear(page, { type: "step", from: id }, "fired")).step, step);
    }
    assert.deepEqual((await hear(page, { type: "completed", from: "a" }, "fired")).score, score);
    assert.match(await page.locator("#a").evaluate((embed) => embed.getState()), /^[\w-]{20,4096}$/);
    await page.locator("#b").evaluate((embed) => embed.setAttribute("lesson", "2-work-queue"));
    await page.frameLocator("#b iframe").getByRole("heading", { name: /^Work queue/ }).waitFor();
    assert.equal(await page.evaluate(() => history.length), entries);
  });

inCourse("an author's own file plays, and a wrong name says what to do", () => `${script()}
  <wind-tunnel id="gone" src="gone.md"></wind-tunnel><wind-tunnel id="page" src="course.html"></wind-tunnel>
  <wind-tunnel id="typo" lesson="33"></wind-tunnel><wind-tunnel id="mine" src="mine.md"></wind-tunnel>`,
async (page) => {
  for (const [from, reason] of [["gone", /answers 404/], ["page", /not Markdown/], ["typo", /lesson-33/]]) {
    assert.match((await hear(page, { type: "error", from }, "fired")).message, reason);
    assert.match(await page.locator(`#${from}`).getByRole("alert").innerText(), reason);
  }
  await button(await start(page, "mine"), "yes").click();
  const { score } = await hear(page, { type: "completed" }, "fired");
  assert.deepEqual(score, { correct: 1, of: 1 });
  await page.reload();
  await start(page, "mine");
  assert.deepEqual((await hear(page, { type: "completed" }, "fired")).score, score);
}, { expected: /404/ });

inCourse("a plain frame hears its parent, and refuses what is malformed",
  () => iframe(`lesson-${LESSON}.html?embed=1`) + iframe("embed.html?embed=1"), async (page) => {
    const frame = await frameIn(page, "iframe >> nth=0");
    const entries = await page.evaluate(() => history.length);
    await hear(page, { type: "ready", started: false, windtunnel: 1 });
    await hear(page, { type: "height", height: 520 });
    const sibling = await frameIn(page, "iframe >> nth=1");
    await sibling.evaluate(() => parent[0].postMessage({ windtunnel: 1, type: "play" }, "*"));
    await page.evaluate(() => [null, "play", { type: "play" }].forEach((m) => frames[0].postMessage(m, "*")));
    await refuses(page, { windtunnel: 2, type: "play" }, /version 1/);
    await refuses(page, { type: "constructor" }, /play, pause, step/);
    await refuses(page, { type: "play", speed: 2 }, /no field "speed"/);
    await refuses(page, { type: "step", step: "2" }, /whole number/);
    await refuses(page, { type: "open", lesson: LESSON, scene: "one-order" }, /exactly one/);
    await refuses(page, { type: "theme", theme: "blue" }, /light, dark or auto/);
    await refuses(page, { type: "setState" }, /exactly one/);
    await post(page, { type: "pause" }, { type: "theme", theme: "dark" });
    assert.equal(await getState(page), "");
    assert.equal(page.engines.length, 0);

    // These wait for the engine, and the host hears nothing of the first step.
    await post(page, { type: "step", step: 2 });
    const state = await getState(page);
    await hear(page, { type: "ready", started: true });
    const step = { windtunnel: 1, type: "step", lesson: LESSON, step: 2, of: 5, title: "The worker dies" };
    assert.deepEqual(await hear(page, { type: "step" }), step);
    await started(frame);
    await themeIs(frame, "dark");
    await refuses(page, { type: "step", step: 6 }, /steps 1 to 5/);
    await refuses(page, { type: "setState", state: state.slice(0, 30) }, /damaged/);
    await refuses(page, { type: "open", lesson: "nothing" }, /404/);
    await refuses(page, { type: "open", lesson: "../index" }, /is no lesson/);
    await refuses(page, { type: "open", scene: "nowhere" }, /no scene/);
    await refuses(page, { type: "open", link: "3.AAAA" }, /damaged/);
    await refuses(page, { type: "open", markdown: "Hello" }, /---/);
    assert.equal(await getState(page), state);
    assert.equal(await frame.getByTestId("notice").textContent(), "");

    const shows = (name) => frame.getByRole("heading", { level: 1, name }).waitFor({ state: "attached" });
    await post(page, { type: "open", scene: "one-order" });
    await shows(/^One order/);
    await refuses(page, { type: "setState", state }, /belongs to the lesson/);
    await enter(frame, "nats pub -J orders.new a");
    const link = frame.getByRole("link", { name: "Open in the sandbox" });
    await link.focus();
    const [address, moment] = [await link.getAttribute("href"), await getState(page)];
    await post(page, { type: "open", scene: "two-regions" });
    await shows(/regions/i);
    await post(page, { type: "open", link: address });
    assert.equal(await getState(page), moment);
    await post(page, { type: "open", demo: "power-cut" });
    await hear(page, { type: "step", lesson: "demos/power-cut", step: 1 });
    await post(page, { type: "open", lesson: LESSON }, { type: "setState", state });
    await hear(page, step);
    assert.equal(await page.evaluate(() => history.length), entries);
    assert.deepEqual(await page.evaluate(() => heard.filter(({ type }) => type === "error")), []);
  }, { expected: /404/ });

const PLAIN = `lesson-${LESSON}.html?embed=1`;

inCourse("frames on two pages keep their steps apart, and a named one over a reload",
  () => iframe(PLAIN) + iframe(PLAIN, 'name="week-2"'), async (page) => {
    const open = async (go) => {
      await go();
      for (const _ of ["unnamed", "named"]) await hear(page, { type: "ready", started: false });
    };
    /** Sends a message to a frame, and returns its state after that. */
    const stateOf = async (nth, message = { type: "pause" }) => {
      await page.evaluate(([nth, messages]) => {
        for (const message of messages) frames[nth].postMessage({ windtunnel: 1, ...message }, "*");
      }, [nth, [message, { type: "getState", id: "state" }]]);
      return (await hear(page, { type: "state", id: "state" })).state;
    };
    for (const [nth, step] of [[0, 2], [1, 3]]) {
      await page.locator("iframe").nth(nth).scrollIntoViewIfNeeded();
      await stateOf(nth, { type: "step", step });
      await hear(page, { type: "step", step });
    }
    const areKept = async () => [Boolean(await stateOf(0)), Boolean(await stateOf(1))];
    await open(() => page.goto(`${page.url()}?another`));
    assert.equal(await stateOf(0), "");
    await open(() => page.goBack());
    assert.deepEqual(await areKept(), [true, true]);
    await open(() => page.reload());
    assert.deepEqual(await areKept(), [false, true]);
  });

inCourse("an element keeps its picture and its messages when the download fails",
  () => `${script()}<wind-tunnel id="mine" src="mine.md"></wind-tunnel>`, async (page) => {
    await page.route("**/*.wasm", (route) => route.abort());
    const frame = await frameIn(page, "#mine iframe");
    await page.locator("#mine").evaluate((embed) => embed.step(7));
    assert.match((await hear(page, { type: "error", id: "src" }, "fired")).message, /could not start/);
    await frame.getByRole("heading", { name: "My own lesson" }).waitFor();
    await page.unroute("**/*.wasm");
    await button(frame, "Try again").click();
    await button(frame, "yes").waitFor();
    await page.waitForFunction(() => fired.some(({ message }) => /steps? 1/.test(message)));
  }, { expected: /ERR_FAILED|could not start/ });

const SANDBOX = 'sandbox="allow-scripts"';

inCourse("a sandboxed frame works, and shows the links that it cannot follow",
  () => iframe("scene-one-order.html?embed=1&start=auto", SANDBOX), async (page) => {
    const frame = await frameIn(page, "iframe");
    await started(frame);
    const dialog = frame.getByRole("dialog");
    for (const [name, send] of [
      ["BY_CLICK", () => button(dialog, "Run").click()],
      ["BY_KEY", () => page.keyboard.press("Enter")],
    ]) {
      await add(frame, "Key-value bucket");
      await dialog.getByLabel("Bucket", { exact: true }).fill(name);
      await send();
      await dialog.waitFor({ state: "hidden" });
      await rest(frame);
    }
    await enter(frame, "nats kv ls");
    assert.match(await output(frame).innerText(), /BY_CLICK.*\n.*BY_KEY/);
    await enter(frame, "nats pub -J orders.new a");
    await frame.getByText("What if…", { exact: true }).click();
    await frame.getByRole("textbox", { name: "Latency: another value" }).fill("soon");
    await page.keyboard.press("Enter");
    await frame.getByRole("alert").filter({ hasText: "such as 250 ms" }).waitFor();
    await page.keyboard.press("Escape");

    await frame.getByRole("link", { name: "Open in the sandbox" }).click();
    await dialog.getByText("does not let it open tabs").waitFor();
    assert.match(await dialog.getByRole("textbox").inputValue(), /^http:.*\/windtunnel\/.*#s=3\./);
    await button(dialog, "Close").click();
    await button(await openTab(frame, "Results"), /^Download CSV/).click();
    await dialog.getByText("blocks downloads").waitFor();
    await button(dialog, "Close").click();
  }, { expected: /allow-popups|allow-downloads/ });

inCourse("Python runs in a sandboxed frame on another site",
  () => iframe("scene-empty.html?embed=1&start=auto&tab=program", SANDBOX), async (page) => {
    const frame = await frameIn(page, "iframe");
    await started(frame);
    await runCode(frame, 'print("streams:", await js.streams_info())');
    await printed(frame).getByText("streams: []").waitFor();
  }, { otherSite: true });

// On the same origin, because Chromium by itself stops the animation frames of other origins.
inCourse("a frame plays, pauses and steps, and stands still off the screen",
  () => iframe("scene-one-order.html?embed=1&start=auto") + "<br>".repeat(150), async (page) => {
    const frame = await frameIn(page, "iframe");
    await started(frame);
    await add(frame, "Publisher");
    await post(page, { type: "play" });
    await button(frame, "Pause").waitFor();
    await page.evaluate(() => scrollTo(0, 2000));
    await frame.waitForFunction(() => Boolean(windtunnelHost.offScreen()));
    await drawn(page);
    const stopped = await clock(frame);
    for (let n = 0; n < 30; n++) await drawn(page);
    assert.equal(await clock(frame), stopped);
    await page.evaluate(() => scrollTo(0, 0));
    await frame.getByTestId("clock").filter({ hasNotText: stopped }).waitFor();
    await post(page, { type: "pause" });
    await rest(frame);
    const state = await getState(page);
    await post(page, { type: "step" });
    await eventually(async () => assert.notEqual(await getState(page), state));
  }, { sameOrigin: true, reducedMotion: "no-preference" });
