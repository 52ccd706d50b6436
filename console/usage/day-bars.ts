/**
 * Groups the days and models of a report into few enough bars and colours.
 *
 * @module
 */

import type { DayUsage } from "../../src/client/usage.ts";
import { missingRatesOf, modelLabel } from "../../src/core/money.ts";

export type Measure = "cost" | "tokens";
export type Unit = (typeof units)[number]["name"];

export interface DayBar {
  /** Days such as 2026-03-14. The bar ends before `until`. */
  readonly since: string;
  readonly until: string;
  readonly name: string;
  readonly tick: string;
  readonly rows: readonly DayUsage[];
}

export interface Series {
  readonly name: string;
  readonly models: ReadonlySet<string>;
}

const dayMs = 86_400_000;
const barsMax = 62;
const seriesMax = 7;
const units = [
  { name: "day", days: 1, format: { month: "short", day: "numeric" } },
  { name: "week", days: 7, format: { month: "short", day: "numeric" } },
  { name: "month", days: 30, format: { month: "short", year: "numeric" } },
  { name: "year", days: 365, format: { year: "numeric" } },
] as const;

/** The bars cover the rows, and the days in `bounds`. The days are the reader's already, so the calendar here is that of UTC. */
export function barsOf(rows: readonly DayUsage[], bounds: readonly string[]): { unit: Unit; bars: DayBar[] } {
  const days = [...rows.map(({ day }) => day), ...bounds].sort();
  const [startMs, endMs] = [Date.parse(days[0] ?? ""), Date.parse(days.at(-1) ?? "") + dayMs];
  const unit = units.find((each) => endMs - startMs <= barsMax * each.days * dayMs) ?? units[3];
  const format = new Intl.DateTimeFormat("en", { ...unit.format, timeZone: "UTC" });
  const rowsByEnd = Map.groupBy(rows, ({ day }) => endOf(unit.name, Date.parse(day)));
  const bars: DayBar[] = [];
  for (let atMs = startMs; atMs < endMs; atMs = endOf(unit.name, atMs)) {
    const untilMs = Math.min(endMs, endOf(unit.name, atMs));
    bars.push({
      since: dayOf(atMs),
      until: dayOf(untilMs),
      name: format.formatRange(atMs, untilMs - 1),
      tick: format.format(atMs),
      rows: rowsByEnd.get(endOf(unit.name, atMs)) ?? [],
    });
  }
  return { unit: unit.name, bars };
}

/** Returns such as `Mar 1 – 31, 2026`. */
export function rangeText(bars: readonly DayBar[]): string {
  const [first, last] = [bars[0], bars.at(-1)];
  if (first === undefined || last === undefined) return "";
  const format = new Intl.DateTimeFormat("en", { dateStyle: "medium", timeZone: "UTC" });
  return format.formatRange(Date.parse(first.since), Date.parse(last.until) - 1);
}

/** The smallest models share the last series. The others are in the order of their names, so both measures colour them alike. */
export function seriesOf(rows: readonly DayUsage[], measure: Measure): Series[] {
  const models = [...Map.groupBy(rows, ({ model }) => model)]
    .map(([model, own]) => ({ model, amount: amountOf(own, measure) ?? -1 }))
    .sort((a, b) => b.amount - a.amount)
    .map(({ model }) => model);
  const rest = models.length > seriesMax ? models.splice(seriesMax - 1) : [];
  const named = models.toSorted().map((model) => ({
    name: modelLabel(model, spendOf(rows.filter((row) => row.model === model))) || "(no name)",
    models: new Set([model]),
  }));
  return rest.length === 0
    ? named
    : [...named, { name: `${rest.length} other models`, models: new Set(rest) }];
}

/** Undefined if no row has it. */
export function amountOf(rows: readonly DayUsage[], measure: Measure): number | undefined {
  const known = rows.flatMap(({ spend, tokens }) => (measure === "cost" ? spend?.total : tokens) ?? []);
  return known.length === 0 ? undefined : known.reduce((sum, amount) => sum + amount);
}

export function spendOf(rows: readonly DayUsage[]): DayUsage["spend"] {
  const spends = rows.flatMap(({ spend }) => spend ?? []);
  const sum = (
    field: "estimated" | "calls" | "estimatedCalls" | "unpricedCalls" | "stoppedCalls" | "tokenlessCalls",
  ): number => spends.reduce((total, spend) => total + (spend[field] ?? 0), 0);
  return {
    total: amountOf(rows, "cost"),
    estimated: sum("estimated"),
    calls: sum("calls"),
    estimatedCalls: sum("estimatedCalls"),
    unpricedCalls: sum("unpricedCalls"),
    stoppedCalls: sum("stoppedCalls"),
    tokenlessCalls: sum("tokenlessCalls"),
    listDate: spends.find(({ listDate }) => listDate !== "")?.listDate ?? "",
    missingRates: missingRatesOf(spends),
  };
}

/** Returns a round number from `highest` on, whose half is round too. */
export function scaleTopOf(highest: number): number {
  if (highest <= 0) return 1;
  const power = 10 ** Math.floor(Math.log10(highest));
  return power * ([1, 1.2, 1.6, 2, 2.4, 3, 4, 5, 6, 8].find((factor) => factor * power >= highest) ?? 10);
}

/** A week ends with Sunday. */
function endOf(unit: Unit, atMs: number): number {
  const date = new Date(atMs);
  if (unit === "day") return atMs + dayMs;
  if (unit === "week") return atMs + (8 - (date.getUTCDay() || 7)) * dayMs;
  return Date.UTC(date.getUTCFullYear(), unit === "month" ? date.getUTCMonth() + 1 : 12);
}

function dayOf(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 10);
}
