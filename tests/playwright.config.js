// The browser tests. `cargo xtask test` runs those with the tag @main, `--extended` the others without the
// tag @full, and `--full` all. One file, once the site is built: `npx playwright test e2e/zoom` in this
// folder, or with `-c tests` in the one above.

import { availableParallelism } from "node:os";
import { defineConfig } from "@playwright/test";
import { chromiumOptions, SURROUNDINGS } from "./e2e/support/browser.mjs";
import { PATIENCE } from "./e2e/support/wait.mjs";

/** The settings of the two projects that share the tests in tests/e2e. */
const END_TO_END = { testDir: "e2e", fullyParallel: true };

export default defineConfig({
  forbidOnly: Boolean(process.env.CI),
  retries: 0,
  reporter: "list",
  // A test often waits for its page's next frame, so one worker for each core would leave some idle.
  workers: Math.min(availableParallelism() + 1, 8),
  timeout: 5 * PATIENCE,
  expect: { timeout: PATIENCE, toPass: { timeout: PATIENCE } },
  use: {
    ...SURROUNDINGS,
    launchOptions: chromiumOptions(),
    actionTimeout: PATIENCE,
    navigationTimeout: PATIENCE,
    screenshot: "only-on-failure",
    // Every test pays for what is recorded. `--trace=on` adds the page's pictures and snapshots.
    trace: { mode: "retain-on-failure", screenshots: false, snapshots: false },
  },
  projects: [
    // One test for each main task of a learner, an author and an instructor. Chromium is their only browser.
    // They run with motion, as visitors see the page. Only those that open no playground may turn it off.
    { ...END_TO_END, name: "main-tasks", grep: /@main/, outputDir: "../target/playwright/main-tasks" },
    {
      ...END_TO_END,
      name: "page",
      grepInvert: /@main/,
      outputDir: "../target/playwright/page",
      // The page then shows the result of an action at once, instead of playing the way there.
      use: { reducedMotion: "reduce" },
    },
    {
      name: "webkit",
      testDir: "webkit",
      outputDir: "../target/playwright/webkit",
      // For Chromium, which makes the links that WebKit opens.
      use: { reducedMotion: "reduce", ignoreHTTPSErrors: true },
    },
    {
      name: "samples",
      testDir: "programs",
      testMatch: "samples.mjs",
      outputDir: "../target/playwright/samples",
    },
  ],
});
