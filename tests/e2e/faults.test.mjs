// Breaking things from the menus, the inspector and the stage, and healing them. What the faults do to a
// cluster is tested natively.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import {
  button,
  fault,
  inspector,
  open,
  openMenu,
  openTab,
  output,
  publishAndRest,
  rest,
  restart,
  select,
  tab,
  type,
} from "./support/page.mjs";
import { drawn } from "./support/wait.mjs";

const server = (name) => `.server:has-text("${name}")`;
/** The entries of the list of what is broken. */
const broken = (page) => page.getByTestId("broken").locator("li");

test("a leader is killed and links are cut, and one press heals them", { tag: "@main" }, async ({ page }) => {
  await open(page, "playground-replicas.html");

  await test.step("the leader dies, another is elected, and the diagram says why", async () => {
    await fault(page, "Kill leader n2 of ORDERS");
    await expect(page.locator(".server.down")).toBeVisible();
    await rest(page);
    await expect(page.locator(".server:not(.down) .server__crown[d^=M]")).toHaveCount(1);
    await button(page.getByTestId("caption"), /^n[13]/).click();
    await expect(inspector(page).locator("h2"), "a name in the caption selects").toHaveText(/^n[13]/);
    await openTab(page, "Sequence");
    await page.locator(".diagram__mark:not(.future)").last().locator(".diagram__touch").click();
    const chain = (await tab(page, "Why")).getByTestId("why").locator("li");
    await expect(chain.last()).toHaveText(/has not heard from the leader|timer|too long/);
  });

  await test.step("the menu restarts the server that it has killed", async () => {
    await fault(page, "Restart n2", "us-east/n2");
    await rest(page);
    await expect(page.locator(".fault-list__count")).toHaveCount(0);
  });

  await test.step("everything is healed by one press, offered only while something is broken", async () => {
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

test("a cluster is partitioned, and a server's disk and clock are set", async ({ page }) => {
  await open(page, "playground-replicas.html");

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
    const box = async (name) => page.locator(`${server(name)} .server__hex`).boundingBox();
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

  const wrong = page.locator(`${server("n2")} text`, { hasText: /disk|clock/ });

  await test.step("in the menu of a server, the arrow keys lead to the speeds of its disk", async () => {
    await restart(page);
    await page.locator(`${server("n2")} .server__hex`).click({ button: "right" });
    const menu = page.getByRole("menu", { name: "Actions for n2" });
    const fast = menu.getByRole("menuitemradio", { name: "Disk write time 0 ms" });
    await expect(fast).toHaveAttribute("aria-checked", "true");
    const slow = menu.getByRole("menuitemradio", { name: "Disk write time 500 ms" });
    await drawn(page);
    for (let n = 0; n < 30 && !(await slow.evaluate((item) => item === document.activeElement)); n += 1) {
      await page.keyboard.press("ArrowDown");
    }
    expect(await accessibilityFindings(page)).toEqual([]);
    await page.keyboard.press("Enter");
    await expect(wrong).toHaveText(["disk 500 ms"]);
    await expect(menu).toHaveCount(0);
    await rest(page);
  });

  await test.step("the menu Faults has these speeds too", async () => {
    await fault(page, "Disk write time 50 ms", "us-east/n2");
    await expect(wrong).toHaveText(["disk 50 ms"]);
    await rest(page);
  });

  await test.step("in the inspector, the focus stays on the chosen value", async () => {
    const pressed = (name) =>
      inspector(page).getByRole("group", { name, exact: true }).getByRole("button", { pressed: true });
    await select(page, `${server("n2")} [data-stop]`, "n2");
    await inspector(page).getByText("More faults").press("Enter");
    await expect(pressed("Disk write time")).toHaveText("50 ms", AS_SHOWN);
    const ahead = button(page, "Clock offset +1 min");
    await ahead.press("Enter");
    await expect(wrong).toHaveText(["disk 50 ms", "clock +1 min"]);
    await drawn(page);
    await expect(ahead).toBeFocused();
    await expect(pressed("Clock offset")).toHaveText("+1 min", AS_SHOWN);
    // No clock can show a time before the simulation began: that is said, and nothing changes.
    const behind = button(page, "Clock offset −1 min");
    await expect(behind).toHaveAttribute("aria-disabled", "true");
    await expect(behind).toHaveAttribute("title", /at most .*: that is when the simulation began/);
    await behind.press("Enter");
    await expect(
      page.getByText(/can go back by at most .*: that is when the simulation began/).first(),
    ).toBeVisible();
    await expect(pressed("Clock offset")).toHaveText("+1 min", AS_SHOWN);
  });

  await test.step("F lists the faults, and each has a button that heals it", async () => {
    await page.keyboard.press("f");
    await expect(broken(page)).toHaveCount(2);
    expect(await accessibilityFindings(page)).toEqual([]);
    await button(page, "Heal: each disk write on us-east/n2 takes 50 ms").click();
    await expect(wrong).toHaveText(["clock +1 min"]);
    await expect(broken(page)).toHaveCount(1);
    await button(page.getByTestId("broken"), "Heal all").click();
    await expect(page.getByTestId("broken")).toBeHidden();
    await expect(page.locator(".wrong")).toHaveCount(0);
  });
});

test("the stage and the inspector show the rarer faults, and their values fit a phone", {
  tag: "@full",
}, async ({ page }) => {
  await open(page, "playground-replicas.html");
  const streamTab = async (name) => {
    await select(page, ".stream-row [data-stop]", "ORDERS");
    return tab(page, name);
  };

  await test.step("a frozen leader is replaced, and goes on as a follower", async () => {
    await fault(page, "Pause leader n2 of ORDERS");
    await expect(page.locator(".server.paused")).toBeVisible();
    await rest(page);
    await expect(await streamTab("Raft")).toHaveText(/n[13]\s+leader\s+2/, AS_SHOWN);
    await select(page, `${server("n2")} [data-stop]`, "n2");
    await button(page, "Resume n2").click();
    await expect(page.locator(".server.paused")).toHaveCount(0);
    await rest(page);
    await expect(await streamTab("Raft")).toHaveText(/n2\s+follower\s+2/, AS_SHOWN);
  });

  await test.step("an election is settled beforehand, and an ack gets lost", async () => {
    await restart(page);
    await select(page, `${server("n3")} [data-stop]`, "n3");
    await inspector(page).getByText("More faults").click();
    await button(page, "Favour it in the next election").click();
    await expect(page.locator(`${server("n3")} text`, { hasText: "favoured" })).toBeVisible();
    await fault(page, "Kill leader n2 of ORDERS");
    await rest(page);
    await expect(await streamTab("Raft")).toHaveText(/n3\s+leader\s+2/, AS_SHOWN);
    await fault(page, "Drop its next ack", "checkout");
    await expect(page.locator('.app:has-text("checkout") .wrong', { hasText: "loses an ack" })).toBeVisible();
    await publishAndRest(page);
    await expect(page.locator(".app .wrong")).toHaveCount(0);
    await select(page, '.app:has-text("checkout") [data-stop]', "checkout");
    await expect(await tab(page, "Operations")).toHaveText(/timed out|retry|no answer/i, AS_SHOWN);
    await expect(await streamTab("Messages")).toHaveText(/n2\s+down\s+2\s+1 behind/, AS_SHOWN);
  });

  await test.step("a disk speed from the console is among the values in the inspector", async () => {
    await restart(page);
    await type(page, "fault slow-disk us-east/n2 20ms");
    await select(page, `${server("n2")} [data-stop]`, "n2");
    await expect(page.locator(`${server("n2")} [data-stop]`)).toHaveAccessibleName(/disk 20 ms/);
    await expect(inspector(page).locator(".badge")).toHaveText(["up", "disk 20 ms"], AS_SHOWN);
    await expect(await tab(page, "State")).toHaveText(/disk write time\s+20 ms/, AS_SHOWN);
    await inspector(page).getByText("More faults").press("Enter");
    await expect(inspector(page).locator('.dial__value[aria-pressed="true"]').first()).toHaveText("20 ms");
    await button(page, "Disk write time 0 ms").press("Enter");
    await expect(page.locator(".wrong")).toHaveCount(0);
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

  await test.step("the values of a disk and a clock fit a phone", async () => {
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
    await page.locator(`${server("n2")} .server__hex`).click({ button: "right" });
    const items = page.getByRole("menuitemradio");
    await expect(items).toHaveCount(9);
    await drawn(page);
    expect(await inside(items)).toBeTruthy();
    await items.last().click();
    await expect(page.locator(`${server("n2")} .wrong`)).toBeVisible();
  });
});
