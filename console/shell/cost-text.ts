/**
 * Costs in words. Commands mark the same with signs.
 *
 * @module
 */

import { callsWithoutPrice, dollarText, smallestShown, type SpendFigures } from "../../src/core/money.ts";
import { comparableText } from "../../src/core/turn-figures.ts";

/** Returns `$0.02`, `about $0.02` for an estimate, and for a sum that lacks a price `at least $0.02` or `about $0.02 or more`. */
export function costText(spend: SpendFigures | undefined, amountText = sumText): string {
  if (spend?.total === undefined) return "–";
  const amount = amountText(spend.total);
  const lacksCalls = callsWithoutPrice(spend) > 0;
  if (spend.estimatedCalls > 0) return lacksCalls ? `about ${amount} or more` : `about ${amount}`;
  return lacksCalls ? `at least ${amount}` : amount;
}

export function turnCostText(spend: SpendFigures | undefined, turns: number): string {
  if (spend?.total === undefined || turns === 0) return "–";
  return costText({ ...spend, total: spend.total / turns }, comparableText);
}

/** A tiny amount has its digits, because an upper bound would contradict "at least". */
function sumText(amount: number): string {
  return amount < smallestShown ? comparableText(amount) : dollarText(amount);
}
