/**
 * Tests conditions against a usage report. A figure that may be wrong passes no condition unless the caller allows that.
 *
 * @module
 */

import type { UsageReport } from "../../client/usage.ts";
import { callsWithoutPrice, dollarText, missingRatesNote } from "../../core/money.ts";
import { shortModelName } from "../../core/price-hints.ts";
import { numberText } from "./cells.ts";
import { allowanceOf, type CheckedTotals, type Condition, figures, holds } from "./conditions.ts";

export type CheckedReport = UsageReport & { readonly totals: CheckedTotals };

export interface Verdict {
  readonly condition: Condition;
  /** Undefined if the period has nothing from which to compute it. */
  readonly value: number | undefined;
  /** How much stopped calls are allowed to add to the value. Undefined if nothing. */
  readonly allowance: number | undefined;
  readonly result: "holds" | "fails" | "unknown";
  /** Why the value may be wrong. */
  readonly doubt: string | undefined;
}

export function verdictOf(condition: Condition, report: CheckedReport, allowsGaps: boolean): Verdict {
  const value = figures[condition.figure].valueOf(report.totals);
  const isMet = value === undefined || holds(condition, value);
  const lack = lackOf(condition, report.totals);
  // Calls without a price or tokens can only raise a sum.
  const isDecided = value !== undefined && isMet && condition.operator.startsWith(">");
  const allowance = allowanceOf(condition.figure, report.totals) || undefined;
  const ofStops =
    value === undefined || allowance === undefined || !mayTip(condition, value, allowance)
      ? undefined
      : stopsText(condition, allowance, report.totals);
  const doubt = gapOf(report) ?? (isDecided ? undefined : lack) ?? ofStops;
  const isOpen = !allowsGaps && (isMet ? doubt : ofStops) !== undefined;
  return { condition, value, allowance, result: isOpen ? "unknown" : isMet ? "holds" : "fails", doubt };
}

/** Tells if the condition is decided otherwise anywhere between the value and the value with its allowance. */
function mayTip(condition: Condition, value: number, allowance: number): boolean {
  const highest = value + allowance;
  const nearest = Math.min(Math.max(condition.limit, value), highest);
  return [nearest, highest].some((other) => holds(condition, other) !== holds(condition, value));
}

/** The number of calls is that of the report. A stop before the first word counts as no call. */
function stopsText(
  { figure }: Condition,
  allowance: number,
  { spend, stopAllowance }: CheckedTotals,
): string {
  const calls = spend?.stoppedCalls ?? 0;
  const early = (stopAllowance?.stops ?? 0) - calls;
  const stops = [
    ...(calls > 0 ? [`${numberText(calls)} stopped ${calls === 1 ? "call" : "calls"}`] : []),
    ...(early > 0 ? [`${numberText(early)} ${early === 1 ? "stop" : "stops"} before the first word`] : []),
  ];
  const amount = figures[figure].unit === "dollars" ? dollarText(allowance) : numberText(allowance);
  return `${stops.join(" and ")} may add up to ${amount}`;
}

/** Returns what a reader should know although all conditions hold. */
export function remarksOn(verdicts: readonly Verdict[], { totals }: CheckedReport): string[] {
  const hasCost = verdicts.some(({ condition }) => figures[condition.figure].unit === "dollars");
  const missingRates = hasCost ? missingRatesNote(totals.spend?.missingRates) : "";
  const failed = hasCost ? totals.failedCallsWithoutUsage : 0;
  return [
    ...new Set(verdicts.flatMap(({ doubt }) => doubt ?? [])),
    ...(missingRates === "" ? [] : [`the estimate has ${missingRates}`]),
    ...(failed === 0 ? [] : [`the cost lacks ${callsText(failed)} that failed without reporting tokens`]),
    ...(totals.outcomes.turns === 0
      ? ["no turn matches in this period; --check 'turns>0' makes that a failure"]
      : []),
  ];
}

function gapOf({ gaps, behind }: UsageReport): string | undefined {
  if (gaps.length > 0) return `the report is incomplete: ${gaps[0]}${gaps.length > 1 ? ", and more" : ""}`;
  return behind && (behind.notice || "the report lacks the latest entries");
}

function lackOf({ figure }: Condition, totals: CheckedTotals): string | undefined {
  const { spend, failedCallsWithoutUsage, stopAllowance, timeToAnswer, outcomes } = totals;
  const { unit } = figures[figure];
  const unpriced = callsWithoutPrice(spend) - failedCallsWithoutUsage;
  const excused = failedCallsWithoutUsage + (spend?.stoppedCalls ?? 0);
  const callsWithoutTokens = totals.callsWithoutTokens - (stopAllowance?.callsWithoutTokens ?? 0);
  const [stoppedModel] = stopAllowance?.unpricedModels ?? [];
  if (unit === "dollars" && unpriced > 0) return `the cost lacks ${callsText(unpriced)} without a price`;
  if (unit === "dollars" && stoppedModel !== undefined)
    return `a call of ${shortModelName(stoppedModel)} was stopped, and that model has no price`;
  if (unit === "dollars" && spend?.total === undefined && (spend?.calls ?? 0) > excused)
    return "the cost of these calls is in the total of a run that is not selected";
  if (figure === "tokens" && callsWithoutTokens > 0)
    return `the sum lacks ${callsText(callsWithoutTokens)} without tokens`;
  if (unit === "time" && timeToAnswer === undefined && outcomes.turns > (stopAllowance?.stops ?? 0))
    return "no turn has a known time to answer";
  return undefined;
}

function callsText(count: number): string {
  return `${numberText(count)} ${count === 1 ? "call" : "calls"}`;
}
