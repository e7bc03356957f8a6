// Checks a page with axe-core, and for what axe does not look at.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { expect } from "@playwright/test";
import { drawn } from "./wait.mjs";

const axeSource = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Returns what axe-core objects to, as lines of text. What it is not sure about is left out. */
export async function accessibilityFindings(page, rules = {}) {
  await drawn(page);
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(axeSource);
  // In a sandboxed frame it would copy the style sheet into an inline one, which the policy forbids.
  const { violations } = await page.evaluate(
    (rules) => globalThis.axe.run({ preload: origin !== "null", resultTypes: ["violations"], rules }),
    rules,
  );
  return violations.map(({ impact, id, help, nodes }) => {
    return `${impact} ${id}: ${help} (${nodes.map((node) => node.target).join("; ")})`;
  });
}

/** Focuses each tab stop in turn, and returns those that are then out of view or covered (WCAG 2.4.11). */
export async function obscuredTabStops(page) {
  await drawn(page);
  return page.locator("a, button, input, select, summary, textarea, [tabindex]").evaluateAll(async (all) => {
    function isInView(element) {
      return [...element.getClientRects()].some(({ left, right, top, bottom }) => {
        const x = (Math.max(left, 0) + Math.min(right, innerWidth)) / 2;
        const y = (Math.max(top, 0) + Math.min(bottom, innerHeight)) / 2;
        // The shapes of a drawing lie on top of each other.
        return (element.closest("svg") ?? element).contains(document.elementFromPoint(x, y));
      });
    }
    const obscured = [];
    for (const stop of all.filter((element) => element.tabIndex >= 0)) {
      stop.focus({ focusVisible: true });
      // The stage pans to its focus.
      if (stop.closest("svg")) await new Promise(requestAnimationFrame);
      if (document.activeElement === stop && !isInView(stop.closest("label") ?? stop)) {
        obscured.push(`${stop.classList} ${stop.ariaLabel ?? stop.textContent.slice(0, 30)}`);
      }
    }
    return obscured;
  });
}

/** Records what the live region says from now on. Returns a function that waits until it has said a text. */
export async function listen(page) {
  const spoken = await page.getByTestId("live").evaluateHandle((region) => {
    const texts = [];
    new MutationObserver(() => texts.push(region.textContent)).observe(region, {
      childList: true,
      subtree: true,
    });
    return texts;
  });
  return (text) => expect.poll(() => spoken.evaluate((texts) => texts.join("\n"))).toMatch(text);
}
