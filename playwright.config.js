// The browser tests. `cargo xtask test` runs those without the tag @full, and `--full` runs all.
// One file, once the site is built: `npx playwright test --project=page zoom`.

import { availableParallelism } from "node:os";
import { defineConfig } from "@playwright/test";
import { chromiumOptions, SURROUNDINGS } from "./tests/e2e/support/browser.mjs";
import { PATIENCE } from "./tests/e2e/support/wait.mjs";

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
    {
      name: "page",
      testDir: "tests/e2e",
      outputDir: "target/playwright/page",
      fullyParallel: true,
      // The page then shows the result of an action at once, instead of playing the way there.
      use: { reducedMotion: "reduce" },
    },
    {
      name: "webkit",
      testDir: "tests/webkit",
      outputDir: "target/playwright/webkit",
      // For Chromium, which makes the links that WebKit opens.
      use: { reducedMotion: "reduce", ignoreHTTPSErrors: true },
    },
    {
      name: "samples",
      testDir: "tests/programs",
      testMatch: "samples.mjs",
      outputDir: "target/playwright/samples",
    },
  ],
});
