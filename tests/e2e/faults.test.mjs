// Breaking things: servers that die or freeze, links that are cut; elections, lost acknowledgements,
// catching up, and why.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import {
  button,
  caption,
  cells,
  fault,
  hopForward,
  inspector,
  open,
  openMenu,
  openTab,
  output,
  publishAndFollow,
  publishAndRest,
  rest,
  restart,
  run,
  select,
  stepUntil,
  tab,
  toEnd,
  type,
  undo,
} from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

/** Returns the chain of causes of the event that the latest mark in the sequence diagram stands for. */
async function why(page) {
  await openTab(page, "Sequence");
  await page.locator(".diagram__mark:not(.future)").last().locator(".diagram__touch").click();
  await inspector(page).getByRole("tab", { name: "Why" }).click();
  return page.getByTestId("why").locator("li").allInnerTexts();
}

test("a leader is killed and links are cut, and one press heals them", { tag: "@main" }, async ({ page }) => {
  await open(page, "playground-replicas.html");

  await test.step("the leader dies: an election, told step by step, and why it came to that", async () => {
    await publishAndRest(page);
    await fault(page, "Kill leader n2 of ORDERS");
    await expect(page.locator(".server.down")).toBeVisible();
    await rest(page);
    await undo(page);
    const said = await stepUntil(page, /leads ORDERS in term 2/);
    expect(said.join("\n")).toMatch(/has not heard from the leader of ORDERS/);
    expect(said.join("\n")).toMatch(/votes for n[13]/);
    await expect(page.locator(".server__crown[d^=M]")).toHaveCount(1);
    const chain = await why(page);
    expect(chain.at(-1)).toMatch(/has not heard from the leader|timer|too long/);
  });

  await test.step("everything is healed by one press, offered only while something is broken", async () => {
    await restart(page);
    const heal = button(await openMenu(page, "Faults"), "Heal all");
    await expect(button(page, "Cut n1–n2")).toBeVisible();
    await expect(heal).toHaveCount(0);
    await fault(page, "Cut n1–n2");
    await fault(page, "Cut n1–n3");
    await expect(page.locator(".link.cut").nth(1)).toBeVisible();
    // Together, the two cuts are one partition.
    await expect(page.locator("summary", { hasText: /Faults\s*1 active/ })).toBeVisible();
    await fault(page, "Heal all");
    await expect(page.locator(".link.cut")).toHaveCount(0);
    await openMenu(page, "Faults");
    await expect(button(page, "Cut n1–n2")).toBeVisible();
    await expect(heal).toHaveCount(0);
  });
});

test("a server that comes back catches up", { tag: "@full" }, async ({ page }) => {
  await open(page, "scene-one-order.html");
  await publishAndRest(page);
  await select(page, '.server:has-text("n3") [data-stop]', "n3");
  await button(page, "Kill n3").click();
  await expect(page.locator(".server.down")).toBeVisible();
  await rest(page);
  await button(inspector(page), "Close").click();
  await publishAndRest(page);
  await select(page, ".stream-row [data-stop]", "ORDERS");
  await expect(await tab(page, "Messages")).toHaveText(/n3\s+down\s+1\s+1 behind/, AS_SHOWN);
  await select(page, '.server:has-text("n3") [data-stop]', "n3");
  await button(page, "Restart n3").click();
  await rest(page);
  await select(page, ".stream-row [data-stop]", "ORDERS");
  await expect(await tab(page, "Messages")).toHaveText(/n3\s+follower\s+2\s+up to date/, AS_SHOWN);
});

