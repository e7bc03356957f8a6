// A browser that is too old: here, one that does not know the function with which our colours are written.

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "./support/fixtures.mjs";
import { DIST } from "./support/host.mjs";

async function read(file) {
  const bytes = await readFile(join(DIST, file));
  return file.endsWith(".css") ? Buffer.from(`${bytes}`.replaceAll("light-dark(", "unknown(")) : bytes;
}

test("an old browser gets a message, the text and the pictures, and no engine", async ({
  page,
  serve,
  problems,
}) => {
  problems.allow(/could not start.*too old/);
  const { url } = await serve({ read });
  const requests = [];
  page.on("request", (request) => requests.push(request.url()));
  const message = page.getByRole("note").filter({ hasText: /too old.*Safari 17\.5/s });

  await test.step("a chapter has an image of each figure, and no veiled answer", async () => {
    await page.goto(`${url}chapter-streams.html`);
    await expect(message).toBeInViewport();
    await expect(page.locator("figure img:visible")).toHaveCount(await page.locator("figure").count());
    await expect(page.locator("wind-tunnel:visible, .veiled")).toHaveCount(0);
  });

  await test.step("a lesson has its colours in both themes", async () => {
    await page.goto(`${url}lesson-a-worker-dies.html`);
    await page.waitForSelector("html[data-failed]");
    await expect(message).toBeInViewport();
    await expect(page.locator("#panic")).toBeHidden();
    for (const [colorScheme, colour] of [
      ["light", "rgb(244, 246, 251)"],
      ["dark", "rgb(10, 15, 28)"],
    ]) {
      await page.emulateMedia({ colorScheme });
      await expect(page.locator("body")).toHaveCSS("background-color", colour);
    }
  });

  expect(requests.filter((address) => address.endsWith(".wasm"))).toEqual([]);
});
