// Embeds in a course on another origin: the element <wind-tunnel>, the messages of a plain frame, and a
// sandboxed frame. What the messages mean for score and state is tested natively, in crates/player/src/host.

import { readFileSync } from "node:fs";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, test as base, expect } from "./support/fixtures.mjs";
import { add, button, clock, enter, openTab, output, rest } from "./support/page.mjs";
import { printed, runCode } from "./support/program.mjs";
import { drawn, started } from "./support/wait.mjs";

const LESSON = "a-worker-dies";
const PLAIN = `lesson-${LESSON}.html?embed=1`;
const SANDBOX = 'sandbox="allow-scripts"';
const OWN_LESSON = `---
title: My own lesson
summary: One question.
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

const test = base.extend({
  /** Opens a course page with this body, on a host with these options. */
  openCourse: ({ page, site, serve }, use) =>
    use(async (body, options) => {
      const course = await serve({
        prefix: "/none/",
        pages: courseFiles(site, body),
        cors: false,
        ...options,
      });
      await page.goto(`${course.origin}/course.html`);
    }),

  /** The frames that have asked for the engine. */
  engines: async ({ page }, use) => {
    const frames = [];
    page.on("request", (request) => request.url().endsWith(".wasm") && frames.push(request.frame()));
    await use(frames);
  },
});

test.use({ viewport: { width: 836, height: 720 } });

/** Runs in the course page. Notes its messages in `heard`, and the events of its elements in `fired`. */
function listen() {
  globalThis.heard = [];
  globalThis.fired = [];
  addEventListener("message", ({ data }) => heard.push(data));
  for (const type of ["ready", "step", "answered", "completed", "state", "error"]) {
    addEventListener(`windtunnel-${type}`, (e) => fired.push({ ...e.detail, from: e.target.id }));
  }
}

/** Returns the files of a course whose page has this body, and a strict policy that lets in only the site. */
function courseFiles(site, body) {
  const policy = `default-src 'self'; img-src data:; script-src ${site.origin}; frame-src ${site.origin}`;
  const html = `<!doctype html><html lang="en"><title>A course</title>
    <meta http-equiv="Content-Security-Policy" content="${policy}"><link rel="icon" href="data:,">
    <main><h1>A course</h1>${body}</main>`;
  return { "/course.html": html, "/mine.md": OWN_LESSON };
}

test.beforeEach(({ page }) => page.addInitScript(listen));

const script = (site, type = "") => `<script ${type} src="${site.url}embed.js"></script>`;
const iframe = (site, address, more = "") =>
  `<iframe title="Windtunnel" width="820" height="600" src="${site.url}${address}" ${more}></iframe>`;
const frameIn = async (page, selector) => (await page.locator(selector).elementHandle()).contentFrame();
const themeIs = (frame, theme) => expect(frame.locator("html")).toHaveAttribute("data-theme", theme);

/** Waits for a message with these fields, in `heard` or `fired`, and takes it out. */
async function hear(page, fields, list = "heard") {
  const found = await page.waitForFunction(
    ([fields, list]) => {
      const matches = (message) => Object.entries(fields).every(([name, value]) => message[name] === value);
      const index = globalThis[list].findIndex(matches);
      return index >= 0 && globalThis[list].splice(index, 1)[0];
    },
    [fields, list],
  );
  return found.jsonValue();
}

const post = (page, ...messages) =>
  page.evaluate((messages) => {
    for (const message of messages) frames[0].postMessage({ windtunnel: 1, ...message }, "*");
  }, messages);

/** Returns the frame's state, after it has handled all earlier messages. */
async function getState(page) {
  await post(page, { type: "getState", id: "state" });
  return (await hear(page, { type: "state", id: "state" })).state;
}

async function refuses(page, message, reason) {
  await post(page, { ...message, id: 7 });
  expect((await hear(page, { type: "error", id: 7 })).message).toMatch(reason);
}

async function start(page, id) {
  await page.locator(`#${id}`).scrollIntoViewIfNeeded();
  const frame = await frameIn(page, `#${id} iframe`);
  await frame.locator("#start").click();
  await started(frame);
  return frame;
}

