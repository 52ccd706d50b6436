/**
 * The minutes, hours, days, weeks and months of a chart, in UTC like every time in the console.
 *
 * @module
 */

export const timeUnits = ["minute", "hour", "day", "week", "month"] as const;
export type TimeUnit = (typeof timeUnits)[number];

/** `toMs` is exclusive. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

const dayMs = 86_400_000;
/** A month has its longest length here. */
export const unitMs: Readonly<Record<TimeUnit, number>> = {
  minute: 60_000,
  hour: 3_600_000,
  day: dayMs,
  week: 7 * dayMs,
  month: 31 * dayMs,
};
const firstMondayMs = 4 * dayMs;

/** Returns the period that contains a time. A week begins on Monday. */
export function periodOf(timeMs: number, unit: TimeUnit): Period {
  if (unit === "month") {
    const [year, month] = [new Date(timeMs).getUTCFullYear(), new Date(timeMs).getUTCMonth()];
    return { fromMs: Date.UTC(year, month), toMs: Date.UTC(year, month + 1) };
  }
  const [lengthMs, originMs] = [unitMs[unit], unit === "week" ? firstMondayMs : 0];
  const fromMs = Math.floor((timeMs - originMs) / lengthMs) * lengthMs + originMs;
  return { fromMs, toMs: fromMs + lengthMs };
}

/** Returns all periods that overlap a range, oldest first. */
export function periodsOf({ fromMs, toMs }: Period, unit: TimeUnit): Period[] {
  const periods: Period[] = [];
  for (let period = periodOf(fromMs, unit); period.fromMs < toMs; period = periodOf(period.toMs, unit))
    periods.push(period);
  return periods;
}

/** Returns the smallest unit that divides a range into about `periodsMax` periods or fewer, or else months. */
export function unitFor({ fromMs, toMs }: Period, periodsMax: number): TimeUnit {
  return timeUnits.find((unit) => toMs - fromMs <= periodsMax * unitMs[unit]) ?? "month";
}

/** Returns `2026-12`, `2026-12-24`, `2026-12-21 to 2026-12-27` or `2026-12-24 18:00Z`. */
export function periodName({ fromMs, toMs }: Period): string {
  const [from, lengthMs] = [new Date(fromMs).toISOString(), toMs - fromMs];
  if (lengthMs < dayMs || fromMs % dayMs !== 0) return `${from.slice(0, 10)} ${from.slice(11, 16)}Z`;
  if (lengthMs === dayMs) return from.slice(0, 10);
  const month = periodOf(fromMs, "month");
  if (month.fromMs === fromMs && month.toMs === toMs) return from.slice(0, 7);
  return `${from.slice(0, 10)} to ${new Date(toMs - 1).toISOString().slice(0, 10)}`;
}
