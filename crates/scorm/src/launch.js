// A lesson's launch page in a SCORM 1.2 package. It frames the lesson, and translates between the lesson's
// messages (docs/embedding.md) and the learning platform's API (SCORM 1.2 Run-Time Environment, chapter 3).

"use strict";

/** @import { Report } from "../../../src/js/embed.js" */

/**
 * @typedef {object} ScormApi
 * @property {(empty: "") => unknown} LMSInitialize
 * @property {(name: string) => unknown} LMSGetValue
 * @property {(name: string, value: string) => unknown} LMSSetValue
 * @property {(empty: "") => unknown} LMSCommit
 * @property {(empty: "") => unknown} LMSFinish
 */

const frame = /** @type {HTMLIFrameElement} */ (document.getElementById("lesson"));

/** @param {string} text The notice; an empty text hides it. */
function notify(text) {
  const notice = /** @type {HTMLElement} */ (document.getElementById("notice"));
  // A screen reader would repeat a text that is set again.
  if (notice.textContent !== text) notice.textContent = text;
  notice.hidden = text === "";
}

// The platform

/**
 * Returns the platform's API: in a window around this one, or around the one that opened it.
 * @returns {ScormApi | undefined}
 */
function findApi() {
  for (const first of [window, window.top?.opener]) {
    for (let around = first; around; around = around === around.parent ? null : around.parent) {
      try {
        if (around.API?.LMSInitialize) return around.API;
      } catch {
        // This window has another origin.
      }
    }
  }
  return undefined;
}

/**
 * Returns milliseconds as SCORM's HHHH:MM:SS.
 * @param {number} milliseconds
 */
function timespan(milliseconds) {
  const seconds = Math.round(milliseconds / 1000);
  const parts = [Math.min(seconds / 3600, 9999), (seconds / 60) % 60, seconds % 60];
  return parts.map((part) => String(Math.floor(part)).padStart(2, "0")).join(":");
}

/**
 * SCORM asks for the string "true", but some platforms return a boolean.
 * @param {unknown} result
 */
const succeeded = (result) => String(result) === "true";

/** True if the learner comes from the package's own list of lessons, on a static host. */
const isSite = location.hash === "#site";
let api = isSite ? undefined : findApi();
if (isSite) document.getElementById("back")?.removeAttribute("hidden");
else if (!api || !succeeded(api.LMSInitialize(""))) {
  api = undefined;
  notify(
    "No learning platform was found, so your progress is not saved. " +
      "To save it, open this lesson from your course.",
  );
}
const began = performance.now();
/** @param {string} name */
const read = (name) => String(api?.LMSGetValue(name) ?? "");
/** In a preview or a review, the learner's record stays as it is. */
const isRecorded = !["browse", "review"].includes(read("cmi.core.lesson_mode"));

/** @type {Record<string, string | number>} The values of refused saves, which the next save sends again. */
let unsaved = {};

/**
 * Saves values at once, because browsers drop the requests of a page that is closing.
 * @param {Record<string, string | number>} values
 */
function save(values) {
  if (!api || !isRecorded) return;
  const all = { ...unsaved, ...values, "cmi.core.session_time": timespan(performance.now() - began) };
  const results = Object.entries(all).map(([name, value]) => api?.LMSSetValue(name, String(value)));
  const isSaved = [...results, api.LMSCommit("")].every(succeeded);
  unsaved = isSaved ? {} : all;
  notify(
    isSaved
      ? ""
      : "The learning platform did not save your latest progress. It is sent again when you go on. " +
          "If this message stays, open this lesson from your course again.",
  );
}

function finish() {
  save({});
  api?.LMSFinish("");
  api = undefined;
}

// The lesson

/** Where the learner is. The lesson keeps its state within the 4,096 characters of suspend_data. */
const place = { state: read("cmi.suspend_data"), step: Number(read("cmi.core.lesson_location")) };
/** False until the lesson is at that place, so that its first step does not overwrite it. */
let hasResumed = false;
let isRunning = false;

/**
 * Returns a fragment that is unique to this learner's attempt. The frame keeps code under its address for as
 * long as the tab lives, and the next learner may use the same tab.
 */
