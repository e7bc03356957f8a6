// A sample of the native walk through all lessons (`scenarios/player/legibility.rs`), with real fonts.

import { expect, fullUnless, test } from "./support/fixtures.mjs";
import { button, open, rest } from "./support/page.mjs";

/** Returns the texts that overlap, leave their cell or are too small, and says if no stream is seen. */
function findings(stage) {
  const overlap = (a, b, by) =>
    a.left + 1 < b.right && b.left + 1 < a.right && a.top + by < b.bottom && b.top + by < a.bottom;
  const texts = [...stage.querySelectorAll("text")].filter(
    (text) => text.textContent && text.checkVisibility(),
  );
  const found = [];
  for (const [n, text] of texts.entries()) {
    const box = text.getBoundingClientRect();
    // The box of a text is higher than its letters.
    const covered = texts
      .slice(n + 1)
      .filter((other) => overlap(box, other.getBoundingClientRect(), box.height / 3));
    found.push(...covered.map((other) => `${text.textContent} overlaps ${other.textContent}`));
    const cell = text.closest(".cell")?.querySelector("rect").getBoundingClientRect();
    if (cell && (box.left < cell.left - 1 || box.right > cell.right + 1))
      found.push(`${text.textContent} leaves its cell`);
    const size = Number.parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a;
    if (size < 10.9) found.push(`${text.textContent} has ${size} px`);
  }
  const rows = [...stage.querySelectorAll(".stream-row")].map((row) => row.getBoundingClientRect());
  if (!rows.some((row) => overlap(row, stage.getBoundingClientRect(), 20)))
    found.push("no stream is in view");
  return found;
}

for (const [address, width, height] of [
  ["lesson-putting-it-all-together.html", 1280, 720],
  ["lesson-sources.html?embed=1&start=auto", 700, 520],
  ["lesson-a-mirror-across-the-ocean.html?embed=1&start=auto", 358, 640],
]) {
  test(
    `labels are apart and in their cells in ${address} at ${width}x${height}`,
    fullUnless(width === 700),
    async ({ page }) => {
      await page.setViewportSize({ width, height });
      await open(page, address);
      await page.evaluate(() => document.fonts.ready);
      for (let stop = 0; stop < 3; stop++) {
        await rest(page);
        const answerOrNext = page.locator('.ask.open .choice, .way__next[aria-disabled="false"]');
        await answerOrNext.or(button(page, "Do it for me")).first().click();
        await rest(page);
        expect(await page.locator(".stage__window").evaluate(findings)).toEqual([]);
      }
      await expect(page.locator(".cell.live").first()).toBeAttached();
    },
  );
}