test("a stream gets through lost acknowledgements, a cut link and a frozen leader", async ({ page }) => {
  await open(page, "scene-one-order.html");

  await test.step("an acknowledgement is lost with the server that would have passed it on", async () => {
    await publishAndFollow(page);
    await stepUntil(page, /the leader of ORDERS, adds/);
    await select(page, '.server:has-text("n1") [data-stop]', "n1");
    await button(page, "Kill n1").click();
    await run(page);
    await expect(page.locator(".replica .cell.live"), "the two others store it").toHaveCount(2);
    await select(page, '.app:has-text("checkout") [data-stop]', "checkout");
    await expect(await tab(page, "Operations")).toHaveText(/connection lost|timed out|retry/, AS_SHOWN);
  });

  await test.step("a cut link is seen, and what is sent over another way still arrives", async () => {
    await restart(page);
    await hopForward(page);
    await fault(page, "Cut n1–n2");
    await rest(page);
    await expect(page.locator(".link.cut")).toBeVisible();
    await expect(caption(page)).toHaveText(/cut/, AS_SHOWN);
    await expect(page.locator(".link__pill", { hasText: /^cut$/ })).toBeVisible();
    expect((await why(page)).at(-1)).toMatch(/cut/);
    // Play ends going from hop to hop: from now on, an action runs until its effects are complete.
    await page.getByTestId("play").click();
    await rest(page);
    await fault(page, /^Heal: .*n1.*n2/);
    await rest(page);
    await expect(page.locator(".link.cut, .link.route.loose")).toHaveCount(0);
    await publishAndRest(page);
    await expect(cells(page)).toHaveCount(1);
  });

  await test.step("a frozen leader is replaced, and goes on as a follower", async () => {
    await restart(page);
    await publishAndRest(page);
    await fault(page, "Pause leader n2 of ORDERS");
    await expect(page.locator(".server.paused")).toBeVisible();
    await rest(page);
    await select(page, ".stream-row [data-stop]", "ORDERS");
    await expect(await tab(page, "Raft")).toHaveText(/n[13]\s+leader\s+2/, AS_SHOWN);
    await select(page, '.server:has-text("n2") [data-stop]', "n2");
    await button(page, "Resume n2").click();
    await expect(page.locator(".server.paused")).toHaveCount(0);
    await rest(page);
    await select(page, ".stream-row [data-stop]", "ORDERS");
    await expect(await tab(page, "Raft")).toHaveText(/n2\s+follower\s+2/, AS_SHOWN);
    await button(inspector(page), "Close").click();
    await publishAndRest(page);
    await expect(cells(page)).toHaveCount(2);
  });

  await test.step("an election is settled beforehand, and an acknowledgement gets lost", async () => {
    await restart(page);
    await select(page, '.server:has-text("n3") [data-stop]', "n3");
    await inspector(page).getByText("More faults").click();
    await button(page, "Make it win the next election").click();
    await expect(page.locator('.server:has-text("n3") text', { hasText: "will win" })).toBeVisible();
    await fault(page, "Kill leader n2 of ORDERS");
    await rest(page);
    await select(page, ".stream-row [data-stop]", "ORDERS");
    await expect(await tab(page, "Raft")).toHaveText(/n3\s+leader\s+2/, AS_SHOWN);
    await button(inspector(page), "Close").click();

    await page.locator('.app:has-text("checkout") .app__pill').click({ button: "right" });
    await drawn(page);
    await page.getByRole("menuitem", { name: "Lose its next ack" }).press("Enter");
    await expect(page.locator('.app:has-text("checkout") .wrong', { hasText: "loses an ack" })).toBeVisible();
    await publishAndRest(page);
    await expect(page.locator(".app .wrong")).toHaveCount(0);
    await select(page, '.app:has-text("checkout") [data-stop]', "checkout");
    await expect(await tab(page, "Operations")).toHaveText(/timed out|retry|no answer/i, AS_SHOWN);
  });
});

/** What the list of faults says is broken. */
const broken = (page) => page.getByTestId("broken").locator("li");

