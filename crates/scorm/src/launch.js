// A launch page in a SCORM 1.2 package. It frames a lesson, or one after the other, and translates between
// their messages (docs/embedding.md) and the learning platform's API (SCORM 1.2 Run-Time Environment,
// chapter 3). The platform has one record for the page, however many lessons that has.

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

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
let frame = /** @type {HTMLIFrameElement} */ (byId("lesson"));
const menu = /** @type {HTMLSelectElement} */ (byId("lessons"));

/** @param {string} text The notice; an empty text hides it. */
function notify(text) {
  const notice = byId("notice");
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
if (isSite) byId("back").hidden = false;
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

// The learner's record

/** The most characters of suspend_data. A lesson keeps its state within them. */
const MAX_SUSPEND_DATA = 4096;
/** A lesson's mark in lesson_location, unless it has a score: two digits in base 36, so that many fit. */
const MARKS = { unfinished: "--", unscored: "++" };

/**
 * The lessons of this page, each with the learner's place and result.
 * @type {{ title: string, state: string, step: number, isCompleted: boolean, score?: number }[]}
 */
const lessons = Array.from(menu.options, ({ text }) => ({
  title: text,
  state: "",
  step: 0,
  isCompleted: false,
}));
const isCourse = lessons.length > 1;
/** The lesson in the frame. */
let current = lessons[0];

/** Reads what `placeValues` and `resultValues` have written. */
function readRecord() {
  const [place, suspended] = [read("cmi.core.lesson_location"), read("cmi.suspend_data")];
  if (!isCourse) {
    const score = Math.min(Number(read("cmi.core.score.raw")) || 0, 100) || undefined;
    Object.assign(current, { state: suspended, step: Number(place), score });
    return;
  }
  const [number, marks = ""] = place.split(":");
  const [state, ...others] = suspended.split("|");
  current = lessons[Number(number) - 1] ?? current;
  current.state = state;
  for (const [index, lesson] of lessons.entries()) {
    const mark = marks.slice(2 * index, 2 * index + 2);
    const score = Number.parseInt(mark, 36);
    if (isPartOf(score, 100)) lesson.score = score;
    lesson.isCompleted = lesson.score !== undefined || mark === MARKS.unscored;
    lesson.state ||= others.find((it) => it.startsWith(`${index}=`))?.replace(/^\d+=/, "") ?? "";
  }
}

/** Returns the values that say where the learner is. A course keeps as many unfinished lessons as fit. */
function placeValues() {
  if (!isCourse) return { "cmi.core.lesson_location": current.step || 1, "cmi.suspend_data": current.state };
  let marks = "";
  let suspended = current.state;
  for (const [index, lesson] of lessons.entries()) {
    const { state, isCompleted, score } = lesson;
    marks += isCompleted ? (score?.toString(36).padStart(2, "0") ?? MARKS.unscored) : MARKS.unfinished;
    const longer = `${suspended}|${index}=${state}`;
    if (lesson !== current && state && !isCompleted && longer.length <= MAX_SUSPEND_DATA) suspended = longer;
  }
  return {
    "cmi.core.lesson_location": `${lessons.indexOf(current) + 1}:${marks}`,
    "cmi.suspend_data": suspended,
  };
}

/** Returns the score and the status. An unfinished lesson counts as 0, and an unscored one not at all. */
function resultValues() {
  const counted = lessons.filter(({ isCompleted, score }) => !isCompleted || score !== undefined);
  const sum = counted.reduce((sum, { score = 0 }) => sum + score, 0);
  const score = {
    "cmi.core.score.min": 0,
    "cmi.core.score.max": 100,
    "cmi.core.score.raw": Math.floor(sum / counted.length),
  };
  const status = { "cmi.core.lesson_status": "completed", "cmi.core.exit": "" };
  return {
    ...(lessons.some((lesson) => lesson.score !== undefined) && score),
    ...(lessons.every((lesson) => lesson.isCompleted) && status),
  };
}

// The lesson

/** False until the lesson is at the learner's place, so that its first step does not overwrite it. */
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
    const isResumed = lessons.some(({ state, step, isCompleted }) => state || step || isCompleted);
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
    if (current.state) send({ type: "setState", state: current.state, id: "resume" });
    else if (current.step > 1) send({ type: "step", step: current.step });
    // Messages are handled in order, so the reply to this one comes when all above is done.
    send({ type: "getState", id: "resumed" });
  },
  step({ step }) {
    if (!hasResumed) return;
    current.step = step;
    save(placeValues());
  },
  state({ state, id }) {
    if (id === "resumed") hasResumed = true;
    else if (hasResumed) {
      current.state = state;
      save(placeValues());
    }
  },
  completed({ score: questions, tested }) {
    if (!isPartOf(questions?.correct, questions?.of) || !isPartOf(tested?.solved, tested?.of)) return;
    // A task with tests counts as a question.
    const correct = questions.correct + tested.solved;
    const of = questions.of + tested.of;
    // A learner who has kept only the step arrives without the answers that earned the score.
    if (of > 0) current.score = Math.max(current.score ?? 0, Math.round((100 * correct) / of));
    current.isCompleted = true;
    save({ ...placeValues(), ...resultValues() });
    showProgress();
  },
  error({ id }) {
    // If the engine cannot start, the frame says why.
    if (!isRunning) return;
    // The author has changed the lesson since. The step is still worth keeping.
    if (id === "resume" && current.step > 1) send({ type: "step", step: current.step });
  },
};

// The menu of a course

/** Returns the next unfinished lesson, or else the first. */
function nextLesson() {
  const later = lessons.slice(lessons.indexOf(current) + 1);
  return [...later, ...lessons].find((lesson) => !lesson.isCompleted);
}

function showProgress() {
  for (const [index, { title, isCompleted }] of lessons.entries()) {
    menu.options[index].text = `${index + 1}. ${title}${isCompleted ? " (completed)" : ""}`;
  }
  const progress = `${lessons.filter((lesson) => lesson.isCompleted).length} of ${lessons.length} completed`;
  if (byId("progress").textContent !== progress) byId("progress").textContent = progress;
  byId("next").hidden = !current.isCompleted || !nextLesson();
}

/** Shows the current lesson in a new frame. A new address for the old frame would add to the history. */
function showLesson() {
  hasResumed = isRunning = false;
  menu.selectedIndex = lessons.indexOf(current);
  const old = frame;
  frame = /** @type {HTMLIFrameElement} */ (old.cloneNode());
  frame.title = current.title;
  frame.src = menu.value + fragment;
  old.replaceWith(frame);
  showProgress();
}

/** @param {typeof current} lesson */
function switchTo(lesson) {
  current = lesson;
  save(placeValues());
  showLesson();
}

menu.addEventListener("change", () => switchTo(lessons[menu.selectedIndex]));
byId("next").addEventListener("click", () => {
  switchTo(nextLesson() ?? current);
  // The button is hidden now.
  menu.focus();
});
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
readRecord();
const fragment = isSite ? "" : attemptFragment();
byId("course").hidden = !isCourse;
showLesson();
