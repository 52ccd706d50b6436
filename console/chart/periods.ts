/**
 * The minutes, hours, days, weeks and months of a chart, in the reader's zone.
 *
 * @module
 */

import { localTime } from "../shell/format.ts";

export const timeUnits = ["minute", "hour", "day", "week", "month"] as const;
export type TimeUnit = (typeof timeUnits)[number];

/** `toMs` is exclusive. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Bar extends Period {
  readonly value: number;
  /** The value with more digits than a number holds. */
  readonly digits?: `${number}`;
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

/** Returns the period that contains a time. A week begins on Monday. */
export function periodOf(timeMs: number, unit: TimeUnit): Period {
  const date = new Date(timeMs);
  if (unit === "minute" || unit === "hour") {
    const lengthMs = unitMs[unit];
    const offsetMs = -Math.trunc(date.getTimezoneOffset()) * 60_000;
    const fromMs = Math.floor((timeMs + offsetMs) / lengthMs) * lengthMs - offsetMs;
    return { fromMs, toMs: fromMs + lengthMs };
  }
  const [year, month] = [date.getFullYear(), date.getMonth()];
  const midnight = (months: number, day: number): number => new Date(year, month + months, day).getTime();
  if (unit === "month") return { fromMs: midnight(0, 1), toMs: midnight(1, 1) };
  const [first, days] =
    unit === "week" ? [date.getDate() - ((date.getDay() + 6) % 7), 7] : [date.getDate(), 1];
  return { fromMs: midnight(0, first), toMs: midnight(0, first + days) };
}

/** Returns the unit of which a period is one. A day may have 23 or 25 hours. */
export function unitOf({ fromMs, toMs }: Period): TimeUnit {
  return timeUnits.find((unit) => toMs - fromMs < 2 * unitMs[unit]) ?? "month";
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

/** Returns `2026-12`, `2026-12-24`, `2026-12-21 to 2026-12-27` or `2026-12-24 18:00`. */
export function periodName(period: Period): string {
  const [from, unit] = [localTime(new Date(period.fromMs)), unitOf(period)];
  if (unit === "week") return `${from.slice(0, 10)} to ${localTime(new Date(period.toMs - 1)).slice(0, 10)}`;
  return from.slice(0, unit === "month" ? 7 : unit === "day" ? 10 : 16);
}
