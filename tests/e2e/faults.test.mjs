// Breaking things: servers that die or freeze, links that are cut; elections, lost acknowledgements,
// catching up, and why.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { accessibilityFindings } from "./support/browser.mjs";
import {
  button, caption, cells, fault, hopForward, inspector, openMenu, openTab, output,
  publishAndFollow, publishAndRest, rest, run, select, stageFor, stepUntil, tab, toEnd, type, undo,
} from "./support/page.mjs";

const journey = stageFor({ before, after });
const still = { reducedMotion: "reduce" };

/** Returns the chain of causes of the event that the latest mark in the sequence diagram stands for. */
async function why(page) {
  await openTab(page, "Sequence");
  await page.locator(".diagram__mark:not(.future)").last().locator(".diagram__touch").click();
  await inspector(page).getByRole("tab", { name: "Why" }).click();
  return page.getByTestId("why").locator("li").allInnerTexts();
}

journey("the leader dies: an election, told step by step, and why it came to that", async (page) => {
  await publishAndRest(page);
  await fault(page, "Kill leader n2");
  await page.locator(".server.down").waitFor();
  await rest(page);
  await undo(page);
  const said = await stepUntil(page, /leads ORDERS in term 2/);
  assert.match(said.join("\n"), /has not heard from the leader of ORDERS/);
  assert.match(said.join("\n"), /votes for n[13]/);
  assert.equal(await page.locator(".server__crown[d^=M]").count(), 1);
  const chain = await why(page);
  assert.match(chain.at(-1), /has not heard from the leader|timer|too long/);
}, still);

journey("a server that comes back catches up", async (page) => {
  await publishAndRest(page);
  await select(page, '.server:has-text("n3") [data-stop]', "n3");
  await button(page, "Kill n3").click();
  await page.locator(".server.down").waitFor();
  await rest(page);
  await button(inspector(page), "Close").click();
  await publishAndRest(page);
  await select(page, ".tape [data-stop]", "ORDERS");
  assert.match(await tab(page, "Messages"), /n3\s+down\s+1\s+1 behind/);
  await select(page, '.server:has-text("n3") [data-stop]', "n3");
  await button(page, "Restart n3").click();
  await rest(page);
  await select(page, ".tape [data-stop]", "ORDERS");
  assert.match(await tab(page, "Messages"), /n3\s+follower\s+2\s+up to date/);
}, still);

journey("an acknowledgement is lost with the server that would have passed it on", async (page) => {
  await publishAndFollow(page);
  await stepUntil(page, /the leader of ORDERS, adds/);
  await select(page, '.server:has-text("n1") [data-stop]', "n1");
  await button(page, "Kill n1").click();
  await run(page);
  assert.equal(await cells(page), 1, "it is stored all the same");
  await select(page, '.app:has-text("checkout") [data-stop]', "checkout");
  assert.match(await tab(page, "Operations"), /connection lost|timed out|retry/);
}, still);

journey("a cut link is seen, and what is sent over another way still arrives", async (page) => {
  await hopForward(page);
  await fault(page, "Cut n1–n2");
  await rest(page);
  await page.locator(".link.cut").waitFor();
  assert.match(await caption(page), /cut/);
  await page.locator(".link__pill", { hasText: /^cut$/ }).waitFor();
  assert.match((await why(page)).at(-1), /cut/);
  // Play ends going from hop to hop: from now on, an action runs until its effects are complete.
  await page.getByTestId("play").click();
  await rest(page);
  await fault(page, /^Heal: .*n1.*n2/);
  await rest(page);
  assert.equal(await page.locator(".link.cut, .link.route.loose").count(), 0);
  await publishAndRest(page);
  assert.equal(await cells(page), 1);
}, still);

journey("a frozen leader is replaced, and goes on as a follower", async (page) => {
  await publishAndRest(page);
  await fault(page, "Pause leader n2");
  await page.locator(".server.paused").waitFor();
  await rest(page);
  await select(page, ".tape [data-stop]", "ORDERS");
  assert.match(await tab(page, "Raft"), /n[13]\s+leader\s+2/);
  await select(page, '.server:has-text("n2") [data-stop]', "n2");
  await button(page, "Resume n2").click();
  await page.locator(".server.paused").waitFor({ state: "detached" });
  await rest(page);
  await select(page, ".tape [data-stop]", "ORDERS");
  assert.match(await tab(page, "Raft"), /n2\s+follower\s+2/);
  await button(inspector(page), "Close").click();
  await publishAndRest(page);
  assert.equal(await cells(page), 2);
}, still);

