// A JavaScript program that asks for the time zone, the locale and the time in every way, and what it must
// print on any machine. Node and all three browsers run it, in a world that begins in 1970.

const MIDNIGHT = "2026-01-15T00:00:00.000Z";
const TEN = "2026-01-15T10:00:00.000Z";

/** The moments that texts stand for. */
const DATES = {
  "2026-01-15": MIDNIGHT,
  "2026-01": "2026-01-01T00:00:00.000Z",
  "2026/01/15": MIDNIGHT,
  "1/15/2026": MIDNIGHT,
  "January 15, 2026": MIDNIGHT,
  "15 Jan 2026 (not GMT)": MIDNIGHT,
  "2026-01-15T10:00": TEN,
  "+002026-01-15T10:00:00.000": TEN,
  "2026-01-15 10:00:00": TEN,
  "Jan 15, 2026 10:00 AM": TEN,
  "2026-01-15T10:00:00Z": TEN,
  "2026-01-15T12:00:00.000+02:00": TEN,
  "15 Jan 2026 05:00:00 -0500": TEN,
  "15 Jan 2026 05:00:00 EST": TEN,
  "Thu Jan 15 2026 11:00:00 GMT+0100 (Central European Standard Time)": TEN,
  // In Los Angeles, clocks skip this hour.
  "2026/03/08 02:30": "2026-03-08T02:30:00.000Z",
  never: null,
};

/** The values of expressions, in which `date` is midnight. */
const CASES = [
  ...Object.entries(DATES).map(([text, moment]) => [`new Date("${text}")`, moment]),
  ['Date.parse("1970/01/01")', 0],
  ['new Date(new String("2026/01/15"))', MIDNIGHT],
  ['new Date({ [Symbol.toPrimitive]: () => "2026/01/15" })', MIDNIGHT],
  ["new Date(new Date(1))", "1970-01-01T00:00:00.001Z"],
  ["new date.constructor(2026, 0, 15, 10)", TEN],
  ["[date.getDate(), date.getDay(), date.getHours(), date.getTimezoneOffset()]", [15, 4, 0, 0]],
  ["[new Date(0).getYear(), new Date(-1).getYear(), new Date(-1).setYear(69)]", [70, 69, -1]],
  ["String(date)", "Thu Jan 15 2026 00:00:00 GMT+0000 (Coordinated Universal Time)"],
  ["date.toLocaleDateString([], { timeZone: undefined })", "1/15/2026"],
  ['date.toLocaleDateString("en-GB", { timeZone: "America/New_York" })', "14/01/2026"],
  ['["z", "ö", "B", "a", "p"].sort((a, b) => a.localeCompare(b)).join("")', "aBöpz"],
  ['["ö".localeCompare("z", "sv"), "10".localeCompare("9", undefined, { numeric: true })]', [1, 1]],
  ['"i".toLocaleUpperCase() + "I".toLocaleLowerCase()', "Ii"],
  ["[1234.5, 1234n].toLocaleString()", "1,234.5,1,234"],
  ["Float64Array.of(1234.5).toLocaleString()", "1,234.5"],
  ['1234.5.toLocaleString("xx")', "1,234.5"],
  ["new (Intl.NumberFormat().constructor)().format(1234.5)", "1,234.5"],
  ['new Intl.RelativeTimeFormat().format(-1, "day")', "1 day ago"],
  ['new Intl.ListFormat().format(["a", "b"])', "a and b"],
  ['new Intl.DisplayNames(undefined, { type: "region" }).of("DE")', "Germany"],
  ['new Intl.PluralRules(undefined, { type: "ordinal" }).select(3)', "few"],
  ["[Intl.Collator, Intl.Segmenter].map((It) => new It().resolvedOptions().locale)", ["en-US", "en-US"]],
  ["Intl.DateTimeFormat().resolvedOptions().timeZone", "UTC"],
  ["Intl.DateTimeFormat().format()", "1/1/1970"],
  ["Intl.DateTimeFormat().formatToParts().at(-1).value", "1970"],
  ["[navigator.language, ...navigator.languages].join()", "en-US,en-US"],
  ["typeof Temporal + typeof date.toTemporalInstant", "undefinedundefined"],
];

export const PROBE = [
  `const date = new Date("${MIDNIGHT}");`,
  ...CASES.map(([code]) => `console.log(${JSON.stringify(code)}, JSON.stringify(${code}));`),
].join("\n");

export const EXPECTED = CASES.map(([code, value]) => `${code} ${JSON.stringify(value)}\n`).join("");
