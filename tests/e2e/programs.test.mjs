// The tab Program: pasted code runs on the stage, in time with the world. The runtimes themselves are tested
// without a browser in tests/programs, and their isolation in sandbox.test.mjs.

import { readFileSync } from "node:fs";
import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, fullUnless, test } from "./support/fixtures.mjs";
import { DIST } from "./support/host.mjs";
import { button, hopBack, openTab, pause, rest, select, status, toEnd, visit } from "./support/page.mjs";
import { code, control, editor, ends, printed, runCode, speedUp, state } from "./support/program.mjs";
import { drawn, started } from "./support/wait.mjs";

const EMPTY = "scene-empty.html?tab=program";
const example = (name) => readFileSync(new URL(`../programs/examples/${name}.py`, import.meta.url), "utf8");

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

test("the programs of an article end as on the real server, and a mistake is corrected", async ({ page }) => {
  await visit(page, "scene-empty-regions.html?tab=program");
  await speedUp(page);
  await page.getByLabel("Runs in").selectOption("eu-west");
  // All in one program, because Python takes seconds to start.
  for (const [name, end] of Object.entries({
    settings: /wrong last sequence: 2\n[\s\S]*revision 1 .*\nrevision 2 .*\nrevision 3 .* DEL\n/,
    model: /512000 bytes in 4 chunks[\s\S]*whole: True\n/,
    tasks: /picture 0' attempt 2\nleft 0\n/,
    mirror: /copied 1\n/,
  })) {
    await runCode(page, example(name));
    await ends(page, "python-1 has finished");
    await expect(printed(page)).toHaveText(end);
  }
  // The mirror has taken the name of one of its streams.
  await runCode(page, 'await js.delete_stream("ORDERS-US")');
  await ends(page, "python-1 has finished");
  await runCode(page, example("report"));
  await ends(page, "python-1 has finished");
  await expect(printed(page)).toHaveText(/REPORT \{('\S+': 1,? ?){4}\}\nLARGE \{'\S+': 1\}\n/);

  await runCode(
    page,
    'obj = await js.object_store("models")\nprint((await obj.info("model.pkl")).size, "B")',
  );
  await ends(page, "python-1 has failed");
  await expect(page.getByTestId("program-error")).toHaveText(/line 2[\s\S]*AttributeError/, AS_SHOWN);
  await expect(editor(page).locator(".cm-line.error")).toHaveText(/obj\.info/, AS_SHOWN);
  for (const colorScheme of ["dark", "light"]) {
    await page.emulateMedia({ colorScheme });
    expect(await accessibilityFindings(page)).toEqual([]);
  }
  await control(page, "Correct the code").click();
  await drawn(page);
  await editor(page).press("Control+Enter");
  await ends(page, "python-1 has finished");
  await expect(printed(page)).toHaveText(/512000 B\n/);
});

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
  await page.click(".playback__menu > summary");
  const line = await page.waitForSelector('[data-testid="status"]');
  return await line.evaluate((element) => element.textContent.match(/checksum (\w+)/)[1]);
}

for (const [name, [language, text]] of Object.entries(COUNTING)) {
  test(
    `a run of ${language} is the same again, after stepping back and in Firefox`,
    fullUnless(language === "javascript"),
    async ({ page, site, newVisitor, firefoxPage }) => {
      const runIn = async (page) => {
        await visit(page, EMPTY);
        await runCode(page, text);
        await ends(page, `${name} has finished`);
        return (await status(page)).checksum;
      };
      const checksum = await runIn(page);
      await expect(printed(page)).toHaveText(/one\ntwo\n/);
      for (let hops = 0; (await printed(page).textContent()).includes("two\n"); hops += 1) {
        expect(hops, "the last line is a few hops back").toBeLessThan(30);
        await hopBack(page);
      }
      await expect(printed(page)).toHaveText(/one\n/);
      await expect(state(page)).toHaveText(new RegExp(`${name} is running`), AS_SHOWN);
      await toEnd(page);
      expect((await status(page)).checksum).toBe(checksum);
      expect(await runIn(await newVisitor())).toBe(checksum);
      expect(await checksumInFirefox(firefoxPage, site.url + EMPTY, language, text)).toBe(checksum);
    },
  );
}

test("an endless loop is noticed and stopped, and its code outlives a reload", async ({ page }) => {
  await visit(page, EMPTY);
  const endless = "for (let turn = 0; ; turn += 1);";
  await runCode(page, endless);
  await expect(page.locator(".busy", { hasText: "js-1 is computing" })).toBeVisible();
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
  await expect(state(page)).toHaveText(/js-1 waits for you/, AS_SHOWN);
  expect(JSON.stringify(host.served.slice(before))).not.toMatch(/sandbox\.js/);
  await control(page, "Run").click();
  await expect(state(page)).toHaveText("js-1 is waiting.");
});

test("a site that was built without Node says what is missing", async ({ page, serve, problems }) => {
  const read = (file) => readFileSync(file.startsWith("programs/") ? "" : `${DIST}/${file}`);
  problems.allow(/404/);
  const host = await serve({ read });
  await visit(page, host.url + EMPTY);
  await expect(page.getByText(/install Node/)).toBeVisible();
});