function attemptFragment() {
  const key = `windtunnel.v2.attempt ${location.pathname} ${read("cmi.core.student_id")}`;
  const fresh = `#attempt=${crypto.getRandomValues(new Uint32Array(1))}`;
  try {
    const isResumed = place.state || place.step;
    if (!isResumed || !sessionStorage.getItem(key)) sessionStorage.setItem(key, fresh);
    return sessionStorage.getItem(key);
  } catch {
    // The storage is full, or this page is sandboxed and has none.
    return fresh;
  }
}

/** False if the platform sandboxes this page. The frame then has no origin either. */
const hasOrigin = origin !== "null";

/**
 * Returns whether a message is from the lesson. A page around the platform can send the frame elsewhere.
 * @param {MessageEvent} event
 */
function isFromLesson(event) {
  const lesson = frame.contentWindow;
  if (!lesson || event.source !== lesson || event.origin !== origin) return false;
  // Some hosts redirect to the address without its extension.
  const page = new URL(frame.src).pathname;
  return !hasOrigin || [lesson.location.pathname, `${lesson.location.pathname}.html`].includes(page);
}

/** @type {(part: number, whole: number) => boolean} */
const isPartOf = (part, whole) => [part, whole].every(Number.isSafeInteger) && part >= 0 && part <= whole;

/** @param {object} message */
function send(message) {
  // Its result must not be returned. After such a tail call, WebKit may not know which window has sent.
  frame.contentWindow?.postMessage({ windtunnel: 1, ...message }, hasOrigin ? origin : "*");
}

/** @type {{ [R in Report as R["type"]]?: (report: R) => void }} */
const HANDLERS = {
  ready({ started }) {
    isRunning = started;
    if (started) return;
    hasResumed = false;
    // What the frame remembers in this tab may differ from the learner's record.
    if (!isSite) send({ type: "setState", state: "" });
    if (place.state) send({ type: "setState", state: place.state, id: "resume" });
    else if (place.step > 1) send({ type: "step", step: place.step });
    // Messages are handled in order, so the reply to this one comes when all above is done.
    send({ type: "getState", id: "resumed" });
  },
  step({ step }) {
    if (!hasResumed) return;
    place.step = step;
    save({ "cmi.core.lesson_location": step });
  },
  state({ state, id }) {
    if (id === "resumed") hasResumed = true;
    else if (hasResumed) {
      place.state = state;
      save({ "cmi.suspend_data": state });
    }
  },
  completed({ score: questions, tested }) {
    if (!isPartOf(questions?.correct, questions?.of) || !isPartOf(tested?.solved, tested?.of)) return;
    // A task with tests counts as a question.
    const correct = questions.correct + tested.solved;
    const of = questions.of + tested.of;
    // A learner who has kept only the step arrives without the answers that earned the score.
    const earned = Math.min(Number(unsaved["cmi.core.score.raw"] ?? read("cmi.core.score.raw")) || 0, 100);
    const score = {
      "cmi.core.score.min": 0,
      "cmi.core.score.max": 100,
      "cmi.core.score.raw": Math.max(earned, Math.round((100 * correct) / of)),
    };
    save({ ...(of > 0 && score), "cmi.core.lesson_status": "completed", "cmi.core.exit": "" });
  },
  error({ id }) {
    // If the engine cannot start, the frame says why.
    if (!isRunning) return;
    // The author has changed the lesson since. The step is still worth keeping.
    if (id === "resume" && place.step > 1) send({ type: "step", step: place.step });
  },
};

addEventListener("message", (event) => {
  const { data } = event;
  if (!isFromLesson(event) || data?.windtunnel !== 1) return;
  /** @type {Report["type"]} */
  const type = data.type;
  HANDLERS[type]?.(data);
});
addEventListener("pagehide", finish);
// The session has ended, also if the browser kept the page for its Back button.
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());

if (!["completed", "passed", "failed"].includes(read("cmi.core.lesson_status"))) {
  save({ "cmi.core.lesson_status": "incomplete", "cmi.core.exit": "suspend" });
}
frame.src = `${frame.dataset.page}?${frame.dataset.options}${isSite ? "" : attemptFragment()}`;
