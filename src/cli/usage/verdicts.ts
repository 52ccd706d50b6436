/**
 * Tests conditions against a usage report. A figure that may be wrong passes no condition unless the caller allows that.
 *
 * @module
 */

import type { UsageReport } from "../../client/usage.ts";
import { missingRatesNote } from "../../core/money.ts";
import { numberText } from "./cells.ts";
import { type CheckedTotals, type Condition, figures, holds } from "./conditions.ts";

export type CheckedReport = UsageReport & { readonly totals: CheckedTotals };

export interface Verdict {
  readonly condition: Condition;
  /** Undefined if the period has nothing from which to compute it. */
  readonly value: number | undefined;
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
  const doubt = gapOf(report) ?? (isDecided ? undefined : lack);
  if (!isMet) return { condition, value, result: "fails", doubt };
  return { condition, value, result: doubt === undefined || allowsGaps ? "holds" : "unknown", doubt };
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
  const { spend, failedCallsWithoutUsage, callsWithoutTokens, timeToAnswer, outcomes } = totals;
  const { unit } = figures[figure];
  const unpriced = (spend?.unpricedCalls ?? 0) - failedCallsWithoutUsage;
  if (unit === "dollars" && unpriced > 0) return `the cost lacks ${callsText(unpriced)} without a price`;
  if (unit === "dollars" && spend?.total === undefined && (spend?.calls ?? 0) > failedCallsWithoutUsage)
    return "the cost of these calls is in the total of a run that is not selected";
  if (figure === "tokens" && callsWithoutTokens > 0)
    return `the sum lacks ${callsText(callsWithoutTokens)} without tokens`;
  if (unit === "time" && timeToAnswer === undefined && outcomes.turns > 0)
    return "no turn has a known time to answer";
  return undefined;
}

function callsText(count: number): string {
  return `${numberText(count)} ${count === 1 ? "call" : "calls"}`;
}