journey("everything is healed by one press, offered only while something is broken", async (page) => {
  const heal = button(await openMenu(page, "Faults"), "Heal all");
  await button(page, "Cut n1–n2").waitFor();
  assert.equal(await heal.count(), 0);
  await fault(page, "Cut n1–n2");
  await fault(page, "Cut n1–n3");
  await page.locator(".link.cut").nth(1).waitFor();
  // Together, the two cuts are one partition.
  await page.locator("summary", { hasText: /Faults\s*1 active/ }).waitFor();
  await fault(page, "Heal all");
  await page.locator(".link.cut").first().waitFor({ state: "detached" });
  await openMenu(page, "Faults");
  await button(page, "Cut n1–n2").waitFor();
  assert.equal(await heal.count(), 0);
}, still);

/** What the list of faults says is broken. */
const broken = (page) => page.getByTestId("broken").locator("li");

journey("a server's disk, clock and power, from the menu, by keyboard and by typing", async (page) => {
  await publishAndRest(page);
  // By pointer: the menu of a server.
  await page.locator('.server:has-text("n2") .server__hex').click({ button: "right" });
  const menu = page.getByRole("menu", { name: "Actions for n2" });
  await menu.getByRole("menuitemradio", { name: "Disk write takes 50 ms" }).click();
  await page.locator('.server:has-text("n2") .wrong', { hasText: "disk 50 ms" }).waitFor();
  await menu.waitFor({ state: "detached" });
  const n2 = page.locator('.server:has-text("n2") [data-stop]');
  assert.match(await n2.getAttribute("aria-label"), /disk 50 ms/);
  // By keyboard: the inspector's buttons, which M reaches.
  await select(page, '.server:has-text("n3") [data-stop]', "n3");
  await inspector(page).getByText("More faults").press("Enter");
  await button(page, "Clock is +1 h").press("Enter");
  await page.locator('.server:has-text("n3") .wrong', { hasText: "clock +1 h" }).waitFor();
  // At the console.
  await type(page, "fault power-cut us-east/n1");
  await page.locator('.server.down .wrong', { hasText: "down" }).waitFor();
  await rest(page);
  await undo(page);
  await stepUntil(page, /the power fails/, 3);
  await toEnd(page);
  await type(page, "fault ls");
  await output(page).getByText("each disk write on us-east/n2 takes 50 ms").waitFor();
  await page.locator("#console-input").press("Escape");
  await page.locator("#console-input").blur();
  // F lists it all, and all of it is mended there.
  await page.keyboard.press("f");
  await page.getByTestId("broken").waitFor();
  assert.deepEqual((await broken(page).locator(".entity").allInnerTexts()).sort(), [
    "each disk write on us-east/n2 takes 50 ms",
    "the clock of us-east/n3 is 1h0m0s ahead",
    "us-east/n1 is down",
  ]);
  assert.deepEqual(await accessibilityFindings(page), []);
  await page.getByRole("button", { name: "Heal: us-east/n1 is down" }).click();
  await page.locator(".server.down").waitFor({ state: "detached" });
  assert.equal(await broken(page).count(), 2);
  await page.getByTestId("broken").getByRole("button", { name: "Heal all" }).click();
  await page.getByTestId("broken").waitFor({ state: "hidden" });
  await openMenu(page, "Faults");
  await page.getByTestId("broken").waitFor({ state: "attached" });
  assert.equal(await page.getByTestId("broken").locator("li").count(), 0);
  assert.equal(await page.locator(".wrong").count(), 0);
}, still);

