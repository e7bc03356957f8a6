// A launch page in a SCORM 1.2 package. It frames a lesson, or one after the other, and translates between
// their messages (docs/embedding.md) and the learning platform's API (SCORM 1.2 Run-Time Environment,
// chapter 3). The platform has one record for the page, however many lessons that has: see record.js.

"use strict";

/** @import { Report as FrameReport } from "../../../src/js/embed.js" */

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

/** The reasons for a notice, the most urgent first. Each text is empty while it does not apply. */
const problems = { platform: "", skipped: "", room: "" };

/**
 * @param {keyof typeof problems} kind
 * @param {string} problem
 */
function notify(kind, problem) {
  problems[kind] = problem;
  const text = Object.values(problems).find(Boolean) ?? "";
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
    "platform",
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
    "platform",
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

const titles = Array.from(menu.options, ({ text }) => text);
const record = new LearnerRecord(
  read,
  Array.from(menu.options, ({ dataset }) => dataset.key ?? ""),
  menu.dataset.byPosition?.split(" ") ?? [],
);
const { lessons } = record;

function saveRecord() {
  save(record.values());
  const lacksRun = api && isRecorded && record.lacksRun();
  notify("room", lacksRun ? "Your step and answers are saved, but there is no room for your actions." : "");
}

// The lesson

/** False until the lesson is at the learner's place, so that its first step does not overwrite it. */
let hasResumed = false;
let isRunning = false;
/** @type {object[]} The messages that can still lead to the learner's place, the best first. */
let waysBack = [];

/**
 * Returns a fragment that is unique to this learner's attempt. The frame keeps code under its address for as
 * long as the tab lives, and the next learner may use the same tab.
 */
function attemptFragment() {
  const key = `windtunnel.v2.attempt ${location.pathname} ${read("cmi.core.student_id")}`;
  const fresh = `#attempt=${crypto.getRandomValues(new Uint32Array(1))}`;
  try {
    const isResumed = lessons.some((it) => it.state || it.progress || it.step || it.isCompleted);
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

/** Tries the next way to the learner's place. */
function resume() {
  const message = waysBack.shift();
  if (message) send({ ...message, id: "resume" });
  // Messages are handled in order, so the reply to this one comes when that is done or has failed.
  send({ type: "getState", id: `resumed ${waysBack.length}` });
}

/** @type {{ [R in FrameReport as R["type"]]?: (report: R) => void }} */
const HANDLERS = {
  ready({ started }) {
    isRunning = started;
    if (started) return;
    hasResumed = false;
    // What the frame remembers in this tab may differ from the learner's record.
    if (!isSite) send({ type: "setState", state: "" });
    const { state, progress, step } = record.current;
    waysBack = [state, progress].filter(Boolean).map((state) => ({ type: "setState", state }));
    if (step > 1) waysBack.push({ type: "step", step });
    resume();
  },
  step({ step }) {
    if (!hasResumed) return;
    record.current.step = step;
    saveRecord();
  },
  state({ state, progress, id }) {
    if (id === `resumed ${waysBack.length}`) hasResumed = true;
    else if (hasResumed) {
      Object.assign(record.current, { state: state === progress ? "" : state, progress });
      saveRecord();
    }
  },
  completed({ score: questions, tested, skipped = [] }) {
    if (!isPartOf(questions?.correct, questions?.of) || !isPartOf(tested?.solved, tested?.of)) return;
    if (skipped.length > 0 && !record.current.isCompleted) {
      const steps = `${skipped.length > 1 ? "steps" : "step"} ${skipped.join(", ")}`;
      return notify(
        "skipped",
        `To complete this lesson, do ${steps} yourself: go there, press Restart this step, and then go on ` +
          "to the end.",
      );
    }
    // A task with tests counts as a question.
    record.complete(questions.correct + tested.solved, questions.of + tested.of);
    notify("skipped", "");
    saveRecord();
    showProgress();
  },
  error({ id }) {
    // The author has changed the lesson since. If the engine cannot start instead, the frame says why.
    if (isRunning && id === "resume" && waysBack.length > 0) resume();
  },
};

// The menu of a course

/** Returns the next unfinished lesson, or else the first. */
function nextLesson() {
  const later = lessons.slice(lessons.indexOf(record.current) + 1);
  return [...later, ...lessons].find((lesson) => !lesson.isCompleted);
}

function showProgress() {
  for (const [index, { isCompleted }] of lessons.entries()) {
    menu.options[index].text = `${index + 1}. ${titles[index]}${isCompleted ? " (completed)" : ""}`;
  }
  const progress = `${lessons.filter((lesson) => lesson.isCompleted).length} of ${lessons.length} completed`;
  if (byId("progress").textContent !== progress) byId("progress").textContent = progress;
  byId("next").hidden = !record.current.isCompleted || !nextLesson();
}

/** Shows the current lesson in a new frame. A new address for the old frame would add to the history. */
function showLesson() {
  hasResumed = isRunning = false;
  menu.selectedIndex = lessons.indexOf(record.current);
  const old = frame;
  frame = /** @type {HTMLIFrameElement} */ (old.cloneNode());
  frame.title = titles[menu.selectedIndex];
  frame.src = menu.value + fragment;
  old.replaceWith(frame);
  showProgress();
}

/** @param {Entry} lesson */
function switchTo(lesson) {
  record.current = lesson;
  notify("skipped", "");
  saveRecord();
  showLesson();
}

menu.addEventListener("change", () => switchTo(lessons[menu.selectedIndex]));
byId("next").addEventListener("click", () => {
  switchTo(nextLesson() ?? record.current);
  // The button is hidden now.
  menu.focus();
});
addEventListener("message", (event) => {
  const { data } = event;
  if (!isFromLesson(event) || data?.windtunnel !== 1) return;
  /** @type {FrameReport["type"]} */
  const type = data.type;
  HANDLERS[type]?.(data);
});
addEventListener("pagehide", finish);
// The session has ended, also if the browser kept the page for its Back button.
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());

// The removal of a lesson may have left only finished ones.
save(record.statusValues());
const fragment = isSite ? "" : attemptFragment();
byId("course").hidden = lessons.length === 1;
showLesson();
