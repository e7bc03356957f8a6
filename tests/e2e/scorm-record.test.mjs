// The record of a SCORM package, in scorm-again and without a browser: learners work while the author adds,
// removes and reorders lessons. A reworded lesson has the same key, and another state.

import { readFileSync } from "node:fs";
import { runInNewContext } from "node:vm";
import { expect, test } from "@playwright/test";
import { Scorm12API } from "scorm-again/scorm12";

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");
const LearnerRecord = runInNewContext(`${read("../../crates/scorm/src/record.js")}; LearnerRecord`);

/** Returns a function that draws whole numbers below its argument. */
function seeded(seed) {
  let state = seed;
  return (limit) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
}

/**
 * Opens an item as launch.js does, lets `work` change and save its record, and returns what the platform keeps.
 * Some platforms do not give the score back.
 */
function session(cmi, keys, byPosition, work = () => {}, { hidesScore = false } = {}) {
  const api = new Scorm12API({ logLevel: 5 });
  api.loadFromJSON({ cmi });
  api.LMSInitialize("");
  const get = (name) => (hidesScore && name === "cmi.core.score.raw" ? "" : api.LMSGetValue(name));
  const set = (values) => {
    for (const [name, value] of Object.entries(values)) {
      if (api.LMSSetValue(name, String(value)) !== "true") throw new Error(`refused: ${name}=${value}`);
    }
  };
  const record = new LearnerRecord(get, keys, byPosition);
  set(record.statusValues());
  work(record, () => set(record.values()));
  const { suspend_data, core } = api.renderCMIToJSONObject().cmi;
  const { lesson_status, lesson_location, score } = core;
  return { suspend_data, core: { lesson_status, lesson_location, score: { raw: score.raw } } };
}

const keyOf = (number) => number.toString(16).padStart(8, "0");

/** Returns a package after one change by its author. */
function revise(keys, draw) {
  const revised = keys.length > 1 && draw(2) ? keys.toSpliced(draw(keys.length), 1) : [...keys];
  // This adds a new lesson, brings a removed one back, or moves one.
  const key = keyOf(draw(12));
  if (draw(3) === 0) return revised;
  const others = revised.filter((other) => other !== key);
  return others.toSpliced(draw(others.length + 1), 0, key);
}

test("no result moves to another lesson and none falls, however the package changes", {
  tag: "@main",
}, () => {
  const seen = { droppedRuns: 0, keptRuns: 0, heldScores: 0, returnedResults: 0 };
  for (let seed = 1; seed <= 20; seed += 1) {
    const draw = seeded(seed);
    const first = Array.from({ length: 1 + draw(3) }, (_, n) => keyOf(n));
    let keys = first;
    const learners = [0, 1, 2].map((n) => ({ cmi: {}, done: new Map(), hidesScore: n === 0 }));
    for (let version = 0; version < 12; version += 1) {
      const before = keys;
      keys = version === 0 ? first : revise(keys, draw);
      for (const learner of learners) {
        const { cmi, done } = learner;
        const context = `seed ${seed}, version ${version}`;
        const work = (record, save) => {
          const found = record.lessons.map(({ key, isCompleted, score, progress }) => ({
            key,
            isCompleted,
            score,
            progress,
          }));
          const fresh = { isCompleted: false, score: undefined, progress: "" };
          expect(found, context).toEqual(keys.map((key) => ({ key, ...(done.get(key) ?? fresh) })));
          for (const { key, state, progress, isCompleted } of record.lessons) {
            if (!state.startsWith(`7.${key}`) && state !== "") throw new Error(`${context}: a run has moved`);
            if (progress) seen[state ? "keptRuns" : "droppedRuns"] += 1;
            if (isCompleted && !before.includes(key)) seen.returnedResults += 1;
          }
          for (let turns = draw(4); turns > 0; turns -= 1) {
            record.current = record.lessons[draw(keys.length)];
            const { key } = record.current;
            const progress = `p.${draw(9)}.${version}.0.YN-.Y`;
            Object.assign(record.current, { progress, state: `7.${key}`.padEnd(draw(4097), "x") });
            const expected = { ...(done.get(key) ?? fresh), progress };
            if (draw(2)) {
              const of = draw(4);
              const correct = draw(of + 1);
              record.complete(correct, of);
              if (!expected.isCompleted && of > 0) expected.score = Math.round((100 * correct) / of);
              expected.isCompleted = true;
            }
            done.set(key, expected);
            save();
          }
          // A lesson that resumes reports its state, also if the learner only looks.
          save();
        };
        learner.cmi = session(cmi, keys, first, work, learner);
        const results = keys.map((key) => done.get(key) ?? {});
        const counted = results.filter((it) => !it.isCompleted || it.score !== undefined);
        const average =
          Math.floor(counted.reduce((sum, it) => sum + (it.score ?? 0), 0) / counted.length) || 0;
        const [was, is] = [cmi, learner.cmi].map((it) => Number(it.core?.score.raw ?? 0));
        expect(is, context).toBeGreaterThanOrEqual(Math.max(was, average));
        if (was > average) seen.heldScores += 1;
        const isCompleted = cmi.core?.lesson_status === "completed" || results.every((it) => it.isCompleted);
        expect(learner.cmi.core.lesson_status, context).toBe(isCompleted ? "completed" : "incomplete");
      }
    }
  }
  expect(Object.entries(seen).filter(([, count]) => count === 0)).toEqual([]);
});

test("the largest package has room for every result, step and answer", () => {
  const keys = Array.from({ length: 100 }, (_, n) => keyOf(n));
  const progress = "p.10.10.10.YYYYYYYYYY.YYY";
  const withKeys = `${progress}.${"a".repeat(33)}-${"b".repeat(30)}-${"c".repeat(9)}`;
  const cmi = session({}, keys, keys, (record, save) => {
    for (const lesson of record.lessons) {
      record.current = Object.assign(lesson, { progress: withKeys, state: "7.".padEnd(4096, "x") });
      record.complete(1, 1);
      save();
    }
    expect(record.lacksRun()).toBe(true);
  });
  session(cmi, keys, keys, ({ lessons }) => {
    const kept = lessons.map((it) => [it.score, it.progress.replace(withKeys, progress)]);
    expect(kept).toEqual(keys.map(() => [100, progress]));
    expect(lessons.at(-1).progress, "the current lesson has its keys").toBe(withKeys);
  });
});

test("records of 2.1 and 2.2 stay with their lessons in a package that has changed", () => {
  const [a, b, c, added] = [1, 2, 3, 4].map(keyOf);
  const single = JSON.parse(read("../compatibility/stored-2.1/scorm.json"));
  const failed = { core: { lesson_status: "completed", lesson_location: "2", score: { raw: "0" } } };
  const course = JSON.parse(read("../compatibility/stored-2.2/scorm.json"));
  const [state] = course.suspend_data.split("|");
  for (const [old, byPosition, expected] of [
    [single, [a], { [a]: { isCompleted: false, step: 5, state: single.suspend_data } }],
    [failed, [a], { [a]: { isCompleted: true, score: 0 } }],
    [course, [a, b, c], { [a]: { isCompleted: true, score: 100 }, [b]: { isCompleted: false, state } }],
  ]) {
    const keys = [added, ...byPosition.toReversed()];
    const check = (record, save) => {
      for (const lesson of record.lessons) {
        expect(lesson).toMatchObject(expected[lesson.key] ?? { isCompleted: false, state: "" });
      }
      save();
    };
    const migrated = session(old, keys, byPosition, check);
    expect(migrated.core.score.raw).toBe(old.core.score?.raw ?? "");
    session(migrated, keys, byPosition, check);
  }
});
