// A figure in a course page: its still, its first press, its height and its colours.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { coursePage, folderWith, PLAYGROUND } from "./support/course.mjs";
import { expect, test } from "./support/fixtures.mjs";
import { button } from "./support/page.mjs";
import { drawn, started } from "./support/wait.mjs";

/** Headings and landmarks are up to the page around a figure. */
const RULES_FOR_PAGES = / (landmark-one-main|page-has-heading-one|region):/;

async function expectAccessible(frame) {
  const findings = await accessibilityFindings(frame);
  expect(findings.filter((finding) => !RULES_FOR_PAGES.test(finding))).toEqual([]);
}

const frameIn = async (element) => (await element.locator("iframe").elementHandle()).contentFrame();

/** Returns the pixels that a picture has beyond those that it asks for. Runs in its frame. */
const spareHeight = (picture) => picture.clientHeight - picture.getAttribute("height");

/** Returns the pairs of tokens that lack AA contrast on some background. Runs in a frame that has axe. */
function weakPairs() {
  const { Color, getContrast } = globalThis.axe.commons.color;
  const probe = document.body.appendChild(document.createElement("i"));
  const colorOf = (token) => {
    probe.style.color = `var(--${token})`;
    return new Color().parseString(getComputedStyle(probe).color);
  };
  const weak = [];
  const backgrounds = "fff fbf7ee e9e9e9 ccc 777 747474 f00 0f0 00f ff0 0aa 323232 002b36 000";
  for (const background of backgrounds.split(" ")) {
    dispatchEvent(new CustomEvent("windtunnel:colors", { detail: { background, accent: background } }));
    const check = (inks, surfaces, ratio) => {
      const papers = surfaces.map(colorOf);
      for (const ink of inks) {
        const color = colorOf(ink);
        if (papers.some((paper) => !(getContrast(paper, color) >= ratio))) weak.push(`${ink}, ${background}`);
      }
    };
    const onStage = ["bg", "panel", "raise"];
    check(["text", "muted", "faint"], ["ground", ...onStage], 4.5);
    check(["edge"], ["ground", ...onStage], 3);
    check(["fault", "deliver", "ack", "publish", "replicate", "mirror", "control"], onStage, 4.5);
    check(["on-accent"], ["accent"], 4.5);
  }
  return weak;
}

