/**
 * From the range of a question to the unit of its count, and from the groups of the count to bars.
 *
 * @module
 */

import { addDecimals, type Decimal, zero } from "../../src/core/decimal.ts";
import { parseTime } from "../../src/core/time-text.ts";
import {
  type Bar,
  periodOf,
  periodsOf,
  type TimeUnit,
  timeUnits,
  unitFor,
  unitMs,
} from "../chart/periods.ts";
import { timeParameter } from "../shell/typed-time.ts";
import { digitsOf } from "./amounts.ts";
import { type Changes, type Question, valueOf } from "./question.ts";

export interface TimeRange {
  readonly sinceMs: number | undefined;
  readonly untilMs: number | undefined;
  readonly nowMs: number;
}

export interface TimeBars {
  readonly unit: TimeUnit;
  readonly bars: readonly Required<Bar>[];
}

const barsWanted = 100;
export const barsMax = 400;
/** An open range gets empty bars in front, so that one bar does not fill the chart. */
const barsMin = 12;
const timeMsMax = Date.UTC(9999, 11, 30);

export function rangeOf(question: Question, nowMs: number): TimeRange {
  const bound = (name: string): number | undefined => {
    const ns = parseTime(valueOf(question, name), nowMs);
    return ns === undefined ? undefined : Math.min(timeMsMax, Math.max(0, Number(ns / 1_000_000n)));
  };
  return { sinceMs: bound("since"), untilMs: bound("until"), nowMs };
}

export function chosenUnit(question: Question): TimeUnit | undefined {
  return timeUnits.find((unit) => unit === valueOf(question, "group_by"));
}

/** Returns the unit to ask the server for. Bars can be made larger later, so it is at most a day unless the user has chosen it. */
export function countedUnit(question: Question, { sinceMs, untilMs, nowMs }: TimeRange): TimeUnit {
  const range = sinceMs === undefined ? undefined : { fromMs: sinceMs, toMs: untilMs ?? nowMs };
  const fitting = range === undefined ? (question.has("time") ? "day" : "hour") : unitFor(range, barsWanted);
  return chosenUnit(question) ?? (unitMs[fitting] > unitMs.day ? "day" : fitting);
}

/** Returns a bar for every period, also an empty one. With a chosen unit there may be more periods than `barsMax`: the newest stay. */
export function timeBars(
  question: Question,
  range: TimeRange,
  groups: ReadonlyMap<string | null, Decimal>,
): TimeBars {
  const counted = countedUnit(question, range);
  const points = [...groups]
    .flatMap(([label, value]) => (label === null ? [] : { timeMs: startOf(label), value }))
    .toSorted((a, b) => a.timeMs - b.timeMs);
  const firstMs = points[0]?.timeMs ?? range.sinceMs ?? range.untilMs ?? range.nowMs;
  const lastMs = points.at(-1)?.timeMs ?? range.untilMs ?? range.nowMs;
  // A bound far from every entry would leave the entries in one bar, or outside the chart.
  const reachMs = barsWanted * unitMs[chosenUnit(question) ?? "week"];
  const endMs = range.untilMs ?? Math.max(lastMs + 1, range.sinceMs === undefined ? 0 : range.nowMs);
  const toMs = Math.min(endMs, lastMs + reachMs);
  const beginMs = range.sinceMs ?? Math.min(firstMs, toMs - (barsMin - 1) * unitMs[counted]);
  const fromMs = Math.max(beginMs, firstMs - reachMs);
  const fitting = unitFor({ fromMs, toMs }, barsWanted);
  const unit = chosenUnit(question) ?? (unitMs[fitting] > unitMs[counted] ? fitting : counted);
  const values = new Map<number, Decimal>();
  for (const { timeMs, value } of points) {
    const start = periodOf(timeMs, unit).fromMs;
    values.set(start, addDecimals(values.get(start) ?? zero, value));
  }
  const periods = periodsOf({ fromMs: Math.max(fromMs, toMs - barsMax * unitMs[unit]), toMs }, unit);
  const bars = periods.slice(-barsMax).map((period) => {
    const digits = digitsOf(values.get(period.fromMs) ?? zero);
    return { ...period, value: Number(digits), digits };
  });
  return { unit, bars };
}

/** Returns the changes that narrow a question to a bar. A bar at an end of the range covers only its part within the range. */
export function narrowed(
  { sinceMs = 0, untilMs = Infinity }: TimeRange,
  fromMs: number,
  toMs: number,
): Changes {
  return {
    since: timeParameter(Math.max(fromMs, sinceMs)),
    until: timeParameter(Math.min(toMs, untilMs)),
    group_by: "",
  };
}

/** The label of an hour or a minute has its offset. That of a day or a month is in the reader's zone. */
function startOf(label: string): number {
  return Date.parse(label.includes("T") ? label : `${label.padEnd(10, "-01")}T00:00`);
}
