// Loads the built site on slow 4G, from a host that compresses and caches like GitHub Pages, and prints the
// bytes and the times until it can be read and used. `cargo xtask bench --loading` runs it; $DIST names
// another build than dist/.

import { hideServiceWorkers, launch } from "../../tests/e2e/support/browser.mjs";
import { startHost } from "../../tests/e2e/support/host.mjs";

/** Bytes per second, and milliseconds per request. */
const SLOW_4G = { downloadThroughput: 1_470_000 / 8, uploadThroughput: 675_000 / 8, latency: 562 };
/** The speed of a quick reader of technical text. */
const WORDS_PER_MINUTE = 250;
const LESSON = "lesson-a-worker-dies.html";
const EMBED = `${LESSON}?embed=1`;

/** Runs in the page: notes when the engine has taken over. */
function instrument() {
  addEventListener("windtunnel:started", () => (globalThis.startedAt = performance.now()));
}

async function newTab({ isSlow = true, hasWorker = false } = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 720 } });
  await context.addInitScript(instrument);
  if (!hasWorker) await context.addInitScript(hideServiceWorkers);
  const page = await context.newPage();
  page.setDefaultTimeout(120_000);
  const devtools = await context.newCDPSession(page);
  await devtools.send("Network.enable");
  const slowDown = () => devtools.send("Network.emulateNetworkConditions", { offline: false, ...SLOW_4G });
  if (isSlow) await slowDown();
  host.served.length = 0;
  return { page, slowDown, close: () => context.close() };
}

const until = async (frame, read) => (await frame.waitForFunction(read, null, { polling: 250 })).jsonValue();
const seconds = (ms) => `${(ms / 1000).toFixed(1)} s`;

function traffic() {
  const bytes = host.served.reduce((sum, { bytes }) => sum + bytes, 0);
  return `${Math.round(bytes / 1000).toLocaleString("en")} kB in ${host.served.length} requests`;
}

/** Returns when the page's still was painted, counted from the request for the page. */
function painted(page) {
  return until(page, () => {
    const paint = performance.getEntriesByName("first-contentful-paint")[0]?.startTime;
    const isShown = globalThis.startedAt || document.getElementById("still")?.checkVisibility();
    return isShown && paint;
  });
}

async function measure(what, page, address, { starts = true } = {}) {
  await page.goto(host.url + address, { waitUntil: starts ? "commit" : "load" });
  const readable = seconds(await painted(page));
  const runs = starts ? seconds(await until(page, () => globalThis.startedAt)) : "";
  console.log(`| ${what} | ${readable} | ${runs} | ${traffic()} |`);
}

async function firstVisit(what, address, options) {
  const { page, close } = await newTab();
  await measure(what, page, address, options);
  await close();
}

/** Reads a chapter up to its first figure, presses that, and measures the wait for its answer. */
async function chapter(name) {
  const { page, close } = await newTab();
  await page.goto(`${host.url}chapter-${name}.html`, { waitUntil: "commit" });
  const paintedAt = await until(
    page,
    () => performance.getEntriesByName("first-contentful-paint")[0]?.startTime,
  );
  const element = page.locator("wind-tunnel").first();
  const words = await element.evaluate((figure) => {
    const before = new Range();
    before.setStart(document.querySelector("main"), 0);
    before.setEndBefore(figure);
    return before.toString().trim().split(/\s+/).length;
  });
  const now = () => page.evaluate(() => performance.now());
  await page.waitForTimeout(paintedAt + (words / WORDS_PER_MINUTE) * 60_000 - (await now()));
  const figure = element.frameLocator("iframe");
  await figure.locator("[data-control] :is(button, input)").first().click();
  const pressedAt = await now();
  await figure.locator("html[data-started]").waitFor();
  const wait = `${seconds((await now()) - pressedAt)} after a press at ${seconds(pressedAt)}`;
  console.log(
    `| the chapter ${name}, read up to its first figure | ${seconds(paintedAt)} | ${wait} | ${traffic()} |`,
  );
  await close();
}

async function secondVisit() {
  const { page, slowDown, close } = await newTab({ isSlow: false, hasWorker: true });
  await page.goto(host.url);
  await until(page, () => navigator.serviceWorker.controller?.state === "activated");
  console.log(`| the start page plus everything cached for offline use | | | ${traffic()} |`);
  host.served.length = 0;
  await slowDown();
  await measure("a lesson after that", page, LESSON);
  await close();
}

/** Counts the bytes of a course page with ten embeds, before and after two of them are started. */
async function tenEmbeds(what, path) {
  const { page, close } = await newTab({ isSlow: false });
  await page.goto(host.origin + path);
  console.log(`| ${what}, untouched | | | ${traffic()} |`);
  for (const frame of page.mainFrame().childFrames().slice(0, 2)) {
    // A sandboxed frame cannot scroll the page around it.
    await (await frame.frameElement()).scrollIntoViewIfNeeded();
    await frame.locator("#start").click();
    await until(frame, () => globalThis.startedAt);
  }
  console.log(`| the same, with two started | | | ${traffic()} |`);
  await close();
}

function course(attributes) {
  const frame = `<iframe src="/${EMBED}" width="700" height="520" ${attributes}></iframe>`;
  return `<!doctype html><link rel="icon" href="data:,">${frame.repeat(10)}`;
}

const pages = { "/plain": course(""), "/sandboxed": course('sandbox="allow-scripts"') };
const host = await startHost({ pages, gzip: true, headers: { "Cache-Control": "max-age=600" } });
const browser = await launch();
try {
  console.log("| | text visible | simulator ready | with gzip |\n|---|---:|---:|---:|");
  await firstVisit("the start page", "");
  for (const name of ["key-value", "streams"]) await chapter(name);
  await firstVisit("a lesson", LESSON);
  await firstVisit("a playground", "playground-key-value.html");
  await firstVisit("an untouched embed", EMBED, { starts: false });
  await secondVisit();
  await tenEmbeds("ten embeds", "/plain");
  await tenEmbeds("ten sandboxed embeds", "/sandboxed");
} finally {
  await Promise.all([browser.close(), host.stop()]);
}
