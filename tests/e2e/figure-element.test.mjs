// Figures as a course page on another site sees them: their colours, heights, errors and downloads.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { coursePage, example, folderWith, fragment, frameOf } from "./support/course.mjs";
import { test as base, expect } from "./support/fixtures.mjs";
import { button, timeline, visit } from "./support/page.mjs";
import { downloadInto } from "./support/scorm.mjs";
import { drawn, started } from "./support/wait.mjs";

const FILE = example("figure-file");
const CREAM = "rgb(251, 247, 238)";
const BROWN = "rgb(32, 28, 22)";
const GREEN = "rgb(47, 93, 58)";

const test = base.extend({
  /** Opens a course page with this HTML, and these files beside it. */
  openCourse: ({ page, serve }, use) =>
    use(async (html, files) => {
      const pages = { "/": coursePage(html), "/my-figure.txt": FILE, "/favicon.ico": "", ...files };
      await page.goto((await serve({ prefix: "/none/", pages, hostname: "localhost" })).origin);
    }),
});

// A column of 640 pixels.
test.use({ viewport: { width: 656, height: 1100 } });

const ownFile = (site) =>
  `${example("figure-script", site.url)}<wind-tunnel figure src="my-figure.txt">An ID makes a retry safe.</wind-tunnel>`;
const downloads = (host) => host.served.filter(({ file }) => file.endsWith(".wasm")).length;
const heightOf = (frame) => frame.evaluate(() => innerHeight);
const hasColor = (locator, color) => expect(locator).toHaveCSS("background-color", color);

test("the guide's figure joins its page, and shares a download with one that names its mistake", async ({
  page,
  serve,
  openCourse,
}) => {
  const site = await serve({ headers: { "Cache-Control": "no-store" } });
  await openCourse(`<body style="background: ${CREAM}">${ownFile(site)}`, {
    "/typo.txt": FILE.replace("--subjects", "--subject"),
    "/spent.txt": FILE.replace(/```controls[\s\S]*/, `\`\`\`controls\n${example("figure-spent")}\`\`\`\n`),
    "/more.txt":
      FILE.replace("topology:\n", `${example("figure-look")}$&`)
        .replace("```controls\n", `$&${example("figure-controls")}`)
        .replace("```captions\n", `$&${example("figure-caption")}`) + example("figure-chart"),
  });
  const frame = await frameOf(page);
  await started(frame);
  await page.evaluate(() => {
    document.body.insertAdjacentHTML("beforeend", '<wind-tunnel figure src="typo.txt"></wind-tunnel>');
  });
  await expect(page.getByRole("alert")).toContainText(/typo\.txt: .*Line 10: .*'--subjects'/);
  expect(downloads(site)).toBe(1);
  await expect(page.getByText("makes a retry safe")).toHaveJSProperty("innerText", "");
  await hasColor(frame.locator("body"), CREAM);
  await hasColor(button(frame, "Publish with an ID"), GREEN);

  const height = await heightOf(frame);
  expect(height).toBeLessThanOrEqual(500);
  await button(frame, "Publish with an ID").click();
  await expect(frame.locator("svg").getByText("order 1").first()).toBeVisible();
  await page.locator("body").evaluate((body, color) => (body.style.background = color), BROWN);
  await hasColor(frame.locator("body"), BROWN);
  await button(frame, "Publish with an ID").click();
  await expect(frame.getByText("has seen this ID before").first()).toBeVisible();
  expect(await heightOf(frame)).toBe(height);

  await test.step("the guide's other controls, caption, chart and icons fit into that file", async () => {
    await page.evaluate(() => {
      document.body.innerHTML = '<wind-tunnel figure src="more.txt"></wind-tunnel>';
    });
    const more = page.frameLocator("iframe");
    await button(more, "Crash biller").click();
    await expect(more.getByRole("slider", { name: "Billing time" })).toBeVisible();
    await expect(more.getByText("Orders waiting").first()).toBeVisible();
    for (let n = 0; n < 3; n++) await button(more, "Publish without an ID").click();
    await expect(more.getByText("orders are waiting").first()).toBeVisible();
    await expect(more.locator(".cell .face").first()).toBeVisible();
  });

  await test.step("its buttons take turns in one place, wait for their press, and end in Start again", async () => {
    await page.evaluate(() => {
      document.body.innerHTML = '<wind-tunnel figure src="spent.txt"></wind-tunnel>';
    });
    const spent = await frameOf(page);
    await started(spent);
    const leftOf = async (name) => (await button(spent, name).boundingBox()).x;
    const place = await leftOf("Stop billing");
    await button(spent, "Stop billing").press("Enter");
    await expect(button(spent, "Delete the stream")).toBeFocused();
    expect(await leftOf("Delete the stream")).toBe(place);
    const height = await heightOf(spent);
    await spent.evaluate(() => {
      const note = ([{ target }]) => (globalThis.keptFocus ??= target === document.activeElement);
      new MutationObserver(note).observe(document.activeElement, { attributeFilter: ["aria-disabled"] });
    });
    await page.keyboard.press("Enter");
    await expect(button(spent, "Start again")).toHaveClass(/pri/);
    expect(await spent.evaluate(() => globalThis.keptFocus)).toBe(true);
    expect(await heightOf(spent)).toBe(height);
    await button(spent, "Start again").click();
    await expect(button(spent, "Stop billing")).toBeVisible();
    await expect(button(spent, "Reset")).toBeVisible();
  });

  const warnings = [];
  page.on("dialog", (dialog) => warnings.push(dialog.accept()));
  await page.goto("about:blank");
  expect(warnings).toEqual([]);
});

