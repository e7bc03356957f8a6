// What a person does with the page: publish, watch, step back, inspect, break, type;
// by mouse and by keyboard.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { accessibilityFindings, started } from "./support/browser.mjs";
import {
  button, caption, cells, clock, closeMenu, details, enter, fault, hopBack, hopForward, inspector,
  more, openMenu, openTab, output, publish, publishAndFollow, publishAndRest, rest, select, stageFor, status,
  timeline, toBeginning, toEnd, type,
} from "./support/page.mjs";
import { appears, eventually } from "./support/wait.mjs";

const journey = stageFor({ before, after });
const still = { reducedMotion: "reduce" };

/** Waits until the console has printed something. */
const printed = (page, pattern) => output(page).filter({ hasText: pattern }).waitFor({ state: "attached" });

journey("shows a cluster of three, a stream with three copies and its applications", async (page) => {
  assert.equal(await page.locator(".server").count(), 3);
  for (const name of ["n1", "n2", "n3"]) {
    assert.equal(await page.locator(`.server:has-text("${name}")`).count(), 1);
  }
  assert.match(await page.locator(".tape").textContent(), /ORDERS/);
  assert.match(await page.locator(".tape").textContent(), /R3/);
  for (const app of ["checkout", "audit"]) {
    assert.equal(await page.locator(`.app:has-text("${app}")`).count(), 1);
  }
  assert.equal(await page.locator(".server__crown[d^=M]").count(), 1, "one leader wears the crown");
  await rest(page);
});

journey("an order is seen on its whole way", async (page) => {
  await appears(page, ".packet", () => publish(page));
  await page.locator(".cell.live").first().waitFor();
  await rest(page);
  assert.match(await caption(page), /checkout gets/);
  const wire = await (await openTab(page, "Wire")).innerText();
  assert.match(wire, /PUB\s+orders\.new/);
  assert.match(wire, /"id":101/);
  assert.match(wire, /"stream":"ORDERS","seq":1/);
  await openTab(page, "Sequence");
  assert.ok((await page.locator(".diagram__arrow").count()) >= 6);
});

journey("the same by typing, with the real CLI's words", async (page) => {
  await type(page, `nats pub -J orders.new '{"id":101}'`);
  await printed(page, /Sequence: 1/);
  const text = await output(page).innerText();
  assert.match(text, /Published 10 bytes to "orders\.new"/);
  assert.match(text, /Stored in Stream: ORDERS/);
}, still);

journey("steps back and forth land on the same moments", async (page) => {
  await publishAndRest(page);
  await hopBack(page);
  const moment = async () => [await clock(page), await details(page), await timeline(page).inputValue()];
  const seen = [];
  for (let n = 0; n < 6; n += 1) {
    seen.push(await moment());
    await hopBack(page);
  }
  assert.equal(new Set(seen.map(String)).size, seen.length, seen.join("\n"));
  for (const expected of seen.reverse()) {
    await hopForward(page);
    assert.deepEqual(await moment(), expected);
  }
});

journey("scrubs to the beginning and the end", async (page) => {
  await publishAndRest(page);
  const [end, result] = [await clock(page), await caption(page)];
  await timeline(page).fill("0");
  assert.equal(await cells(page), 0);
  assert.notEqual(await clock(page), end);
  await timeline(page).fill("1000");
  assert.equal(await cells(page), 1);
  assert.equal(await timeline(page).getAttribute("aria-valuetext"), result);
}, still);

journey("acting in the past keeps both futures", async (page) => {
  await publishAndRest(page);
  await publishAndRest(page);
  assert.equal(await cells(page), 2);
  await toBeginning(page);
  assert.equal(await cells(page), 0);
  await publishAndRest(page);
  assert.equal(await cells(page), 1);
  const current = async () => (await openMenu(page, "Playback")).locator("[aria-current]").innerText();
  assert.match(await current(), /^Instead, at .*: checkout publishes orders\.new/);
  await button(page, "The first run").click();
  assert.equal(await current(), "The first run");
  await toEnd(page);
  assert.equal(await cells(page), 2);
}, still);

journey("the inspector shows a stream as it is", async (page) => {
  await publishAndRest(page);
  await page.locator(".tape__row").first().click();
  const panel = inspector(page);
  await panel.getByTestId("inspector").waitFor();
  assert.match(await panel.innerText(), /ORDERS/);
  assert.match(await panel.innerText(), /orders\.new/);
  await panel.getByRole("tab", { name: "Raft" }).click();
  assert.match(await panel.innerText(), /term/i);
  assert.match(await panel.innerText(), /n1[\s\S]*n2[\s\S]*n3/);
  await panel.getByRole("tab", { name: "API" }).click();
  const json = await panel.locator("[role=tabpanel] pre").first().innerText();
  assert.match(json, /io\.nats\.jetstream\.api\.v1\.stream_info_response/);
  assert.match(json, /"num_replicas":\s*3/);
}, still);

