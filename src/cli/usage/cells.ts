/**
 * The figures of a usage report as cells of its tables.
 *
 * @module
 */

import type { FailureGroup, Outcomes, UsageTotals } from "../../client/usage.ts";
import { isOnlyStopped, moneyText, type SpendFigures } from "../../core/money.ts";
import { roughDuration } from "../../core/time-text.ts";
import { zoneOffsetOf } from "../../core/time-zone.ts";
import { percentText } from "../../core/turn-figures.ts";
import { escapeText, table } from "../text.ts";

export type Cells = readonly string[];
export type Clock = (time: Date | undefined) => string;

const unknown = "–";

/** Empty without rows. */
export function sectionText(title: string, heading: Cells, rows: readonly Cells[], rowsMax: number): string {
  if (rows.length === 0) return "";
  const rest = rows.length > rowsMax ? `and ${rows.length - rowsMax} more, which --all shows\n` : "";
  return `\n${title}\n${table([heading, ...rows.slice(0, rowsMax)])}${rest}`;
}

export function shareText(part: number | undefined, whole: number | undefined): string {
  return part === undefined || !whole ? unknown : `${numberText(part)} (${percentText(part, whole)})`;
}

/** Returns such as `3 cut, 1 empty`. */
export function flaggedAnswersText(outcomes: Outcomes | undefined): string {
  if (outcomes === undefined) return unknown;
  const {
    cutAnswers: cut,
    filteredAnswers: filtered,
    refusedAnswers: refused,
    emptyAnswers: empty,
  } = outcomes;
  const found = Object.entries({ cut, filtered, refused, empty }).filter(([, count]) => count > 0);
  return found.map(([name, count]) => `${numberText(count)} ${name}`).join(", ") || "0";
}

export function failureCells(
  { kind, name, error, count, firstSeen, lastSeen, routine }: FailureGroup,
  clock: Clock,
): Cells {
  const text = `${name || kind}${routine ? " (routine)" : ""}: ${error || unknown}`;
  return [numberText(count), clock(firstSeen), clock(lastSeen), escapeText(text)];
}

export function costCells({
  spend,
  tokens,
}: {
  readonly spend?: SpendFigures | undefined;
  readonly tokens?: number | undefined;
}): Cells {
  return [isOnlyStopped(spend) ? "stopped" : moneyText(spend), numberText(tokens)];
}

export function periodText({ since, until }: UsageTotals, clock: Clock): string {
  const isRunning = until === undefined || until.getTime() > Date.now();
  return `${since === undefined ? "the beginning" : clock(since)} to ${isRunning ? "now" : clock(until)}`;
}

export function clockOf(timeZone: string): Clock {
  const offsetAt = zoneOffsetOf(timeZone);
  return (time) => {
    if (time === undefined) return unknown;
    return new Date(time.getTime() + offsetAt(time.getTime())).toISOString().slice(0, 16).replace("T", " ");
  };
}

export function durationText(ms: number | undefined): string {
  if (ms === undefined) return unknown;
  if (ms < 1) return "<1 ms";
  return ms >= 1000 && ms < 120_000 ? `${(ms / 1000).toFixed(1)} s` : roughDuration(ms);
}

export function numberText(value: number | undefined): string {
  return value?.toLocaleString("en-US") ?? unknown;
}

export function nameText(name: string): string {
  return escapeText(name) || unknown;
}