const TEN = [
  `lesson="${LESSON}" title="Who finishes it?"`,
  `lesson="${LESSON}"`,
  'lesson="a-poison-task" theme="dark"',
  'lesson="put-get-revision"',
  'playground="replicas" panels="none"',
  'playground="mirror"',
  'talk="power-cut"',
  'talk="leader-dies-before-the-ack"',
  'src="mine.md"',
  'challenge="bill-every-order"',
]
  .map((attributes, n) => `<wind-tunnel id="e${n}" ${attributes}></wind-tunnel>`)
  .join("");

test("ten embeds are stills that follow the page", async ({ page, site, problems, openCourse, engines }) => {
  // The accessibility checker tries to reach into the frames.
  problems.allow(/postMessage.*target origin/);
  await openCourse(script(site) + script(site, 'type="module"') + TEN);
  for (let n = 0; n < 10; n++) {
    await page.locator(`#e${n}`).scrollIntoViewIfNeeded();
    await hear(page, { type: "ready", started: false, from: `e${n}` }, "fired");
  }
  await expect(page.frameLocator("#e8 iframe").getByRole("heading", { name: "My own lesson" })).toBeVisible();
  await expect(page.locator("#e0 iframe")).toHaveAttribute("title", "Who finishes it?");
  expect(await accessibilityFindings(page)).toEqual([]);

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

  for (const [width, height] of [
    [374, 640],
    [716, 520],
  ]) {
    await page.setViewportSize({ width, height: 720 });
    await expect(page.locator("#e0")).toHaveJSProperty("offsetHeight", height);
  }
  expect(engines).toHaveLength(0);
  await start(page, "e0");
  expect(engines).toHaveLength(1);
  expect(engines[0]).toBe(frame);
});

const TWINS = ["a", "b"].map((id) => `<wind-tunnel id="${id}" lesson="${LESSON}"></wind-tunnel>`).join("");

test("an embed keeps to itself, and survives navigation", async ({ page, site, openCourse }) => {
  await openCourse(script(site, 'type="module"') + TWINS);
  const entries = await page.evaluate(() => history.length);
  await page.locator("#a").evaluate((embed) => embed.step(5));
  await hear(page, { type: "step", from: "a", step: 5, of: 5 }, "fired");
  const frame = await frameIn(page, "#a iframe");
  await started(frame);
  await frame.getByRole("button", { name: /only worker-2/ }).click();
  await hear(page, { type: "answered", from: "a", step: 5, correct: true }, "fired");
  const { score } = await hear(page, { type: "completed", from: "a", lesson: LESSON }, "fired");
  expect(score).toEqual({ correct: 1, of: 3 });
  await drawn(page);
  await frame.getByRole("link", { name: "Skip to the stage" }).press("Enter");
  await drawn(page);
  await expect(frame.locator("#stage")).toBeFocused();
  await expect(frame.locator("a[href]:not([target=_blank], .skip)")).toHaveCount(0);
  expect(await frame.evaluate(() => localStorage.getItem("windtunnel.v2.progress"))).toBe(null);

  // As a site with client-side navigation does when the reader comes back.
  await page.evaluate(() => {
    fired.length = 0;
    const main = document.querySelector("main");
    main.replaceWith(main.cloneNode(true));
  });
  await page.locator("#a").scrollIntoViewIfNeeded();
  expect((await hear(page, { type: "step", from: "a" }, "fired")).step).toBe(5);
  expect((await hear(page, { type: "completed", from: "a" }, "fired")).score).toEqual(score);
  expect(await page.locator("#a").evaluate((embed) => embed.getState())).toMatch(/^7\.[\w-]{20,4094}$/);
  expect(await page.locator("#b").evaluate((embed) => embed.getState())).toBe("");
  await page.locator("#b").evaluate((embed) => embed.setAttribute("lesson", "dead-letters"));
  await expect(page.frameLocator("#b iframe").getByRole("heading", { name: /^Dead letters/ })).toBeVisible();
  expect(await page.evaluate(() => history.length)).toBe(entries);
});

