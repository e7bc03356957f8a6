// Two regions: the arrow of a mirror, regions and lanes that fold, traffic that is hidden, and a link that is
// tuned while the world runs.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { button, inspector, open, openTab, output, publish, rest, select, tab } from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

/** Opens the legend and returns its switch for Raft and heartbeats. */
const innerSwitch = async (page) =>
  (await openTab(page, "Legend")).getByRole("switch", { name: "Raft and heartbeats" });

/** Returns the number of Raft's lines on the wire. */
async function raftLines(page) {
  const lines = (await openTab(page, "Wire")).locator(".wire__line");
  await expect(lines.first()).toBeVisible();
  return lines.filter({ hasText: "$NRG" }).count();
}

test("two regions fold, and their mirror, link and traffic are reached by keyboard", async ({ page }) => {
  await open(page, "playground-mirror.html");
  await publish(page);
  await rest(page);

  await test.step("the arrow of a mirror is selected, and its origin leads there too", async () => {
    await select(page, ".feed__hit", "ORDERS → ORDERS");
    await expect(page.locator(".feed.selected")).toHaveCount(1);
    await select(page, '.stream-row [aria-label^="stream ORDERS,"]', "ORDERS");
    await expect(page.locator(".feed.selected")).toHaveCount(0);
    await button(inspector(page), "eu-west ORDERS").click();
    await expect(await tab(page, "Status")).toHaveText(/Removals are not copied/, AS_SHOWN);
  });

  await test.step("a region unfolds and folds, and its button keeps the focus", async () => {
    const folds = page.locator(".fold [role=button]");
    const unfolded = folds.and(page.locator('[aria-expanded="true"]'));
    await expect(unfolded).toHaveCount(0);
    await button(page, /^eu-west, .*: show/).press("Enter");
    await expect(unfolded).toHaveAccessibleName(/^eu-west, .*: show the data$/);
    await expect(page.locator(".link.leaf"), "one line joins the regions").toHaveCount(1);
    expect(await accessibilityFindings(page)).toEqual([]);
    await expect(unfolded).toBeFocused();
    await page.keyboard.press("Enter");
    await expect(unfolded).toHaveCount(0);
  });

  await test.step("the lanes of a cluster fold into one", async () => {
    await openTab(page, "Sequence");
    const lanes = page.locator(".diagram__lane");
    await expect(lanes.first()).toBeAttached();
    const before = await lanes.count();
    const head = button(page.getByTestId("folds"), "5 lanes of us-east");
    await expect(head).toHaveAttribute("aria-expanded", "true");
    await head.press("Enter");
    await expect(lanes).toHaveCount(before - 4);
    await expect(head).toHaveAttribute("aria-expanded", "false");
    await expect(page.getByRole("img", { name: `Sequence diagram: ${before - 4} lanes` })).toBeVisible();
    await head.press(" ");
    await expect(lanes).toHaveCount(before);
  });

  await test.step("Raft and heartbeats are hidden; a key shows them, and a switch hides them", async () => {
    expect(await raftLines(page)).toBe(0);
    await page.keyboard.press("h");
    await expect.poll(() => raftLines(page)).toBeGreaterThan(0);
    const shown = await innerSwitch(page);
    await expect(shown).toBeChecked();
    await shown.uncheck();
    await expect.poll(() => raftLines(page)).toBe(0);
    await button(page, "Close the drawer").click();
  });

  await test.step("each turn of a link's slider is an input that Undo takes back", async () => {
    await select(page, ".link.leaf .link__hit", "us-east");
    const tuner = page.getByTestId("tuner");
    const slider = (name) => tuner.getByRole("slider", { name });
    await expect(tuner.getByRole("slider")).toHaveCount(4);
    await slider("Latency").press("ArrowRight");
    await expect(slider("Latency")).toHaveAttribute("aria-valuetext", "1 s");
    await slider("Loss").press("ArrowRight");
    await expect(slider("Loss")).toHaveAttribute("aria-valuetext", "1 %");
    await expect(page.locator(".link__pill.leaf text").first()).toHaveText(/1 % lost/);
    await openTab(page, "Console");
    await expect(output(page)).toHaveText(/link .*--latency 1s/, AS_SHOWN);
    await button(tuner, "Reset").click();
    await expect(slider("Latency")).toHaveAttribute("aria-valuetext", "500 ms");
    await button(page, "Undo").click();
    await expect(slider("Latency")).toHaveAttribute("aria-valuetext", "1 s");
    await openTab(page, "Controls");
    expect(await accessibilityFindings(page)).toEqual([]);
  });

  await test.step("a talk has no inspector, so the link has a slider beside it, and keys", async () => {
    const tuner = page.getByTestId("stage-tuner");
    await expect(tuner).toHaveCount(0);
    await button(page.getByTestId("playback"), "Reset").click();
    await rest(page);
    await button(page, "Present").click();
    const link = page.locator(".link.leaf .link__hit").first();
    await link.press("Enter");
    const slider = (name) => tuner.getByRole("slider", { name });
    await link.press("+");
    await expect(slider("Latency")).toHaveAttribute("aria-valuetext", "1 s");
    await link.press("-");
    await expect(slider("Latency")).toHaveAttribute("aria-valuetext", "500 ms");
    await slider("Latency").press("ArrowRight");
    await expect(slider("Latency")).toHaveAttribute("aria-valuetext", "1 s");
    await tuner.getByText("More").click();
    await drawn(page);
    await slider("Bandwidth").press("ArrowLeft");
    await expect(slider("Bandwidth")).toHaveAttribute("aria-valuetext", "100 MiB/s");
    await drawn(page);
    await expect(page.locator(".link.selected"), "the link stays selected").toHaveCount(1);
  });
});
