// A record of everything that pages do and should not: console errors and warnings, uncaught exceptions,
// failed requests, violations of the content security policy, and foreign requests.

/** Runs in a page. */
function reportViolations() {
  addEventListener("securitypolicyviolation", ({ violatedDirective, blockedURI, sourceFile }) => {
    console.error(`CSP violation: ${violatedDirective} ${blockedURI} ${sourceFile ?? ""}`);
  });
}

export class Problems {
  /** A line of text for each problem so far. */
  lines = [];
  #allowed = [];
  #hosts;

  /** `hosts()` returns the hosts that are not foreign. */
  constructor(hosts) {
    this.#hosts = hosts;
  }

  /** Declares that the test provokes the problems that match. */
  allow(pattern) {
    this.#allowed.push(pattern);
  }

  unexpected() {
    return this.lines.filter((line) => !this.#allowed.some((pattern) => pattern.test(line)));
  }

  /** Records the problems of all pages that a browser context opens from now on. */
  async watch(context) {
    await context.addInitScript(reportViolations);
    context.on("page", (page) => {
      this.watchConsole(page);
      this.#watchNetwork(page);
    });
  }

  /** Works with Puppeteer's pages too. */
  watchConsole(page) {
    page.on("console", (message) => {
      if (/^(error|warn)/.test(message.type())) this.lines.push(`${message.type()}: ${message.text()}`);
    });
    page.on("pageerror", (error) => this.lines.push(`uncaught: ${error.message}`));
  }

  #watchNetwork(page) {
    page.on("requestfailed", (request) => {
      const why = request.failure()?.errorText;
      // The browser cancels what is still under way when a test leaves the page or removes a frame.
      if (why !== "net::ERR_ABORTED") this.lines.push(`failed: ${request.url()} ${why}`);
    });
    page.on("response", (response) => {
      if (response.status() >= 400) this.lines.push(`${response.status()}: ${response.url()}`);
    });
    page.on("request", (request) => {
      const url = request.url();
      const own = ["data:", "blob:", ...this.#hosts().map(({ origin }) => `${origin}/`)];
      if (!own.some((start) => url.startsWith(start))) this.lines.push(`foreign request: ${url}`);
    });
  }
}
