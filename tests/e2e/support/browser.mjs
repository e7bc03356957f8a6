// Finds and starts the system's browsers, set up so that a page is the same on every machine.

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { chromium } from "@playwright/test";
import { PATIENCE } from "./wait.mjs";

/** The options of a browser context that would otherwise depend on the machine. */
export const SURROUNDINGS = {
  viewport: { width: 1440, height: 900 },
  locale: "en-US",
  timezoneId: "UTC",
  colorScheme: "light",
};

/** Returns the path in an environment variable, or else that of the first of these names on the PATH. */
export function findProgram(variable, names) {
  const folders = (process.env.PATH ?? "").split(delimiter);
  const paths = folders.flatMap((folder) => names.map((name) => join(folder, name)));
  const found = process.env[variable] || paths.find(existsSync);
  if (!found) throw new Error(`no ${names[0]} found: install it, or set ${variable} to its path`);
  return found;
}

/**
 * Parts of Chromium that cost time or ask the network. With each new context, the first two would load web
 * pages for the address bar, which takes longer than loading ours. This list replaces Playwright's.
 */
const DISABLED_FEATURES = [
  "WebUIOmniboxPopup",
  "WebUIOmniboxAimPopup",
  "AimEnabled",
  "AvoidUnnecessaryBeforeUnloadCheckSync",
  "AvoidCorsURLLoaderRestartOnRedirect",
  "DestroyProfileOnBrowserClose",
  "HttpsFirstBalancedModeAutoEnable",
  "HttpsUpgrades",
  "LensOverlay",
  "MediaRouter",
  "NetworkTimeServiceQuerying",
  "OptimizationHints",
  "PaintHolding",
  "PreconnectToSearch",
  "SpareRendererForSitePerProcess",
  "ThirdPartyStoragePartitioning",
];

export function chromiumOptions() {
  const names = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"];
  return {
    executablePath: findProgram("CHROMIUM", names),
    // With its sandbox, Chromium does not start for root.
    chromiumSandbox: false,
    args: [`--disable-features=${DISABLED_FEATURES}`, "--disable-gpu", "--disable-quic"],
  };
}

/** Starts Chromium for a script that is no test. */
export const launch = () => chromium.launch(chromiumOptions());

/**
 * Starts Firefox. Puppeteer drives it over WebDriver BiDi, because Playwright needs its own build of Firefox,
 * or commands that the extended support release lacks.
 */
export async function launchFirefox() {
  const { default: puppeteer } = await import("puppeteer-core");
  return puppeteer.launch({
    browser: "firefox",
    executablePath: findProgram("FIREFOX", ["firefox", "firefox-esr"]),
    env: { ...process.env, TZ: SURROUNDINGS.timezoneId },
    extraPrefsFirefox: {
      "intl.accept_languages": SURROUNDINGS.locale,
      "intl.locale.requested": SURROUNDINGS.locale,
      "ui.prefersReducedMotion": 1,
      "ui.systemUsesDarkTheme": 0,
    },
    defaultViewport: SURROUNDINGS.viewport,
    timeout: PATIENCE,
  });
}

/** Runs in a page, and hides service workers from it. Playwright's own option makes the page warn. */
export function hideServiceWorkers() {
  delete Navigator.prototype.serviceWorker;
}
