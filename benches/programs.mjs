// Starts a program in each language in the built site's sandbox, and prints the download, the time until its
// first line and the memory that it takes. `cargo xtask bench --programs` runs it; $DIST names another build.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { launch } from "../tests/e2e/support/browser.mjs";
import { DIST, startHost } from "../tests/e2e/support/host.mjs";
import { PAGE, outputOf, readWithPage } from "../tests/e2e/support/sandbox.mjs";

/** The number of fresh browsers for each language. The median counts. */
const ROUNDS = 3;
const FIRST_LINES = { python: 'import nats\nprint("hello")', javascript: 'console.log("hello")' };

const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

/** Returns the megabytes of all processes that show pages, shared memory in parts. NaN except on Linux. */
async function memory(browser) {
  if (process.platform !== "linux") return NaN;
  const devtools = await browser.newBrowserCDPSession();
  const { processInfo } = await devtools.send("SystemInfo.getProcessInfo");
  const usage = ({ id }) => readFileSync(`/proc/${id}/smaps_rollup`, "utf8");
  const kilobytes = (renderer) => Number(usage(renderer).match(/Pss: +(\d+)/)[1]);
  const renderers = processInfo.filter(({ type }) => type === "renderer");
  return renderers.reduce((sum, renderer) => sum + kilobytes(renderer), 0) / 1000;
}

/** Runs in the page: starts a program, and returns its acts and the seconds that they took. */
async function firstLine([language, code]) {
  const begin = performance.now();
  const acts = await (await start(language)).run(code);
  return { acts, seconds: (performance.now() - begin) / 1000 };
}

/** Returns the seconds and megabytes of a first and of a second program, in a fresh browser. */
async function measure(language) {
  const browser = await launch();
  const page = await browser.newPage();
  await page.goto(host.url + PAGE);
  const figures = [];
  for (let count = 0; count < 2; count++) {
    const before = await memory(browser);
    const { acts, seconds } = await page.evaluate(firstLine, [language, FIRST_LINES[language]]);
    if (outputOf(acts) !== "hello\n") throw new Error(`${language} has answered ${JSON.stringify(acts)}`);
    figures.push(seconds, (await memory(browser)) - before);
  }
  await browser.close();
  return figures;
}

/** Returns the megabytes of the runtime's files that the host has sent, after gzip. */
function download() {
  const files = new Set(host.served.map(({ file }) => file).filter((file) => file.startsWith("programs")));
  return [...files].reduce((sum, file) => sum + gzipSync(readFileSync(join(DIST, file))).length, 0) / 1e6;
}

// On this machine, so that the download takes almost no time.
const host = await startHost({ read: readWithPage });
console.log("| language | download (gzip) | first line | memory | a second program | its memory |");
console.log("|---|---:|---:|---:|---:|---:|");
for (const language of Object.keys(FIRST_LINES)) {
  host.served.length = 0;
  const rounds = [];
  while (rounds.length < ROUNDS) rounds.push(await measure(language));
  const figures = rounds[0].map((_, column) => median(rounds.map((round) => round[column])));
  const cells = figures.map((value, at) => (at % 2 ? `${value.toFixed(0)} MB` : `${value.toFixed(2)} s`));
  console.log(`| ${language} | ${download().toFixed(2)} MB | ${cells.join(" | ")} |`);
}
await host.stop();
