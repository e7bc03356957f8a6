// Tries to freeze the built page, in headless Chromium: with big numbers, large messages and a flooding
// program. For each try it prints the longest task of the page's thread, and the peak memory of the
// module and the scripts. `cargo xtask bench --overload` runs it; $DIST names another build than dist/, and
// $ONLY is a pattern for the names of some tries.
//
// Times are wall time, so the machine should be idle.

import { readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { deflateRawSync } from "node:zlib";

import { hideServiceWorkers, launch } from "../../tests/e2e/support/browser.mjs";
import { startHost } from "../../tests/e2e/support/host.mjs";
import { button, openTab, output, pause, rest, type, visit } from "../../tests/e2e/support/page.mjs";
import { control, runCode, state } from "../../tests/e2e/support/program.mjs";
import { started } from "../../tests/e2e/support/wait.mjs";
import { shops } from "./shops.mjs";

/** @import { Page } from "@playwright/test" */

const PLAYGROUND = "playground-empty.html";
const SESSIONS = "crates/console/src/tests/heavy_sessions.txt";
const DESIGN = "tests/compatibility/own-design.link";
const TALKS = "content/talks";
const BURST = "nats pub orders.new hi --count 10000";
const ADD_STREAM = "nats stream add ORDERS --subjects 'orders.>' --replicas 3 --defaults";
const ADD_STORE = "nats object add files --replicas 3";
const FLOOD = 'for i in range(100000):\n    await nc.publish("orders.new", b"x")';

/** Runs in the page before its own scripts: notes the longest task, and finds the module's memory. */
function instrument() {
  globalThis.bench = { longest: 0 };
  new PerformanceObserver((list) => {
    // Compiling the module and drawing the first picture are measured by the benchmark of loading.
    const tasks = list.getEntries().filter((task) => task.startTime >= bench.since);
    bench.longest = Math.max(bench.longest, ...tasks.map((task) => task.duration));
  }).observe({ type: "longtask" });
  const instantiate = WebAssembly.instantiateStreaming;
  WebAssembly.instantiateStreaming = async (...args) => {
    const result = await instantiate(...args);
    Object.assign(bench, { memory: result.instance.exports.memory, since: performance.now() });
    return result;
  };
}

const isBusy = (page) => page.locator(".busy").waitFor();
const notice = async (page) => (await page.getByTestId("notice").innerText()).replace("Dismiss", "").trim();

/** Returns a line that stores this many messages of 1 MB. Unlike random text, they take no room in a save. */
const put = (name, count) => `nats object put files ${name} --size ${count}MB --chunk-size 1MB`;

/** Types a line, and returns the seconds until the page rests. */
async function timed(page, line) {
  await openTab(page, "Console");
  const start = Date.now();
  await type(page, line);
  await rest(page);
  return `${((Date.now() - start) / 1000).toFixed(1)} s`;
}

/**
 * Pastes lines, and waits until they have run. Their apps may go on.
 * @param {Page} page
 * @param {string[]} lines
 */
async function pasted(page, lines) {
  await page.getByTestId("pace").selectOption("speed-4");
  await openTab(page, "Console");
  // `fill` would make Chromium insert line after line, in a long task that no paste has.
  await page.context().grantPermissions(["clipboard-write"]);
  const block = [...lines, "nats stream ls --names --subject end"].join("\n");
  await page.evaluate((text) => navigator.clipboard.writeText(text), block);
  await page.locator("#console-input").press("ControlOrMeta+v");
  await page.keyboard.press("Enter");
  await output(page).getByText("--subject end").waitFor();
  await pause(page);
}

/**
 * Returns the seconds that Test this design takes.
 * @param {Page} page
 */
async function testDesign(page) {
  const start = Date.now();
  await button(page, "Test this design").click();
  await page.getByRole("status").filter({ hasText: "are done" }).waitFor();
  return `${((Date.now() - start) / 1000).toFixed(1)} s`;
}

/**
 * Asks an unprepared what-if in each talk, and returns the seconds until the answers appear.
 * @param {Page} page
 */
async function answerTalks(page) {
  const waits = [];
  for (const file of readdirSync(TALKS).filter((name) => name.endsWith(".md"))) {
    const talk = basename(file, ".md");
    await visit(page, `${host.url}talk-${talk}.html?present=1`);
    await page.keyboard.press("w");
    await button(page, "Something else…").click();
    const change = page.locator(".what-if__values button:enabled").first();
    await change.waitFor();
    const start = Date.now();
    await change.click();
    await page.waitForFunction(() => document.querySelector(".comparison__answer"));
    waits.push({ talk, seconds: (Date.now() - start) / 1000 });
  }
  waits.sort((a, b) => a.seconds - b.seconds);
  const slow = waits.slice(-3).map(({ talk, seconds }) => `${talk} ${seconds.toFixed(1)} s`);
  return `median ${waits[waits.length >> 1].seconds.toFixed(1)} s; the slowest: ${slow.join(", ")}`;
}

/** Opens a link with a world of its own, in which these calls are the setup. Returns the page's notice. */
async function openLink(page, calls) {
  const body = JSON.stringify({ name: "S", subjects: ["s"], num_replicas: 3 });
  const create = { call: "api", subject: "$JS.API.STREAM.CREATE.S", body };
  const world = {
    clusters: [{ name: "a", servers: ["n1", "n2", "n3"] }],
    clients: [{ name: "cli", cluster: "a", role: "console" }],
    setup: [create, ...calls].map((call) => ({ client: "cli", call })),
  };
  const link = deflateRawSync(JSON.stringify({ s: world, p: 0, d: "" })).toString("base64url");
  await visit(page, `${host.url}?link#s=6.${link}`);
  return notice(page);
}

const publishes = (message) => ({ call: "publish", message: { subject: "s", ...message }, count: 10_000 });

/** Returns a try that types the lines of a session, below its title, and reloads. */
function typed(session) {
  const [title, ...lines] = session.trim().split("\n");
  async function act(page, reload) {
    for (const line of lines) await timed(page, line);
    await reload();
  }
  return { name: `${title.slice(2)}; reload`, act };
}

/** Each try gets the empty playground, with the stream ORDERS added. It may return a remark. */
const TRIES = [
  { name: "10,000 publishes", act: (page) => timed(page, BURST) },
  {
    name: "10,000 publishes, Ctrl+C, reload",
    async act(page, reload) {
      await type(page, BURST);
      await isBusy(page);
      await page.locator("#console-input").press("Control+c");
      await rest(page);
      await reload();
    },
  },
  {
    name: "a message of 1 MB, reload",
    async act(page, reload) {
      await timed(page, "nats kv add mine");
      await timed(page, ADD_STORE);
      await timed(page, put("photo", 1));
      await reload();
      await page.locator('.stream-row [aria-label*="mine"]').first().waitFor();
    },
  },
  {
    name: "Python publishes 100,000 times, Stop",
    async act(page) {
      await openTab(page, "Program");
      await runCode(page, FLOOD);
      await page.locator(".cell").first().waitFor();
      await page.waitForTimeout(5000);
      await control(page, "Stop").click();
      await rest(page);
      return state(page).innerText();
    },
  },
  {
    name: "30,000 publishes, to the beginning and back, reload",
    async act(page, reload) {
      for (let times = 0; times < 3; times += 1) await timed(page, BURST);
      for (const key of ["Home", "End"]) {
        await page.getByRole("slider", { name: "Timeline" }).press(key);
        await rest(page);
      }
      await reload();
    },
  },
  {
    name: "a link with 199 calls of 10,000 publishes",
    act: (page) => openLink(page, Array(199).fill(publishes({ text: "x" }))),
  },
  {
    name: "a link with 10,000 headers of 500 kB",
    act: (page) => openLink(page, [publishes({ headers: [["A", "x".repeat(500_000)]] })]),
  },
  ...readFileSync(SESSIONS, "utf8").split("\n\n").map(typed),
  {
    name: "100 streams, reload",
    async act(page, reload) {
      const add = (n) => `nats stream add S${n} --subjects 's${n}.>' --replicas 3 --defaults`;
      await pasted(
        page,
        Array.from({ length: 100 }, (_, n) => add(n)),
      );
      await reload();
      await rest(page);
    },
  },
  ...[2, 7].map((count) => ({
    name: `the test of a head office with ${count} shops`,
    async act(page) {
      await pasted(page, ["nats stream rm ORDERS -f", ...shops(count)]);
      return testDesign(page);
    },
  })),
  {
    name: "the test of a design with nine streams in two regions",
    async act(page) {
      await visit(page, `${host.url}?link#s=${readFileSync(DESIGN, "utf8").trim()}`);
      await openTab(page, "Console");
      return testDesign(page);
    },
  },
  {
    name: "the export of that design, until its zip is downloaded",
    async act(page) {
      await visit(page, `${host.url}?link#s=${readFileSync(DESIGN, "utf8").trim()}`);
      await openTab(page, "Console");
      const start = Date.now();
      await button(page, "Export").click();
      await Promise.all([page.waitForEvent("download"), button(page, /^Download/).click()]);
      return `${((Date.now() - start) / 1000).toFixed(1)} s`;
    },
  },
  { name: "the first change in the menu of each talk", act: answerTalks },
  {
    name: "a what-if of 10,000 publishes",
    async act(page) {
      await timed(page, BURST);
      await page.locator(".popover.what-if > summary").click();
      await page.locator(".what-if__values button").first().click();
      await page.getByRole("button", { name: "Stop" }).waitFor();
      await button(page, "Stop").waitFor({ state: "detached" });
      await rest(page);
    },
  },
  {
    name: "messages of 1 MB until the memory is full, reload",
    async act(page, reload) {
      await timed(page, ADD_STORE);
      for (let n = 1; !(await notice(page)); n += 1) await timed(page, put(`film-${n}`, 8));
      const said = await notice(page);
      await reload();
      return said;
    },
  },
];

async function measure({ name, act }) {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
  await context.addInitScript(instrument);
  await context.addInitScript(hideServiceWorkers);
  const page = await context.newPage();
  page.setDefaultTimeout(180_000);
  page.on("pageerror", (error) => {
    throw error;
  });
  const worst = { longest: 0, bytes: 0 };
  async function note() {
    const now = await page.evaluate(() => ({
      longest: bench.longest,
      // The module's memory never shrinks.
      bytes: bench.memory.buffer.byteLength + performance.memory.totalJSHeapSize,
    }));
    for (const key of Object.keys(worst)) worst[key] = Math.max(worst[key], now[key]);
  }
  async function reload() {
    await note();
    await page.reload();
    await started(page);
  }
  await visit(page, host.url + PLAYGROUND);
  await timed(page, ADD_STREAM);
  await page.evaluate(() => Object.assign(bench, { longest: 0, since: performance.now() }));
  const remark = await act(page, reload);
  await note();
  const longest = worst.longest ? `${Math.round(worst.longest)} ms` : "under 50 ms";
  console.log(`| ${name} | ${longest} | ${Math.round(worst.bytes / 1e6)} MB | ${remark ?? ""} |`);
  await context.close();
}

const [host, browser] = await Promise.all([startHost(), launch()]);
try {
  console.log("| | longest task | peak memory | |\n|---|---:|---:|---|");
  const chosen = new RegExp(process.env.ONLY ?? "");
  for (const one of TRIES.filter(({ name }) => chosen.test(name))) await measure(one);
} finally {
  await Promise.all([browser.close(), host.stop()]);
}
