// After one visit the published site works without a network, and an update never mixes two builds.

import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { hideServiceWorkers } from "./support/browser.mjs";
import { folderWith } from "./support/course.mjs";
import { expect, fullUnless, test } from "./support/fixtures.mjs";
import { DIST } from "./support/host.mjs";
import { button, enter, visit } from "./support/page.mjs";
import { started } from "./support/wait.mjs";

const PICTURE = "stills/playground-mirror.svg";
const UNUSED = "stills/index.svg";
const LESSON = "lessons/a-worker-dies.txt";

test.use({ hasServiceWorker: true });

/** Visits a page, and waits until the site is kept. */
async function firstVisit(page, address) {
  await page.goto(address);
  await page.waitForFunction(() => navigator.serviceWorker.controller?.state === "activated");
}

/** Returns the text of a file as the page gets it; null if it gets none. */
const get = (page, url) =>
  page.evaluate(
    (url) =>
      fetch(url).then(
        (got) => got.text(),
        () => null,
      ),
    url,
  );

/** Runs in the page: loads the editor, starts a worker, and returns what a program prints in it. */
async function runProgram(language) {
  const [{ spawn }] = await Promise.all([import("./programs/sandbox.js"), import("./programs/editor.js")]);
  const code = { javascript: "console.log(6 * 7)", python: "print(6 * 7)" }[language];
  const events = [{ event: "run", fragment: 1, code }];
  const reply = await new Promise((onReply, onError) => {
    spawn(language, { onReply, onError }).send(JSON.stringify({ at: 0, events }));
  });
  return JSON.parse(reply).acts[0].text;
}

