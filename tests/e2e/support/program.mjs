// What a person does in the tab Program.

import { rest } from "./page.mjs";
import { drawn } from "./wait.mjs";

export const editor = (page) => page.getByRole("textbox", { name: "Program code" });
export const printed = (page) => page.getByTestId("program-output");
export const state = (page) => page.getByTestId("program-state");
export const control = (page, name) => page.locator(".program").getByRole("button", { name, exact: true });

/** Returns the code in the editor. Only short code is in the document as a whole. */
export async function code(page) {
  await editor(page).waitFor();
  return (await editor(page).locator(".cm-line").allTextContents()).join("\n");
}

/** Pastes code over that in the editor. */
export async function paste(page, text) {
  await editor(page).press("ControlOrMeta+a");
  await editor(page).evaluate((element, text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    element.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  }, text);
}

/** Pastes code and presses Run. */
export async function runCode(page, text) {
  await paste(page, text);
  await control(page, "Run").click();
}

/** Chooses the highest speed. A program that waits is played in real time, also with reduced motion. */
export const speedUp = (page) => page.getByTestId("pace").selectOption("speed-4");

/** Waits until the program has come to this state. */
export async function ends(page, text) {
  await state(page).getByText(text).waitFor();
  await rest(page);
}

/**
 * Steps back to the last hop before a program finished, in any browser. Runs can be compared there, whereas
 * the number of heartbeats until playback rests depends on the frames that were drawn.
 */
export async function toLastHop(page) {
  const hasFinished = () =>
    document.querySelector('[data-testid="program-state"]').textContent.includes("has finished");
  while (await page.evaluate(hasFinished)) {
    await page.evaluate(() => {
      const key = { key: "ArrowLeft", shiftKey: true, bubbles: true, cancelable: true };
      document.body.dispatchEvent(new KeyboardEvent("keydown", key));
    });
    await drawn(page);
    await page.waitForSelector('[data-testid="playback"]:not([data-busy])');
    await drawn(page);
  }
}
