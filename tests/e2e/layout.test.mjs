// The one layout: a calm arrival, panels that cover neither caption nor playback bar, the drawer, and a
// newcomer's way through the sandbox without the console.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import { accessibilityFindings, started } from "./support/browser.mjs";
import { add, button, caption, drawn, fault, inspector } from "./support/page.mjs";
import { openTab, pause, rest, select, stageFor } from "./support/page.mjs";

const journey = stageFor({ before, after });
const SIZES = [[1440, 900], [1280, 720], [700, 520], [390, 844]];
const at = (width, height) => ({ viewport: { width, height }, reducedMotion: "reduce" });
const form = (page) => page.getByTestId("form");
const stream = (name) => `.stage__svg [aria-label^="stream ${name},"]`;

const overlap = (a, b) =>
  Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x) > 1 &&
  Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y) > 1;

/** Checks that a panel, the caption and the playback bar are all in the window, and apart. */
async function assertApart(page, panel, name) {
  await drawn(page);
  const { width, height } = page.viewportSize();
  const [box, ...others] = await Promise.all(
    [panel, page.getByTestId("caption"), page.getByTestId("playback")].map((part) => part.boundingBox()),
  );
  for (const { x, y, width: w, height: h } of [box, ...others]) {
    assert.ok(x > -1 && y > -1 && x + w < width + 1 && y + h < height + 1, `${name}: all is in the window`);
  }
  assert.ok(!others.some((other) => overlap(box, other)), `${name} covers the caption or the playback bar`);
}

for (const [width, height] of SIZES.slice(0, 2)) {
  journey(`on arrival at ${width}x${height}, the stage has the room and one thing to try`, async (page) => {
    const stage = await page.locator("#stage").boundingBox();
    const share = (stage.width * stage.height) / (width * height);
    assert.ok(share > 0.64, `the stage has ${share} of the window`);
    const controls = await page.locator("a, button, input, select, summary").evaluateAll((all) => {
      const isShown = (one) => one.checkVisibility() && one.getBoundingClientRect().top >= 0;
      return all.filter((one) => isShown(one) && !one.closest(".caption__text")).length;
    });
    assert.ok(controls >= 15 && controls <= 24, `${controls} controls`);
    assert.ok(!overlap(await page.locator(".first-step").boundingBox(), stage), "the hint hides nothing");
    assert.deepEqual(await accessibilityFindings(page), []);
    await button(page, "Publish an order").click();
    await page.locator(".cell.live").waitFor();
    assert.deepEqual(await page.locator("#stage").boundingBox(), stage, "the stage stays as it is");
  }, at(width, height));
}

for (const [width, height] of SIZES) {
  journey(`at ${width}x${height}, nothing covers the caption or the playback bar`, async (page) => {
    for (const tab of [undefined, "Console"]) {
      if (tab) await assertApart(page, await openTab(page, tab), tab);
      for (const menu of [".about", ".add", ".fault-list", ".what-if", ".more", ".playback__menu"]) {
        const summary = page.locator(`.popover${menu} > summary`);
        await summary.click();
        await assertApart(page, page.locator(`.popover${menu} > .popover__panel`), menu);
        await summary.press("Escape");
      }
      await add(page, "Stream");
      await form(page).getByText("More settings").click();
      await assertApart(page, form(page), "the form");
      await button(form(page), "Close").click();
      await select(page, stream("ORDERS"), "ORDERS");
      await assertApart(page, inspector(page), "the inspector");
      await button(inspector(page), "Close").click();
    }
  }, at(width, height));
}

journey("with the drawer open, the inspector shows data without scrolling, and code last", async (page) => {
  await openTab(page, "Wire");
  await select(page, stream("KV_config"), "config");
  const panel = await inspector(page).boundingBox();
  const value = await inspector(page).getByText("db-1.internal", { exact: true }).first().boundingBox();
  assert.ok(value.y + value.height < panel.y + panel.height, "the first value is in sight");
  assert.ok((await inspector(page).getByRole("region", { name: "Code" }).boundingBox()).y > value.y);
  assert.deepEqual(await accessibilityFindings(page), []);
}, { query: "?scene=config-bucket", ...at(1280, 720) });