test("an element with a wrong name or file says what to do", async ({ page, site, problems, openCourse }) => {
  problems.allow(/404/);
  await openCourse(`${script(site)}
  <wind-tunnel id="gone" src="gone.md"></wind-tunnel><wind-tunnel id="page" src="course.html"></wind-tunnel>
  <wind-tunnel id="typo" lesson="33"></wind-tunnel>`);
  for (const [from, reason] of [
    ["gone", /returned 404/],
    ["page", /not Markdown/],
    ["typo", /lesson-33/],
  ]) {
    expect((await hear(page, { type: "error", from }, "fired")).message).toMatch(reason);
    await expect(page.locator(`#${from}`).getByRole("alert")).toHaveText(reason, AS_SHOWN);
  }
});

test("a frame that names nothing shows the first playground", async ({ page, site, openCourse }) => {
  const frames = [
    iframe(site, "?embed=1", 'id="embed"'),
    iframe(site, "", 'id="plain"'),
    iframe(site, "", `id="sandboxed" ${SANDBOX}`),
  ];
  await openCourse(frames.join(""));
  const embed = page.frameLocator("#embed").locator("html");
  await expect(embed).toHaveAttribute("data-opens", "playgrounds/streams");
  for (const id of ["#plain", "#sandboxed"]) {
    await page.locator(id).scrollIntoViewIfNeeded();
    const live = page.frameLocator(id).locator("html[data-started]");
    await expect(live.getByTestId("play")).toBeVisible();
    await expect(live.getByRole("heading", { level: 1, name: "Streams" })).toBeAttached();
  }
});

test("a plain frame hears its parent, and refuses what is malformed", async ({
  page,
  site,
  problems,
  openCourse,
  engines,
}) => {
  problems.allow(/404/);
  await openCourse(iframe(site, PLAIN) + iframe(site, "talk-power-cut.html?embed=1"));
  const frame = await frameIn(page, "iframe >> nth=0");
  const entries = await page.evaluate(() => history.length);
  await hear(page, { type: "ready", started: false, windtunnel: 1 });
  await hear(page, { type: "height", height: 520 });
  const sibling = await frameIn(page, "iframe >> nth=1");
  await sibling.evaluate(() => parent[0].postMessage({ windtunnel: 1, type: "play" }, "*"));
  await page.evaluate(() => {
    for (const message of [null, "play", { type: "play" }]) frames[0].postMessage(message, "*");
  });
  await refuses(page, { windtunnel: 2, type: "play" }, /version 1/);
  await refuses(page, { type: "constructor" }, /play, pause, step/);
  await refuses(page, { type: "play", speed: 2 }, /no field "speed"/);
  await refuses(page, { type: "step", step: "2" }, /whole number/);
  await refuses(page, { type: "open", lesson: LESSON, talk: "power-cut" }, /exactly one/);
  await refuses(page, { type: "theme", theme: "blue" }, /light, dark or auto/);
  await refuses(page, { type: "setState" }, /exactly one/);
  await post(page, { type: "pause" }, { type: "theme", theme: "dark" });
  expect(await getState(page)).toBe("");
  expect(engines).toHaveLength(0);

  // These wait for the engine, and the host hears nothing of the first step.
  await post(page, { type: "step", step: 2 });
  const state = await getState(page);
  await hear(page, { type: "ready", started: true });
  const step = { windtunnel: 1, type: "step", lesson: LESSON, step: 2, of: 5, title: "The worker dies" };
  expect(await hear(page, { type: "step" })).toEqual(step);
  await started(frame);
  await themeIs(frame, "dark");
  await refuses(page, { type: "step", step: 6 }, /steps 1 to 5/);
  await refuses(page, { type: "setState", state: state.slice(0, 30) }, /damaged/);
  await refuses(page, { type: "open", lesson: "nothing" }, /404/);
  await refuses(page, { type: "open", lesson: "../index" }, /is not the name of a lesson/);
  await refuses(page, { type: "open", markdown: "Hello" }, /---/);
  expect(await getState(page)).toBe(state);
  await expect(frame.getByTestId("notice")).toHaveText("");

  const shows = (name) => expect(frame.getByRole("heading", { level: 1, name })).toBeAttached();
  await post(page, { type: "open", playground: "replicas" });
  await shows("Replicas");
  await refuses(page, { type: "setState", state }, /belongs to the lesson/);
  await button(frame, "More controls").click();
  await enter(frame, "nats pub -J orders.new a");
  const link = frame.getByRole("link", { name: "Open in Windtunnel" });
  await link.focus();
  const [address, moment] = [await link.getAttribute("href"), await getState(page)];
  await post(page, { type: "open", playground: "mirror" });
  await shows("Mirror");
  await post(page, { type: "open", link: address });
  expect(await getState(page)).toBe(moment);
  await post(page, { type: "open", talk: "power-cut" });
  await hear(page, { type: "step", lesson: "talks/power-cut", step: 1 });
  await post(page, { type: "open", lesson: LESSON }, { type: "setState", state });
  await hear(page, step);
  expect(await page.evaluate(() => history.length)).toBe(entries);
  expect(await page.evaluate(() => heard.filter(({ type }) => type === "error"))).toEqual([]);
});

