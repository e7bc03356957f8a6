// What a person does with a program in WebKit, and what they read of a run.

import { drawn } from "../../e2e/support/wait.mjs";

const RESTS = '[data-testid="playback"]:not([data-busy])';

/** Runs in the page. Pastes code over that in the editor, if that has loaded. */
function paste(text) {
  const editor = document.querySelector('[data-testid="editor"]')?.shadowRoot?.querySelector(".cm-content");
  if (!editor) return false;
  editor.dispatchEvent(new KeyboardEvent("keydown", { key: "a", ctrlKey: true, cancelable: true }));
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", text);
  editor.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  return true;
}

/** Pastes code, runs it, and waits until it has ended. Resolves to the program's state and its output. */
export async function runToEnd(webkit, code) {
  await webkit.waitForFunction(paste, code);
  await webkit.locator('.program .pri[aria-disabled="false"]').click();
  const ended = await webkit.waitForFunction(() => {
    const state = document.querySelector('[data-testid="program-state"]')?.textContent;
    return state?.match(/has (finished|failed)/)?.[0];
  });
  await webkit.waitForSelector(RESTS);
  return { state: ended.jsonValue(), output: await webkit.waitForSelector('[data-testid="program-output"]') };
}

/** Returns the number of events up to this moment and their checksum, as `status` does in Chromium. */
export async function statusIn(webkit) {
  await webkit.waitForSelector(RESTS);
  await webkit.locator(".playback__menu > summary").click();
  await drawn(webkit);
  const text = await webkit.waitForSelector('[data-testid="status"]', "checksum");
  const [events, checksum] = text.match(/Its (.+) events so far have the checksum (\w+)/).slice(1);
  return { events: Number(events.replace(/\D/g, "")), checksum };
}
