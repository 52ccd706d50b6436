/**
 * A price that the operator has set, and the calls that it applies to.
 *
 * @module
 */

import { type LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { furtherRates, type FurtherRates } from "../../core/price-rates.ts";
import { refused } from "../../core/reasons.ts";
import type { LoadedList } from "./list/loaded-list.ts";
import { ratesOf, type Tariff } from "./tariff.ts";

/** As the message `Price`. A stored one has either `like`, or `input` and `output`. */
export interface OwnPrice extends FurtherRates {
  readonly model: string;
  readonly from: string;
  readonly input?: number;
  readonly output?: number;
  readonly like?: string;
}

export type UncheckedPrice = Readonly<Partial<Record<keyof OwnPrice, unknown>>>;

/** By model. The latest `from` comes first. */
export type OwnPrices = ReadonlyMap<string, readonly OwnPrice[]>;

export interface RecordedPrices {
  /** The sequence of the last change. */
  readonly version: number;
  readonly byModel: OwnPrices;
  readonly list?: LoadedList | undefined;
}

export const rateMax = 1_000_000;
const snapshotDate = /[-@]20\d\d-?\d\d-?\d\d$/;
const providerPrefix = /^[\w.-]+[:/]/;

/** Throws INVALID_ARGUMENT, like the next two. */
export function checkedPrice(unchecked: UncheckedPrice): OwnPrice {
  const { model, from = "", input, output, like } = unchecked;
  const subject = { model: checkedModel(model), from: checkedDay(from) };
  const further = furtherRates.filter(({ field }) => unchecked[field] !== undefined);
  if (like !== undefined) {
    if (input === undefined && output === undefined && further.length === 0)
      return { ...subject, like: checkedModel(like, "like") };
    const remedy = "give either like, or the rates";
    throw refused("PARAMETER_INVALID", "a price with like has no rates of its own", {
      field: "like",
      remedy,
    });
  }
  return {
    ...subject,
    input: checkedRate("input", input),
    output: checkedRate("output", output),
    ...Object.fromEntries(further.map(({ field, name }) => [field, checkedRate(name, unchecked[field])])),
  };
}

/** Returns the name in lower case. */
export function checkedModel(model: unknown, field = "model"): string {
  const name = typeof model === "string" ? model.trim().toLowerCase() : "";
  const limit = limits.pricedModelLengthMax;
  if (name !== "" && name.length <= limit && !/[\p{Cc}\p{Cs}*]/u.test(name)) return name;
  const remedy = `give one model's name as usage shows it: up to ${limit} characters, without *`;
  throw invalid(field, model, { limit, remedy });
}

export function checkedDay(day: unknown): string {
  if (typeof day === "string" && (day === "" || isDay(day))) return day;
  throw invalid("from", day, { remedy: "give a day such as 2026-03-01, or leave it out" });
}

/** Returns the prices of a call's model, the most specific name first. Takes a name in lower case; `suffix` names a tier. */
export function ownPricesOf(
  prices: OwnPrices,
  model: string,
  provider: string | undefined,
  suffix = "",
): OwnPrice[] {
  const bare = model.replace(providerPrefix, "");
  const lastOfPath = model.slice(model.lastIndexOf("/") + 1);
  const atProvider = provider === undefined ? [] : [`${provider}/${model}`, `${provider}:${model}`];
  const respelled = ["/", ":"].map((separator) => model.replace(/[:/]/, separator));
  const names = [...atProvider, model, ...respelled, bare, lastOfPath].flatMap((name) => [
    name,
    name.replace(snapshotDate, ""),
  ]);
  return [...new Set(names)].flatMap((name) => prices.get(name + suffix) ?? []);
}

/** Takes a price with rates. */
export function ownTariffOf(price: OwnPrice): Tariff {
  const rates = new Map<string, number | undefined>([
    ["input_mtok", price.input],
    ["output_mtok", price.output],
    ...furtherRates.map(({ key, field }) => [key, price[field]] as const),
  ]);
  return { fromMs: startOf(price), hours: undefined, bands: [ratesOf(-1, (key) => rates.get(key))] };
}

export function startOf({ from }: OwnPrice): number {
  return from === "" ? -Infinity : Date.parse(from);
}

export function isDay(text: string): boolean {
  const timeMs = /^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(text) : NaN;
  return !Number.isNaN(timeMs) && new Date(timeMs).toISOString().startsWith(text);
}

function checkedRate(field: string, rate: unknown): number {
  if (typeof rate === "number" && rate >= 0 && rate <= rateMax) return rate;
  const remedy = `give US dollars for ${field === "web_search" ? "a thousand searches" : "a million tokens"}, from 0 to ${rateMax}, such as 2.5`;
  throw invalid(field, rate, { limit: rateMax, remedy });
}

function invalid(field: string, given: unknown, facts: { limit?: number; remedy: string }): LedgerError {
  const value = typeof given === "string" || typeof given === "number" ? String(given).slice(0, 64) : "";
  const text = value === "" ? `${field} is missing` : `${field} cannot be ${quote(value)}`;
  return refused("PARAMETER_INVALID", text, { field, value, ...facts });
}
