// What every test in WebKit gets: the built site over HTTPS, as it is published, and a browser of its own.

import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { folderWith } from "../../e2e/support/course.mjs";
import { test as base, expect, PREFIX } from "../../e2e/support/fixtures.mjs";
import { startHost } from "../../e2e/support/host.mjs";
import { launchWebKit, startDisplay } from "./browser.mjs";
import { WebKitPage } from "./page.mjs";

export { expect };

/** Returns a new key, and a certificate that it has signed itself. The browsers are told to accept that. */
function makeCertificate() {
  const folder = folderWith({});
  const request = "req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=localhost -keyout key -out cert";
  execFileSync("openssl", request.split(" "), { cwd: folder, stdio: "pipe" });
  return { key: readFileSync(join(folder, "key")), cert: readFileSync(join(folder, "cert")) };
}

// biome-ignore-start lint/correctness/noEmptyPattern: Playwright reads what a fixture needs from its pattern.
export const test = base.extend({
  /** For the option of `serve` with that name. */
  tls: [({}, use) => use(makeCertificate()), { scope: "worker" }],

  site: [
    async ({ tls }, use) => {
      const site = await startHost({ prefix: PREFIX, tls });
      await use(site);
      await site.stop();
    },
    { scope: "worker" },
  ],

  display: [
    async ({}, use) => {
      const display = await startDisplay();
      await use(display);
      await display.stop();
    },
    { scope: "worker" },
  ],

  /** A page in WebKit, whose console must have no error. The fixture `page` is still Chromium's. */
  webkit: async ({ display, problems }, use, info) => {
    const { driver, log, stop } = await launchWebKit(display);
    try {
      await use(new WebKitPage(driver));
      const lines = log().split("\n");
      problems.lines.push(...lines.filter((line) => /CONSOLE .*\b(ERROR|WARN)\b/.test(line)));
      // No screenshot: the driver does not always answer a request for one.
      if (info.status !== info.expectedStatus) {
        writeFileSync(info.outputPath("webkit.log"), log());
        const text = await driver.executeScript(() => document.body.innerText).catch(String);
        writeFileSync(info.outputPath("webkit-page.txt"), text);
      }
    } finally {
      await stop();
    }
  },
});
// biome-ignore-end lint/correctness/noEmptyPattern: see above.
