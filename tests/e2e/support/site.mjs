// For tests that need a host of their own, because they hold back, damage or replace its files.

import { launch, newPage } from "./browser.mjs";
import { startHost } from "./host.mjs";

/** The path below which the site is served. */
export const PREFIX = "/courses/windtunnel/";

/**
 * Returns a function that gives a test a host and a blank page until its end, all in one browser. Takes
 * node's `before` and `after`. The function takes the test, and the options of `startHost` and of `newPage`.
 */
export function ownSites({ before, after }) {
  let browser;
  before(async () => (browser = await launch()));
  after(() => browser?.close());
  return async function ownSite(t, hostOptions, options) {
    const host = await startHost({ prefix: PREFIX, ...hostOptions });
    const { page, problems, close } = await newPage(browser, host.origin, options);
    t.after(() => close().then(host.stop));
    return { host, page, problems };
  };
}
