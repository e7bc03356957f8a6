// The page shows its text in its own fonts, but neither waits for them nor needs them.

import { expect, test } from "./support/fixtures.mjs";
import { caption, open, publishAndRest, showTools } from "./support/page.mjs";

const LESSON = "lesson-a-worker-dies.html";
const FONT_FILES = "**/fonts/*.woff2";

/** Returns the fonts in which Chromium draws an element's text. Any font of the machine is "system". */
async function fontsOf(page, selector) {
  const devtools = await page.context().newCDPSession(page);
  const { root } = await devtools.send("DOM.getDocument");
  await devtools.send("CSS.enable");
  const { nodeId } = await devtools.send("DOM.querySelector", { nodeId: root.nodeId, selector });
  const { fonts } = await devtools.send("CSS.getPlatformFontsForNode", { nodeId });
  await devtools.detach();
  return fonts.map((font) => (font.isCustomFont ? font.familyName : "system"));
}

test("a lesson starts in the system's fonts, and changes to its own when they arrive", async ({ page }) => {
  let sendFonts;
  const sent = new Promise((resolve) => {
    sendFonts = resolve;
  });
  await page.route(FONT_FILES, (route) => sent.then(() => route.continue()));
  await page.goto(LESSON, { waitUntil: "commit" });
  await expect(page.locator("html[data-started]")).toBeAttached();
  expect(await fontsOf(page, ".read h2")).toEqual(["system"]);
  // With any other value, browsers hide the text at first, or never change the font.
  expect(await page.evaluate(() => [...document.fonts].map((font) => font.display))).toEqual([
    "swap",
    "swap",
  ]);

  sendFonts();
  await expect.poll(() => fontsOf(page, ".read h2")).toEqual(["Inter Variable"]);
  await showTools(page);
  await expect.poll(() => fontsOf(page, ".playback__clock")).toEqual(["JetBrains Mono"]);
});

test("a talk's caption fits if the fonts are blocked, and in a taller font", { tag: "@full" }, async ({
  page,
  problems,
}) => {
  problems.allow(/ERR_BLOCKED_BY_CLIENT/);
  await page.route(FONT_FILES, (route) => route.abort("blockedbyclient"));
  await page.setViewportSize({ width: 1920, height: 1080 });
  await open(page, "playground-replicas.html?present=1");
  await publishAndRest(page);
  const overflow = () => page.locator(".caption__lines").evaluate((it) => it.scrollHeight - it.clientHeight);
  await expect(caption(page)).toBeInViewport({ ratio: 1 });
  expect(await overflow()).toBe(0);

  // The machine may have no tall font, so Inter gets the metrics of Noto Sans.
  await page.unroute(FONT_FILES);
  await page.evaluate(async () => {
    const metrics = { ascentOverride: "107%", descentOverride: "30%" };
    document.fonts.add(await new FontFace("Tall", "url(fonts/inter.woff2?tall)", metrics).load());
    document.documentElement.style.setProperty("--sans", "Tall");
  });
  expect(await overflow()).toBe(0);
});

test("the fonts are published with their licences", async ({ request }) => {
  for (const font of ["inter", "jetbrains-mono"]) {
    const licence = await request.get(`fonts/LICENSE-${font}.txt`);
    expect(await licence.text()).toContain("SIL Open Font License");
  }
});
