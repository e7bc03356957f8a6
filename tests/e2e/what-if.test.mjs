// What if…: from a talk to two runs side by side, the scoreboard, the switch and the link.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { announced, fault, open, rest, showTools, visit } from "./support/page.mjs";
import { started } from "./support/wait.mjs";

const button = (page, name) => page.getByRole("button", { name, exact: true });
const row = (page, label) => page.getByTestId("scoreboard").getByRole("row").filter({ hasText: label });
const values = (page, label) => row(page, label).getByRole("cell");
const shown = (page, name) => expect(page.getByRole("button", { name, pressed: true })).toBeVisible();

async function openWhatIf(page, talk) {
  await visit(page, `talk-${talk}.html`);
  await expect(page.locator(".workspace:not(.loading)")).toBeVisible();
  await showTools(page);
  await page.getByText("What if…", { exact: true }).click();
  await button(page, "Something else…").click();
}

test("a prepared what-if shows its question, then both runs with the answer, and leads back", async ({
  page,
}) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await open(page, "talk-quorum-lost.html?present=1");
  await page.keyboard.press("w");
  await button(page, "What if we had five replicas?").click();
  const slide = page.getByTestId("prepared");
  await expect(slide.getByRole("heading")).toBeFocused();
  await expect(slide.getByRole("img")).toHaveCount(0);
  await page.keyboard.press("PageDown");
  await expect(slide.getByRole("img", { name: /ORDERS/ })).toHaveCount(2);
  await expect(announced(page)).toHaveText(/^[^.]*three of five are still a majority/);
  await expect(page.locator("[inert]").getByTestId("live")).toHaveCount(0);
  expect(await accessibilityFindings(page), "the answer").toEqual([]);
  await button(page, "Numbers").click();
  await expect(values(page, "Stored at the end")).toHaveText(["3", "4"]);
  await expect(page.getByTestId("scoreboard")).toContainText("change: stream ORDERS replicas 5");
  await button(page, "answer").click();
  await expect(slide.getByRole("img", { name: /ORDERS/ })).toHaveCount(2);
  await page.keyboard.press("PageDown");
  await expect(slide).toHaveCount(0);
  await expect(page.getByTestId("slide")).toContainText("the same three orders");
});

test("at 400 % zoom, the changes and both pictures of an answer fit the window's width", async ({ page }) => {
  await page.setViewportSize({ width: 320, height: 256 });
  await open(page, "talk-quorum-lost.html?present=1");
  await page.keyboard.press("w");
  await button(page, "Something else…").press("Enter");
  const { x, width } = await button(page, "R5").boundingBox();
  expect(x + width).toBeLessThanOrEqual(320);
  await page.keyboard.press("Escape");
  await page.keyboard.press("w");
  await button(page, "What if we had five replicas?").press("Enter");
  await button(page, "Show the answer").press("Enter");
  const picture = page.getByTestId("prepared").getByRole("img").first();
  expect((await picture.boundingBox()).width).toBeGreaterThan(260);
});

test("a what-if compares a talk with R1; a key switches, and a reload keeps the pair", {
  tag: "@main",
}, async ({ page }) => {
  await openWhatIf(page, "leader-dies-before-the-ack");
  await expect(button(page, "R1")).toBeVisible();
  expect(await accessibilityFindings(page), "the menu").toEqual([]);
  await button(page, "R1").press("Enter");
  await shown(page, "both");
  await expect(button(page, "both")).toBeFocused();
  await expect(values(page, "Stream stopped at the end")).toHaveText(["no", "yes"]);
  await expect(announced(page)).toContainText(/Stream stopped at the end.*As it ran: no\. What if: yes/);
  await expect(page.getByTestId("outcomes").getByRole("img", { name: /ORDERS/ })).toHaveCount(2);
  await expect(page.getByTestId("results")).toHaveCount(0);
  expect(await accessibilityFindings(page), "both outcomes").toEqual([]);
  await button(page, "with R1").click();
  await expect(page.getByTestId("outcomes")).toHaveCount(0);
  await page.getByRole("tab", { name: "Results" }).click();
  await expect(
    page.getByRole("button", { name: /^Without a leader, with R1: ORDERS: .* so far$/ }),
  ).toBeVisible();
  expect(await accessibilityFindings(page), "the pair").toEqual([]);
  await page.keyboard.press("w");
  await shown(page, "original");
  await expect(announced(page)).toContainText(/^As it ran: .*3/);
  await page.reload();
  await started(page);
  await shown(page, "original");
  await button(page, "End comparison").click();
  await expect(page.getByText("is about to publish an order").first()).toBeVisible();
});

