// Waiting for conditions, never for a time, so that a test does the same on an overloaded machine.
//
// The page shows the result of a command at once, so a test may read it at once. But it puts off measuring,
// scrolling and moving the focus to later animation frames, so every action here waits for those. What is
// left to a test: `rest` for playback, `appears` for what passes, and `eventually` for messages and timers.

import { setTimeout as sleep } from "node:timers/promises";

/** The milliseconds after which a wait fails. Only a failing test takes that long. */
export const PATIENCE = 120_000;

/** Waits until the page has drawn, and has done what it put off until then. Puppeteer can use it too. */
export async function drawn(page) {
  await page.waitForFunction(async () => {
    const request = requestAnimationFrame;
    let asksAgain = true;
    globalThis.requestAnimationFrame = (callback) => {
      asksAgain = true;
      return request(callback);
    };
    // A page that plays always asks again. The longest chain, which places the inspector, takes 4 frames.
    for (let frames = 0; asksAgain && frames < 5; frames += 1) {
      asksAgain = false;
      await new Promise((done) => request(() => setTimeout(done)));
    }
    globalThis.requestAnimationFrame = request;
    return true;
  });
}

/** Makes each action on this page end only when it is `drawn`. Locators act through their frame. */
export function waitAfterActions(page) {
  const extend = (actor, frame, names) => {
    for (const name of names) {
      const act = actor[name].bind(actor);
      actor[name] = async (...args) => {
        const result = await act(...args);
        await drawn(frame);
        return result;
      };
    }
  };
  const extendFrame = (frame) =>
    extend(frame, frame, ["click", "hover", "focus", "press", "fill", "check", "uncheck", "selectOption"]);
  extendFrame(page.mainFrame());
  page.on("frameattached", extendFrame);
  extend(page.keyboard, page, ["press"]);
  extend(page.mouse, page, ["click", "up", "wheel"]);
  extend(page, page, ["setViewportSize"]);
}

/**
 * Does something, and waits until an element has been visible, if only in one picture. `text` is a part of
 * its text. With `click`, it is clicked in that same picture, before it can go.
 */
export async function appears(page, selector, act, { text = "", click = false } = {}) {
  const isThere = ([selector, text, click]) => {
    const all = [...document.querySelectorAll(selector)];
    const found = all.find((one) => one.checkVisibility() && one.textContent.includes(text));
    if (click) found?.click();
    return Boolean(found);
  };
  await Promise.all([page.waitForFunction(isThere, [selector, text, click]), drawn(page).then(act)]);
}

/** Repeats an assertion until it holds. */
export async function eventually(check) {
  for (const end = Date.now() + PATIENCE; Date.now() < end; await sleep(100)) {
    try {
      return await check();
    } catch (error) {
      if (error.code !== "ERR_ASSERTION") throw error;
    }
  }
  return check();
}
