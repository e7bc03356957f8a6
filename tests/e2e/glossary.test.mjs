// Terms of the glossary and signs on the stage explain themselves by pointer, touch and keyboard.
// Which words count as terms is tested natively.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { announced, inspector, open } from "./support/page.mjs";

const popup = (page) => page.getByRole("tooltip");
const link = (page) => popup(page).getByRole("link");
const term = (page) => page.getByTestId("beat").locator(".term").first();
const sign = (page, id) => page.locator(`.stage__svg [data-terms="${id}"]`).first();

/** Checks that the popup shows an entry of the glossary, and that the whole popup is in the window. */
async function explains(page, id) {
  await expect(link(page)).toHaveAttribute("href", `guide-glossary.html#${id}`);
  await expect(popup(page)).toBeInViewport({ ratio: 1 });
}

test("a term of a lesson explains itself by pointer and keyboard", async ({ page, context }) => {
  await open(page, "lesson-a-worker-dies.html");
  const id = await term(page).getAttribute("data-terms");
  const before = await term(page).boundingBox();
  await term(page).hover();
  await explains(page, id);
  expect(await term(page).boundingBox()).toEqual(before);

  // The popup stays while the pointer is on it.
  await link(page).hover();
  expect(await accessibilityFindings(page)).toEqual([]);
  await explains(page, id);
  await page.mouse.move(1, 1);
  await expect(popup(page)).toHaveCount(0);

  await page.getByTestId("beat").focus();
  await expect(page.locator(".read :is(.term, .word.code):not([tabindex='-1'])"), "tab stops").toHaveCount(0);
  while (!(await term(page).evaluate((it) => it === document.activeElement))) {
    await page.keyboard.press("n");
  }
  await explains(page, id);
  await expect(term(page)).toHaveAccessibleDescription(/\w\./);
  const [glossary] = await Promise.all([context.waitForEvent("page"), page.keyboard.press("Enter")]);
  await expect(glossary.locator("h3:target")).toHaveId(id);
  await glossary.close();

  await page.keyboard.press("Escape");
  await expect(popup(page)).toHaveCount(0);
  await expect(term(page)).toBeFocused();
});

test("a sign in an embedded playground explains itself by pointer and keyboard", { tag: "@full" }, async ({
  page,
}) => {
  await page.setViewportSize({ width: 700, height: 520 });
  await open(page, "playground-mirror.html?embed=1&start=auto&panels=none");
  await sign(page, "crown").hover();
  await expect(popup(page)).toContainText("Crown");
  await expect(popup(page)).toBeInViewport({ ratio: 1 });
  // An embed links to no other page of the site, which a SCORM package would not contain.
  await expect(link(page)).toHaveCount(0);
  await page.keyboard.press("Escape");
  await expect(popup(page)).toHaveCount(0);

  await page.locator(".server.crowned [data-stop]").first().focus();
  await expect(popup(page)).toContainText("Crown");
  await expect(popup(page)).toBeInViewport({ ratio: 1 });
  expect(await accessibilityFindings(page)).toEqual([]);
  // The popup leaves Enter to the stage.
  await page.keyboard.press("Enter");
  await expect(page.locator(".server.selected")).toHaveCount(1);
  await expect(popup(page)).toHaveCount(0);
});

test("a message in a playground explains itself, as it does in a figure", async ({ page }) => {
  await open(page, "playground-mirror.html");
  await page.locator(".stage__svg .cell.live").first().hover();
  await expect(popup(page)).toContainText(/Message \d+ in ORDERS/);
  await expect(popup(page)).toBeInViewport({ ratio: 1 });
  await page.keyboard.press("Escape");
  await expect(popup(page)).toHaveCount(0);

  await test.step("the key E begins at the focus, and goes from part to part", async () => {
    await page
      .getByRole("button", { name: /^stream ORDERS/ })
      .first()
      .focus();
    await page.keyboard.press("e");
    await expect(popup(page)).toContainText("A stream, which stores messages");
    await expect(announced(page)).toContainText("ORDERS. A stream, which stores messages");
    await expect(async () => {
      await page.keyboard.press("e");
      await expect(popup(page)).toContainText("Message 2 in ORDERS", { timeout: 100 });
    }).toPass({ intervals: [0] });
    await page.keyboard.press("Shift+E");
    await expect(popup(page)).toContainText("Message 1 in ORDERS");
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.keyboard.press("Escape");
    await expect(popup(page)).toHaveCount(0);
  });
});

test.describe("on a phone", () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true });

  test("a tap on a term or a sign explains it, and does nothing else", async ({ page }) => {
    await open(page, "playground-mirror.html");
    const inLabel = page.locator("label .term:visible").first();
    await inLabel.tap();
    await explains(page, await inLabel.getAttribute("data-terms"));
    await expect(page.locator("input:focus")).toHaveCount(0);
    await inLabel.tap();
    await expect(popup(page)).toHaveCount(0);

    await sign(page, "crown").tap();
    await explains(page, "crown");
    await expect(inspector(page)).toBeHidden();
    await page.getByTestId("caption").tap();
    await expect(popup(page)).toHaveCount(0);
  });

  test("a tap on a message in a playground explains it", async ({ page }) => {
    await open(page, "playground-mirror.html");
    await page.locator(".stage__svg .cell.live").first().tap();
    await expect(popup(page)).toContainText(/Message \d+ in ORDERS/);
    await expect(popup(page)).toBeInViewport({ ratio: 1 });
  });
});