test("a server's disk and clock are set by pointer, by keyboard and on a phone", async ({ page }) => {
  await open(page, "scene-one-order.html");

  await test.step("a server's disk, clock and power, from the menu, by keyboard and by typing", async () => {
    await publishAndRest(page);
    // By pointer: the menu of a server.
    await page.locator('.server:has-text("n2") .server__hex').click({ button: "right" });
    const menu = page.getByRole("menu", { name: "Actions for n2" });
    await menu.getByRole("menuitemradio", { name: "Disk write takes 50 ms" }).click();
    await expect(page.locator('.server:has-text("n2") text', { hasText: "disk 50 ms" })).toBeVisible();
    await expect(menu).toHaveCount(0);
    const n2 = page.locator('.server:has-text("n2") [data-stop]');
    await expect(n2).toHaveAttribute("aria-label", /disk 50 ms/);
    // By keyboard: the inspector's buttons, which M reaches.
    await select(page, '.server:has-text("n3") [data-stop]', "n3");
    await inspector(page).getByText("More faults").press("Enter");
    await button(page, "Clock is +1 h").press("Enter");
    await expect(page.locator('.server:has-text("n3") text', { hasText: "clock +1 h" })).toBeVisible();
    // At the console.
    await type(page, "fault power-cut us-east/n1");
    await expect(page.locator(".server.down text", { hasText: "down" })).toBeVisible();
    await rest(page);
    await undo(page);
    await stepUntil(page, /the power fails/, 3);
    await toEnd(page);
    await type(page, "fault ls");
    await expect(output(page).getByText("each disk write on us-east/n2 takes 50 ms")).toBeVisible();
    await page.locator("#console-input").press("Escape");
    await page.locator("#console-input").blur();
    // F lists it all, and all of it is mended there.
    await page.keyboard.press("f");
    await expect(page.getByTestId("broken")).toBeVisible();
    expect((await broken(page).locator(".entity").allInnerTexts()).sort()).toEqual([
      "each disk write on us-east/n2 takes 50 ms",
      "the clock of us-east/n3 is 1h0m0s ahead",
      "us-east/n1 is down",
    ]);
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.getByRole("button", { name: "Heal: us-east/n1 is down" }).click();
    await expect(page.locator(".server.down")).toHaveCount(0);
    await expect(broken(page)).toHaveCount(2);
    await page.getByTestId("broken").getByRole("button", { name: "Heal all" }).click();
    await expect(page.getByTestId("broken")).toBeHidden();
    await openMenu(page, "Faults");
    await expect(page.getByTestId("broken")).toBeAttached();
    await expect(page.getByTestId("broken").locator("li")).toHaveCount(0);
    await expect(page.locator(".wrong")).toHaveCount(0);
  });

  await test.step("how slow a disk is and how wrong a clock, chosen by keyboard alone", async () => {
    await restart(page);
    const wrong = page.locator('.server:has-text("n2") text', { hasText: /disk|clock/ });
    const dial = (name) => inspector(page).getByRole("group", { name, exact: true }).getByRole("button");
    const pressed = (name) => dial(name).and(page.locator('[aria-pressed="true"]'));
    const server = page.locator('.server:has-text("n2") [data-stop]');
    await select(page, '.server:has-text("n2") [data-stop]', "n2");
    // In the menu: the arrows lead to the values, and the one in force is said.
    await server.click({ button: "right" });
    const menu = page.getByRole("menu", { name: "Actions for n2" });
    const fast = menu.getByRole("menuitemradio", { name: "Disk write takes no time" });
    await expect(fast).toHaveAttribute("aria-checked", "true");
    const slow = menu.getByRole("menuitemradio", { name: "Disk write takes 500 ms" });
    await drawn(page);
    for (let n = 0; n < 30 && !(await slow.evaluate((item) => item === document.activeElement)); n += 1) {
      await page.keyboard.press("ArrowDown");
    }
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.keyboard.press("Enter");
    await expect(wrong.getByText("disk 500 ms", { exact: true })).toBeVisible();
    await rest(page);
    await expect(caption(page)).toHaveText(/500 ms/, AS_SHOWN);
    // In the inspector: the focus stays where another value was chosen, and the list stays open.
    await inspector(page).getByText("More faults").press("Enter");
    const clocks = ["−1 h", "−1 min", "correct", "+1 min", "+1 h"];
    await expect(dial("Clock is")).toHaveText(clocks, AS_SHOWN);
    await expect(pressed("Disk write takes")).toHaveText("500 ms", AS_SHOWN);
    const ahead = button(page, "Clock is +1 min");
    await ahead.press("Enter");
    await expect(wrong).toHaveText(["disk 500 ms", "clock +1 min"]);
    await drawn(page);
    await expect(ahead).toBeFocused();
    await expect(pressed("Clock is")).toHaveText("+1 min", AS_SHOWN);
    await expect(server).toHaveAttribute("aria-label", /disk 500 ms, clock \+1 min/);
    const badges = await inspector(page).locator(".badge").allInnerTexts();
    expect(badges).toEqual(["up", "disk 500 ms", "clock +1 min"]);
    const told = inspector(page).getByRole("tabpanel");
    await expect(told).toHaveText(/disk write takes\s+500 ms[\s\S]*clock\s+1 min ahead/, AS_SHOWN);
    // No clock can show a time before the scene began: that is said, and nothing changes.
    const behind = button(page, "Clock is −1 min");
    await expect(behind).toHaveAttribute("aria-disabled", "true");
    await expect(behind).toHaveAttribute("title", /at most .*: that is when the simulation began/);
    await behind.press("Enter");
    await expect(
      page.getByText(/can go back by at most .*: that is when the simulation began/).first(),
    ).toBeVisible();
    await expect(pressed("Clock is")).toHaveText("+1 min", AS_SHOWN);
    // What the console set is among the values.
    await type(page, "fault slow-disk us-east/n2 20ms");
    await page.locator("#console-input").press("Escape");
    await expect(page.locator(".insp__more .dial__value").getByText("20 ms", { exact: true })).toBeVisible();
    await expect(pressed("Disk write takes")).toHaveText("20 ms", AS_SHOWN);
    await button(page, "Disk write takes no time").press("Enter");
    await button(page, "Clock is correct").press("Enter");
    await expect(wrong).toHaveCount(0);
  });

  await test.step("the values of a disk and a clock fit a phone, in menu and inspector", async () => {
    await restart(page);
    await page.setViewportSize({ width: 390, height: 844 });
    await drawn(page);
    const inside = (part) =>
      part.evaluateAll((all) =>
        all.every((one) => {
          const { left, right, height } = one.getBoundingClientRect();
          return left >= 0 && right <= innerWidth && height >= 24 && one.scrollWidth <= one.clientWidth;
        }),
      );
    await page.locator('.server:has-text("n2") .server__hex').click({ button: "right" });
    const items = page.getByRole("menuitemradio");
    await expect(items).toHaveCount(9);
    await drawn(page);
    expect(await inside(items)).toBeTruthy();
    await items.last().click();
    await expect(page.locator('.server:has-text("n2") .wrong')).toBeVisible();
  });
});

