// Loads the built site on slow 4G, from a host that compresses and caches like GitHub Pages, and prints the
// bytes and the times until it can be read and used. `cargo xtask bench --loading` runs it; $DIST names
// another build than dist/.

import { hideServiceWorkers, launch } from "../../tests/e2e/support/browser.mjs";
import { startHost } from "../../tests/e2e/support/host.mjs";

/** Bytes per second, and milliseconds per request. */
const SLOW_4G = { downloadThroughput: 1_470_000 / 8, uploadThroughput: 675_000 / 8, latency: 562 };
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

/** Measures the first figure of a chapter, which loads the engine once it is pressed. */
async function chapter() {
  const { page, close } = await newTab();
  await page.goto(`${host.url}chapter-key-value.html`, { waitUntil: "commit" });
  const paint = () => performance.getEntriesByName("first-contentful-paint")[0]?.startTime;
  const readable = seconds(await until(page, paint));
  const figure = page.locator("wind-tunnel").first().frameLocator("iframe");
  await figure.getByRole("button").first().click();
  await figure.locator("html[data-started]").waitFor();
  const runs = seconds(await page.evaluate(() => performance.now()));
  console.log(`| a chapter, with its first figure pressed | ${readable} | ${runs} | ${traffic()} |`);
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
  await chapter();
  await firstVisit("a lesson", LESSON);
  await firstVisit("a playground", "playground-key-value.html");
  await firstVisit("an untouched embed", EMBED, { starts: false });
  await secondVisit();
  await tenEmbeds("ten embeds", "/plain");
  await tenEmbeds("ten sandboxed embeds", "/sandboxed");
} finally {
  await Promise.all([browser.close(), host.stop()]);
}