/**
 * The conversations that later versions must still understand, by the address of their frame. In each turn,
 * the host sends or hears a message, or the learner presses a button. "…" stands for any string.
 */
const CONVERSATIONS = JSON.parse(
  readFileSync(new URL("../compatibility/protocol.json", import.meta.url), "utf8"),
  (_, value) => (value === "…" ? expect.any(String) : value),
);

for (const [address, turns] of Object.entries(CONVERSATIONS)) {
  test(`the protocol stays compatible: ${address}`, async ({ page, site, openCourse }) => {
    await openCourse(iframe(site, address));
    const frame = await frameIn(page, "iframe");
    for (const turn of turns) {
      if (turn.send) await post(page, turn.send);
      if (turn.press) await button(frame, turn.press).click();
      if (!turn.hear) continue;
      const plain = Object.entries(turn.hear).filter(([, value]) => typeof value !== "object");
      expect(await hear(page, Object.fromEntries(plain))).toMatchObject(turn.hear);
    }
    expect(await page.evaluate(() => heard.filter(({ type }) => type === "error"))).toEqual([]);
  });
}

test("frames on two pages keep their steps apart, and a named one over a reload", { tag: "@full" }, async ({
  page,
  site,
  openCourse,
}) => {
  await openCourse(iframe(site, PLAIN) + iframe(site, PLAIN, 'name="week-2"'));
  const open = async (go) => {
    await go();
    for (const _ of ["unnamed", "named"]) await hear(page, { type: "ready", started: false });
  };
  /** Sends a message to a frame, and returns its state after that. */
  const stateOf = async (nth, message = { type: "pause" }) => {
    await page.evaluate(
      ([nth, messages]) => {
        for (const message of messages) frames[nth].postMessage({ windtunnel: 1, ...message }, "*");
      },
      [nth, [message, { type: "getState", id: "state" }]],
    );
    return (await hear(page, { type: "state", id: "state" })).state;
  };
  for (const [nth, step] of [
    [0, 2],
    [1, 3],
  ]) {
    await page.locator("iframe").nth(nth).scrollIntoViewIfNeeded();
    await stateOf(nth, { type: "step", step });
    await hear(page, { type: "step", step });
  }
  const areKept = async () => [Boolean(await stateOf(0)), Boolean(await stateOf(1))];
  await open(() => page.goto(`${page.url()}?another`));
  expect(await stateOf(0)).toBe("");
  await open(() => page.goBack());
  expect(await areKept()).toEqual([true, true]);
  await open(() => page.reload());
  expect(await areKept()).toEqual([false, true]);
});

test("an author's own file outlives a failed download with its messages, and a reload with its score", {
  tag: "@full",
}, async ({ page, site, problems, openCourse }) => {
  problems.allow(/ERR_FAILED|could not start/);
  await openCourse(`${script(site)}<wind-tunnel id="mine" src="mine.md"></wind-tunnel>`);
  await page.route("**/*.wasm", (route) => route.abort());
  const frame = await frameIn(page, "#mine iframe");
  await page.locator("#mine").evaluate((embed) => embed.step(7));
  expect((await hear(page, { type: "error", id: "src" }, "fired")).message).toMatch(/could not start/);
  await expect(frame.getByRole("heading", { name: "My own lesson" })).toBeVisible();
  await page.unroute("**/*.wasm");
  await button(frame, "Try again").click();
  await expect(button(frame, "yes")).toBeVisible();
  await page.waitForFunction(() => fired.some(({ message }) => /steps? 1/.test(message)));

  await button(frame, "yes").click();
  const { score } = await hear(page, { type: "completed" }, "fired");
  expect(score).toEqual({ correct: 1, of: 1 });
  await page.reload();
  // An embed with saved work needs no press.
  await started(await frameIn(page, "#mine iframe"));
  expect((await hear(page, { type: "completed" }, "fired")).score).toEqual(score);
});

