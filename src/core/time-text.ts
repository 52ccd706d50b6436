/**
 * Reads the times and durations that people write, for the command line, settings, HTTP and the console alike. A time without a
 * zone is in UTC.
 *
 * @module
 */

const minuteMs = 60_000;
export const dayMs = 86_400_000;
const nsPerMs = 1_000_000n;

const unitsMs: ReadonlyMap<string, number> = new Map([
  ["ms", 1],
  ["s", 1000],
  ["m", minuteMs],
  ["min", minuteMs],
  ["h", 60 * minuteMs],
  ["d", dayMs],
]);

/** The units of a duration, for messages. */
export const durationUnits = "s, m, h or d (m and min are minutes)";

/** How to write a time, for messages. */
export const timeAdvice =
  "write 30m, 1h or 2d for how long ago, today, yesterday, or a date like 2026-12-24 or 2026-12-24T18:30, which is in UTC unless it ends with an offset like +01:00";

/** Returns the milliseconds of a whole number with a unit, such as `90s`, `30m` or `30min`; undefined for any other text. */
export function parseDuration(text: string): number | undefined {
  const [, count, unit = ""] = /^(\d{1,15})([a-z]+)$/.exec(text) ?? [];
  const unitMs = unitsMs.get(unit);
  return unitMs === undefined ? undefined : Number(count) * unitMs;
}

/** Rounds to the largest unit of which it has two, as in `90 s` or `3 h`. Empty for undefined. */
export function roughDuration(ms: number | undefined): string {
  if (ms === undefined) return "";
  const [unit, unitMs] = [...unitsMs].findLast(([, lengthMs]) => ms >= 2 * lengthMs) ?? ["ms", 1];
  return `${Math.round(ms / unitMs)} ${unit}`;
}

/** In days from today. */
const namedDays: ReadonlyMap<string, number> = new Map(
  Object.entries({ yesterday: -1, today: 0, tomorrow: 1 }),
);

const datePattern = /^(\d{4}-\d\d-\d\d|yesterday|today|tomorrow)(?:(?:t| +)(?=\d)|(?![\d:]))/i;
const clockPattern = /^(\d\d?):([0-5]\d)(?::([0-5]\d)(?:[.,](\d+))?)?(?: ?([ap])m)?/i;

/**
 * Returns nanoseconds since 1970 for `now`, a duration before `nowMs`, a date or a day such as `yesterday`, either with a time of
 * day, or a time of today. Returns undefined for any other text, and for a day or time that does not exist.
 */
export function parseTime(text: string, nowMs: number): bigint | undefined {
  const agoMs = text.toLowerCase() === "now" ? 0 : parseDuration(text);
  if (agoMs !== undefined) return BigInt(nowMs - agoMs) * nsPerMs;
  const [dateText = "", date] = datePattern.exec(text) ?? [];
  const clock = clockPattern.exec(text.slice(dateText.length));
  if (date === undefined && clock === null) return undefined;
  const offsetMs = zoneOffsetMs(text.slice(dateText.length + (clock?.[0].length ?? 0)).trim());
  if (offsetMs === undefined) return undefined;
  const days = namedDays.get(date?.toLowerCase() ?? "today");
  const midnightMs =
    days === undefined ? dateMs(date ?? "") : (Math.floor((nowMs + offsetMs) / dayMs) + days) * dayMs;
  const clockNs = clock === null ? 0n : sinceMidnightNs(clock);
  if (midnightMs === undefined || clockNs === undefined) return undefined;
  return BigInt(midnightMs - offsetMs) * nsPerMs + clockNs;
}

function dateMs(date: string): number | undefined {
  const midnight = `${date}T00:00:00Z`;
  const parsed = new Date(midnight);
  // Engines read 31 February as a day in March.
  return parsed.getUTCDate() === Number(date.slice(-2)) ? parsed.getTime() : undefined;
}

function sinceMidnightNs(clock: RegExpExecArray): bigint | undefined {
  const [, hours, minutes, seconds = "0", fraction = "", half] = clock;
  if (half !== undefined && Number(hours) > 12) return undefined;
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
  const wholeMs = (hour * 60 + Number(minutes)) * minuteMs + Number(seconds) * 1000;
  const ns = BigInt(wholeMs) * nsPerMs + BigInt(fraction.slice(0, 9).padEnd(9, "0"));
  // 24:00 is the end of the day.
  return ns <= BigInt(dayMs) * nsPerMs ? ns : undefined;
}

/** The North American zones of RFC 5322, section 4.3, in hours from UTC. */
const zoneHours: ReadonlyMap<string, number> = new Map(
  Object.entries({ EDT: -4, EST: -5, CDT: -5, CST: -6, MDT: -6, MST: -7, PDT: -7, PST: -8 }),
);

function zoneOffsetMs(zone: string): number | undefined {
  const named = zoneHours.get(zone.toUpperCase());
  if (named !== undefined) return named * 60 * minuteMs;
  const offset = /^(?:Z|UTC?|GMT)?(?:([+-])([01]?\d|2[0-3])(?::?([0-5]\d))?(?: UTC| \([a-z ]+\))?)?$/i.exec(
    zone,
  );
  if (offset === null) return undefined;
  const [, sign, hours = "0", minutes = "0"] = offset;
  return (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * minuteMs;
}