for (const [language, titles] of Object.entries({
  javascript: { "playground-replicas.html?theme=dark": "Replicas" },
  python: {
    "lesson-a-worker-dies.html": "A worker dies before its ack",
    "talk-workers-away.html?present=1": "While the workers were away",
  },
})) {
  test(
    `pages work after one visit, and pictures and ${language} once they were used`,
    fullUnless(language === "javascript"),
    async ({ page, serve, problems }) => {
      const host = await serve();
      const served = (pattern) => host.served.map(({ file }) => file).filter((file) => pattern.test(file));
      await firstVisit(page, host.url);
      expect(served(/^(stills|pictures|programs)\//)).toEqual([]);
      expect(await get(page, PICTURE)).toMatch(/<svg/);
      expect(await page.evaluate(runProgram, language)).toBe("42\n");
      expect(served(/^programs\/python\//).length > 0).toBe(language === "python");
      // The service worker keeps a file after it has answered with it.
      const isKept = (url) => caches.match(url, { ignoreSearch: true }).then(Boolean);
      for (const file of served(/^(stills|programs)\//))
        await expect.poll(() => page.evaluate(isKept, file)).toBeTruthy();
      await host.stop();

      for (const [address, name] of Object.entries(titles)) {
        await visit(page, host.url + address);
        await expect(page.getByRole("heading", { name, level: 1 })).toBeAttached();
        await expect(page.locator(".server").first()).toBeVisible();
      }
      await page.goto(`${host.url}guides.html`);
      await button(page, "Search").click();
      await page.getByRole("searchbox").fill("ack wait");
      await expect(page.getByRole("list", { name: "Results" }).getByRole("link").first()).toBeVisible();
      expect(await get(page, PICTURE)).toMatch(/<svg/);
      expect(await page.evaluate(runProgram, language)).toBe("42\n");
      expect(problems.lines).toEqual([]);
      problems.allow(/ERR_FAILED/);
      expect(await get(page, UNUSED)).toBe(null);
    },
  );
}

/** Returns a later build, in which a lesson, a picture and a script have changed, with another page. */
async function laterBuild() {
  const folder = folderWith({});
  await cp(DIST, folder, { recursive: true });
  for (const file of [LESSON, UNUSED, "new.html"]) writeFileSync(join(folder, file), "later");
  appendFileSync(join(folder, "programs/sandbox.js"), "\n// later");
  const script = join(import.meta.dirname, "../../xtask/offline.mjs");
  execFileSync(process.execPath, [script, folder]);
  return folder;
}

/** Looks for an update, and returns how its installation has ended. */
function update(page) {
  return page.evaluate(async () => {
    const { installing } = await (await navigator.serviceWorker.ready).update();
    return new Promise((done) => (installing.onstatechange = () => done(installing.state)));
  });
}

test("an update is taken whole or not at all, and an open page keeps its build", { tag: "@full" }, async ({
  page,
  serve,
  problems,
}) => {
  const later = await laterBuild();
  let folderOf = () => DIST;
  problems.allow(/404|ERR_FAILED/);
  const host = await serve({ read: (file) => readFileSync(join(folderOf(file), file)) });
  await firstVisit(page, host.url);
  await page.getByRole("link", { name: /^Teach/ }).click();
  await page.waitForURL(/teach/);
  const earlier = new TextDecoder().decode(readFileSync(join(DIST, LESSON)));

  // The upload is not complete yet.
  folderOf = (file) => (file === LESSON ? DIST : later);
  expect(await update(page)).toBe("redundant");
  folderOf = () => later;
  expect(await update(page)).toBe("installed");
  expect(await get(page, LESSON)).toBe(earlier);
  expect(await get(page, UNUSED), "no picture is better than one of another build").toBe(null);
  await button(page, "Download this site").click();
  await button(page, "Download the zip").click();
  await expect(page.getByText("Windtunnel has been updated"), "a copy would mix the builds").toBeVisible();

  const newer = await page.context().newPage();
  await newer.goto(`${host.url}new.html`);
  expect(await get(newer, LESSON), "a page that only the later build has gets its files").toBe("later");
  await newer.close();

  // A page of the host outside the site, from which to watch the change.
  await page.goto(`${host.origin}/elsewhere`);
  await page.evaluate(async (scope) => {
    const { waiting } = await navigator.serviceWorker.getRegistration(scope);
    if (waiting) await new Promise((done) => (waiting.onstatechange = done));
  }, host.url);
  await host.stop();
  await page.goto(`${host.url}new.html`);
  expect(await get(page, LESSON)).toBe("later");
});

test("an open page offers a new version, and one reload brings all of it with the work", {
  tag: "@full",
}, async ({ page, serve }) => {
  let folder = DIST;
  const host = await serve({ read: (file) => readFileSync(join(folder, file)) });
  const other = await page.context().newPage();
  await firstVisit(other, `${host.url}playground-mirror.html`);
  await visit(page, `${host.url}playground-empty.html`);
  await enter(page, "nats kv add mine");
  folder = await laterBuild();
  await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  await button(page, "Reload").click();
  const build = readFileSync(join(folder, "build.txt"), "utf8");
  await expect(page.locator("#engine")).toHaveAttribute("data-build", build);
  await started(page);
  await expect(page.locator(".stage__svg")).toContainText("KV_mine");
  expect(await get(page, LESSON)).toBe("later");
  expect(await page.evaluate(runProgram, "javascript")).toBe("42\n");
  await expect(button(page, "Reload")).toBeHidden();

  await expect(button(other, "Reload")).toBeVisible();
  await other.getByRole("tab", { name: "Program" }).click();
  await expect(other.getByText("Windtunnel has been updated"), "it mixes no versions").toBeVisible();
});

test("a page without a service worker offers a new version too", async ({ page }) => {
  await page.addInitScript(hideServiceWorkers);
  await visit(page, "playground-empty.html");
  await page.route("build.txt", (route) => route.fulfill({ body: "0123" }));
  await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  await expect(button(page, "Reload")).toBeVisible();
});

test("the development server's page registers no service worker", async ({ page, serve, problems }) => {
  // What `trunk serve` does to a page, also to one that was built for release.
  const read = (file) => {
    const bytes = readFileSync(join(DIST, file));
    return file.endsWith(".html") ? Buffer.from(String(bytes).replace("{{__TRUNK_WS_BASE__}}", "/")) : bytes;
  };
  // This host has no socket for reloads.
  problems.allow(/WebSocket/);
  const host = await serve({ read, prefix: "/" });
  await visit(page, host.url);
  expect(await page.evaluate(() => navigator.serviceWorker.getRegistrations())).toEqual([]);
});
