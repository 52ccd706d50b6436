/**
 * The figures that commands and the console derive from the turns of a usage report.
 *
 * @module
 */

import { dollarText, moneyText, type SpendFigures } from "./money.ts";

const twoDigits = new Intl.NumberFormat("en", { maximumSignificantDigits: 2, minimumSignificantDigits: 2 });

/** Has the marks of the sum. Undefined without a turn or a cost. */
export function costPerTurnText(spend: SpendFigures | undefined, turns = 0): string | undefined {
  if (spend?.total === undefined || turns === 0) return undefined;
  return moneyText({ ...spend, total: spend.total / turns }, comparableText);
}

/** Returns such as `6.07%`, or a dash if `whole` is 0. */
export function percentText(part: number, whole: number): string {
  return whole === 0 ? "–" : `${Number(((100 * part) / whole).toPrecision(3))}%`;
}

/** A turn often costs less than a cent, and releases cannot be compared by one digit. */
export function comparableText(amount: number): string {
  return amount > 0 && amount < 0.1 ? `$${twoDigits.format(amount)}` : dollarText(amount);
}
