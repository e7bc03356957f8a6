// Starts a program in each language in the built site's sandbox, and prints the download, the time until its
// first line and the memory that it takes. `cargo xtask bench --programs` runs it; $DIST names another build.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { launch } from "../../tests/e2e/support/browser.mjs";
import { DIST, startHost } from "../../tests/e2e/support/host.mjs";
import { outputOf, PAGE, readWithPage } from "../../tests/e2e/support/sandbox.mjs";
import { sum, usage } from "./usage.mjs";

/** The number of fresh browsers for each language. The median counts. */
const ROUNDS = 3;
/** The seconds in which a browser frees what a start has left behind, without being asked to. */
const SETTLING = 30;
/** The seconds of processor time per second below which a browser has finished its own start. */
const IDLE = 0.05;
const FIRST_LINES = { python: 'import nats\nprint("hello")', javascript: 'console.log("hello")' };

const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

/** Resolves to the usage of a browser once it is idle. */
async function usageWhenIdle(devtools) {
  for (;;) {
    const before = await usage(devtools);
    await sleep(1000);
    const now = await usage(devtools);
    if (now.cpu - before.cpu < IDLE) return now;
  }
}

/** Runs in the page: starts a program, and returns its acts and the seconds of and after the download. */
async function firstLine([language, code]) {
  const begin = performance.now();
  const program = await start(language);
  const acts = await program.run(code);
  const [downloaded, end] = [program.downloadedAt, performance.now()];
  return { acts, download: (downloaded - begin) / 1000, rest: (end - downloaded) / 1000 };
}

/** Returns the figures of a first and of a second program in a fresh browser, as `[label, value, unit]`. */
async function measure(language) {
  const browser = await launch();
  const [page, devtools] = [await browser.newPage(), await browser.newBrowserCDPSession()];
  await page.goto(host.url + PAGE);

  async function run() {
    const before = await usageWhenIdle(devtools);
    const { acts, download, rest } = await page.evaluate(firstLine, [language, FIRST_LINES[language]]);
    if (outputOf(acts) !== "hello\n") throw new Error(`${language} has answered ${JSON.stringify(acts)}`);
    const { memory, cpu } = await usage(devtools);
    return { before, download, rest, memory: memory - before.memory, cpu: cpu - before.cpu };
  }

  const first = await run();
  await sleep(SETTLING * 1000);
  const second = await run();
  await browser.close();
  return [
    ["download from this machine", first.download, "s"],
    ["first line, after the download", first.rest, "s"],
    ["processor time for both", first.cpu, "s"],
    ["more memory at the first line", first.memory, "MB"],
    [`more memory ${SETTLING} s later`, second.before.memory - first.before.memory, "MB"],
    ["a second program's first line", second.rest, "s"],
    ["more memory for it, at that line", second.memory, "MB"],
  ];
}

/** Returns the megabytes of the runtime's files that the host has sent, after gzip. */
function downloadSize() {
  const files = new Set(host.served.map(({ file }) => file).filter((file) => file.startsWith("programs")));
  return sum([...files].map((file) => gzipSync(readFileSync(join(DIST, file))).length)) / 1e6;
}

const host = await startHost({ read: readWithPage });
for (const language of Object.keys(FIRST_LINES)) {
  host.served.length = 0;
  const rounds = [];
  while (rounds.length < ROUNDS) rounds.push(await measure(language));
  console.log(`| ${language} | |\n|---|---:|\n| download (gzip) | ${downloadSize().toFixed(2)} MB |`);
  for (const [row, [label, , unit]] of rounds[0].entries()) {
    const value = median(rounds.map((round) => round[row][1]));
    console.log(`| ${label} | ${value.toFixed(unit === "s" ? 2 : 0)} ${unit} |`);
  }
  console.log();
}
await host.stop();
