// The tab Program: pasted code runs on the stage, in time with the world. The runtimes themselves are tested
// without a browser in tests/programs, and their isolation in sandbox.test.mjs.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import puppeteer from "puppeteer-core";
import { accessibilityFindings, assertClean, started } from "./support/browser.mjs";
import { DIST } from "./support/host.mjs";
import { button, hopBack, openTab, pause, rest, select, status, toEnd } from "./support/page.mjs";
import { code, control, editor, ends, printed, runCode, state } from "./support/program.mjs";
import { ownSites } from "./support/site.mjs";
import { PATIENCE, drawn } from "./support/wait.mjs";

const ownSite = ownSites({ before, after });

const EMPTY = "scene-empty.html?tab=program";
const example = (name) => readFileSync(new URL(`../programs/examples/${name}.py`, import.meta.url), "utf8");

/** Programs by their names. They use the clock and random numbers, as the clients do for their inboxes. */
const COUNTING = {
  "js-1": ["javascript", `const kv = await new Kvm(nc).create("counts");
for (const word of ["one", "two"]) {
  await kv.put(word, \`\${Math.random()} \${Date.now()}\`);
  console.log(word);
  await new Promise((resolve) => setTimeout(resolve, 500));
}`],
  "python-1": ["python", `kv = await js.create_key_value(bucket="counts")
for word in ["one", "two"]:
    await kv.put(word, f"{random.random()} {datetime.now()} {uuid.uuid4()} {set(word)}".encode())
    print(word)
    await asyncio.sleep(0.5)`],
};

async function open(t, address, hostOptions) {
  const site = await ownSite(t, hostOptions, { reducedMotion: "reduce" });
  await site.page.goto(site.host.url + address);
  await started(site.page);
  return site;
}

test("the programs of an article end as on the real server, and a mistake is corrected", async (t) => {
  const { page, problems } = await open(t, "scene-empty-regions.html?tab=program");
  await page.getByLabel("Runs in").selectOption("eu-west");
  // All in one program, because Python takes seconds to start.
  for (const [name, end] of Object.entries({
    settings: /wrong last sequence: 2\n[^]*revision 1 .*\nrevision 2 .*\nrevision 3 .* DEL\n/,
    model: /512000 bytes in 4 chunks[^]*whole: True\n/,
    tasks: /picture 0' attempt 2\nleft 0\n/,
    mirror: /copied 1\n/,
  })) {
    await runCode(page, example(name));
    await ends(page, "python-1 has finished");
    assert.match(await printed(page).textContent(), end);
  }
  // The mirror has taken the name of one of its streams.
  await runCode(page, 'await js.delete_stream("ORDERS-US")');
  await ends(page, "python-1 has finished");
  await runCode(page, example("report"));
  await ends(page, "python-1 has finished");
  assert.match(await printed(page).textContent(), /REPORT \{('\S+': 1,? ?){4}\}\nLARGE \{'\S+': 1\}\n/);

  await runCode(page, 'obj = await js.object_store("models")\nprint((await obj.info("model.pkl")).size, "B")');
  await ends(page, "python-1 has failed");
  assert.match(await page.getByTestId("program-error").innerText(), /line 2[^]*AttributeError/);
  assert.match(await editor(page).locator(".cm-line.error").innerText(), /obj\.info/);
  for (const colorScheme of ["dark", "light"]) {
    await page.emulateMedia({ colorScheme });
    assert.deepEqual(await accessibilityFindings(page), []);
  }
  await control(page, "Correct the code").click();
  await editor(page).press("Control+Enter");
  await ends(page, "python-1 has finished");
  assert.match(await printed(page).textContent(), /512000 B\n/);
  assertClean(problems);
});