journey("on a phone, the inspector leaves the selection in sight", async (page) => {
  for (const thing of [stream("KV_config"), '[aria-label^="server n1,"]', '[aria-label^="app api,"]']) {
    await select(page, thing);
    const boxes = [await inspector(page).boundingBox(), await page.locator(thing).boundingBox()];
    assert.ok(!overlap(...boxes), thing);
  }
}, { query: "?scene=config-bucket", ...at(390, 844) });

for (const [width, height] of SIZES.slice(1, 3)) {
  journey(`at ${width}x${height}, the inspector leaves the selection and Publish in reach`, async (page) => {
    for (const name of ["server n1", "server n2", "server n3", "app api", "stream KV_config"]) {
      const thing = `.stage__svg [aria-label^="${name},"]`;
      await select(page, thing);
      const panel = await inspector(page).boundingBox();
      for (const part of [name.startsWith("stream") ? ".switch" : thing, ".press"]) {
        assert.ok(!overlap(panel, await page.locator(part).first().boundingBox()), `${name}: ${part}`);
      }
    }
  }, { query: "?scene=config-bucket", ...at(width, height) });
}

journey("the stage makes room for the inspector with the first action, not before", async (page) => {
  const stage = page.locator("#stage");
  const whole = await stage.boundingBox();
  await select(page, '[aria-label^="server n1,"]');
  assert.deepEqual(await stage.boundingBox(), whole);
  await button(inspector(page), "Kill n1").click();
  await rest(page);
  assert.ok(!overlap(await stage.boundingBox(), await inspector(page).boundingBox()));
  await button(inspector(page), "Close").click();
  assert.deepEqual(await stage.boundingBox(), whole);
}, at(1280, 720));

journey("the menu Faults restarts a server that it has killed", async (page) => {
  for (const action of ["Kill n1", "Restart n1"]) {
    await fault(page, action, "us-east/n1");
    await rest(page);
  }
  assert.equal(await page.locator(".fault-list__count").count(), 0);
}, at(1280, 720));

journey("the drawer is resized by mouse, finger and keyboard", async (page) => {
  const panel = await openTab(page, "Wire");
  const edge = page.getByRole("separator", { name: "Height of the drawer" });
  /** Returns by how many pixels the drawer grows through something that is done at its edge. */
  async function growth(act) {
    const [before, { x, y, width }] = [await panel.boundingBox(), await edge.boundingBox()];
    await act(x + width / 2, y + 4);
    await assertApart(page, panel, "the drawer");
    return (await panel.boundingBox()).height - before.height;
  }
  const byMouse = await growth(async (x, y) => {
    await page.mouse.move(x, y);
    await page.mouse.down();
    await page.mouse.move(x, y - 100, { steps: 3 });
    await page.mouse.up();
  });
  assert.ok(Math.abs(byMouse - 100) < 8, `the edge follows the mouse: ${byMouse}`);
  const browser = await page.context().newCDPSession(page);
  const touch = (type, ...touchPoints) => browser.send("Input.dispatchTouchEvent", { type, touchPoints });
  const byFinger = await growth(async (x, y) => {
    await touch("touchStart", { x, y });
    for (const by of [40, 80]) await touch("touchMove", { x, y: y + by });
    await touch("touchEnd");
  });
  assert.ok(Math.abs(byFinger + 80) < 8, `the edge follows the finger: ${byFinger}`);
  assert.ok((await growth(() => edge.press("ArrowUp"))) > 0);
  assert.ok((await growth(() => edge.press("End"))) > 0);
  assert.ok((await growth(() => edge.press("ArrowDown"))) < 0, "the greatest height is one that fits");
  assert.ok((await growth(() => edge.press("Home"))) < 0);
}, { hasTouch: true, ...at(1280, 720) });

