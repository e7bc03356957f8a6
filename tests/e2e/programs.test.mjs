// The tab Program: pasted code runs on the stage, in time with the world. The runtimes themselves are tested
// without a browser in tests/programs, and their isolation in sandbox.test.mjs.

import { readFileSync } from "node:fs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { DIST } from "./support/host.mjs";
import {
  button,
  hopBack,
  open,
  openTab,
  pause,
  rest,
  select,
  status,
  toEnd,
  visit,
} from "./support/page.mjs";
import { code, control, editor, ends, printed, runCode, state, toLastHop } from "./support/program.mjs";
import { drawn, started } from "./support/wait.mjs";

const EMPTY = "playground-empty.html?tab=program";

/** Programs by their names. They use the clock and random numbers, as the clients do for their inboxes. */
const COUNTING = {
  "js-1": [
    "javascript",
    `const kv = await new Kvm(nc).create("counts");
for (const word of ["one", "two"]) {
  await kv.put(word, \`\${Math.random()} \${Date.now()}\`);
  console.log(word);
  await new Promise((resolve) => setTimeout(resolve, 500));
}`,
  ],
  "python-1": [
    "python",
    `kv = await js.create_key_value(bucket="counts")
for word in ["one", "two"]:
    await kv.put(word, f"{random.random()} {datetime.now()} {uuid.uuid4()} {set(word)}".encode())
    print(word)
    await asyncio.sleep(0.5)`,
  ],
};