test("a figure is a part of its page, and loads the simulator only when it is needed", async ({
  page,
  serve,
}) => {
  const { promise: released, resolve: release } = Promise.withResolvers();
  const site = await serve({ halfway: () => released });
  const html = `<script src="${site.url}embed.js"></script>
    <body style="width: 640px; background: #fbf7ee; --windtunnel-accent: #2f5d3a; font: 17px 'A Web Font', serif">
    <wind-tunnel id="ours" figure="mirror-link"></wind-tunnel>
    <wind-tunnel id="own" figure src="own.txt" style="margin-top: 110vh"></wind-tunnel>`;
  const files = { "index.html": coursePage(html), "own.txt": PLAYGROUND, "favicon.ico": "" };
  await page.goto((await serve({ dist: folderWith(files), prefix: "/" })).url);
  const frame = await frameIn(page.locator("#ours"));
  const publish = button(frame, "Publish an order");
  const newOrder = frame.locator('.cell.live[data-entity$=":9:ORDERS"]');
  const places = (frame) =>
    frame
      .locator("html, .figure__stage, .control, #figure-reset")
      .evaluateAll((all) => all.map((part) => part.getBoundingClientRect().toJSON()));
  const expectFullHeight = (frame) => expect.poll(() => frame.getByRole("img").evaluate(spareHeight)).toBe(0);

  const still =
    await test.step("the still has the picture, the controls and the page's colours", async () => {
      await expect(frame.getByRole("button")).toHaveText(["Publish an order", "Cut the link", "Reset"]);
      await expect(frame.locator("body")).toHaveCSS("background-color", "rgb(251, 247, 238)");
      await expect(publish).toHaveCSS("background-color", "rgb(47, 93, 58)");
      await expect(frame.locator(".figure__caption")).toHaveCSS("font-size", "17px");
      await expect(publish).toHaveCSS("font-family", '"A Web Font", serif');
      await expectAccessible(frame);
      await expectFullHeight(frame);
      expect(site.served.filter(({ file }) => file.endsWith(".wasm"))).toEqual([]);
      return places(frame);
    });

  await test.step("early presses show progress, take effect in order and are announced", async () => {
    await publish.press("Enter");
    await frame.getByRole("slider", { name: "Latency" }).press("Home");
    await button(frame, "Cut the link").dblclick();
    await publish.press("Enter");
    await expect(frame.getByRole("progressbar")).toBeVisible();
    const overlaps = await frame.locator("#still .figure__caption > p").evaluate((caption) => {
      const words = new Range();
      words.selectNodeContents(caption);
      const { top, left } = document.getElementById("loading").getBoundingClientRect();
      return [...words.getClientRects()].some((line) => line.bottom > top && line.right > left);
    });
    expect(overlaps, "the progress lies on the caption").toBe(false);
    release();
    await started(frame);
    await expect(frame.locator('.cell.live[data-entity$=":10:ORDERS"]')).toHaveCount(1);
    await expect(frame.getByRole("img")).toContainText("2 behind");
    await expect(publish).toBeFocused();
    await expect(async () => {
      const caption = await frame.locator(".figure__caption > p").first().textContent();
      expect(caption).toContain("the shop keeps selling");
      expect(await frame.getByTestId("live").textContent()).toContain(caption);
    }).toPass();
    await expectAccessible(frame);
  });

  await test.step("nothing has moved, even when a switch has its other label", async () => {
    expect(await places(frame)).toEqual(still);
    await button(frame, "Heal the link").click();
    await expect(frame.getByRole("img")).toContainText("100 ms");
  });

  await test.step("Open leads to this moment, and Reset to the first", async () => {
    const open = frame.getByRole("link", { name: "Open" });
    await open.focus();
    await expect(open).toHaveAttribute("href", /figure-mirror-link\.html#s=/);
    await button(frame, "Reset").click();
    await expect(newOrder).toHaveCount(0);
    await expect(frame.getByRole("button")).toHaveCount(3);
  });

  await test.step("every background gives AA contrast, and only colours are accepted", async () => {
    expect(await frame.evaluate(weakPairs)).toEqual([]);
    const detail = { background: "url(//example.org/a)", accent: "var(--fault)" };
    await frame.evaluate((detail) => dispatchEvent(new CustomEvent("windtunnel:colors", { detail })), detail);
    expect(await frame.evaluate(() => document.documentElement.style.length)).toBe(0);
  });

  await test.step("a font has limits, and only plain names", async () => {
    const caption = frame.locator(".figure__caption");
    for (const [font, size, family] of [
      ['90px "a} * {color: red", url(//example.org/a), "Some Mono"', "18px", '"Some Mono", monospace'],
      ["2px Times", "14px", "Times, serif"],
    ]) {
      await frame.evaluate((detail) => dispatchEvent(new CustomEvent("windtunnel:font", { detail })), {
        font,
      });
      await expect(caption).toHaveCSS("font-size", size);
      await expect(caption).toHaveCSS("font-family", family);
    }
  });

  const own = await test.step("an author's file starts in view, and says nothing unasked", async () => {
    await page.locator("#own").scrollIntoViewIfNeeded();
    const own = await frameIn(page.locator("#own"));
    await started(own);
    await expect(button(own, "Publish")).toBeVisible();
    await expect(own.locator(".brand__mark, .third-party")).toHaveCount(0);
    await expectFullHeight(own);
    await drawn(own);
    await expect(own.getByTestId("live")).toBeEmpty();
    return own;
  });

  await test.step("Skip ahead comes without moving anything, and hands on the focus", async () => {
    const before = await places(own);
    await own.getByRole("slider", { name: "Max age" }).press("ArrowLeft");
    await expect(button(own, "Skip ahead")).toBeVisible();
    expect(await places(own)).toEqual(before);
    await button(own, "Skip ahead").press("Enter");
    await expect(own.locator("#stage")).toBeFocused();
  });
});

test("with start=auto, a figure runs while it is in view, and does not keep talking", {
  tag: "@full",
}, async ({ page, serve }) => {
  const site = await serve({});
  const html = `<script src="${site.url}embed.js"></script>
    <body style="width: 640px; margin-block: 110vh">
    <wind-tunnel figure="retention-backlog" start="auto"></wind-tunnel>`;
  const files = { "index.html": coursePage(html), "favicon.ico": "" };
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await page.goto((await serve({ dist: folderWith(files), prefix: "/" })).url);
  const element = page.locator("wind-tunnel");
  const frame = await frameIn(element);
  const line = () => frame.locator(".chart-line").getAttribute("d");
  const waiting = async () => Number(await frame.locator(".live-chart b").textContent());
  const places = () =>
    frame
      .locator(".live-chart, .control, #figure-reset")
      .evaluateAll((all) => all.map((part) => part.getBoundingClientRect().toJSON()));
  const expectToRun = async () => expect.poll(line).not.toBe(await line());
  /** Lets some frames of the host pass, because a figure out of view gets none. */
  const passFrames = () =>
    page.evaluate(async () => {
      for (let count = 0; count < 20; count += 1) await new Promise(requestAnimationFrame);
    });

  await test.step("it loads and runs once it is in view, and nothing moves", async () => {
    await expect.poll(() => frame.locator(".figure__picture:visible").evaluate(spareHeight)).toBe(0);
    const still = await places();
    await expect(frame.locator("html")).not.toHaveAttribute("data-loading");
    await element.scrollIntoViewIfNeeded();
    await started(frame);
    await expectToRun();
    expect(await places()).toEqual(still);
    await expect(frame.getByTestId("live")).toBeEmpty();
    await expectAccessible(frame);
  });

  await test.step("after the answer to a press, the screen reader is left alone", async () => {
    await frame.getByRole("slider", { name: "Packing time" }).press("End");
    await expect(frame.locator(".chart-mark-label")).toHaveText("5 s");
    await expect.poll(waiting).toBeGreaterThan(4);
    const spoken = await frame.getByTestId("live").innerHTML();
    await expect.poll(waiting).toBeGreaterThan(6);
    expect(await frame.getByTestId("live").innerHTML()).toBe(spoken);
  });

  await test.step("but it hears which figure has the focus, and when harm begins", async () => {
    await expect(frame.locator("body > [aria-live]")).toContainText("Figure: ");
    await expect(frame.getByTestId("live")).toContainText("removed");
  });

  await test.step("it stands still out of view, and runs again after Reset", async () => {
    await page.evaluate(() => scrollTo(0, 0));
    await expect.poll(() => frame.evaluate(() => Boolean(windtunnelHost.offScreen()))).toBe(true);
    await passFrames();
    const before = await line();
    await passFrames();
    expect(await line()).toBe(before);
    await element.scrollIntoViewIfNeeded();
    await expectToRun();
    await button(frame, "Reset").click();
    await expect(frame.locator(".chart-mark")).toHaveCount(0);
    await expectToRun();
  });

  await test.step("with reduced motion, it waits for Play", async () => {
    await page.emulateMedia({ reducedMotion: "reduce" });
    await page.reload();
    await element.scrollIntoViewIfNeeded();
    const reloaded = await frameIn(element);
    await started(reloaded);
    await reloaded.getByText("Play", { exact: true }).click();
    await expect(button(reloaded, "Pause")).toBeVisible();
  });
});
