// Fetches the runtime of a language for the sandbox, which has no network. Each is fetched once per page.
//
// xtask/programs.mjs defines RUNTIMES: for each language its files, each with name, URL and size in bytes.

/** The milliseconds without a byte after which a download counts as stalled. */
const PATIENCE = 60_000;

/** The downloads that are under way or done, by language. */
const downloads = new Map();

/** Returns the bytes of a file, and calls `onBytes(count)` as they arrive. Errors are for the user. */
async function fetchFile({ name, url, size }, onBytes) {
  const controller = new AbortController();
  const bytes = new Uint8Array(size);
  let received = 0;
  let response, stallTimer;

  function expectProgress() {
    clearTimeout(stallTimer);
    stallTimer = setTimeout(() => controller.abort(), PATIENCE);
  }

  try {
    expectProgress();
    response = await fetch(new URL(url, import.meta.url), { signal: controller.signal });
    const reader = response.body.getReader();
    for (let part; response.ok && !(part = await reader.read()).done; expectProgress()) {
      if (received + part.value.length <= size) bytes.set(part.value, received);
      received += part.value.length;
      onBytes(part.value.length);
    }
  } catch {
    throw new Error("The download failed. Check your connection, and run the program again.");
  } finally {
    clearTimeout(stallTimer);
  }
  if (!response.ok) {
    throw new Error(
      `The host answers ${response.status} for ${name}, so programs are missing. This site was built ` +
        "without Node, or its folder programs was not uploaded completely.",
    );
  }
  if (received !== size) throw new Error("The site has been updated. Reload the page.");
  return bytes.buffer;
}

function startDownload(language) {
  const list = RUNTIMES[language];
  const download = { done: 0, all: list.reduce((sum, { size }) => sum + size, 0), listeners: new Set() };

  function onBytes(count) {
    download.done = Math.min(download.done + count, download.all);
    for (const listener of download.listeners) listener(download.done, download.all);
  }

  const entries = list.map(async (file) => [file.name, await fetchFile(file, onBytes)]);
  download.files = Promise.all(entries);
  // The next program tries again.
  download.files.catch(() => downloads.delete(language));
  return download;
}

/** Resolves to a new Map from the names of a runtime's files to their ArrayBuffers. */
export async function downloadRuntime(language, onProgress) {
  if (!Object.hasOwn(RUNTIMES, language)) throw new Error(`This site has no runtime for ${language}.`);
  if (!downloads.has(language)) downloads.set(language, startDownload(language));
  const { done, all, listeners, files } = downloads.get(language);
  listeners.add(onProgress);
  onProgress(done, all);
  try {
    return new Map(await files);
  } finally {
    listeners.delete(onProgress);
  }
}
