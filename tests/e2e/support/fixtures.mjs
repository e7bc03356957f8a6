// What every browser test gets: the built site on a host, and a page that must cause no error.

import { test as base, expect } from "@playwright/test";
import { hideServiceWorkers, launchFirefox } from "./browser.mjs";
import { startHost } from "./host.mjs";
import { Problems } from "./problems.mjs";
import { PATIENCE } from "./wait.mjs";

export { expect };

/** The path below which the site is served, because it must work below any. */
export const PREFIX = "/courses/windtunnel/";

/** Makes `toHaveText` read the text as it is shown: without hidden parts, and with space between cells. */
export const AS_SHOWN = { useInnerText: true };

/** Returns the details for a case of a sweep. Only its representatives are in the default run. */
export const fullUnless = (isRepresentative) => ({ tag: isRepresentative ? [] : "@full" });

// biome-ignore-start lint/correctness/noEmptyPattern: Playwright reads what a fixture needs from its pattern.
export const test = base.extend({
  /** Off unless a test asks for it, because the service worker copies the whole site. */
  hasServiceWorker: [false, { option: true }],

  /** The host of the built site. Relative addresses lead there. */
  site: [
    async ({}, use) => {
      const site = await startHost({ prefix: PREFIX });
      await use(site);
      await site.stop();
    },
    { scope: "worker" },
  ],

  baseURL: ({ site }, use) => use(site.url),

  /** The hosts that this test has started. */
  ownHosts: async ({}, use) => {
    const hosts = [];
    await use(hosts);
    await Promise.all(hosts.map((host) => host.stop()));
  },

  /** Starts another host, with the options of `startHost`: a course, or a site with damaged files. */
  serve: ({ ownHosts }, use) =>
    use(async (options) => {
      const host = await startHost({ prefix: PREFIX, ...options });
      ownHosts.push(host);
      return host;
    }),

  /** Fails the test at its end if a page has done something that it should not. */
  problems: async ({ site, ownHosts }, use) => {
    const problems = new Problems(() => [site, ...ownHosts]);
    await use(problems);
    expect(problems.unexpected(), "errors, warnings, violations and foreign requests").toEqual([]);
  },

  context: async ({ context, problems, hasServiceWorker }, use) => {
    if (!hasServiceWorker) await context.addInitScript(hideServiceWorkers);
    await problems.watch(context);
    await use(context);
  },

  /** Opens a page of another visitor, who shares no storage with `page`. */
  newVisitor: async ({ browser, problems }, use) => {
    const contexts = [];
    await use(async () => {
      const context = await browser.newContext();
      contexts.push(context);
      await context.addInitScript(hideServiceWorkers);
      await problems.watch(context);
      return context.newPage();
    });
    await Promise.all(contexts.map((context) => context.close()));
  },

  firefox: [
    async ({}, use) => {
      const firefox = await launchFirefox();
      await use(firefox);
      await firefox.close();
    },
    { scope: "worker" },
  ],

  /** A page in Firefox. It is Puppeteer's, so Playwright's locators and their assertions do not apply. */
  firefoxPage: async ({ firefox }, use) => {
    const context = await firefox.createBrowserContext();
    const page = await context.newPage();
    page.setDefaultTimeout(PATIENCE);
    await use(page);
    await context.close();
  },
});
// biome-ignore-end lint/correctness/noEmptyPattern: see above.