journey("everything on the stage can be inspected", async (page) => {
  for (const selector of [".server", ".app", ".tape", ".link"]) {
    await select(page, `${selector} [data-stop]`);
    await page.getByTestId("inspector").waitFor();
    assert.ok((await inspector(page).getByRole("tab").count()) >= 1, selector);
    await page.keyboard.press("Escape");
    await inspector(page).waitFor({ state: "detached" });
  }
});

journey("a killed leader is replaced, and why is told", async (page) => {
  await publishAndRest(page);
  await fault(page, /^Kill leader/);
  await rest(page);
  assert.equal(await page.locator(".server.down").count(), 1);
  assert.equal(await page.locator(".server:not(.down) .server__crown[d^=M]").count(), 1);
  await enter(page, `pub -J orders.new '{"id":102}'`);
  assert.equal(await cells(page), 2);
  await select(page, ".server.down [data-stop]");
  await button(inspector(page), /^Restart/).click();
  await page.locator(".server.down").waitFor({ state: "detached" });
  await openTab(page, "Sequence");
  await page.locator(".diagram__touch").last().click();
  await inspector(page).getByRole("tab", { name: /why/i }).click();
  assert.ok((await page.getByTestId("why").locator("li").count()) >= 1);
}, still);

journey("a link is cut and healed", async (page) => {
  await fault(page, "Cut n1–n2");
  await page.locator(".link.cut").waitFor();
  await fault(page, /^Heal: .*n1.*n2/);
  await page.locator(".link.cut").waitFor({ state: "detached" });
  await fault(page, /^Pause leader/);
  await page.locator(".server.paused").waitFor();
  await fault(page, /^Heal: .*paused/);
  await page.locator(".server.paused").waitFor({ state: "detached" });
}, still);

journey("a pasted block runs in order, and waits for typed and clicked answers", async (page) => {
  await type(page, "$ nats stream add \\\n  NOTES\nStream created\n$ echo hi | nats pub -J notes.a # one");
  const question = page.getByTestId("console-question");
  await question.getByText("Subjects").waitFor();
  await type(page, "notes.*");
  await question.getByRole("button", { name: "Yes" }).click();
  await printed(page, /Stored in Stream: NOTES Sequence: 1/);
  await type(page, "nats stream rm NOTES");
  await question.getByText("Really delete Stream NOTES").waitFor();
  await page.locator("#console-input").press("Escape");
  await printed(page, /Cancelled/);
}, still);

journey("the console completes, remembers and corrects", async (page) => {
  await openTab(page, "Console");
  const input = page.locator("#console-input");
  await input.fill("stre");
  await input.press("Tab");
  assert.equal(await input.inputValue(), "stream ");
  await type(page, "stream lss");
  await printed(page, /error/);
  assert.match(await output(page).innerText(), /ls/);
  await input.press("ArrowUp");
  assert.equal(await input.inputValue(), "stream lss");
  await type(page, "help");
  await printed(page, /stream/);
  await type(page, "stream ls");
  await printed(page, /ORDERS/);
  await input.press("Escape");
  assert.notEqual(await page.evaluate(() => document.activeElement.id), "console-input");
}, still);

journey("the keyboard alone is enough", async (page) => {
  await page.locator(".server [data-stop]").first().focus();
  const first = await page.evaluate(() => document.activeElement.getAttribute("aria-label"));
  await page.keyboard.press("ArrowRight");
  const second = await page.evaluate(() => document.activeElement.getAttribute("aria-label"));
  assert.ok(first && second && first !== second);
  await page.keyboard.press("Enter");
  await page.getByTestId("inspector").waitFor();
  await page.keyboard.press("m");
  assert.ok(await page.evaluate(() => !!document.activeElement.closest(".insp__actions")));
  await page.locator(".press__plate").first().focus();
  await appears(page, ".packet", () => page.keyboard.press("Enter"));
  await page.evaluate(() => document.activeElement.blur());
  await page.keyboard.press("End");
  await rest(page);
  assert.equal(await cells(page), 1);
  const end = await caption(page);
  await page.keyboard.press("ArrowLeft");
  assert.notEqual(await caption(page), end);
  await page.keyboard.press("ArrowRight");
  assert.equal(await caption(page), end);
  // By the clock, it plays until it is paused.
  await page.getByLabel("Speed").selectOption("clock-0.01");
  await page.keyboard.press("Space");
  await button(page, "Pause").waitFor();
  await page.keyboard.press("Space");
  await rest(page);
  await page.keyboard.press("?");
  await page.locator("dialog[open]").waitFor();
  await page.keyboard.press("Escape");
  await page.locator("dialog[open]").waitFor({ state: "detached" });
});

for (const colorScheme of ["light", "dark"]) {
  journey(`axe finds nothing to object to in any state (${colorScheme})`, async (page) => {
    const check = async (state) => assert.deepEqual(await accessibilityFindings(page), [], state);
    await check("at rest");
    await publishAndRest(page);
    await page.locator(".tape__row").first().click();
    await check("a stream is selected");
    await type(page, "stream ls");
    await check("the console is open");
    await page.locator("#console-input").press("Escape");
    await openTab(page, "Legend");
    await check("the legend is open");
    await more(page, "Keys");
    await page.locator("dialog[open]").waitFor();
    await check("the help is open");
  }, { colorScheme, ...still });
}

