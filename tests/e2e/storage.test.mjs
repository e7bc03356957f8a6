// What the page finds in storage: left by an earlier visit, damaged, or written by another tab.

import { expect, test } from "./support/fixtures.mjs";
import { inspector, select, visit } from "./support/page.mjs";

/** Puts these entries into both the local storage and the session storage of the site. */
async function store(page, entries) {
  const body = '<!doctype html><link rel="icon" href="data:,">';
  await page.route("blank.html", (route) => route.fulfill({ body, contentType: "text/html" }));
  await page.goto("blank.html");
  await page.evaluate((entries) => {
    for (const storage of [localStorage, sessionStorage]) Object.assign(storage, entries);
  }, entries);
}

/** Returns the language of the code, which the inspector shows. */
async function language(page) {
  await select(page, ".stream-row [data-stop]");
  return inspector(page).getByLabel("Language").inputValue();
}

test("progress, theme and language of an earlier visit are taken over", async ({ page }) => {
  await store(page, {
    "windtunnel.progress": JSON.stringify({
      lessons: { "put-get-revision.md": "done", "work-queue.md": { reached: { step: 2, of: 5 } } },
    }),
    "windtunnel.theme": "dark",
    "windtunnel.language": "Go",
  });
  await visit(page, "lesson-work-queue.html");
  await expect(page.locator(".step.here")).toBeVisible();
  await visit(page, "scene-one-order.html");
  expect(await language(page)).toBe("Go");
  await visit(page, "./");
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
  await expect(page.getByRole("link", { name: "Go on: Work queue" })).toBeVisible();
  await expect(page.locator(".topic__lesson.done", { hasText: "Put, get" })).toBeVisible();
  await expect(page.locator(".topic__lesson", { hasText: "step 2 of 5" })).toBeVisible();

  await page.getByRole("button", { name: "Clear my progress" }).click();
  await expect(page.locator(".topic__lesson.done")).toHaveCount(0);
  await visit(page, "./");
  await expect(page.locator(".topic__lesson").first()).toBeVisible();
  await expect(page.locator(".topic__lesson.done"), "the old progress does not come back").toHaveCount(0);
});

test("damaged entries count as absent, and a damaged session is reported", async ({ page }) => {
  await store(page, {
    "windtunnel.progress": '{"lessons":',
    "windtunnel.theme": "purple",
    "windtunnel.language": "Cobol",
    "windtunnel.session": '{"link":"?","position":7,"panels":{}}',
  });
  await visit(page, "?resume");
  await expect(page.getByText("Your saved work cannot be restored: this link is damaged")).toBeVisible();
  expect(await language(page)).toBe("Python");
  await expect(page.locator("html")).not.toHaveAttribute("data-theme");
});

test("the user's theme is stored, that of an address is not", async ({ page }) => {
  await visit(page, "?theme=light");
  await expect(page.locator("html")).toHaveAttribute("data-theme", "light");
  await visit(page, "./");
  await page.getByRole("button", { name: /^Theme: auto/ }).click();
  await expect(page.getByRole("button", { name: /^Theme: dark/ })).toBeVisible();
  await visit(page, "./");
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
});

test("progress in one tab does not overwrite that of another", async ({ page }) => {
  const tabs = [page, await page.context().newPage()];
  await visit(tabs[0], "lesson-everything-is-a-stream.html");
  await visit(tabs[1], "lesson-work-queue.html");
  for (const tab of tabs) {
    await tab.getByRole("button", { name: /^Step 2:/ }).click();
    await expect(tab.locator('.step.here[aria-label^="Step 2:"]')).toBeVisible();
  }
  await visit(page, "./");
  await expect(page.locator(".topic__lesson", { hasText: "step 2 of" }).nth(1)).toBeVisible();
});
