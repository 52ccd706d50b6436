/**
 * Costs as people read them, in commands and in the console.
 *
 * @module
 */

import { rateText } from "./price-rates.ts";

/** The fields of the message `Spend`. */
export interface SpendFigures {
  readonly total?: number | undefined;
  readonly calls: number;
  readonly estimatedCalls: number;
  readonly unpricedCalls: number;
  readonly stoppedCalls?: number;
  readonly tokenlessCalls?: number | undefined;
  readonly listDate: string;
  readonly missingRates?: readonly string[];
}

export const smallestShown = 0.0001;

/** Returns a text such as `$1,204.50` or `$0.0031`. Only a free call is `$0.00`. */
export function dollarText(amount: number): string {
  if (amount > 0 && amount < smallestShown) return `<$${smallestShown}`;
  const [whole = "", fraction] = amount.toFixed(amount > 0 && amount < 0.01 ? 4 : 2).split(".");
  return `$${grouped(whole)}.${fraction}`;
}

/** Returns a dash if no call has a price. `~` marks an estimate, and `+` a sum that lacks a price: `~$0.02+`. */
export function moneyText(spend: SpendFigures | undefined, amountText = dollarText): string {
  if (spend?.total === undefined) return "–";
  return `${spend.estimatedCalls > 0 ? "~" : ""}${amountText(spend.total)}${callsWithoutPrice(spend) > 0 ? "+" : ""}`;
}

/** Counts the calls that a sum lacks, except for those that were stopped. */
export function callsWithoutPrice(spend: SpendFigures | undefined): number {
  return (spend?.unpricedCalls ?? 0) - (spend?.stoppedCalls ?? 0);
}

/** Counts the calls that a price would add to a sum: they have told their tokens. */
export function callsToPrice(spend: SpendFigures | undefined): number {
  return callsWithoutPrice(spend) - (spend?.tokenlessCalls ?? 0);
}

/** Tells if a sum has no amount because its calls were stopped, and not for lack of a price. */
export function isOnlyStopped(spend: SpendFigures | undefined): boolean {
  return spend?.total === undefined && (spend?.stoppedCalls ?? 0) > 0 && callsWithoutPrice(spend) === 0;
}

/** A store learns the model at the end of a call, so its stopped calls name none. Empty for other calls without a name. */
export function modelLabel(model: string, spend: SpendFigures | undefined): string {
  return model === "" && isOnlyStopped(spend) ? "(stopped calls)" : model;
}

/** Explains the marks of `moneyText`, and counts the stopped calls. Empty if every call has a reported cost. `lackNote` words the calls that the sum lacks. */
export function spendNote(spend: SpendFigures | undefined, lackNote = unpricedNote): string {
  if (spend === undefined) return "";
  return [
    estimateNote(spend),
    missingRatesNote(spend.missingRates),
    lackNote(spend),
    stoppedNote(spend.stoppedCalls),
  ]
    .filter((note) => note !== "")
    .join("; ");
}

/** Takes `Spend.stoppedCalls`. Empty if there are none. */
export function stoppedNote(count = 0): string {
  if (count === 0) return "";
  return `${grouped(count)} ${count === 1 ? "call was" : "calls were"} stopped, and reported no tokens`;
}

/** Takes `Spend.missingRates`. Empty if there are none. */
export function missingRatesNote(names: readonly string[] = []): string {
  return names.length === 0 ? "" : `no rate for ${names.map(rateText).join(", ")}`;
}

/** Returns the `missingRates` of a sum of spends. */
export function missingRatesOf(spends: readonly SpendFigures[]): string[] {
  return [...new Set(spends.flatMap(({ missingRates = [] }) => missingRates))];
}

/** Returns undefined unless the text is a plain decimal number, such as `2.5`. */
export function amountIn(text: string): number | undefined {
  return /^(?:\d+(?:\.\d+)?|\.\d+)$/.test(text) ? Number(text) : undefined;
}

function estimateNote({ calls, estimatedCalls, unpricedCalls, listDate }: SpendFigures): string {
  if (estimatedCalls === 0) return "";
  const extent = estimatedCalls + unpricedCalls < calls ? "partly estimated" : "estimated";
  return `${extent} with ${listDate === "" ? "your own prices" : `the price list of ${listDate}`}`;
}

function unpricedNote(spend: SpendFigures): string {
  return callsLacking("price", callsWithoutPrice(spend), spend);
}

/** Returns such as `2 of 5 calls have no price`. Empty if there are none. */
export function callsLacking(what: "price" | "tokens", lacking: number, { calls }: SpendFigures): string {
  if (lacking === 0) return "";
  if (calls === 1) return `the call has no ${what}`;
  return `${grouped(lacking)} of ${grouped(calls)} calls ${lacking === 1 ? "has" : "have"} no ${what}`;
}

function grouped(whole: number | string): string {
  return String(whole).replace(/\B(?=(?:\d{3})+$)/g, ",");
}
