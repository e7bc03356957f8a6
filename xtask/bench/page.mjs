// Measures the built page in headless Chromium: the cost of a frame on the start page and in playgrounds,
// the memory after an hour, the speed of the engine and the size of the module. `cargo xtask bench --page`
// runs it. $DIST names another build than dist/, $BEFORE an earlier build whose frames are measured in turn
// with these, and $PARTS some of size, frames and hour.
//
// Times are CPU time of the page's thread, and each frame lasts 1/60 s for the page, however long it really
// takes. So every run does the same work, and other load on the machine matters little.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { launch } from "../../tests/e2e/support/browser.mjs";
import { DIST, startHost } from "../../tests/e2e/support/host.mjs";
import { linkToLecture, open, openBusy, rest, STEPS_PER_MINUTE, until, WHOLE_PICTURE } from "./metered.mjs";

/** The frames before a measurement, in which the browser compiles the hot code, and those of one. */
const [WARM_UP, FRAMES] = [180, 420];

async function play(page, pace) {
  if (pace) await page.getByTestId("pace").selectOption(pace);
  await page.getByTestId("play").click();
}

/** Prints the milliseconds per frame of a page that plays, and returns their total. */
async function measureFrames(what, { page, metrics }) {
  async function after(count) {
    const end = (await metrics()).frames + count;
    await until(page, (end) => bench.frames >= end || Date.now() - bench.last > 5000, end);
    const now = await metrics();
    if (now.frames < end) throw new Error(`the page stopped playing: ${what}`);
    return now;
  }
  const [first, last] = [await after(WARM_UP), await after(FRAMES)];
  const ms = (name) => ((last[name] - first[name]) * 1000) / (last.frames - first.frames);
  const [script, style, layout] = ["ScriptDuration", "RecalcStyleDuration", "LayoutDuration"].map(ms);
  const parts = `script ${script.toFixed(1)}, style ${style.toFixed(1)}, layout ${layout.toFixed(1)}`;
  const all = `with painting and all else ${ms("TaskDuration").toFixed(1)}`;
  console.log(`a frame ${what}: ${(script + style + layout).toFixed(1)} ms (${parts}; ${all})`);
  return ms("TaskDuration");
}

function size() {
  const module = readFileSync(
    join(
      DIST,
      readdirSync(DIST).find((name) => name.endsWith(".wasm")),
    ),
  );
  const [raw, packed] = [module, gzipSync(module)].map((bytes) => (bytes.length / 1e6).toFixed(2));
  console.log(`the module: ${raw} MB, ${packed} MB with gzip`);
}

/** The pages whose frames are measured, each with the button that makes it busy. */
const PAGES = [
  { what: "of the start page", address: "" },
  { what: "of Work queue", address: "playground-work-queue.html", button: "Add five" },
  { what: "of The whole picture, shops open", ...WHOLE_PICTURE },
];

async function framesOf(one, site) {
  const opened = await openBusy(browser, site, one);
  const total = await measureFrames(one.what, opened);
  await opened.close();
  return total;
}

async function frames() {
  const earlier = process.env.BEFORE && (await startHost({ dist: process.env.BEFORE }));
  for (const one of PAGES) {
    const total = await framesOf(one, host);
    if (!earlier) continue;
    const before = await framesOf({ ...one, what: "of the same, before" }, earlier);
    console.log(`ratio to before: ${(total / before).toFixed(2)}`);
  }
  if (earlier) await earlier.stop();
}

/** Opens a run of an hour: that takes the same steps as playing it, and keeps the same. */
async function hour() {
  const opened = await open(browser, await linkToLecture(browser, host, 60));
  const { page, metrics, megabytes } = opened;
  const memory = async (when) => console.log(`memory ${when}: ${Math.round(await megabytes())} MB`);
  await rest(page);
  const speed = Math.round((60 * STEPS_PER_MINUTE) / (await metrics()).ScriptDuration / 1000);
  const clock = async () => (await page.getByTestId("clock").innerText()).replace(/\s/g, "");
  console.log(`the engine, with history and hops: ${speed},000 steps/s, up to ${await clock()}`);
  await memory("after an hour");
  await play(page, "clock-1");
  await measureFrames("at clock 1x, after an hour", opened);
  await page.getByTestId("play").click();
  await rest(page);
  // The timeline counts moments, not time: go back along it until the clock has left the hour's end.
  for (let place = 990; place >= 0; place -= 10) {
    const before = await metrics();
    await page.getByTestId("scrub").fill(String(place));
    await rest(page);
    const seconds = (await metrics()).ScriptDuration - before.ScriptDuration;
    if (!/^[0-4]\d:/.test(await clock())) continue;
    console.log(`going back to ${await clock()}: ${seconds.toFixed(1)} s`);
    break;
  }
  await memory("after that");
  await opened.close();
}

const PARTS = { size, frames, hour };
const [host, browser] = await Promise.all([startHost(), launch()]);
try {
  for (const part of process.env.PARTS?.split(",") ?? Object.keys(PARTS)) await PARTS[part]();
} finally {
  await Promise.all([browser.close(), host.stop()]);
}
