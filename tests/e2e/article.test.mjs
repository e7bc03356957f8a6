// A reader pastes the fragments of an article, which assume things that do not exist, and presses only what
// the page offers.

import { expect, test } from "./support/fixtures.mjs";
import { button, inspector, rest, select, visit } from "./support/page.mjs";
import { control, printed, runCode, speedUp, state } from "./support/program.mjs";

const stream = (name) => `.stage__svg [aria-label^="stream ${name},"]`;

/** Presses what the page offers, each when it is there. */
async function accept(page, ...offers) {
  for (const offer of offers) {
    await rest(page);
    await button(page.locator(".program"), offer).click();
  }
  await rest(page);
}

async function correct(page) {
  await accept(page, "Correct the code");
  await expect(page.getByText("The code is corrected. Press Run")).toBeVisible();
  await control(page, "Run").click();
}

/** Checks that a stream has a message with this subject. */
async function has(page, selector, subject) {
  await select(page, selector);
  await expect(inspector(page).getByRole("cell", { name: subject, exact: true })).toBeVisible();
}

test("fragments about buckets, objects and a work queue show their effects", async ({ page }) => {
  await visit(page, "scene-empty.html?tab=program");
  await speedUp(page);
  await runCode(
    page,
    `flags = await js.create_key_value(bucket="flags", history=3)
await flags.put("theme", b"dark")
await flags.purge("theme")
async for change in await flags.watchall():
    if change and change.value:
        apply_flag(change.key)
        print("changed to", change.value)`,
  );
  await accept(page, "Put a value into theme");
  await correct(page);
  await accept(page, "Put a value into theme");
  await expect(printed(page)).toContainText("changed to b'sample'");

  await runCode(page, 'print("history", [old.operation for old in await flags.history("theme")])');
  await expect(printed(page)).toContainText("history ['PURGE', None]");
  await expect(state(page)).toContainText("has finished this code. Earlier code is still running.");

  await runCode(
    page,
    `files = await js.create_object_store("files")
print((await files.put("big", open("model.pkl", "rb"))).chunks, "chunks")`,
  );
  await expect(printed(page)).toContainText("3 chunks");

  await runCode(
    page,
    `await js.add_stream(name="MAILS", subjects=["mails.>"], retention="workqueue")
await js.subscribe("mails.>", queue="senders")`,
  );
  await accept(page, "Publish on mails.sample");
  await expect(page.locator(stream("MAILS"))).toHaveAccessibleName(/\b1 message/);
  await accept(page, "Start a worker that acks");
  await expect(page.locator(stream("MAILS"))).toHaveAccessibleName(/\b0 messages/);
});

test("fragments about mirrors and sources show their effects", async ({ page }) => {
  await visit(page, "scene-empty.html?tab=program");
  await speedUp(page);
  await runCode(page, `await js.add_stream(name="LOGS", mirror=StreamSource(name="LOGS"))`);
  await accept(page, /^Create the stream LOGS/, "Add the region eu-west", "Mirror it in eu-west");
  await accept(page, "Publish on logs.sample");
  await expect(page.getByText("That cause is gone now.")).toBeVisible();
  await has(page, `${stream("LOGS")}[aria-label*="eu-west"]`, "logs.sample");

  await runCode(
    page,
    'await js.add_stream(name="ALL", sources=[StreamSource(name="LOGS"), StreamSource(name="WEB")])',
  );
  await accept(page, /^Create the stream WEB/, "Publish on web.sample");
  await has(page, stream("ALL"), "logs.sample");
  await has(page, stream("ALL"), "web.sample");

  await runCode(
    page,
    `rename = SubjectTransform(src="clicks.>", dest="web.clicks.>")
await js.add_stream(name="ALL", sources=[StreamSource(name="WEB", subject_transforms=[rename])])`,
  );
  await accept(page, "Update it instead", "Give WEB the subject clicks.>", "Publish on clicks.sample");
  await has(page, stream("ALL"), "web.clicks.sample");

  await runCode(
    page,
    'await js.add_stream(name="BAD", sources=[StreamSource(name="LOGS", filter_subject="logs.error")])',
  );
  await accept(page, "Publish on logs.error");
  await has(page, stream("BAD"), "logs.error");
  await expect(page.locator(stream("BAD"))).toHaveAccessibleName(/\b1 message/);
});