test("a sandboxed frame works, and shows the links that it cannot follow", { tag: "@full" }, async ({
  page,
  site,
  problems,
  openCourse,
}) => {
  problems.allow(/allow-popups|allow-downloads/);
  await openCourse(iframe(site, "playground-replicas.html?embed=1&start=auto", SANDBOX));
  const frame = await frameIn(page, "iframe");
  await started(frame);
  await button(frame, "More controls").click();
  const dialog = frame.getByRole("dialog");
  for (const [name, send] of [
    ["BY_CLICK", () => button(dialog, "Run").click()],
    ["BY_KEY", () => page.keyboard.press("Enter")],
  ]) {
    await add(frame, "Key-value bucket");
    await dialog.getByLabel("Bucket", { exact: true }).fill(name);
    await send();
    await expect(dialog).toBeHidden();
    await rest(frame);
  }
  await enter(frame, "nats kv ls");
  await expect(output(frame)).toHaveText(/BY_CLICK.*\n.*BY_KEY/, AS_SHOWN);
  await enter(frame, "nats pub -J orders.new a");
  await frame.getByText("What if…", { exact: true }).click();
  await frame.getByRole("searchbox").fill("latency");
  await frame.getByRole("textbox", { name: "Latency: another value" }).fill("soon");
  await drawn(page);
  await page.keyboard.press("Enter");
  await expect(frame.getByRole("alert").filter({ hasText: "such as 250 ms" })).toBeVisible();
  await page.keyboard.press("Escape");

  await frame.getByRole("link", { name: "Open in Windtunnel" }).click();
  await expect(dialog.getByText("is not allowed to open tabs")).toBeVisible();
  await expect(dialog.getByRole("textbox")).toHaveValue(/^http:.*\/windtunnel\/.*#s=7\./);
  await button(dialog, "Close").click();
  const results = await openTab(frame, "Results");
  await button(results, "Charts").click();
  await button(results, /^Download CSV/).click();
  await expect(dialog.getByText("blocks downloads")).toBeVisible();
  await button(dialog, "Close").click();
});

test("Python runs in a sandboxed frame on another site", { tag: "@full" }, async ({
  page,
  site,
  openCourse,
}) => {
  await openCourse(iframe(site, "playground-empty.html?embed=1&start=auto&tab=program", SANDBOX), {
    hostname: "localhost",
  });
  const frame = await frameIn(page, "iframe");
  await started(frame);
  await runCode(frame, 'print("streams:", await js.streams_info())');
  await expect(printed(frame).getByText("streams: []")).toBeVisible();
});

// On the same origin, because Chromium by itself stops the animation frames of other origins.
test("a frame plays, pauses and steps, and stands still off the screen", async ({ page, serve }) => {
  const pages = {};
  const host = await serve({ pages });
  const body = iframe(host, "playground-work-queue.html?embed=1&start=auto") + "<br>".repeat(150);
  Object.assign(pages, courseFiles(host, body));
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await page.goto(`${host.origin}/course.html`);
  const frame = await frameIn(page, "iframe");
  await started(frame);
  await post(page, { type: "pause" });
  await rest(frame);
  await post(page, { type: "play" });
  await expect(button(frame, "Pause")).toBeVisible();
  await page.evaluate(() => scrollTo(0, 2000));
  await frame.waitForFunction(() => Boolean(windtunnelHost.offScreen()));
  await drawn(page);
  const stopped = await clock(frame).innerText();
  for (let n = 0; n < 30; n++) await drawn(page);
  await expect(clock(frame)).toHaveText(stopped, AS_SHOWN);
  await page.evaluate(() => scrollTo(0, 0));
  await expect(frame.getByTestId("clock").filter({ hasNotText: stopped })).toBeVisible();
  await post(page, { type: "pause" });
  await rest(frame);
  const state = await getState(page);
  await post(page, { type: "step" });
  await expect.poll(() => getState(page)).not.toBe(state);
});
