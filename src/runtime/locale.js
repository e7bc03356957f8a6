// The time zone and the locale of a worker: UTC and American English in place of the user's. Otherwise a
// program would do something else for the next person who runs it. Python asks JavaScript for both, too.

/** The locale of a program that names none, or one that the browser does not know. */
const LOCALE = "en-US";
/** The parts of a date that have a getter and a setter for local time, and one for UTC. */
const PARTS = /** @type {const} */ ([
  "FullYear",
  "Month",
  "Date",
  "Hours",
  "Minutes",
  "Seconds",
  "Milliseconds",
]);
/** ISO's format without a time, which means UTC. */
const ISO_DATE = /^(\d{4}|[+-]\d{6})(-\d\d){0,2}$/;
/** ISO's format with a time and without a zone, which means local time. A space may stand for the T. */
const ISO_LOCAL_TIME = /^(\d{4}|[+-]\d{6})(-\d\d){0,2}[T ]\d\d:\d\d(:\d\d(\.\d+)?)?$/i;
/** A zone in any format: a name that browsers know, or an offset after the time. */
const ZONE = /(?<![a-z])(Z|UTC?|GMT|[ECMP][SD]T)(?![a-z])|:[\d.]+\s*([AP]M\s*)?[+-]\d/i;
/** A comment in a date, such as the long name of its zone. */
const COMMENT = /\([^)]*\)?/g;

/** Hides the user's time zone and locale. A program can still ask for any by name. */
export function installLocale() {
  readDatesInUtc();
  useUtc(Date.prototype);
  fixDefaults();
  if (globalThis.navigator) {
    Object.defineProperties(Object.getPrototypeOf(navigator), {
      language: { get: () => LOCALE },
      languages: { get: () => [LOCALE] },
    });
  }
  // It has a zone, a locale and a clock of its own, and not every browser has it.
  Reflect.deleteProperty(globalThis, "Temporal");
  Reflect.deleteProperty(Date.prototype, "toTemporalInstant");
}

/**
 * Returns the text of a date with a zone: its own, or else UTC.
 * @param {string} text
 */
function withZone(text) {
  if (ISO_DATE.test(text)) return `${text}T00:00Z`;
  const bare = text.replace(COMMENT, " ").trim();
  if (ZONE.test(bare)) return text;
  return ISO_LOCAL_TIME.test(bare) ? `${bare.replace(" ", "T")}Z` : `${bare} GMT`;
}

/**
 * Returns the primitive value that `new Date(value)` would read.
 * @param {unknown} value
 */
function primitiveOf(value) {
  if (Object(value) !== value || value instanceof Date) return value;
  // The method of dates converts any object in the ordinary way.
  const convert = Object(value)[Symbol.toPrimitive];
  return convert ? convert.call(value, "default") : Date.prototype[Symbol.toPrimitive].call(value, "number");
}

/** Makes UTC the zone of a date that is given without one, as text or in parts. */
function readDatesInUtc() {
  const { parse, UTC } = Date;
  Date.parse = (text) => parse(withZone(String(text)));

  /** @param {unknown[]} parts */
  function inUtc(parts) {
    if (parts.length > 1) return [Reflect.apply(UTC, undefined, parts)];
    return parts.map(primitiveOf).map((value) => (typeof value === "string" ? Date.parse(value) : value));
  }

  globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
    construct: (RealDate, parts, subclass) => Reflect.construct(RealDate, inUtc(parts), subclass),
  });
}

/**
 * Makes local time the same as UTC.
 * @param {Date} date
 */
function useUtc(date) {
  for (const part of PARTS) {
    date[`get${part}`] = date[`getUTC${part}`];
    date[`set${part}`] = date[`setUTC${part}`];
  }
  Object.assign(date, {
    getDay: date.getUTCDay,
    getTimezoneOffset: () => 0,
    /** @this {Date} */
    getYear() {
      return this.getUTCFullYear() - 1900;
    },
    /**
     * @this {Date}
     * @param {number} year
     */
    setYear(year) {
      // Date.UTC has the same rule for years of two digits.
      return this.setUTCFullYear(new Date(Date.UTC(year)).getUTCFullYear());
    },
    /** @this {Date} */
    toDateString() {
      const [weekday, day, month, year] = this.toUTCString().replace(",", "").split(" ");
      return Number.isNaN(Number(this)) ? "Invalid Date" : `${weekday} ${month} ${day} ${year}`;
    },
    /** @this {Date} */
    toTimeString() {
      const time = this.toUTCString().split(" ")[4];
      return Number.isNaN(Number(this)) ? "Invalid Date" : `${time} GMT+0000 (Coordinated Universal Time)`;
    },
    /** @this {Date} */
    toString() {
      return Number.isNaN(Number(this)) ? "Invalid Date" : `${this.toDateString()} ${this.toTimeString()}`;
    },
  });
}

/**
 * Returns arguments in which locales and options, from `index` on, leave nothing to the browser's defaults.
 * @param {unknown[]} values
 * @param {number} index
 */
function withDefaults(values, index) {
  const locales = Intl.getCanonicalLocales(/** @type {string[]} */ (values[index]));
  const given = Object(values[index + 1]);
  const options = Object.create(given, { timeZone: { value: given.timeZone ?? "UTC" } });
  const before = Array.from({ length: index }, (_, place) => values[place]);
  return [...before, [...locales, LOCALE], options];
}

/** Gives a default locale and zone to all functions that take them. */
function fixDefaults() {
  /** @type {(owner: object, name: string, index?: number) => Function} */
  function fix(owner, name, index = 0) {
    const fixed = new Proxy(Reflect.get(owner, name), {
      apply: (original, self, values) => Reflect.apply(original, self, withDefaults(values, index)),
      construct: (Original, values, subclass) =>
        Reflect.construct(Original, withDefaults(values, index), subclass),
    });
    Reflect.set(owner, name, fixed);
    return fixed;
  }

  // Found by their names and methods, so that those of newer browsers are included. Arrays ask their items.
  for (const { prototype } of [Date, Number, BigInt, String]) {
    for (const name of Object.getOwnPropertyNames(prototype)) {
      if (name.startsWith("toLocale")) fix(prototype, name);
    }
  }
  fix(String.prototype, "localeCompare", 1);
  for (const name of Object.getOwnPropertyNames(Intl)) {
    const service = Reflect.get(Intl, name);
    if (service.supportedLocalesOf) service.prototype.constructor = fix(Intl, name);
  }
}
