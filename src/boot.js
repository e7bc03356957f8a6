// Starts the engine, and shows how much of it has come. A file of its own because the page's content security
// policy allows no inline script.
// Trunk writes the names of the two built files and the size of the module into #engine (see Trunk.toml).

const engine = document.getElementById("engine");
const loading = document.getElementById("loading");
const banner = document.getElementById("panic");

function address(relative) {
  return new URL(relative, document.baseURI).href;
}

/** Shows the theme that was asked for or chosen, before `src/app/browser/theme.rs` is here to do it. */
function showTheme() {
  let theme = new URLSearchParams(location.search).get("theme");
  try {
    theme ??= localStorage.getItem("windtunnel.theme");
  } catch {
    // A sandboxed frame has no storage.
  }
  if (theme === "dark" || theme === "light") document.documentElement.dataset.theme = theme;
}

/** Moves the progress bar while the module arrives. Reads a copy, so the browser can cache the module. */
async function showProgress(response) {
  const size = Number(engine.dataset.size);
  if (!size) return;
  let received = 0;
  for (const reader = response.clone().body.getReader(); ;) {
    const { done, value } = await reader.read();
    if (done) return;
    received += value.length;
    document.getElementById("loaded").value = received / size;
  }
}

async function fetchEngine() {
  const response = await fetch(engine.href);
  if (!response.ok) throw new Error(`${engine.href}: ${response.status}`);
  // If the download breaks off, so does the start, which says so.
  showProgress(response).catch(() => {});
  return response;
}

function showFailure(error) {
  console.error("Windtunnel could not start:", error);
  // The text for a panic is there already.
  if (!isPanic(error)) {
    const advice = "WebAssembly" in globalThis
      ? "Check your connection, then reload the page."
      : "It needs WebAssembly, which this browser does not have or does not allow.";
    banner.textContent = `Windtunnel could not start. ${advice}`;
  }
  for (const part of loading.querySelectorAll("label, progress")) part.remove();
  loading.append(banner);
  banner.hidden = false;
}

function isPanic(error) {
  return "WebAssembly" in globalThis && error instanceof WebAssembly.RuntimeError;
}

function showPanic(error) {
  if (isPanic(error)) banner.hidden = false;
}

/** Reloads the page when `trunk serve` has rebuilt it. Other hosts leave the placeholder in `data-reload`. */
function reloadAfterBuilds() {
  const base = engine.dataset.reload;
  if (!base.startsWith("/")) return;
  new WebSocket(`ws://${location.host}${base}.well-known/trunk/ws`).onmessage = (event) => {
    const { type, data } = JSON.parse(event.data);
    if (type === "reload") location.reload();
    else console.error("The build failed:", data.reason);
  };
}

// Another shared session changes only the fragment of the address, for which browsers load no page.
addEventListener("hashchange", () => {
  if (location.hash.startsWith("#s=")) location.reload();
});

showTheme();
reloadAfterBuilds();
try {
  const [{ default: start }, module] = await Promise.all([import(address(engine.dataset.js)), fetchEngine()]);
  await start({ module_or_path: module });
  loading.remove();
  document.documentElement.dataset.started = "";
  addEventListener("error", (event) => showPanic(event.error));
  addEventListener("unhandledrejection", (event) => showPanic(event.reason));
} catch (error) {
  showFailure(error);
}
