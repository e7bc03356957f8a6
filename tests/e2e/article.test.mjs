// A reader pastes the fragments of an article, which assume things that do not exist, and presses only what
// the page offers.

import { accessibilityFindings } from "./support/accessibility.mjs";
import { AS_SHOWN, expect, test } from "./support/fixtures.mjs";
import { button, inspector, rest, select, undo, visit } from "./support/page.mjs";
import { control, editor, printed, runCode, speedUp, state } from "./support/program.mjs";
import { drawn } from "./support/wait.mjs";

const stream = (name) => `.stage__svg [aria-label^="stream ${name},"]`;

/** Presses what the page offers, each when it is there. */
async function accept(page, ...offers) {
  for (const offer of offers) {
    await rest(page);
    await button(page.locator(".program"), offer).click();
  }
  await rest(page);
}

/** Checks the look of an error, and runs the correction that the page offers. */
async function correct(page) {
  await expect(control(page, "Correct the code")).toBeVisible();
  expect(await accessibilityFindings(page)).toEqual([]);
  await accept(page, "Correct the code");
  await expect(page.getByText("The code has been corrected. Press Run")).toBeVisible();
  await drawn(page);
  await editor(page).press("Control+Enter");
}

/** Checks that a stream has a message with this subject. */
async function has(page, selector, subject) {
  await select(page, selector);
  await expect(inspector(page).getByRole("cell", { name: subject, exact: true })).toBeVisible();
}

test("fragments about a bucket and a source show their effects", { tag: "@full" }, async ({ page }) => {
  await visit(page, "playground-empty-regions.html?tab=program");
  await speedUp(page);
  await page.getByLabel("Runs in").selectOption("eu-west");
  await runCode(
    page,
    `flags = await js.create_key_value(bucket="flags", history=3)
await flags.put("theme", b"dark")
await flags.purge("theme")
async for change in await flags.watchall():
    if change.value:
        apply_flag(change.key)
        print("changed to", change.value)`,
  );
  await expect(page.getByTestId("program-error")).toHaveText(/line 5[\s\S]*AttributeError/, AS_SHOWN);
  await expect(editor(page).locator(".cm-line.error")).toHaveText(/if change\.value/, AS_SHOWN);
  await correct(page);
  await expect(page.getByTestId("idle")).toBeVisible();
  await expect(page.getByTestId("diagnosis")).toHaveCount(0);
  await accept(page, "Put a value for theme");
  await expect(printed(page)).toContainText("changed to b'sample'");

  await runCode(page, 'print("history", [old.operation for old in await flags.history("theme")])');
  await expect(printed(page)).toContainText("history ['PURGE', None]");
  await expect(state(page)).toContainText("has finished running this code. Earlier code is still running.");
  await expect(page.getByRole("separator", { name: /^Fragment/ }).last()).toHaveAccessibleName("Fragment 2");

  await runCode(page, 'await js.add_stream(name="ALL", sources=[StreamSource(name="LOGS")])');
  await accept(page, "Set it up");
  await expect(page.locator(stream("ALL"))).toHaveAccessibleName(/\b1 message.*leader eu-west/);
});

test("fragments about mirrors, sources and a work queue show their effects", { tag: "@full" }, async ({
  page,
}) => {
  await page.emulateMedia({ colorScheme: "dark" });
  await visit(page, "playground-empty.html?tab=program");
  await speedUp(page);
  const why = page.locator(".program").getByTestId("diagnosis");
  const mirror = `${stream("LOGS")}[aria-label*="eu-west"]`;

  await test.step("the same code makes the mirror in a new region, and one Undo takes it all back", async () => {
    await runCode(page, `await js.add_stream(name="LOGS", mirror=StreamSource(name="LOGS"))`);
    await correct(page);
    await expect(why).toContainText("region add eu-west");
    await accept(page, "Set it up and run again");
    await expect(state(page)).toContainText("python-2 has finished.");
    await undo(page);
    await expect(page.locator(mirror)).toHaveCount(0);
    await accept(page, "Set it up and run again");
    await has(page, mirror, "logs.sample");
  });

  await test.step("one offer creates all origins", async () => {
    await runCode(
      page,
      'await js.add_stream(name="ALL", sources=[StreamSource(name=name) for name in ("LOGS-WEB", "LOGS-APP")])',
    );
    await accept(page, "Set it up");
    await has(page, stream("ALL"), "logs.web.sample");
    await has(page, stream("ALL"), "logs.app.sample");
  });

  await test.step("code that has failed runs again, and its error goes", async () => {
    await runCode(
      page,
      `rename = SubjectTransform(src="logs.>", dest="web.>")
await js.add_stream(name="ALL", sources=[StreamSource(name="LOGS-WEB", subject_transforms=[rename])])`,
    );
    await expect(page.getByTestId("program-error")).toContainText("<fragment 3>");
    await expect(why).toContainText(
      "Delete the stream ALL in eu-west, which has different settings, and its 2 messages",
    );
    await accept(page, "Set it up and run again");
    await has(page, stream("ALL"), "web.web.sample");
    await expect(page.getByTestId("program-error")).toHaveCount(0);
    await expect(page.locator(".program__state.succeeded")).toBeVisible();
  });

  await test.step("a filter on a mirror gets its message through the origin", async () => {
    await runCode(
      page,
      'await js.add_stream(name="BAD", sources=[StreamSource(name="LOGS", filter_subject="logs.error.>")])',
    );
    await accept(page, "Set it up");
    await has(page, stream("BAD"), "logs.error.sample");
    await expect(page.locator(stream("BAD"))).toHaveAccessibleName(/\b1 message/);
  });

  await test.step("a work queue gets a task, and then a worker", async () => {
    await runCode(
      page,
      `await js.add_stream(name="MAILS", subjects=["mails.>"], retention="workqueue")
await js.subscribe("mails.>", queue="senders")`,
    );
    await accept(page, "Publish to mails.sample");
    await expect(page.locator(stream("MAILS"))).toHaveAccessibleName(/\b1 message/);
    await accept(page, "Start a worker that acks");
    await expect(page.locator(stream("MAILS"))).toHaveAccessibleName(/\b0 messages/);
  });

  await test.step("the run survives a reload", async () => {
    await page.reload();
    await expect(page.locator(mirror)).toHaveAccessibleName(/\b2 messages/);
    await expect(page.locator(stream("BAD"))).toHaveAccessibleName(/\b1 message/);
  });
});