journey("how slow a disk is and how wrong a clock, chosen by keyboard alone", async (page) => {
  const wrong = page.locator('.server:has-text("n2") .wrong');
  const dial = (name) => inspector(page).getByRole("group", { name, exact: true }).getByRole("button");
  const pressed = (name) => dial(name).and(page.locator('[aria-pressed="true"]')).innerText();
  const server = page.locator('.server:has-text("n2") [data-stop]');
  await select(page, '.server:has-text("n2") [data-stop]', "n2");
  // In the menu: the arrows lead to the values, and the one in force is said.
  await server.click({ button: "right" });
  const menu = page.getByRole("menu", { name: "Actions for n2" });
  const fast = menu.getByRole("menuitemradio", { name: "Disk write takes no time" });
  assert.equal(await fast.getAttribute("aria-checked"), "true");
  const slow = menu.getByRole("menuitemradio", { name: "Disk write takes 500 ms" });
  for (let n = 0; n < 30 && !(await slow.evaluate((item) => item === document.activeElement)); n += 1) {
    await page.keyboard.press("ArrowDown");
  }
  assert.deepEqual(await accessibilityFindings(page), []);
  await page.keyboard.press("Enter");
  await wrong.getByText("disk 500 ms", { exact: true }).waitFor();
  await rest(page);
  assert.match(await caption(page), /500 ms/);
  // In the inspector: the focus stays where another value was chosen, and the list stays open.
  await inspector(page).getByText("More faults").press("Enter");
  const clocks = ["−1 h", "−1 min", "correct", "+1 min", "+1 h"];
  assert.deepEqual(await dial("Clock is").allInnerTexts(), clocks);
  assert.equal(await pressed("Disk write takes"), "500 ms");
  const ahead = button(page, "Clock is +1 min");
  await ahead.press("Enter");
  await wrong.getByText("disk 500 ms · clock +1 min", { exact: true }).waitFor();
  assert.ok(await ahead.evaluate((item) => item === document.activeElement));
  assert.equal(await pressed("Clock is"), "+1 min");
  assert.match(await server.getAttribute("aria-label"), /disk 500 ms, clock \+1 min/);
  const badges = await inspector(page).locator(".badge").allInnerTexts();
  assert.deepEqual(badges, ["up", "disk 500 ms", "clock +1 min"]);
  const told = await inspector(page).getByRole("tabpanel").innerText();
  assert.match(told, /disk write takes\s+500 ms[^]*clock\s+1 min ahead/);
  // No clock can show a time before the scene began: that is said, and nothing changes.
  const behind = button(page, "Clock is −1 min");
  assert.equal(await behind.getAttribute("aria-disabled"), "true");
  assert.match(await behind.getAttribute("title"), /at most .*: that is when the simulation began/);
  await behind.press("Enter");
  await page.getByText(/can go back by at most .*: that is when the simulation began/).first().waitFor();
  assert.equal(await pressed("Clock is"), "+1 min");
  // What the console set is among the values.
  await type(page, "fault slow-disk us-east/n2 20ms");
  await page.locator("#console-input").press("Escape");
  await page.locator(".insp__more .dial__value").getByText("20 ms", { exact: true }).waitFor();
  assert.equal(await pressed("Disk write takes"), "20 ms");
  await button(page, "Disk write takes no time").press("Enter");
  await button(page, "Clock is correct").press("Enter");
  await wrong.waitFor({ state: "detached" });
}, still);

journey("the values of a disk and a clock fit a phone, in menu and inspector", async (page) => {
  const inside = (part) => part.evaluateAll((all) => all.every((one) => {
    const { left, right, height } = one.getBoundingClientRect();
    return left >= 0 && right <= innerWidth && height >= 24 && one.scrollWidth <= one.clientWidth;
  }));
  await page.locator('.server:has-text("n2") .server__hex').click({ button: "right" });
  const items = page.getByRole("menuitemradio");
  assert.equal(await items.count(), 9);
  assert.ok(await inside(items));
  await items.last().click();
  await page.locator('.server:has-text("n2") .wrong', { hasText: "clock +1 h" }).waitFor();
}, { ...still, viewport: { width: 390, height: 844 } });