test("a cluster is partitioned, and goes dark", async ({ page }) => {
  await open(page, "scene-one-order.html");

  await test.step("a partition, chosen from the list by keyboard and drawn over the links", async () => {
    await page.keyboard.press("f");
    const sides = page.getByTestId("partition");
    await drawn(page);
    await sides.getByLabel("us-east/n1", { exact: true }).focus();
    await page.keyboard.press("Space");
    await sides.getByLabel(/Drop silently/).check();
    await drawn(page);
    await sides.getByRole("button", { name: "Isolate selected" }).press("Enter");
    await expect(page.locator(".link.blocked").first()).toBeVisible();
    await expect(sides).toBeHidden();
    await page.keyboard.press("f");
    await expect(broken(page).first()).toBeVisible();
    await expect(broken(page), "a partition is one fault").toHaveCount(1);
    await page.getByTestId("broken").getByRole("button", { name: "Heal all" }).click();
    await expect(page.locator(".link.blocked")).toHaveCount(0);
    await drawn(page);
    await page.keyboard.press("f");
    await sides.getByLabel(/Drop silently/).uncheck();

    await sides.getByRole("button", { name: "Draw a line to cut" }).click();
    const note = page.locator(".cut-note");
    await expect(note).toBeVisible();
    await drawn(page);
    const box = async (name) => page.locator(`.server:has-text("${name}") .server__hex`).boundingBox();
    const [n1, n2, n3] = [await box("n1"), await box("n2"), await box("n3")];
    const middle = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });
    const [a, b, c] = [n1, n2, n3].map(middle);
    // A missed line can be drawn again.
    await page.mouse.move(a.x, a.y - 60);
    await page.mouse.down();
    await page.mouse.move(a.x + 2, a.y - 58);
    await page.mouse.up();
    await drawn(page);
    await expect(note).toBeVisible();
    // Across the ways from n1 to both others, and a little downwards.
    const at = { x: a.x, y: (a.y + b.y) / 2 };
    const reach = (c.y - a.y) * 0.35;
    await page.mouse.move(at.x + reach * 0.3, at.y - 2);
    await page.mouse.down();
    await page.mouse.move(at.x, at.y, { steps: 4 });
    await expect(page.locator(".stage__cut")).toBeVisible();
    await page.mouse.move(at.x - reach, at.y + 2, { steps: 4 });
    await page.mouse.up();
    await expect(page.locator(".link.route.cut").nth(1)).toBeVisible();
    await expect(note).toHaveCount(0);
    await expect(page.locator(".link.route.cut")).toHaveCount(2);
    await openTab(page, "Console");
    await expect(
      output(page)
        .getByText(/fault partition/)
        .first(),
    ).toBeAttached();
  });

  await test.step("a whole region goes dark and comes back, from its name on the stage", async () => {
    await restart(page);
    // By keyboard.
    await select(page, '.cluster:has-text("us-east") [data-stop]', "us-east");
    await inspector(page).getByText("More faults").press("Enter");
    await button(page, "Kill all servers").press("Enter");
    await expect(page.locator(".server.down").nth(2)).toBeVisible();
    await rest(page);
    // By pointer: a click beside its parts selects nothing, one on its name selects it.
    await page.locator(".cluster__panel").click({ position: { x: 12, y: 60 } });
    await expect(page.locator(".cluster.selected")).toHaveCount(0);
    await page.locator(".cluster__name").click();
    await expect(page.locator(".cluster.selected")).toBeVisible();
    await page.locator(".cluster__name").click({ button: "right" });
    const menu = page.getByRole("menu", { name: "Actions for us-east" });
    await drawn(page);
    await menu.getByRole("menuitem", { name: "Restart all servers" }).press("Enter");
    await expect(page.locator(".server.down")).toHaveCount(0);
    expect(await accessibilityFindings(page)).toEqual([]);
  });
});