test("a comparison opens at the damage of one run, and its numbers are one press away", async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await open(page, "talk-two-candidates.html?present=1");
  await page.keyboard.press("w");
  await button(page, "Something else…").click();
  await button(page.locator(".what-if__row", { hasText: "Freeze instead" }), "10 s").click();
  await shown(page, "damage");
  const pictures = page.getByTestId("outcomes").getByRole("img");
  await expect(pictures).toContainText(["crashed", "leader, rev 1"]);
  await expect(page.getByTestId("caption")).toContainText("What if: billing-2 becomes the leader");
  expect(await accessibilityFindings(page)).toEqual([]);
  await page.keyboard.press("PageDown");
  await shown(page, "numbers");
  await expect(values(page, "Undetected lock loss")).toHaveText(["0", /1/]);
});

test("a wrong value says what would be right, and an unsaved action in the changed run is announced", async ({
  page,
}) => {
  await openWhatIf(page, "power-cut");
  await expect(page.getByRole("searchbox")).toBeFocused();
  await page.keyboard.type("laten");
  await expect(page.locator(".what-if__row:visible")).toHaveCount(1);
  const field = page.getByRole("textbox", { name: "Latency: another value" });
  await field.fill("soon");
  await field.press("Enter");
  await expect(page.getByRole("alert").filter({ hasText: "such as 250 ms" })).toBeVisible();
  await field.fill("5 ms");
  await field.press("Enter");
  await expect(row(page, "Acknowledged but lost").locator(".damage")).toHaveCount(2);
  await fault(page, /^Kill leader/);
  await expect(page.getByTestId("notice")).toContainText("Nothing you do in this run is saved");
});

test("a talk offers the speaker's edit as a what-if, and goes on afterwards", { tag: "@full" }, async ({
  page,
}) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await open(page, "talk-workers-away.html?present=1");
  await page.keyboard.press("4");
  await expect(page.locator(".console__input")).toBeFocused();
  await page.keyboard.type("nats stream edit ORDERS --max-msgs 10 -f\n");
  await rest(page);
  await page.keyboard.press("PageDown");
  await button(page, "What if it ran with max_msgs 10?").click();
  await shown(page, "damage");
  await page.keyboard.press("PageDown");
  await expect(values(page, "Removed unread")).toHaveText(["2", "0"]);
  await expect(page.getByTestId("outcomes")).toBeVisible();
  await page.keyboard.press("PageDown");
  await expect(page.getByTestId("slide")).toBeVisible();
});

test("a presented talk compares its whole story, and folds the rows after the fifth", async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await open(page, "talk-a-rolling-upgrade.html?present=1");
  await page.keyboard.press("w");
  await button(page, "Something else…").click();
  await button(page, "R1").click();
  await expect(row(page, "Never sent")).toBeVisible();
  const rows = page.getByTestId("scoreboard").locator("tbody").getByRole("row");
  // The sixth says that there is no damage.
  await expect(rows).toHaveCount(6);
  await page.getByRole("button", { name: /more difference/ }).click();
  await expect(rows.nth(6)).toBeVisible();
  for (const size of [page.viewportSize(), { width: 700, height: 520 }]) {
    await page.setViewportSize(size);
    const stage = await page.locator(".stage").boundingBox();
    const numbers = await page.getByTestId("scoreboard").boundingBox();
    expect(stage.height, "the picture keeps its room").toBeGreaterThan(230);
    expect(numbers.y + 1).toBeGreaterThan(stage.y + stage.height);
  }
});
