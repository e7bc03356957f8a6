// The clock of a worker: the world's virtual time in place of the wall's.
// Python asks JavaScript for the time, too.

/** The readings at one moment that are free. A program that takes more is waiting for time to pass. */
const FREE_READINGS = 1000;
/** The nanoseconds that each further reading takes, so that such a program does not spin for ever. */
const READING = 1000;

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
 * Makes `Date`, `Intl` and `performance` follow a clock. `Date.now()` has a fraction, which Python needs.
 * @param {Clock} clock
 */
export function installClock(clock) {
  const now = () => clock.epoch + clock.read();
  Date.now = now;
  globalThis.Date = Date.prototype.constructor = new Proxy(Date, {
    apply: () => new Date().toString(),
    construct: (RealDate, parts, subclass) =>
      Reflect.construct(RealDate, parts.length > 0 ? parts : [now()], subclass),
  });
  Object.defineProperties(performance, {
    now: { value: () => clock.read(), configurable: true },
    timeOrigin: { get: () => clock.epoch, configurable: true },
  });

  // Without a date, a formatter reads the wall clock.
  const formatter = Intl.DateTimeFormat.prototype;
  const { format, formatToParts } = Object.getOwnPropertyDescriptors(formatter);
  Object.defineProperty(formatter, "format", {
    get() {
      const bound = /** @type {typeof formatter.format} */ (format.get?.call(this));
      return (date = now()) => bound(date);
    },
  });
  formatter.formatToParts = function (date = now()) {
    return Reflect.apply(/** @type {Function} */ (formatToParts.value), this, [date]);
  };
}