test("a sample runs in both languages, and nothing is loaded for programs before that", async (t) => {
  const { page, problems, host } = await open(t, "scene-one-order.html");
  const calls = page.getByTestId("calls");
  await select(page, '.tape [aria-label^="stream ORDERS,"]', "ORDERS");
  assert.doesNotMatch(JSON.stringify(host.served), /programs\//);

  for (const [language, name] of [["JavaScript", "js-1"], ["Python", "python-1"]]) {
    await calls.getByLabel("Language").selectOption(language);
    await calls.getByLabel("Call").selectOption({ index: 1 });
    await button(calls, "Run").click();
    await ends(page, `${name} has finished`);
    assert.match(await printed(page).textContent(), /us-east\.\n0\b/);
  }
  assert.match(JSON.stringify(host.served), /programs\/editor\.js/);
  await page.getByLabel("Program to show").selectOption("js-1");
  assert.match(await code(page), /@nats-io/);
  assertClean(problems);
});

/** Runs code in Firefox, and returns the checksum of the run. */
async function checksumInFirefox(address, language, text) {
  const browser = await puppeteer.launch({
    browser: "firefox",
    executablePath: process.env.FIREFOX,
    extraPrefsFirefox: { "ui.prefersReducedMotion": 1 },
    defaultViewport: { width: 1440, height: 900 },
    timeout: PATIENCE,
  });
  try {
    const page = await browser.newPage();
    page.setDefaultTimeout(PATIENCE);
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
  } finally {
    await browser.close();
  }
}

for (const [name, [language, text]] of Object.entries(COUNTING)) {
  test(`a run of ${language} is the same again, after stepping back and in Firefox`, async (t) => {
    const run = async () => {
      const site = await open(t, EMPTY);
      await runCode(site.page, text);
      await ends(site.page, `${name} has finished`);
      return { ...site, checksum: (await status(site.page)).checksum };
    };
    const { page, host, problems, checksum } = await run();
    assert.match(await printed(page).textContent(), /one\ntwo\n/);
    for (let hops = 0; (await printed(page).textContent()).includes("two\n"); hops += 1) {
      assert.ok(hops < 30, "the last line is a few hops back");
      await hopBack(page);
    }
    assert.match(await printed(page).textContent(), /one\n/);
    assert.match(await state(page).innerText(), new RegExp(`${name} is running`));
    await toEnd(page);
    assert.equal((await status(page)).checksum, checksum);
    assert.equal((await run()).checksum, checksum);
    assert.equal(await checksumInFirefox(host.url + EMPTY, language, text), checksum);
    assertClean(problems);
  });
}

test("an endless loop is noticed and stopped, and its code outlives a reload", async (t) => {
  const { page, problems } = await open(t, EMPTY);
  const endless = "for (let turn = 0; ; turn += 1);";
  await runCode(page, endless);
  await page.locator(".busy", { hasText: "js-1 is computing" }).waitFor();
  await control(page, "Stop").click();
  await state(page).getByText("js-1 has ended").waitFor();
  await page.locator("iframe").waitFor({ state: "detached" });
  await pause(page);

  // Letters are no shortcuts in the editor, and the keyboard leads out of it.
  await editor(page).press("End");
  await editor(page).pressSequentially(" // 4 z");
  await editor(page).press("Escape");
  await page.keyboard.press("Tab");
  assert.equal(await page.locator(":focus").getAttribute("role"), "log");
  await page.reload();
  await started(page);
  assert.equal(await code(page), `${endless} // 4 z`);
  assertClean(problems);
});

test("the code of a link waits for a press of Run", async (t) => {
  const { page, host, problems } = await open(t, EMPTY);
  await runCode(page, 'console.log("begun");\nawait nc.subscribe("go")[Symbol.asyncIterator]().next();');
  await printed(page).getByText("begun").waitFor();
  await pause(page);
  await button(page, "Share").click();
  const link = await page.getByTestId("share-link").inputValue();

  await page.goto("about:blank");
  const before = host.served.length;
  await page.goto(link);
  await started(page);
  await rest(page);
  await openTab(page, "Program");
  assert.match(await code(page), /begun/);
  assert.match(await state(page).innerText(), /js-1 waits for you/);
  assert.doesNotMatch(JSON.stringify(host.served.slice(before)), /sandbox\.js/);
  await control(page, "Run").click();
  await state(page).getByText("js-1 is running").waitFor();
  assertClean(problems);
});

test("a site that was built without Node says what is missing", async (t) => {
  const read = (file) => readFileSync(file.startsWith("programs/") ? "" : `${DIST}/${file}`);
  const { page } = await open(t, EMPTY, { read });
  await page.getByText(/install Node/).waitFor();
});
