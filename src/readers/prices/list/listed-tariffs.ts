/**
 * The tariffs of a model in a price list.
 *
 * @module
 */

import {
  appliesAt,
  type BaseRate,
  baseRates,
  type Period,
  type Rates,
  ratesOf,
  type Tariff,
} from "../tariff.ts";
import {
  type Constraint,
  type ListedModel,
  type ListedRate,
  type ListedRates,
  timeOfDayMs,
  type Variant,
} from "./list-data.ts";

/** The conditions of variants that a response tells. */
const tierKeys: ReadonlySet<string> = new Set(["service_tier", "speed", "processing"]);

/**
 * `tier` is as in `Tokens`, and `expected` has the rates that the model should have. The first tariff that applies at a time is the
 * one in force.
 */
export function tariffsOf(
  model: ListedModel,
  tier: string | undefined,
  listDate: string,
  expected: readonly BaseRate[],
): Tariff[] {
  const words = tier?.split("+") ?? [];
  const variants = (model.price_variants ?? [])
    .filter(({ when }) =>
      Object.entries(when).every(([key, word]) => tierKeys.has(key) && words.includes(word)),
    )
    .map((variant) => ({ ...variant, ...periodOf(variant.constraint) }));
  return model.prices
    .map(({ constraint, prices }, at): Tariff => {
      const omitted = expected.filter((name) => omits(prices, name));
      // The first price also applies whenever no other does.
      const standard = {
        listDate,
        omitted,
        ...periodOf(at === 0 ? undefined : constraint),
        bands: bandsOf(prices),
      };
      return variants.length === 0
        ? standard
        : { ...standard, atTime: variedTariffs(standard, prices, variants, words) };
    })
    .reverse();
}

/** Takes the built-in entry of a model. Embeddings and classifiers have no rate of output. */
export function expectedRatesOf(model: ListedModel | undefined): BaseRate[] {
  return baseRates.filter((name) => model?.prices.some(({ prices }) => omits(prices, name)) !== true);
}

/** A model without any rate is free. */
function omits(prices: ListedRates, name: BaseRate): boolean {
  return Object.keys(prices).length > 0 && prices[`${name}_mtok`] === undefined;
}

/** Returns the function that gives the tariff with the variants that apply at a time. */
function variedTariffs(
  standard: Tariff,
  prices: ListedRates,
  variants: readonly (Variant & Period)[],
  words: readonly string[],
): (timeMs: number) => Tariff {
  const byVariants = new Map<string, Tariff>();
  return (timeMs) => {
    let key = "";
    for (const variant of variants) key += appliesAt(variant, timeMs) ? "1" : "0";
    return byVariants.getOrInsertComputed(key, () => {
      const active = variants.filter((variant) => appliesAt(variant, timeMs));
      return {
        ...standard,
        bands: bandsOf(
          Object.assign({}, prices, ...active.map((variant) => variant.prices).reverse()) as ListedRates,
        ),
        hasTier: words.every((word) => active.some(({ when }) => Object.values(when).includes(word))),
      };
    });
  };
}

function periodOf(constraint: Constraint | undefined): Period {
  if (constraint === undefined) return { fromMs: -Infinity, hours: undefined };
  if ("start_date" in constraint) return { fromMs: Date.parse(constraint.start_date), hours: undefined };
  return {
    fromMs: -Infinity,
    hours: { startMs: timeOfDayMs(constraint.start_time), endMs: timeOfDayMs(constraint.end_time) },
  };
}

/** A model without any rate is free. One that is billed by hours or pages has no price for tokens. */
function bandsOf(prices: ListedRates): Rates[] {
  const keys = Object.keys(prices);
  if (keys.length > 0 && !keys.some((key) => key.endsWith("_mtok"))) return [];
  const tiers = Object.values(prices).flatMap((price) => (typeof price === "object" ? price.tiers : []));
  const starts = new Set([-1, ...tiers.map(({ start }) => start)]);
  return [...starts]
    .sort((one, other) => other - one)
    .map((start) => ratesOf(start, (key) => rateAbove(prices[key], start)));
}

function rateAbove(price: ListedRate | undefined, inputTokens: number): number | undefined {
  if (typeof price !== "object") return price;
  return price.tiers.findLast(({ start }) => start <= inputTokens)?.price ?? price.base;
}
