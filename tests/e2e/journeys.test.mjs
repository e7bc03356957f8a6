// What a person does in a playground: watch, inspect, type and share, by mouse and by keyboard.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, fullUnless, test } from "./support/fixtures.mjs";
import {
  button,
  caption,
  cells,
  clock,
  closeMenu,
  hopBack,
  inspector,
  more,
  open,
  openMenu,
  openTab,
  output,
  publish,
  publishAndRest,
  rest,
  seconds,
  select,
  status,
  type,
  visit,
} from "./support/page.mjs";
import { appears, drawn, started } from "./support/wait.mjs";

/** Waits until the console has printed something. */
const printed = (page, pattern) => expect(output(page).filter({ hasText: pattern })).toBeAttached();

test("a playground rests until it is used, and the keyboard alone is enough", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await open(page, "playground-replicas.html");
  await rest(page);

  await test.step("it asks for no animation frame while it rests", async () => {
    const asked = () =>
      page.evaluate(async () => {
        let count = 0;
        const original = window.requestAnimationFrame;
        window.requestAnimationFrame = (callback) => {
          count += 1;
          return original.call(window, callback);
        };
        for (let frame = 0; frame < 30; frame += 1) await new Promise((done) => original.call(window, done));
        window.requestAnimationFrame = original;
        return count;
      });
    // The caption is still to be announced, which takes some frames.
    await expect.poll(asked).toBe(0);
  });

  await test.step("the arrows lead over the stage, and Enter inspects", async () => {
    const focused = () => page.evaluate(() => document.activeElement.getAttribute("aria-label"));
    await page.locator(".server [data-stop]").first().focus();
    const first = await focused();
    await page.keyboard.press("ArrowDown");
    await drawn(page);
    expect(first).toBeTruthy();
    expect(await focused()).toBeTruthy();
    expect(await focused()).not.toBe(first);
    await page.keyboard.press("Enter");
    await expect(page.getByTestId("inspector")).toBeVisible();
    await page.keyboard.press("m");
    await expect(page.locator(".inspector :is(.insp__actions, .offers):focus-within")).toBeAttached();
    await page.keyboard.press("Escape");
    await expect(inspector(page)).toHaveCount(0);
  });

  await test.step("an order is published, and the arrows go through its moments", async () => {
    await drawn(page);
    await appears(page, ".packet", () => button(page, "Publish an order").press("Enter"));
    await rest(page);
    await page.evaluate(() => document.activeElement.blur());
    await expect(cells(page)).toHaveCount(3);
    const end = await caption(page).innerText();
    await page.keyboard.press("ArrowLeft");
    await expect(caption(page)).not.toHaveText(end, AS_SHOWN);
    await page.keyboard.press("ArrowRight");
    await expect(caption(page)).toHaveText(end, AS_SHOWN);
  });

  await test.step("at the pace of a clock, Space plays until it pauses", async () => {
    await page.keyboard.press("End");
    await page.getByLabel("Speed").selectOption("speed-2");
    await expect(button(page, "Show again")).toBeVisible();
    await page.getByLabel("Speed").selectOption("clock-1");
    await rest(page);
    const before = await seconds(page);
    await page.keyboard.press("Space");
    await expect.poll(() => seconds(page)).toBeGreaterThan(before + 1);
    await expect(button(page, "Pause")).toBeVisible();
    await page.keyboard.press("Space");
    await rest(page);
  });

  await test.step("a key opens the help", async () => {
    await page.keyboard.press("?");
    await expect(page.locator("dialog[open]")).toBeVisible();
    await page.keyboard.press("Escape");
    await expect(page.locator("dialog[open]")).toHaveCount(0);
  });
});

test("the console runs the real CLI's commands, typed or pasted", { tag: "@main" }, async ({ page }) => {
  await open(page, "playground-replicas.html");

  await test.step("an order is published by typing", async () => {
    await type(page, `nats pub -J orders.new '{"id":101}'`);
    await printed(page, /Sequence: 3/);
    const text = output(page);
    await expect(text).toHaveText(/Published 10 bytes to "orders\.new"/, AS_SHOWN);
    await expect(text).toHaveText(/Stored in Stream: ORDERS/, AS_SHOWN);
  });

  await test.step("the console completes, remembers and corrects", async () => {
    const input = page.locator("#console-input");
    await input.fill("stre");
    await input.press("Tab");
    await expect(input).toHaveValue("stream ");
    await type(page, "stream lss");
    await printed(page, /error/);
    await expect(output(page)).toHaveText(/ls/, AS_SHOWN);
    await input.press("ArrowUp");
    await expect(input).toHaveValue("stream lss");
    await type(page, "help");
    await printed(page, /stream/);
    await type(page, "stream ls");
    await printed(page, /ORDERS/);
    await input.press("Escape");
    await drawn(page);
    await expect(page.locator("#console-input")).not.toBeFocused();
  });

  await test.step("a pasted block runs in order, and waits for typed and clicked answers", async () => {
    await type(page, "$ nats stream add \\\n  NOTES\nStream created\n$ echo hi | nats pub -J notes.a # one");
    const question = page.getByTestId("console-question");
    await expect(question.getByText("Subjects")).toBeVisible();
    await type(page, "notes.*");
    await question.getByRole("button", { name: "Yes" }).click();
    await printed(page, /Stored in Stream: NOTES Sequence: 1/);
    await type(page, "nats stream rm NOTES");
    await expect(question.getByText("Really delete Stream NOTES")).toBeVisible();
    await drawn(page);
    await page.locator("#console-input").press("Escape");
    await printed(page, /Cancelled/);
  });
});