/** Fills in the open form, runs it, and rests. */
async function submit(page, fields = {}) {
  for (const [name, value] of Object.entries(fields)) {
    await form(page).getByLabel(name, { exact: true }).fill(value);
  }
  await button(form(page), "Run").click();
  await rest(page);
}

async function assertTold(page, pattern) {
  await drawn(page);
  await rest(page);
  assert.match(await caption(page), pattern);
}

journey("a newcomer watches a bucket, loses an update, stores an object and kills a worker", async (page) => {
  await page.getByRole("link", { name: "Windtunnel" }).click();
  await page.getByRole("link", { name: "Open the sandbox" }).click();
  await page.waitForURL(/scene-one-order\.html/);
  await started(page);
  const press = (name) => button(inspector(page), name).click();

  await add(page, "Key-value bucket");
  await submit(page, { TTL: "1h" });
  await assertTold(page, /expires after 1 h/);
  await press("Watch");
  await rest(page);
  await press("Put");
  await submit(page);
  await assertTold(page, /db\.host is db-1/);

  assert.match(await page.getByTestId("outlook").innerText(), /db\.host expires in/);
  await button(page, "Play").click();
  await assertTold(page, /for 1 h, so it expires/);

  // The second update still expects the revision that the first one has replaced.
  await press("Put");
  await submit(page);
  await press("Update");
  await submit(page);
  await press("Update");
  await submit(page, { Value: "db-9", Revision: "2" });
  await assertTold(page, /at revision 3 now\. So the update of revision 2 is rejected/);
  await button(form(page), "Close").click();
  await inspector(page).getByText("Rejected updates").waitFor();

  await add(page, "Object store");
  await submit(page);
  await press("Put object");
  await submit(page, { Metadata: "owner=ann" });
  await assertTold(page, /model\.bin is safe, with its metadata: .*owner/);
  await inspector(page).getByText("ann", { exact: true }).waitFor();

  await add(page, "Work queue");
  await submit(page);
  for (const _ of ["one", "another"]) {
    await add(page, "Worker");
    await pause(page);
  }
  await press("Publish a task");
  await submit(page);
  await assertTold(page, /worker-\d gets task 1/);
  await button(page.getByTestId("caption"), /^worker-\d/).click();
  await press(/^Kill/);
  await assertTold(page, /second delivery/);
  assert.deepEqual(await accessibilityFindings(page), []);
}, at(1280, 720));

journey("a refused setting is explained below its field, and Faults can lose an ack", async (page) => {
  await add(page, "Publisher");
  await pause(page);
  const field = inspector(page).locator(".knob", { hasText: "One every" }).getByRole("textbox");
  await field.fill("often");
  await field.press("Enter");
  const error = await inspector(page).getByRole("alert").boundingBox();
  const { y, height } = await field.boundingBox();
  assert.ok(error.y >= y + height - 1 && error.y < y + height + 30);
  await fault(page, "Lose its next ack", "checkout");
  await page.locator(".fault-list > summary", { hasText: "1 active" }).waitFor();
}, at(1280, 720));

journey("an answer given with Enter leaves the focus in the lesson's text", async (page) => {
  const choice = page.locator(".ask.open .choice").first();
  await rest(page);
  for (let n = 0; n < 10 && (await choice.count()) === 0; n += 1) {
    await page.getByTestId("lesson-next").click();
    await rest(page);
  }
  await choice.press("Enter");
  await rest(page);
  assert.ok(await page.evaluate(() => document.activeElement.closest(".column") !== null));
}, { query: "?lesson=1-everything-is-a-stream", ...at(1280, 720) });

journey("the screen stays filled from one demonstration to the next", async (page) => {
  const title = () => page.locator("h1").textContent();
  await page.locator(".column .part").first().waitFor({ state: "attached" });
  const first = await title();
  for (let n = 0; n < 40 && [first, "Lesson"].includes(await title()); n += 1) {
    await page.keyboard.press("PageDown");
    await rest(page);
  }
  assert.notEqual(await title(), first);
  await page.waitForFunction(() => document.fullscreenElement);
}, { query: "?lesson=demos/full-stream&present=1", ...at(1280, 720) });
