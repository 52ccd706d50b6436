/**
 * The figures that commands and the console derive from the turns of a usage report.
 *
 * @module
 */

import type { SpendFigures } from "./money.ts";

/** Keeps the counts of calls, so that `moneyText` marks it as it marks the sum. Undefined without a turn or a cost. */
export function spendPerTurn(spend: SpendFigures | undefined, turns = 0): SpendFigures | undefined {
  return spend?.total === undefined || turns === 0 ? undefined : { ...spend, total: spend.total / turns };
}

/** Returns such as `6.07%`, or a dash if `whole` is 0. */
export function percentText(part: number, whole: number): string {
  return whole === 0 ? "–" : `${Number(((100 * part) / whole).toPrecision(3))}%`;
}
