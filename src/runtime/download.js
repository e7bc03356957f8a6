// Fetches the runtime of a language for the sandbox, which has no network. Each is fetched once per page.
// The files are Blobs: the browser keeps one copy of each, however many workers get it.

/** @import { LanguageName, OnProgress, RuntimeFile } from "./types.js" */

/** The milliseconds without a byte after which a download counts as stalled. */
const STALL_TIMEOUT = 60_000;

/**
 * The downloads that are under way or done, by language.
 * @type {Map<LanguageName, ReturnType<typeof startDownload>>}
 */
const downloads = new Map();

/** @param {number[]} numbers */
const sum = (numbers) => numbers.reduce((total, number) => total + number, 0);

/**
 * Resolves to the request for a file when it has ended, in any way. `onProgress(event)` follows it. With
 * `fetch`, progress could be had only by passing all bytes through the page's memory.
 * @param {string} url
 * @param {(event: ProgressEvent) => void} onProgress
 * @returns {Promise<XMLHttpRequest>}
 */
function request(url, onProgress) {
  const request = new XMLHttpRequest();
  /** @type {number | undefined} */
  let stallTimer;

  function expectProgress() {
    clearTimeout(stallTimer);
    stallTimer = setTimeout(() => request.abort(), STALL_TIMEOUT);
  }

  request.open("GET", new URL(url, import.meta.url));
  request.responseType = "blob";
  request.addEventListener("progress", expectProgress);
  request.addEventListener("progress", onProgress);
  request.addEventListener("loadend", () => clearTimeout(stallTimer));
  request.send();
  expectProgress();
  return new Promise((resolve) => request.addEventListener("loadend", () => resolve(request)));
}

/**
 * Resolves to a file, and calls `onBytes(count)` with its bytes so far. Errors are for the user.
 * @param {RuntimeFile} file
 * @param {(count: number) => void} onBytes
 * @returns {Promise<Blob>}
 */
async function fetchFile({ name, url, size }, onBytes) {
  // Some browsers count the bytes of a compressed file as they are sent, and then know their total.
  /** @param {ProgressEvent} event */
  const onProgress = ({ loaded, total }) => onBytes(Math.round(size * Math.min(1, loaded / (total || size))));
  const { status, response } = await request(url, onProgress);
  if (status === 0) {
    throw new Error(
      "The download failed. Check your connection, and run the program again. " +
        "If Windtunnel has been updated, reload the page.",
    );
  }
  if (status !== 200) {
    throw new Error(
      `The host returned ${status} for ${name}, so programs are missing. This site was built ` +
        "without Node, or its 'programs' folder was not uploaded completely.",
    );
  }
  // Firefox takes a compressed file for whole even if its connection has broken.
  if (response.size !== size) {
    throw new Error("The download is incomplete, or the site has been updated. Reload the page.");
  }
  onBytes(size);
  return response;
}

/** @param {LanguageName} language */
function startDownload(language) {
  const list = RUNTIMES[language];
  const received = list.map(() => 0);
  /** @type {Set<OnProgress>} */
  const listeners = new Set();
  const allBytes = sum(list.map(({ size }) => size));
  /** @param {OnProgress} listener */
  const notify = (listener) => listener(sum(received), allBytes);

  /**
   * @param {RuntimeFile} file
   * @param {number} index
   */
  function start(file, index) {
    return fetchFile(file, (count) => {
      received[index] = count;
      for (const listener of listeners) notify(listener);
    });
  }

  const blobs = list.map(start);
  const all = Promise.all(blobs);
  // The next program tries again.
  all.catch(() => downloads.delete(language));
  return { notify, listeners, all, files: new Map(list.map(({ name }, index) => [name, blobs[index]])) };
}

/**
 * Returns a new Map from the names of a runtime's files to promises of their Blobs. Calls
 * `onProgress(doneBytes, allBytes)` until they are all there.
 * @param {LanguageName} language
 * @param {OnProgress} onProgress
 */
export function downloadRuntime(language, onProgress) {
  if (!Object.hasOwn(RUNTIMES, language)) throw new Error(`This site has no runtime for ${language}.`);
  const download = downloads.get(language) ?? startDownload(language);
  downloads.set(language, download);
  const { notify, listeners, all, files } = download;
  const unlisten = () => listeners.delete(onProgress);
  listeners.add(onProgress);
  all.then(unlisten, unlisten);
  notify(onProgress);
  return new Map(files);
}
