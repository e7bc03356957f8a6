// A learner's record in one item of a SCORM 1.2 package: the values that the platform keeps, and what they
// mean. launch.js uses it. A classic script, because a sandboxed page runs no module without CORS headers.
//
// suspend_data is `3|SCORE|CURRENT|ENTRY|ENTRY…`, and an entry is `KEY,RESULT,PROGRESS,STATE`. A key is a
// short hash of a lesson's identity, so neither its position nor its text matters. The entry of a lesson that
// has left the package stays, in case it returns.

/**
 * @typedef {object} Entry What a learner has done in one lesson.
 * @property {string} key
 * @property {boolean} isCompleted
 * @property {number} [score] The percentage at its first completion, unless it has nothing to score.
 * @property {number} step The step, from 1; 0 if that is not known.
 * @property {string} progress The frame's short state, with the step and the first answers.
 * @property {string} state The frame's whole state, with the run.
 */

// biome-ignore lint/correctness/noUnusedVariables: launch.js uses it.
class LearnerRecord {
  /** The most characters of suspend_data. */
  static #MAX_LENGTH = 4096;
  static #VERSION = "3";
  /** The result of a completed lesson without a score. */
  static #UNSCORED = "+";

  /** @type {Map<string, Entry>} */
  #entries = new Map();
  /** @type {number | undefined} The highest score that the platform has been given. */
  #score;
  #isCompleted;
  /** @type {Entry[]} The entries of the item's lessons, in order. */
  lessons;
  /** @type {Entry} The lesson in the frame. */
  current;

  /**
   * Reads the record from the platform.
   * @param {(name: string) => string} read
   * @param {string[]} keys The item's lessons.
   * @param {string[]} byPosition The lessons to which a record from version 2.2 or earlier refers.
   */
  constructor(read, keys, byPosition) {
    this.#isCompleted = ["completed", "passed", "failed"].includes(read("cmi.core.lesson_status"));
    this.#score = LearnerRecord.#percentage(read("cmi.core.score.raw"));
    const [location, suspended] = [read("cmi.core.lesson_location"), read("cmi.suspend_data")];
    /** @type {string | undefined} */
    let current;
    if (suspended.startsWith(`${LearnerRecord.#VERSION}|`)) current = this.#read(suspended);
    else if (location.includes(":")) current = this.#readOldCourse(location, suspended, byPosition);
    else if (byPosition.length === 1) current = this.#readOldLesson(location, suspended, byPosition[0]);
    this.lessons = keys.map((key) => this.#entry(key));
    this.current = this.lessons.find(({ key }) => key === current) ?? this.lessons[0];
  }

  /** @param {string} text */
  static #percentage(text, radix = 10) {
    const number = Number.parseInt(text, radix);
    return number >= 0 && number <= 100 ? number : undefined;
  }

