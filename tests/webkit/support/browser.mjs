// Starts the system's WebKitGTK on a display of its own. Selenium's client drives it over plain WebDriver,
// because Playwright needs its own build of WebKit.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Capabilities, WebDriver } from "selenium-webdriver";
import { Executor, HttpClient } from "selenium-webdriver/http/index.js";
import { DriverService } from "selenium-webdriver/remote/index.js";
import { findProgram, SURROUNDINGS } from "../../e2e/support/browser.mjs";
import { folderWith } from "../../e2e/support/course.mjs";
import { PATIENCE } from "../../e2e/support/wait.mjs";

/** Not Chromium's zone and locale, so that a run that depends on them differs. */
const ABROAD = { TZ: "Pacific/Auckland", LC_ALL: "C.UTF-8" };

/** Starts an X server without a screen. Resolves to its name for $DISPLAY, and `stop()`. */
export async function startDisplay() {
  const { width, height } = SURROUNDINGS.viewport;
  // It picks a free number, and writes that when it is ready. It would reset after each browser.
  const options = [
    "-displayfd",
    "1",
    "-noreset",
    "-nolisten",
    "tcp",
    "-screen",
    "0",
    `${width}x${height}x24`,
  ];
  const server = spawn("Xvfb", options, { stdio: ["ignore", "pipe", "ignore"] });
  const ended = once(server, "exit");
  const failure = ended.then(([code]) => Promise.reject(new Error(`Xvfb has ended with code ${code}`)));
  const [number] = await Promise.race([once(server.stdout, "data"), failure]);
  return {
    name: `:${String(number).trim()}`,
    async stop() {
      server.kill();
      await ended;
    },
  };
}

/** Starts a browser with empty storage. Resolves to its `driver`, `log()` for its console, and `stop()`. */
export async function launchWebKit(display) {
  // WebKit takes "reduced motion" from GTK.
  const settings = "[Settings]\ngtk-enable-animations=0\n";
  const home = folderWith({ "gtk-3.0/settings.ini": settings, "gtk-4.0/settings.ini": settings });
  const logFile = join(home, "log.txt");
  const log = openSync(logFile, "a");
  const service = new DriverService.Builder(findProgram("WEBKIT_DRIVER", ["WebKitWebDriver"]))
    .setHostname("127.0.0.1")
    .setStdio(["ignore", log, log])
    .setEnvironment({
      ...process.env,
      ...ABROAD,
      DISPLAY: display.name,
      GDK_BACKEND: "x11",
      XDG_CONFIG_HOME: home,
      XDG_CACHE_HOME: home,
      XDG_DATA_HOME: home,
      // Neither the desktop's services nor its settings.
      DBUS_SESSION_BUS_ADDRESS: "disabled:",
      NO_AT_BRIDGE: "1",
      // There is no graphics card, and emulating one is slow.
      WEBKIT_DISABLE_COMPOSITING_MODE: "1",
      // The sandbox of its processes needs user namespaces, which containers and Ubuntu withhold.
      WEBKIT_DISABLE_SANDBOX_THIS_IS_DANGEROUS: "1",
    })
    .build();
  const executor = new Executor(new HttpClient(await service.start(PATIENCE)));
  closeSync(log);
  const { width, height } = SURROUNDINGS.viewport;
  const capabilities = new Capabilities({
    acceptInsecureCerts: true,
    timeouts: { pageLoad: PATIENCE, script: PATIENCE },
    "webkitgtk:browserOptions": {
      args: [
        "--automation",
        `--geometry=${width}x${height}`,
        "--enable-write-console-messages-to-stdout=true",
      ],
    },
  });
  const driver = WebDriver.createSession(executor, capabilities, () => service.kill());
  await driver.getSession();
  return { driver, log: () => readFileSync(logFile, "utf8"), stop: () => driver.quit() };
}
