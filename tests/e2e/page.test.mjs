// The built page as a static host serves it: it is accessible, keeps its policy, and asks no other host.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, PREFIX, test } from "./support/fixtures.mjs";
import { DIST, fileFor } from "./support/host.mjs";
import { open, visit } from "./support/page.mjs";

const LESSONS = JSON.parse(
  await readFile(new URL("../../content/lessons/index.json", import.meta.url), "utf8"),
);
const CHALLENGES = 8;

test("its content security policy lets in nothing but its own files", async () => {
  const html = await readFile(join(DIST, "index.html"), "utf8");
  const policy = html.match(/http-equiv="Content-Security-Policy"\s+content="([^"]+)"/)?.[1];
  expect(policy, "index.html has a content security policy").toBeTruthy();
  const directives = Object.fromEntries(
    policy.split(";").map((part) => {
      const [name, ...sources] = part.trim().split(/\s+/);
      return [name, sources.join(" ")];
    }),
  );
  expect(directives["default-src"]).toBe("'none'");
  // A site that was built with SITE_URL also names that address.
  const address = html.match(/<link rel="canonical" href="([^"]+)"/)?.[1];
  const own = address ? `'self' ${address}` : "'self'";
  expect(directives["script-src"]).toBe(`${own} 'wasm-unsafe-eval'`);
  expect(directives["style-src"]).toBe(own);
  expect(directives["connect-src"]).toBe(own);
  expect(html).not.toMatch(/\sintegrity=/);
  expect(html, "no inline script").not.toMatch(/<script(?![^>]*\ssrc=)/);
});

/** Checks that this is the page's only heading of level one, and that axe objects to nothing. */
async function expectAccessible(page, heading) {
  await expect(page.locator("h1").filter({ hasText: heading })).toBeAttached();
  await expect(page.locator("h1")).toHaveCount(1);
  expect(await accessibilityFindings(page)).toEqual([]);
}

test("the start page is accessible, and keeps its policy", async ({ page, problems }) => {
  await visit(page, "./");

  for (const colorScheme of ["light", "dark"]) {
    await test.step(`axe accepts it (${colorScheme})`, async () => {
      await page.emulateMedia({ colorScheme });
      await expect(page.locator(".topic").first()).toBeVisible();
      await expectAccessible(page, /See JetStream flow/);
    });
  }

  await test.step("with reduced motion its mirror waits, and every lesson is a key away", async () => {
    await expect(page.locator("#figure-play")).toHaveAccessibleName("Play");
    await expect(page.locator(".topic__lesson")).toHaveCount(LESSONS.length + CHALLENGES);
    await page.locator("summary", { hasText: "Work queue" }).press("Enter");
    await page.keyboard.press("Tab");
    await expect(page.locator("a:focus")).toHaveAttribute("href", "lesson-a-worker-dies.html");
  });

  await test.step("the policy is in force: an inline script does not run, a foreign request does not leave", async () => {
    expect(problems.lines, "so far it has broken no rule, and asked no one else").toEqual([]);
    problems.allow(/CSP violation|Content Security Policy/);
    await page.evaluate(() => {
      const script = document.createElement("script");
      script.textContent = "document.documentElement.dataset.breached = 'yes'";
      document.head.append(script);
      return fetch("http://127.0.0.2:9/").catch(() => null);
    });
    expect(await page.evaluate(() => document.documentElement.dataset.breached)).toBe(undefined);
    for (const directive of ["script-src", "connect-src"]) {
      await expect.poll(() => problems.lines.join("\n")).toContain(`error: CSP violation: ${directive}`);
    }
  });
});

test.describe(() => {
  test.use({ javaScriptEnabled: false });

  test("says what it is to a reader without scripts", async ({ page }) => {
    await page.goto("./");
    await expect(page.locator("body")).toHaveText(/needs JavaScript.*See JetStream flow/s, AS_SHOWN);
  });
});

// A playground, a lesson, and both as a frame shows them.
const HEADINGS = [
  ["playground-replicas.html", /Replicas/],
  ["lesson-a-worker-dies.html", /A worker dies/],
  ["playground-replicas.html?embed=1&start=auto", /^Replicas$/],
  ["lesson-a-worker-dies.html?embed=1&start=auto", /^A worker dies/],
];
for (const [query, heading] of HEADINGS) {
  test(`axe accepts /${query} in both themes`, { tag: "@full" }, async ({ page }) => {
    await page.emulateMedia({ reducedMotion: "no-preference" });
    await open(page, query);
    for (const colorScheme of ["light", "dark"]) {
      await page.emulateMedia({ colorScheme });
      await expectAccessible(page, heading);
    }
  });
}

test("the test host serves nothing outside its folder", () => {
  expect(fileFor("/courses/windtunnel/", PREFIX)).toBe("index.html");
  expect(fileFor("/courses/windtunnel/a/b.js", PREFIX)).toBe("a/b.js");
  expect(fileFor("/courses/windtunnel/../../secret", PREFIX)).toBe(null);
  expect(fileFor("/courses/windtunnel/..%2f..%2fsecret", PREFIX)).toBe(null);
  expect(fileFor("/elsewhere/", PREFIX)).toBe(null);
});
