// Starts every figure of the tour, and prints the download and the memory that the page adds to a browser.
// `cargo xtask bench --tour` runs it; $DIST names another build than dist/.

import { hideServiceWorkers, launch } from "../../tests/e2e/support/browser.mjs";
import { startHost } from "../../tests/e2e/support/host.mjs";
import { sum, usage } from "./usage.mjs";

const MAX_MEGABYTES = 600;
/** The milliseconds for which each figure is watched. */
const WATCH = 3000;

const host = await startHost({ gzip: true, headers: { "Cache-Control": "max-age=600" } });
const browser = await launch();
try {
  const devtools = await browser.newBrowserCDPSession();
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 } });
  page.setDefaultTimeout(120_000);
  await page.addInitScript(hideServiceWorkers);
  const blank = (await usage(devtools)).memory;
  await page.goto(`${host.url}guide-tour.html`);

  console.log("| figures started | download | added memory | whole browser |\n|---:|---:|---:|---:|");
  for (const [index, element] of (await page.locator("wind-tunnel").all()).entries()) {
    await element.scrollIntoViewIfNeeded();
    const figure = element.frameLocator("iframe");
    await figure.getByRole("button").first().click();
    await figure.locator("html[data-started]").waitFor();
    await page.waitForTimeout(WATCH);
    const { memory } = await usage(devtools);
    const added = Math.round(memory - blank);
    const kilobytes = Math.round(sum(host.served.map(({ bytes }) => bytes)) / 1000);
    console.log(`| ${index + 1} | ${kilobytes} kB | ${added} MB | ${Math.round(memory)} MB |`);
    if (added >= MAX_MEGABYTES) throw new Error(`The tour must need less than ${MAX_MEGABYTES} MB.`);
  }
} finally {
  await Promise.all([browser.close(), host.stop()]);
}
