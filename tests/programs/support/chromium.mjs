// Runs the runtimes of src/runtime in their real sandbox, in Chromium. That needs no build of the page.

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { folderWith } from "../../e2e/support/course.mjs";
import { startHost } from "../../e2e/support/host.mjs";
import { PAGE, readWithPage } from "../../e2e/support/sandbox.mjs";
import { PATIENCE } from "../../e2e/support/wait.mjs";

const BUILD = join(import.meta.dirname, "../../../xtask/programs.mjs");

/** Opens a page. Resolves to its `startWorker(language)`, which is like that of worker.mjs, and `close()`. */
export async function openSandbox(browser) {
  const site = folderWith({});
  execFileSync(process.execPath, [BUILD, site]);
  const host = await startHost({ read: (file) => readWithPage(file, site) });
  const page = await browser.newPage();
  await page.goto(host.url + PAGE, { timeout: PATIENCE });

  async function startWorker(language) {
    const worker = await page.evaluateHandle((language) => start(language), language);
    return {
      send: (json) => worker.evaluate((worker, json) => worker.send(json), json),
      terminate: () => worker.evaluate((worker) => worker.terminate()),
    };
  }

  return { startWorker, close: () => Promise.all([page.close(), host.stop()]) };
}
