// A WebDriver session with the methods that Playwright and Puppeteer have in common, so that the learner of
// the other browser tests can use it. It stands for the page, or for the frame that it has entered.

import { setTimeout as sleep } from "node:timers/promises";
import { By, error } from "selenium-webdriver";
import { drawn, PATIENCE } from "../../e2e/support/wait.mjs";

/** The milliseconds between two looks at a condition. WebDriver has no events. */
const POLL = 100;

/** The errors of a click that has not happened, because its element is not ready for it. */
const NOT_READY = [
  error.ElementClickInterceptedError,
  error.ElementNotInteractableError,
  error.NoSuchElementError,
  error.StaleElementReferenceError,
];

/** Resolves to the first result of `look` that is truthy. */
async function until(look, what) {
  for (const end = Date.now() + PATIENCE; Date.now() < end; await sleep(POLL)) {
    const result = await look();
    if (result) return result;
  }
  throw new Error(`waited in vain for ${what}`);
}

export class WebKitPage {
  #driver;

  constructor(driver) {
    this.#driver = driver;
  }

  /** Loads an address, and leaves all frames. */
  goto(address) {
    return this.#load(() => this.#driver.get(address));
  }

  reload() {
    return this.#load(() => this.#driver.navigate().refresh());
  }

  async #load(navigate) {
    await this.leaveFrames();
    await this.evaluate(() => {
      globalThis.isOldPage = true;
    });
    await navigate();
    // On a busy machine, the driver can answer before the page has loaded.
    await this.waitForFunction(() => !globalThis.isOldPage && document.readyState === "complete");
  }

  /** Calls a function in the page. Resolves to its result, in which elements can be clicked. */
  evaluate(code, argument = null) {
    return this.#driver.executeScript(code, argument);
  }

  evaluateHandle(code, argument) {
    return this.evaluate(code, argument);
  }

  async waitForFunction(code, argument = null) {
    const look = () =>
      this.evaluate(code, argument).catch((reason) => {
        // As with Playwright, a wait goes on in the next document.
        if (!reason.message.includes("before the unload event")) throw reason;
      });
    const value = await until(look, `${code} with ${argument}`);
    return { jsonValue: () => value };
  }

  /** Waits until an element is visible, and has this in its text. Resolves to its whole text. */
  async waitForSelector(selector, text = "") {
    const find = ([selector, text]) => {
      const all = [...document.querySelectorAll(selector)];
      const found = all.find((one) => one.checkVisibility() && one.textContent.includes(text));
      return found && [found.textContent];
    };
    return (await this.waitForFunction(find, [selector, text])).jsonValue()[0];
  }

  $$(selector) {
    return this.#driver.findElements(By.css(selector));
  }

  /** Returns an object whose `click()` and `press(key)` wait until the element is ready, as in Playwright. */
  locator(selector) {
    const attempt = (act) => async () => {
      try {
        await drawn(this);
        await act(this.#driver.findElement(By.css(selector)));
        return true;
      } catch (reason) {
        if (!NOT_READY.some((kind) => reason instanceof kind)) throw reason;
        return false;
      }
    };
    const perform = (act, what) => until(attempt(act), `${what} on ${selector}`);
    return {
      click: () => perform((element) => element.click(), "a click"),
      press: (key) => perform((element) => element.sendKeys(key), "a key press"),
    };
  }

  /** Enters the frame of `host`, or else the only one, once it has loaded an address with this text. */
  async enterFrame(text = "embed=1", host = "wind-tunnel") {
    const find = (host) => (document.querySelector(host)?.shadowRoot ?? document).querySelector("iframe");
    await this.#driver.switchTo().frame((await this.waitForFunction(find, host)).jsonValue());
    await this.waitForFunction(
      (text) => location.href.includes(text) && document.readyState === "complete",
      text,
    );
  }

  async leaveFrames() {
    await this.#driver.switchTo().defaultContent();
  }
}