test("Publish gives all that a figure needs, and its image waits for one press", { tag: "@full" }, async ({
  page,
  serve,
  problems,
}) => {
  await visit(page, "?write=figure");
  const preview = page.frameLocator("iframe");
  await expect(button(preview, "Reset")).toBeVisible();
  const editor = page.getByRole("textbox", { name: "Your lesson, in Markdown" });
  const template = await editor.inputValue();

  await test.step("a trial run warns of a misspelt name, and a search of an unseen caption", async () => {
    const findings = page.getByRole("region", { name: "Errors and advice" });
    await expect(findings.getByText("✓ No errors")).toBeVisible();
    await button(findings, "Check the captions").click();
    await expect(findings.getByText("each caption appeared")).toBeVisible();

    await editor.fill(template.replace("{stream ORDERS last}", "{stream ORDRS last}"));
    await button(findings, /^Advice in line \d+: .* Did you mean ORDERS\?/).click();
    const selected = await editor.evaluate((it) => it.value.slice(it.selectionStart, it.selectionEnd));
    expect(selected).toContain("{stream ORDRS last}");
    await expect(findings.getByText("No errors")).toHaveCount(0);
    await button(findings, "Check the captions").click();
    await expect(findings.getByText("this caption never appeared")).toBeVisible();
  });

  await editor.fill(template.replaceAll("Order a mug", "Buy"));
  await expect(button(preview, "Buy")).toBeVisible();

  await page.getByRole("tab", { name: "Publish" }).click();
  await page.getByLabel("from my own site").check();
  const field = (name) => page.getByRole("textbox", { name }).inputValue();
  const [script, block] = [
    await field("The script for your site"),
    await field("The Markdown for your page"),
  ];
  await page.getByLabel("Use files instead").check();
  await expect(page.getByText(/It unpacks to \d+ kB\./)).toBeVisible();
  await expect(page.getByText(/It unpacks to [\d.]+ MB\./).first()).toBeVisible();
  const html = script + (await field("The Markdown for your page"));
  const folder = folderWith({
    "index.html": coursePage(`<body style="background: ${BROWN}">${html}`),
    "auto.html": coursePage(
      example("figure-image", "windtunnel/")
        .replaceAll("my-figure", "room-for-three-orders")
        .replace(" figure ", ' figure start="auto" '),
    ),
    "block.html": coursePage(script + block),
    "ours.html": coursePage(`${script}<wind-tunnel figure="key-value-race"></wind-tunnel>`),
    "favicon.ico": "",
  });
  await downloadInto(page, folder, "Download the figure's files");
  await downloadInto(page, folder);
  const host = await serve({ dist: folder, prefix: "/", cors: false });
  await page.goto(host.url);
  const element = page.locator("wind-tunnel");
  const image = element.locator("img:visible");

  await test.step("the image follows the page, not the system, and no frame loads", async () => {
    await expect(image).toHaveAttribute("src", /-dark\.svg#wide$/);
    await expect(button(page, /^Start/)).toBeVisible();
    const files = host.served.map(({ file }) => file);
    expect(files.filter((file) => file.startsWith("windtunnel"))).toEqual([join("windtunnel", "embed.js")]);
  });

  await test.step("one press starts it in the same place, with the focus", async () => {
    const before = await element.boundingBox();
    await button(page, /^Start/).press("Enter");
    const frame = await frameOf(page);
    await started(frame);
    await expect(image).toHaveCount(0);
    expect(await element.boundingBox()).toEqual(before);
    await page.keyboard.press("Tab");
    await expect(frame.getByRole("toolbar")).toBeFocused();
    await page.keyboard.press("Tab");
    await expect(button(frame, "Buy")).toBeFocused();
    await page.keyboard.press("Enter");
    await expect(frame.getByRole("img")).toContainText("mug 3");
  });

  await test.step("paper gets the light image", async () => {
    await page.emulateMedia({ media: "print" });
    await expect(image).toHaveAttribute("src", /-light\.svg$/);
    await expect(page.locator("iframe")).toBeHidden();
  });

  await test.step("with start=auto, only reduced motion needs the press", async () => {
    await page.emulateMedia({ media: "screen" });
    await page.goto(`${host.url}auto.html`);
    await expect(button(page, /^Start/)).toBeVisible();
    await page.emulateMedia({ reducedMotion: "no-preference" });
    await page.reload();
    await started(await frameOf(page));
    await expect(image).toHaveCount(0);
  });

  await test.step("the zip plays the block and our figures, without Open", async () => {
    for (const [file, label] of Object.entries({
      "block.html": "Buy",
      "ours.html": "Both change the price",
    })) {
      await page.goto(host.url + file);
      const frame = await frameOf(page);
      await button(frame, label).click();
      await expect(timeline(frame)).toBeVisible();
      await expect(frame.getByRole("link")).toHaveCount(0);
    }
  });

  await test.step("it plays no link, and takes content only from the origins that its owner lists", async () => {
    problems.allow(/could not start/);
    for (const file of ["embed.html", "figure-mirror-lag.html"]) {
      await page.goto(`${host.url}windtunnel/${file}${fragment(FILE)}`);
      await expect(page.getByText("plays figures only in pages of its own site")).toBeVisible();
    }
    const pages = {
      "/": coursePage(script.replace("windtunnel/", `${host.url}$&`) + block),
      "/favicon.ico": "",
    };
    const other = await serve({ prefix: "/none/", pages, hostname: "localhost" });
    await page.goto(other.origin);
    await expect((await frameOf(page)).getByText("listed in allowed-hosts.js")).toBeVisible();
    const list = join(folder, "windtunnel", "allowed-hosts.js");
    const body = readFileSync(list, "utf8").replace("[] }", `["${other.origin}"] }`);
    await page.route("**/allowed-hosts.js", (route) =>
      route.fulfill({ contentType: "text/javascript", body }),
    );
    await page.reload();
    await expect(button(await frameOf(page), "Buy")).toBeVisible();
  });
});

for (const [outcome, answer] of Object.entries({ arrives: "continue", fails: "abort" })) {
  test(`a figure moves its page only once, when its font ${outcome}`, async ({
    page,
    site,
    problems,
    openCourse,
  }) => {
    problems.allow(/ERR_FAILED/);
    const requests = [];
    await page.route("**/inter.woff2", (route) => requests.push(route));
    await page.addInitScript(() => {
      globalThis.heights = [];
      addEventListener("windtunnel:height", (event) => globalThis.heights.push(event.detail));
    });
    await openCourse(`<script src="${site.url}embed.js"></script>`);
    await page.evaluate(() => {
      document.body.insertAdjacentHTML("beforeend", '<wind-tunnel figure playground="mirror"></wind-tunnel>');
    });
    await expect.poll(() => requests.length).toBe(1);
    const frame = requests[0].request().frame();
    await frame.waitForLoadState("domcontentloaded");
    await expect(button(frame, "Reset")).toBeVisible();
    const heights = () => frame.evaluate(() => globalThis.heights);
    expect(await heights()).toEqual([]);

    await requests[0][answer]();
    await drawn(frame);
    await expect(async () => expect(await heights()).toEqual([await heightOf(frame)])).toPass();
  });
}

test("our figures follow their page's colours and width without the engine", { tag: "@full" }, async ({
  page,
  serve,
  openCourse,
}) => {
  const site = await serve({});
  await openCourse(example("figures", site.url).replace("<iframe", '<iframe sandbox="allow-scripts"'));
  const [element, sandboxed] = ["wind-tunnel iframe", "[sandbox]"].map((it) => page.frameLocator(it));
  for (const frame of [element, sandboxed]) await hasColor(frame.locator("body"), CREAM);
  await page.locator("html").evaluate((root) => root.classList.add("dark"));
  await hasColor(element.locator("body"), BROWN);
  await page.emulateMedia({ colorScheme: "dark" });
  await page.addStyleTag({ content: "wind-tunnel { --windtunnel-background: url(/no-colour.png) }" });
  await hasColor(element.locator("body"), "rgb(255, 255, 255)");

  await page.setViewportSize({ width: 374, height: 1400 });
  const narrow = element.locator('.figure__picture[data-width="358"]');
  await expect.poll(() => narrow.evaluate((it) => it.clientHeight - it.getAttribute("height"))).toBe(0);
  for (const frame of [element, sandboxed]) await expect(button(frame, "Reset")).toBeInViewport({ ratio: 1 });
  expect(downloads(site)).toBe(0);
});

test("figures that start together share one download after the first has failed", { tag: "@full" }, async ({
  page,
  serve,
  problems,
  openCourse,
}) => {
  problems.allow(/404|could not start/);
  const site = await serve({});
  await page.route("**/*.wasm", (route) => route.fulfill({ status: 404 }), { times: 1 });
  await openCourse(ownFile(site).repeat(3));
  const frames = await Promise.all([0, 1, 2].map((nth) => frameOf(page, nth)));
  const counts = (selector) => Promise.all(frames.map((frame) => frame.locator(selector).count()));
  await expect.poll(() => counts("html[data-failed]")).toContain(1);
  await expect.poll(async () => (await counts("html[data-started]")).sort()).toEqual([0, 1, 1]);
  expect(downloads(site)).toBe(1);
});
