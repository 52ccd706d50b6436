import { fieldTimeNs } from "../../core/field-time.ts";

const nsPerSecond = 1_000_000_000n;
/** From 1973 to 2200. Other numbers are durations, counters, or dates without punctuation. */
const [secondsMin, secondsMax] = [100_000_000n, 7_258_118_400n];

export type DateOrder = "dmy" | "mdy";

const yearLast = /^(\d\d?)([./-]) ?(\d\d?)\2 ?(\d{4}|\d\d)(?![\d.]),?/;

export function isDayOrMonthFirst(text: string): boolean {
  return yearLast.test(text.trim());
}

/** A date with points and a whole year has the day first, unless `order` says otherwise. Other forms need `order`. */
function withYearFirst(text: string, order: DateOrder | undefined): string {
  const [date, first = "", mark, second = "", year = ""] = yearLast.exec(text) ?? [];
  if (date === undefined) return text.replace(/^(\d{4})[/.](\d\d)[/.](\d\d)/, "$1-$2-$3");
  if (order === undefined && (mark !== "." || year.length === 2)) return text;
  const [month, day] = order === "mdy" ? [first, second] : [second, first];
  // As in POSIX, 69 is 1969 and 68 is 2068.
  const wholeYear = year.padStart(4, Number(year) < 69 ? "20" : "19");
  return `${wholeYear}-${month.padStart(2, "0")}-${day.padStart(2, "0")}${text.slice(date.length)}`;
}

/** Returns a time in ISO 8601; undefined for text that is no time, or is ambiguous like 01/02/2026 without `order`. */
export function isoTimeOf(given: string, order?: DateOrder): string | undefined {
  const text = withYearFirst(given.trim(), order);
  const ns = fieldTimeNs(text);
  if (ns === undefined) return undefined;
  if (/^[\d-]{10}(?:T\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)?)?$/.test(text) && text[4] === "-")
    return text;
  const fraction = ((ns % nsPerSecond) + nsPerSecond) % nsPerSecond;
  const seconds = (ns - fraction) / nsPerSecond;
  if (text[4] !== "-" && (seconds < secondsMin || seconds > secondsMax)) return undefined;
  const digits = String(fraction)
    .padStart(9, "0")
    .replace(/(?:000){1,2}$/, "");
  return new Date(Number(seconds) * 1000).toISOString().replace(".000Z", `.${digits}Z`);
}
