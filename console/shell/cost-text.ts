/**
 * Costs in words. Commands mark the same with signs.
 *
 * @module
 */

import {
  callsLacking,
  callsToPrice,
  callsWithoutPrice,
  dollarText,
  smallestShown,
  type SpendFigures,
  spendNote,
} from "../../src/core/money.ts";
import { comparableText } from "../../src/core/turn-figures.ts";
import { exactly } from "./format.ts";
import { showsExact } from "./preferences.ts";

/** Returns `$0.02`, `about $0.02` for an estimate, and for a sum that lacks a price `at least $0.02` or `about $0.02 or more`. */
export function costText(spend: SpendFigures | undefined, amountText = sumText): string {
  if (spend?.total === undefined) return "–";
  const amount = (showsExact.value ? exactDollars : amountText)(spend.total);
  const lacksCalls = callsWithoutPrice(spend) > 0;
  if (spend.estimatedCalls > 0) return lacksCalls ? `about ${amount} or more` : `about ${amount}`;
  return lacksCalls ? `at least ${amount}` : amount;
}

/** Says what is estimated, and why calls are lacking. */
export function costNote(spend: SpendFigures | undefined): string {
  return spendNote(spend, (sum) =>
    [callsLacking("price", callsToPrice(sum), sum), callsLacking("tokens", sum.tokenlessCalls ?? 0, sum)]
      .filter(Boolean)
      .join("; "),
  );
}

/** Says why calls have no cost. */
export function costLack(spend: SpendFigures | undefined): string {
  return callsToPrice(spend) > 0 ? "no price" : "no tokens";
}

export function turnCostText(spend: SpendFigures | undefined, turns: number): string {
  if (spend?.total === undefined || turns === 0) return "–";
  return costText({ ...spend, total: spend.total / turns }, comparableText);
}

/** Returns `$1,204.50` or `$0.0213075`. */
function exactDollars(amount: number): string {
  const [whole, fraction = ""] = exactly(amount).split(".");
  return `$${whole}.${fraction.padEnd(2, "0")}`;
}

/** A tiny amount has its digits, because an upper bound would contradict "at least". */
function sumText(amount: number): string {
  return amount < smallestShown ? comparableText(amount) : dollarText(amount);
}
