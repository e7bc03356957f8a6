// Checks a page with axe-core.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { drawn } from "./wait.mjs";

const axeSource = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Returns what axe-core objects to, as lines of text. What it is not sure about is left out. */
export async function accessibilityFindings(page) {
  await drawn(page);
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(axeSource);
  // In a sandboxed frame it would copy the style sheet into an inline one, which the policy forbids.
  const { violations } = await page.evaluate(() =>
    globalThis.axe.run({ preload: origin !== "null", resultTypes: ["violations"] }),
  );
  return violations.map(({ impact, id, help, nodes }) => {
    return `${impact} ${id}: ${help} (${nodes.map((node) => node.target).join("; ")})`;
  });
}
