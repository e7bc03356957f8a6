// Pages whose work can be compared: each frame lasts 1/60 s for the page, however long it really takes, and
// times are CPU time of the page's thread.

import { deflateRawSync, inflateRawSync } from "node:zlib";
import { hideServiceWorkers } from "../../tests/e2e/support/browser.mjs";
import { pause } from "../../tests/e2e/support/page.mjs";
import { started } from "../../tests/e2e/support/wait.mjs";

/** @import { Browser, Page } from "@playwright/test" */
/** @typedef {{ address: string, choice?: string, button?: string | RegExp }} BusyPage */
/** @typedef {Awaited<ReturnType<typeof open>>} MeteredPage */

/** The largest playground, with the choice and the button that make it busy. */
export const WHOLE_PICTURE = {
  address: "playground-whole-picture.html",
  choice: "All",
  button: /^Open .* shops/,
};
/** The steps of the engine in about a minute of that playground. */
export const STEPS_PER_MINUTE = 21_250;

/** Runs in the page before its own scripts: sets its clock by frames, and finds the module's memory. */
function instrument() {
  globalThis.bench = { frames: 0, last: Date.now() };
  const request = requestAnimationFrame.bind(globalThis);
  let stamp;
  globalThis.requestAnimationFrame = (callback) =>
    request((now) => {
      if (now !== stamp) bench.frames += 1;
      [stamp, bench.last] = [now, Date.now()];
      callback(performance.now());
    });
  performance.now = () => (bench.frames * 1000) / 60;
  const instantiate = WebAssembly.instantiateStreaming;
  WebAssembly.instantiateStreaming = async (...args) => {
    const result = await instantiate(...args);
    bench.memory = result.instance.exports.memory;
    return result;
  };
}

/**
 * Opens a page. `metrics` returns Chromium's counters, and the number of frames that the page drew.
 * `megabytes` returns the memory of the scripts and of the module, whose memory never shrinks.
 * @param {Browser} browser
 * @param {string} address
 */
export async function open(browser, address) {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
  await context.addInitScript(instrument);
  await context.addInitScript(hideServiceWorkers);
  const page = await context.newPage();
  page.setDefaultTimeout(600_000);
  page.on("pageerror", (error) => {
    throw error;
  });
  const devtools = await context.newCDPSession(page);
  await devtools.send("Performance.enable", { timeDomain: "threadTicks" });
  await page.goto(address);
  await started(page);
  async function metrics() {
    const [{ metrics }, frames] = await Promise.all([
      devtools.send("Performance.getMetrics"),
      page.evaluate(() => bench.frames),
    ]);
    return { frames, ...Object.fromEntries(metrics.map(({ name, value }) => [name, value])) };
  }
  async function megabytes() {
    const module = await page.evaluate(() => bench.memory.buffer.byteLength);
    return (module + (await metrics()).JSHeapTotalSize) / 1e6;
  }
  return { page, metrics, megabytes, close: () => context.close() };
}

/**
 * Waits for a condition, without asking for frames.
 * @param {Page} page
 * @param {(value: any) => unknown} condition
 * @param {unknown} [value]
 */
export const until = (page, condition, value) => page.waitForFunction(condition, value, { polling: 250 });

/**
 * Waits until the page has no work, and asks for no more frames.
 * @param {Page} page
 */
export const rest = (page) =>
  until(page, () => !document.querySelector("[data-busy]") && Date.now() - bench.last > 2000);

/**
 * Opens a page, and makes it busy.
 * @param {Browser} browser
 * @param {{ url: string }} host
 * @param {BusyPage} busyPage
 */
export async function openBusy(browser, { url }, { address, choice, button }) {
  const opened = await open(browser, url + address);
  if (choice) await opened.page.getByRole("radio", { name: choice, exact: true }).check();
  if (button) await opened.page.getByRole("button", { name: button }).click();
  return opened;
}

/**
 * Returns a link to The whole picture, some minutes after its shops have opened.
 * @param {Browser} browser
 * @param {{ url: string }} host
 * @param {number} minutes
 */
export async function linkToLecture(browser, host, minutes) {
  const { page, close } = await openBusy(browser, host, WHOLE_PICTURE);
  await page.getByRole("button", { name: /^Close .* shops/ }).waitFor();
  await pause(page);
  await page.getByRole("button", { name: "Share" }).click();
  const [, address, body] = /^(.*#s=\d+\.)(.*)$/.exec(await page.getByTestId("share-link").inputValue());
  await close();
  const shared = JSON.parse(inflateRawSync(Buffer.from(body, "base64url")));
  // An empty digest is not compared with the world.
  const run = { ...shared, p: { p: Math.round(minutes * STEPS_PER_MINUTE) }, r: "" };
  return address + deflateRawSync(JSON.stringify(run)).toString("base64url");
}