journey("a partition, chosen from the list by keyboard and drawn over the links", async (page) => {
  await page.keyboard.press("f");
  const sides = page.getByTestId("partition");
  await sides.getByLabel("us-east/n1", { exact: true }).focus();
  await page.keyboard.press("Space");
  await sides.getByLabel(/Drop silently/).check();
  await sides.getByRole("button", { name: "Isolate selected" }).press("Enter");
  await page.locator(".link.blocked").first().waitFor();
  await sides.waitFor({ state: "hidden" });
  await page.keyboard.press("f");
  await broken(page).first().waitFor();
  assert.equal(await broken(page).count(), 1, "a partition is one fault");
  await page.getByTestId("broken").getByRole("button", { name: "Heal all" }).click();
  await page.locator(".link.blocked").first().waitFor({ state: "detached" });
  await page.keyboard.press("f");
  await sides.getByLabel(/Drop silently/).uncheck();

  await sides.getByRole("button", { name: "Draw a line to cut" }).click();
  const note = page.locator(".cut-note");
  await note.waitFor();
  const box = async (name) => page.locator(`.server:has-text("${name}") .server__hex`).boundingBox();
  const [n1, n2, n3] = [await box("n1"), await box("n2"), await box("n3")];
  const middle = ({ x, y, width, height }) => ({ x: x + width / 2, y: y + height / 2 });
  const [a, b, c] = [n1, n2, n3].map(middle);
  // A missed line can be drawn again.
  await page.mouse.move(a.x, a.y - 60);
  await page.mouse.down();
  await page.mouse.move(a.x + 2, a.y - 58);
  await page.mouse.up();
  assert.ok(await note.isVisible());
  // Across the ways from n1 to both others.
  const far = { x: (b.x + c.x) / 2, y: (b.y + c.y) / 2 };
  const at = { x: a.x + (far.x - a.x) * 0.45, y: a.y + (far.y - a.y) * 0.45 };
  const [dx, dy] = [-(far.y - a.y), far.x - a.x];
  await page.mouse.move(at.x + dx * 0.4, at.y + dy * 0.4);
  await page.mouse.down();
  await page.mouse.move(at.x, at.y, { steps: 4 });
  await page.locator(".stage__cut").waitFor();
  await page.mouse.move(at.x - dx * 0.4, at.y - dy * 0.4, { steps: 4 });
  await page.mouse.up();
  await page.locator(".link.route.cut").nth(1).waitFor();
  await note.waitFor({ state: "detached" });
  assert.equal(await page.locator(".link.route.cut").count(), 2);
  await openTab(page, "Console");
  await output(page).getByText(/fault partition/).first().waitFor({ state: "attached" });
}, still);

journey("an election is settled beforehand, and an acknowledgement gets lost", async (page) => {
  await select(page, '.server:has-text("n3") [data-stop]', "n3");
  await inspector(page).getByText("More faults").click();
  await button(page, "Make it win the next election").click();
  await page.locator('.server:has-text("n3") .wrong', { hasText: "will win" }).waitFor();
  await fault(page, "Kill leader n2");
  await rest(page);
  await select(page, ".tape [data-stop]", "ORDERS");
  assert.match(await tab(page, "Raft"), /n3\s+leader\s+2/);
  await button(inspector(page), "Close").click();

  await page.locator('.app:has-text("checkout") .app__pill').click({ button: "right" });
  await page.getByRole("menuitem", { name: "Lose its next ack" }).press("Enter");
  await page.locator('.app:has-text("checkout") .wrong', { hasText: "loses an ack" }).waitFor();
  await publishAndRest(page);
  assert.equal(await page.locator(".app .wrong").count(), 0);
  await select(page, '.app:has-text("checkout") [data-stop]', "checkout");
  assert.match(await tab(page, "Operations"), /timed out|retry|no answer/i);
}, still);

journey("a whole region goes dark and comes back, from its name on the stage", async (page) => {
  // By keyboard.
  await select(page, '.cluster:has-text("us-east") [data-stop]', "us-east");
  await inspector(page).getByText("More faults").press("Enter");
  await button(page, "Kill all servers").press("Enter");
  await page.locator(".server.down").nth(2).waitFor();
  await rest(page);
  // By pointer: a click beside its parts selects nothing, one on its name selects it.
  await page.locator(".cluster__panel").click({ position: { x: 12, y: 60 } });
  assert.equal(await page.locator(".cluster.selected").count(), 0);
  await page.locator(".cluster__name").click();
  await page.locator(".cluster.selected").waitFor();
  await page.locator(".cluster__name").click({ button: "right" });
  const menu = page.getByRole("menu", { name: "Actions for us-east" });
  await menu.getByRole("menuitem", { name: "Restart all servers" }).press("Enter");
  await page.locator(".server.down").first().waitFor({ state: "detached" });
  assert.deepEqual(await accessibilityFindings(page), []);
}, still);