for (const [width, height] of [[820, 560], [390, 844], [320, 640]]) {
  journey(`fits ${width} px without scrolling sideways`, async (page) => {
    const wide = () => page.evaluate(() => document.documentElement.scrollWidth);
    assert.ok((await wide()) <= width, `${await wide()} px wide`);
    const fits = async (state) => {
      const parts = "header button, summary, .popover__panel, .playback button, select, .caption, .inspector";
      const cut = await page.locator(parts).evaluateAll((all) => {
        const isCut = ({ left, right }) => left < -0.5 || right > innerWidth + 0.5;
        const found = all.filter((one) => one.checkVisibility() && isCut(one.getBoundingClientRect()));
        return found.map((one) => one.cloneNode().outerHTML);
      });
      assert.deepEqual(cut, [], state);
      assert.ok((await wide()) <= width, `${state}: ${await wide()} px wide`);
    };
    await fits("on arrival");
    await page.getByLabel("About this scene").click();
    await page.getByRole("heading", { name: "Things to try" }).waitFor();
    await fits("about the scene");
    await page.keyboard.press("Escape");
    for (const name of ["Add", "Faults", "More", "Playback"]) {
      await openMenu(page, name);
      await fits(name);
      await closeMenu(page, name);
    }
    await select(page, ".server [data-stop]", "n1");
    await fits("the inspector");
    await button(inspector(page), "Close").click();
    await openTab(page, "Sequence");
    assert.ok(await page.locator(".diagram").isVisible());
    await fits("the diagram");
  }, { viewport: { width, height }, ...still });
}

journey("embedded, it shows the stage, the caption and the playback bar, and rests", async (page) => {
  for (const selector of [".brand", ".popover.more", ".header__share", "#console-input"]) {
    assert.equal(await page.locator(selector).count(), 0, selector);
  }
  assert.ok(await page.getByTestId("caption").isVisible());
  assert.ok(await button(page, "Play").isVisible());
  await appears(page, ".packet", () => page.locator(".press").first().click());
  // The way out leads to this very moment.
  await rest(page);
  const out = page.getByRole("link", { name: "Open in the sandbox" });
  await out.focus();
  await out.and(page.locator('[href*="#s="]')).waitFor();
  const [opened] = await Promise.all([page.context().waitForEvent("page"), out.press("Enter")]);
  await started(opened);
  await button(opened, "Share").waitFor();
  await rest(opened);
  assert.deepEqual([await clock(opened), await status(opened)], [await clock(page), await status(page)]);
}, { query: "?embed=1&start=auto", viewport: { width: 820, height: 560 } });

journey("asks for no animation frame while it rests", async (page) => {
  await rest(page);
  const asked = () => page.evaluate(async () => {
    let count = 0;
    const original = window.requestAnimationFrame;
    window.requestAnimationFrame = (callback) => {
      count += 1;
      return original.call(window, callback);
    };
    await new Promise((resolve) => setTimeout(resolve, 600));
    window.requestAnimationFrame = original;
    return count;
  });
  // The caption is still to be announced, which takes some frames.
  await eventually(async () => assert.equal(await asked(), 0));
});

journey("with less motion wanted, an order is stored at once, or followed hop by hop", async (page) => {
  await publish(page);
  await rest(page);
  assert.equal(await cells(page), 1);
  await publishAndFollow(page);
  let hops = 0;
  for (; hops < 40 && (await cells(page)) < 2; hops += 1) await hopForward(page);
  assert.equal(await cells(page), 2);
  assert.ok(hops >= 4, `${hops} hops`);
}, still);

journey("a link brings back the very moment", async (page) => {
  await publishAndRest(page);
  await hopBack(page);
  const moment = async () => [await clock(page), await caption(page), await cells(page), await status(page)];
  const seen = await moment();
  await page.getByRole("button", { name: "Share" }).click();
  const link = await page.getByTestId("share-link").inputValue();
  assert.ok(link.length < 2000, `${link.length} characters`);
  await page.goto("about:blank");
  await page.goto(link);
  await started(page);
  await page.locator(".server").first().waitFor();
  await rest(page);
  assert.deepEqual(await moment(), seen);
  assert.equal(await page.locator(".notice").count(), 0);
});

journey("a link of another version says so, and the page works", async (page) => {
  assert.match(await page.getByTestId("notice").innerText(), /made by a newer version/);
  await page.getByRole("button", { name: "Dismiss" }).click();
  assert.equal(await page.locator(".notice").count(), 0);
  await publishAndRest(page);
  assert.equal(await cells(page), 1);
}, { query: "#s=99.AAAA" });

journey("a scene that is not there is named", async (page) => {
  assert.match(await page.getByTestId("notice").innerText(), /no scene called "moon"/);
}, { query: "?scene=moon" });
