// Makes the README's animation and its still: node tests/e2e/animation.mjs [folder], after cargo xtask build.
// The page's clock stands still between two frames, so the film is as smooth on a slow machine.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { hideServiceWorkers, launch, SURROUNDINGS } from "./support/browser.mjs";
import { startHost } from "./support/host.mjs";
import { button } from "./support/page.mjs";
import { PATIENCE, started } from "./support/wait.mjs";

const FOLDER = process.argv[2] ?? join(import.meta.dirname, "../../docs");
/** The space above and beside the figure, in pixels. */
const MARGIN = 12;
/** How much time passes on the page from frame to frame, and how long a frame is shown. */
const STEP_MS = 100;
const SHOWN_MS = 80;
/** The README should load quickly. */
const MOST_BYTES = 1_200_000;

/** A chunk of a PNG file: its type and its content, with four bytes for each number. */
function chunk(name, ...parts) {
  const body = Buffer.concat(
    [name, ...parts].map((part) => {
      if (typeof part !== "number") return Buffer.from(part);
      const number = Buffer.alloc(4);
      number.writeUInt32BE(part);
      return number;
    }),
  );
  const [length, sum] = [Buffer.alloc(4), Buffer.alloc(4)];
  length.writeUInt32BE(body.length - 4);
  sum.writeUInt32BE(crc32(body));
  return Buffer.concat([length, body, sum]);
}

/** An animated PNG that repeats forever; each frame is drawn over the one before. */
function animation({ width, height }, frames) {
  let number = 0;
  const parts = frames.flatMap(({ top, rows, data, ms }) => {
    const delay = [ms >> 8, ms & 255, 1000 >> 8, 1000 & 255];
    const control = chunk("fcTL", number++, width, rows, 0, top, [...delay, 0, 1]);
    const pixels = Buffer.from(data, "base64");
    return [control, number === 1 ? chunk("IDAT", pixels) : chunk("fdAT", number++, pixels)];
  });
  const head = [chunk("IHDR", width, height, [8, 6, 0, 0, 0]), chunk("acTL", frames.length, 0)];
  return Buffer.concat([Buffer.from("\x89PNG\r\n\x1a\n", "latin1"), ...head, ...parts, chunk("IEND")]);
}

/** Runs in the browser. Returns the changed rows of a picture, compressed; equal pixels are transparent. */
async function changed(png) {
  const picture = await createImageBitmap(await (await fetch(`data:image/png;base64,${png}`)).blob());
  const { width, height } = picture;
  const context = new OffscreenCanvas(width, height).getContext("2d");
  context.drawImage(picture, 0, 0);
  const now = new Uint32Array(context.getImageData(0, 0, width, height).data.buffer);
  const before = globalThis.before ?? [];
  globalThis.before = now;
  const other = now.map((pixel, at) => (pixel === before[at] ? 0 : pixel));
  const top = Math.floor(other.findIndex(Boolean) / width);
  if (top < 0) return null;
  const rows = Math.floor(other.findLastIndex(Boolean) / width) + 1 - top;
  // Each row begins with the number of its filter: 0, none.
  const bytes = new Uint8Array(rows * (width * 4 + 1));
  for (let row = 0; row < rows; row += 1) {
    const line = other.slice((top + row) * width, (top + row + 1) * width);
    bytes.set(new Uint8Array(line.buffer), row * (width * 4 + 1) + 1);
  }
  const stream = new Blob([bytes]).stream().pipeThrough(new CompressionStream("deflate"));
  const data = new Uint8Array(await new Response(stream).arrayBuffer());
  return { top, rows, data: btoa(Array.from(data, (byte) => String.fromCharCode(byte)).join("")) };
}

const host = await startHost();
const browser = await launch();
try {
  const page = await browser.newPage(SURROUNDINGS);
  page.setDefaultTimeout(PATIENCE);
  await page.addInitScript(hideServiceWorkers);
  const cutter = await browser.newPage();
  await page.goto(`${host.url}chapter-replicas.html?theme=light`);
  const element = page.locator('wind-tunnel[figure="replicas-election"]');
  await element.scrollIntoViewIfNeeded();
  const figure = await (await element.locator("iframe").elementHandle()).contentFrame();
  await started(figure);
  await figure.locator(".server").first().waitFor();
  const box = await element.boundingBox();
  const clip = {
    x: Math.round(box.x) - MARGIN,
    y: Math.round(box.y) - MARGIN,
    width: Math.round(box.width) + 2 * MARGIN,
    height: Math.round(box.height) + MARGIN,
  };
  await page.clock.install();
  await page.clock.pauseAt(Date.now() + 1000);

  const frames = [];
  /** Lets time pass, and records it. */
  const pass = async (ms) => {
    for (let gone = 0; gone < ms; gone += STEP_MS) {
      await page.clock.runFor(STEP_MS);
      const frame = await cutter.evaluate(changed, (await page.screenshot({ clip })).toString("base64"));
      if (frame) frames.push({ ...frame, ms: SHOWN_MS });
      else frames.at(-1).ms += SHOWN_MS;
    }
  };
  /** Presses a button with the keyboard, so that the film shows which one it is. */
  const press = (name) => button(figure, name).press("Enter");
  const shows = async (text) => (await figure.getByText(text).count()) > 0;

  await pass(1200);
  await press("Kill the leader");
  while (!(await shows("has a leader again"))) await pass(STEP_MS);
  await pass(2000);
  while (!(await shows("vote for me"))) {
    await press("Step back");
    await pass(1200);
    if (await shows("vote: yes")) await page.screenshot({ clip, path: join(FOLDER, "readme-still.png") });
  }
  frames.at(-1).ms += 1500;

  const film = animation(clip, frames);
  const file = join(FOLDER, "readme-animation.png");
  await writeFile(file, film);
  const seconds = frames.reduce((sum, { ms }) => sum + ms, 0) / 1000;
  console.log(`${file}: ${Math.round(film.length / 1000)} kB, ${seconds} s`);
  if (film.length > MOST_BYTES) throw new Error(`more than ${MOST_BYTES} bytes`);
} finally {
  await browser.close();
  await host.stop();
}