test("a sample runs in both languages, and nothing is loaded for programs before that", {
  tag: "@main",
}, async ({ page, serve }) => {
  const host = await serve();
  await visit(page, `${host.url}playground-replicas.html`);
  const calls = page.getByTestId("calls");
  await select(page, '.stream-row [aria-label^="stream ORDERS,"]', "ORDERS");
  expect(JSON.stringify(host.served)).not.toMatch(/programs\//);

  for (const [language, name] of [
    ["JavaScript", "js-1"],
    ["Python", "python-1"],
  ]) {
    await calls.getByLabel("Language").selectOption(language);
    await calls.getByLabel("Call").selectOption({ index: 1 });
    await button(calls, "Run").click();
    await ends(page, `${name} has finished`);
    await expect(printed(page)).toHaveText(/us-east\.\n2\b/);
  }
  expect(JSON.stringify(host.served)).toMatch(/programs\/editor\.js/);
  await page.getByLabel("Program to show").selectOption("js-1");
  await expect.poll(() => code(page)).toMatch(/@nats-io/);
});

test("in a lesson, the given code fails its test, and the solution passes it", async ({ page }) => {
  await open(page, "lesson-repair-a-counter.html");
  const says = (text) => expect(page.getByTestId("test-result").getByText(text)).toBeVisible();
  await page.getByRole("button", { name: /^Step 3:/ }).click();
  await expect.poll(() => code(page)).toMatch(/kv\.put/);
  await control(page, "Run").click();
  await says("Not yet.");
  await expect(page.getByTestId("test-result")).toHaveText(/the counter shows\s+1\d/, AS_SHOWN);
  await button(page, "Show a solution").click();
  await expect.poll(() => code(page)).toMatch(/kv\.update/);
  await control(page, "Run").click();
  await says("Passed.");
  await page.locator('.way__next[aria-disabled="false"]').click();
  await expect(page.locator(".ending")).toBeVisible();
});

/** Runs code in Firefox, and returns the checksum of the run. */
async function checksumInFirefox(page, address, language, text) {
  await page.goto(address);
  await page.waitForSelector("html[data-started]");
  await drawn(page);
  await page.select('[aria-label="Runs as"]', language);
  const content = await page.waitForSelector('[data-testid="editor"] >>> .cm-content');
  await content.focus();
  await content.evaluate((_, text) => document.execCommand("insertText", false, text), text);
  // Puppeteer's click waits neither for the button nor for its place.
  await drawn(page);
  await page.click('.program .pri[aria-disabled="false"]');
  await page.waitForSelector('[data-testid="program-state"]::-p-text(has finished)');
  await page.waitForSelector('[data-testid="playback"]:not([data-busy])');
  await toLastHop(page);
  await page.click(".playback__menu > summary");
  const line = await page.waitForSelector('[data-testid="status"]');
  return await line.evaluate((element) => element.textContent.match(/checksum (\w+)/)[1]);
}

for (const [name, [language, text]] of Object.entries(COUNTING)) {
  test(`a run of ${language} is the same after stepping back, and in Firefox`, { tag: "@full" }, async ({
    page,
    site,
    firefoxPage,
  }) => {
    await visit(page, EMPTY);
    await runCode(page, text);
    await ends(page, `${name} has finished`);
    const { checksum } = await status(page);
    await expect(printed(page)).toHaveText(/one\ntwo\n/);
    for (let hops = 0; (await printed(page).textContent()).includes("two\n"); hops += 1) {
      expect(hops, "the last line is a few hops back").toBeLessThan(30);
      await hopBack(page);
    }
    await expect(printed(page)).toHaveText(/one\n/);
    await expect(state(page)).toHaveText(new RegExp(`${name} is running`), AS_SHOWN);
    await toEnd(page);
    expect((await status(page)).checksum).toBe(checksum);
    await toLastHop(page);
    const inFirefox = await checksumInFirefox(firefoxPage, site.url + EMPTY, language, text);
    expect(inFirefox).toBe((await status(page)).checksum);
  });
}

test("an endless loop is noticed and stopped, and its code outlives a reload", async ({ page }) => {
  await visit(page, EMPTY);
  const endless = "for (let turn = 0; ; turn += 1);";
  await runCode(page, endless);
  const busy = page.locator(".busy", { hasText: "js-1 is computing" });
  await page.emulateMedia({ reducedMotion: "no-preference" });
  await expect(busy.getByRole("progressbar")).toBeVisible();
  await page.emulateMedia({ reducedMotion: "reduce" });
  await expect(busy.getByRole("progressbar")).toBeHidden();
  await expect(busy).toBeVisible();
  await control(page, "Stop").click();
  await expect(state(page).getByText("js-1 has ended")).toBeVisible();
  await expect(page.locator("iframe")).toHaveCount(0);
  await pause(page);

  // Letters are no shortcuts in the editor, and the keyboard leads out of it.
  await editor(page).press("End");
  await editor(page).pressSequentially(" // 4 z");
  await editor(page).press("Escape");
  await page.keyboard.press("Tab");
  await expect(page.locator(":focus")).toHaveAttribute("role", "log");
  await page.reload();
  await started(page);
  await expect.poll(() => code(page)).toBe(`${endless} // 4 z`);
});

test("the code of a link waits for a press of Run", async ({ page, serve }) => {
  const host = await serve();
  await visit(page, host.url + EMPTY);
  await runCode(page, 'console.log("begun");\nawait nc.subscribe("go")[Symbol.asyncIterator]().next();');
  await expect(printed(page).getByText("begun")).toBeVisible();
  await pause(page);
  await button(page, "Share").click();
  const link = await page.getByTestId("share-link").inputValue();

  await page.goto("about:blank");
  const before = host.served.length;
  await visit(page, link);
  await rest(page);
  await openTab(page, "Program");
  await expect.poll(() => code(page)).toMatch(/begun/);
  await expect(state(page)).toHaveText(/js-1 is ready/, AS_SHOWN);
  expect(JSON.stringify(host.served.slice(before))).not.toMatch(/sandbox\.js/);
  await control(page, "Run").click();
  await expect(state(page)).toHaveText("js-1 is running.");
  await expect(control(page, "Publish to go")).toBeVisible();
  await pause(page);
  await expect(state(page)).toHaveText("js-1 is waiting.");
});

test("a site that was built without Node says what is missing", { tag: "@full" }, async ({
  page,
  serve,
  problems,
}) => {
  const read = (file) => readFileSync(file.startsWith("programs/") ? "" : `${DIST}/${file}`);
  problems.allow(/404/);
  const host = await serve({ read });
  await visit(page, host.url + EMPTY);
  await expect(page.getByText(/install Node/)).toBeVisible();
});