for (const colorScheme of ["light", "dark"]) {
  test(
    `axe finds nothing to object to in any state (${colorScheme})`,
    fullUnless(colorScheme === "dark"),
    async ({ page }) => {
      await page.emulateMedia({ colorScheme });
      await open(page, "playground-replicas.html");
      const check = async (state) => expect(await accessibilityFindings(page), state).toEqual([]);
      await publishAndRest(page);
      await select(page, ".stream-row [data-stop]", "ORDERS");
      await type(page, "stream ls");
      await check("the inspector and the console are open");
      await openTab(page, "Controls");
      await openTab(page, "Legend");
      await check("the controls and the legend are open");
      await more(page, "Keys");
      await expect(page.locator("dialog[open]")).toBeVisible();
      await check("the help is open");
    },
  );
}

for (const [width, height] of [
  [820, 560],
  [390, 844],
  [320, 640],
]) {
  test(
    `a playground fits ${width} px without scrolling sideways`,
    fullUnless(width === 320),
    async ({ page }) => {
      await page.setViewportSize({ width, height });
      await open(page, "playground-replicas.html");
      const wide = () => page.evaluate(() => document.documentElement.scrollWidth);
      expect(await wide()).toBeLessThanOrEqual(width);
      const fits = async (state) => {
        await drawn(page);
        const parts =
          "header button, summary, .popover__panel, .playback button, select, .caption, .inspector";
        const cut = await page.locator(parts).evaluateAll((all) => {
          const isCut = ({ left, right }) => left < -0.5 || right > innerWidth + 0.5;
          const found = all.filter((one) => one.checkVisibility() && isCut(one.getBoundingClientRect()));
          return found.map((one) => one.cloneNode().outerHTML);
        });
        expect(cut, state).toEqual([]);
        expect(await wide(), `${state}: ${await wide()} px wide`).toBeLessThanOrEqual(width);
      };
      await fits("on arrival");
      for (const name of ["Add", "Faults", "More", "Playback"]) {
        await openMenu(page, name);
        await fits(name);
        await closeMenu(page, name);
      }
      await select(page, ".server [data-stop]", "n1");
      await fits("the inspector");
      await button(inspector(page), "Close").click();
      await openTab(page, "Sequence");
      await expect(page.locator(".diagram")).toBeVisible();
      await fits("the diagram");
    },
  );
}

test("an embed leads to the same moment on a page of its own", { tag: "@full" }, async ({ page }) => {
  await page.setViewportSize({ width: 820, height: 560 });
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await open(page, "playground-replicas.html?embed=1&start=auto");
  await expect(button(page, "Play"), "it does not play by itself").toBeVisible();
  await appears(page, ".packet", () => publish(page));
  await rest(page);
  await hopBack(page);
  await button(page, "More controls").click();
  const out = page.getByRole("link", { name: "Open in Windtunnel" });
  await out.focus();
  await expect(out.and(page.locator('[href*="#s="]'))).toBeVisible();
  const [opened] = await Promise.all([page.context().waitForEvent("page"), out.press("Enter")]);
  await started(opened);
  await expect(button(opened, "Share")).toBeVisible();
  await rest(opened);
  expect([await clock(opened).innerText(), await status(opened)]).toEqual([
    await clock(page).innerText(),
    await status(page),
  ]);
});

test("a link brings back the very moment", { tag: "@main" }, async ({ page }) => {
  await open(page, "playground-replicas.html");
  await publishAndRest(page);
  await hopBack(page);
  const moment = async () => [
    await clock(page).innerText(),
    await caption(page).innerText(),
    await cells(page).count(),
    await page.locator(".last-call__box").innerText(),
    await status(page),
  ];
  const seen = await moment();
  await page.getByRole("button", { name: "Share" }).click();
  const link = await page.getByTestId("share-link").inputValue();
  expect(link.length).toBeLessThan(2000);
  await page.goto("about:blank");
  await visit(page, link);
  await expect(page.locator(".server").first()).toBeVisible();
  await rest(page);
  expect(await moment()).toEqual(seen);
  await expect(page.locator(".notice")).toHaveCount(0);
});

test("a link of another version in the query of the start page says so", async ({ page }) => {
  await visit(page, "?s=99.AAAA");
  await expect(page.getByRole("alert")).toHaveText(/its format is unknown/, AS_SHOWN);
  await expect(page.locator("#stage, .start")).toBeHidden();
  await expect(page.getByRole("link", { name: "Go to the start page" })).toBeVisible();
});
