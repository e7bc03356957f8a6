// The clock of a worker: the world's virtual time in place of the wall's, and UTC in place of the user's
// time zone. Python asks JavaScript for the time, too.

/** The readings at one moment that are free. A program that takes more is waiting for time to pass. */
const FREE_READINGS = 1000;
/** The nanoseconds that each further reading takes, so that such a program does not spin for ever. */
const READING = 1000;
/** The locale of a program that names none. */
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
/** A time in ISO's format without a zone, which JavaScript takes for local time. */
const ZONELESS = /^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?$/;

/** Virtual time, which stands still while a program computes. */
export class Clock {
  /** The nanoseconds since the world began. */
  now = 0;
  /** The calendar's time when the world began, in milliseconds since 1970. */
  epoch = 0;
  #readings = 0;

  /**
   * Moves on to `time`, in nanoseconds, unless the clock is ahead of it already.
   * @param {number} time
   */
  advanceTo(time) {
    this.now = Math.max(this.now, Math.min(Math.ceil(time), Number.MAX_SAFE_INTEGER));
    this.#readings = 0;
  }

  /** Returns the milliseconds since the world began, with their fraction, for a program that asks. */
  read() {
    if (++this.#readings > FREE_READINGS) this.now += READING;
    return this.now / 1e6;
  }
}

/**
 * Makes `Date` and `performance` follow a clock. `Date.now()` has a fraction, which Python needs.
 * @param {Clock} clock
 */
export function installClock(clock) {
  const now = () => clock.epoch + clock.read();
  const { parse, UTC } = Date;
  Date.now = now;
  Date.parse = (text) => parse(ZONELESS.test(text) ? `${text}Z` : text);

  /** @param {unknown[]} parts */
  function timeOf(parts) {
    if (parts.length === 0) return now();
    if (parts.length > 1) return Reflect.apply(UTC, undefined, parts);
    return typeof parts[0] === "string" ? Date.parse(parts[0]) : parts[0];
  }

  globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
    apply: () => new Date().toString(),
    construct: (RealDate, parts, subclass) => Reflect.construct(RealDate, [timeOf(parts)], subclass),
  });
  Object.defineProperties(performance, {
    now: { value: () => clock.read(), configurable: true },
    timeOrigin: { get: () => clock.epoch, configurable: true },
  });
  useUtc(Date.prototype);
  fixLocale();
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

/** Makes dates and numbers look the same for every user, unless the program asks for a locale or a zone. */
function fixLocale() {
  /** @param {unknown[]} settings */
  const withDefaults = ([locale = LOCALE, options]) => [locale, { timeZone: "UTC", ...Object(options) }];
  /** @type {[owner: object, name: string][]} */
  const formatters = [
    [Date.prototype, "toLocaleString"],
    [Date.prototype, "toLocaleDateString"],
    [Date.prototype, "toLocaleTimeString"],
    [Number.prototype, "toLocaleString"],
    [Intl, "DateTimeFormat"],
    [Intl, "NumberFormat"],
  ];
  for (const [owner, name] of formatters) {
    const fixed = new Proxy(Reflect.get(owner, name), {
      apply: (format, value, settings) => format.apply(value, withDefaults(settings)),
      construct: (Format, settings) => new Format(...withDefaults(settings)),
    });
    Reflect.set(owner, name, fixed);
  }
}