  /** @param {string} key */
  #entry(key) {
    const entry = this.#entries.get(key) ?? { key, isCompleted: false, step: 0, progress: "", state: "" };
    this.#entries.set(key, entry);
    return entry;
  }

  /**
   * Each of the three readers returns the key of the current lesson.
   * @param {string} suspended
   */
  #read(suspended) {
    const [, reported, current, ...entries] = suspended.split("|");
    // Some platforms do not give the score back.
    const score = LearnerRecord.#percentage(reported);
    if (score !== undefined) this.#score = Math.max(this.#score ?? 0, score);
    for (const text of entries) {
      const [key, result = "", progress = "", state = ""] = text.split(",");
      const entry = Object.assign(this.#entry(key), { isCompleted: result !== "", state });
      entry.score = LearnerRecord.#percentage(result);
      // An entry from an older record has only a step.
      if (/^\d+$/.test(progress)) entry.step = Number(progress);
      else entry.progress = progress;
    }
    return current;
  }

  /**
   * Reads the record of one lesson from version 2.2 or earlier: its step and its state.
   * @param {string} location
   * @param {string} state
   * @param {string} key
   */
  #readOldLesson(location, state, key) {
    const step = Number.parseInt(location, 10) || 0;
    const score = this.#isCompleted ? this.#score : undefined;
    Object.assign(this.#entry(key), { step, state, score, isCompleted: this.#isCompleted });
    return key;
  }

  /**
   * Reads the record of a course from version 2.2. The location is `NUMBER:MARKS`, with two characters for
   * each lesson: its score in base 36, `++` without one, or `--` before its end. The states are
   * `CURRENT|INDEX=STATE|…`.
   * @param {string} location
   * @param {string} suspended
   * @param {string[]} keys
   */
  #readOldCourse(location, suspended, keys) {
    const [number, marks] = location.split(":");
    const [state, ...others] = suspended.split("|");
    const current = keys[Number(number) - 1];
    for (const [index, key] of keys.entries()) {
      const entry = this.#entry(key);
      const mark = marks.slice(2 * index, 2 * index + 2);
      const other = others.find((it) => it.startsWith(`${index}=`))?.replace(/^\d+=/, "") ?? "";
      entry.score = LearnerRecord.#percentage(mark, 36);
      entry.isCompleted = entry.score !== undefined || mark === "++";
      entry.state = key === current ? state : other;
    }
    return current;
  }

  /**
   * Notes that the current lesson is completed. Only the first time counts.
   * @param {number} correct
   * @param {number} of The number of its questions and tested tasks.
   */
  complete(correct, of) {
    if (this.current.isCompleted) return;
    this.current.isCompleted = true;
    if (of > 0) this.current.score = Math.round((100 * correct) / of);
  }

  /**
   * Returns the values for the platform. The score is the average of the lessons, in which an unfinished one
   * counts as 0 and an unscored one not at all, unless an earlier score was higher.
   * @returns {Record<string, string | number>}
   */
  values() {
    const counted = this.lessons.filter(({ isCompleted, score }) => !isCompleted || score !== undefined);
    if (counted.some(({ score }) => score !== undefined)) {
      const sum = counted.reduce((sum, { score = 0 }) => sum + score, 0);
      this.#score = Math.max(this.#score ?? 0, Math.floor(sum / counted.length));
    }
    const score = { "cmi.core.score.min": 0, "cmi.core.score.max": 100 };
    return {
      "cmi.core.lesson_location": this.current.step || 1,
      "cmi.suspend_data": this.#encode().text,
      ...(this.#score !== undefined && { ...score, "cmi.core.score.raw": this.#score }),
      ...this.statusValues(),
    };
  }

  /**
   * Returns the status, and whether the platform is to keep the attempt open. A completed item stays so when
   * a lesson is added.
   * @returns {Record<string, string>}
   */
  statusValues() {
    const isFinished = this.lessons.every(({ isCompleted }) => isCompleted);
    return {
      ...(!this.#isCompleted && { "cmi.core.lesson_status": isFinished ? "completed" : "incomplete" }),
      "cmi.core.exit": isFinished ? "" : "suspend",
    };
  }

  /** Returns whether the learner's actions in the current lesson have no room. */
  lacksRun() {
    return this.current.state !== "" && !this.#encode().withState.has(this.current);
  }

  /** Returns suspend_data, and the entries whose runs are in it. Results come first, and runs last. */
  #encode() {
    const isUnfinished = (/** @type {Entry} */ { isCompleted }) => !isCompleted;
    const present = new Set([this.current, ...this.lessons.filter(isUnfinished), ...this.lessons]);
    const all = [...new Set([...present, ...this.#entries.values()])];
    const head = [LearnerRecord.#VERSION, this.#score ?? "", this.current.key].join("|");
    let room = LearnerRecord.#MAX_LENGTH - head.length;
    /** @type {Map<Entry, string[]>} */
    const fields = new Map();
    /** @type {(entry: Entry, index: number, text: string) => boolean} */
    const put = (entry, index, text) => {
      const replaced = fields.get(entry)?.[index].length ?? -`|${entry.key},,,`.length;
      const length = text.length - replaced;
      if (text === "" || length > room) return false;
      room -= length;
      fields.set(entry, (fields.get(entry) ?? [entry.key, "", "", ""]).with(index, text));
      return true;
    };
    for (const entry of all) {
      if (entry.isCompleted) put(entry, 1, String(entry.score ?? LearnerRecord.#UNSCORED));
    }
    // The keys at the end of a progress matter only if steps or questions move, so they come later.
    for (const entry of all)
      put(entry, 2, entry.progress.split(".", 6).join(".") || String(entry.step || ""));
    for (const entry of all) put(entry, 2, entry.progress);
    // A state from an older record has the only copy of its answers.
    const byNeed = new Set([...all.filter(({ progress }) => progress === ""), ...all]);
    const withState = new Set();
    for (const entry of byNeed) {
      if (put(entry, 3, entry.state)) withState.add(entry);
    }
    return { text: [head, ...Array.from(fields.values(), (it) => it.join(","))].join("|"), withState };
  }
}
