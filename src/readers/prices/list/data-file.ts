/**
 * Checks a data file of genai-prices, and keeps the parts that estimates use. The forms v1 and v2 are arrays of providers, and v3 is
 * an object with that array.
 *
 * @module
 */

import { type LedgerError, quote } from "../../../core/errors.ts";
import { asObject, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { limits } from "../../../core/limits.ts";
import { refused } from "../../../core/reasons.ts";
import { fileText } from "../../../core/text-file.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { isDay, rateMax } from "../own-price.ts";
import {
  type ConditionalPrices,
  type Constraint,
  type ListedModel,
  type ListedProvider,
  type ListedRate,
  type ListedRates,
  type Match,
  modelCountOf,
  timeOfDayMs,
  type Variant,
} from "./list-data.ts";
import { regexStepsOf } from "./regex-steps.ts";

const remedy = "give a data.json of genai-prices as it was published; see docs/guide/costs.md";
const textClauses = ["equals", "starts_with", "ends_with", "contains"];
const textLengthMax = 1000;
const matchDepthMax = 8;
/** Of a model's dated prices, variants and tiers, and of a provider's fallbacks. Each look-up of a model goes through them. */
const itemsMax = 100;

/** Throws INVALID_ARGUMENT, with the place of the first fault. */
export function checkedDataFile(bytes: Uint8Array): ListedProvider[] {
  if (bytes.length > limits.priceListBytesMax)
    throw invalid(`has more than ${limits.priceListBytesMax} bytes`, {
      limit: limits.priceListBytesMax,
    });
  const json = jsonOf(bytes);
  const listed = Array.isArray(json) ? json : asObject(json)["providers"];
  if (!Array.isArray(listed)) throw invalid("has no array of providers");
  const limit = limits.priceListModelsMax;
  const providers = listOf(listed, "providers", providerOf, limit);
  if (modelCountOf(providers) > limit) throw invalid(`has more than ${limit} models`, { limit });
  if (modelCountOf(providers) === 0) throw invalid("has no model");
  checkRegexes(providers);
  return providers;
}

/** A look-up of a model may run all of them. */
function checkRegexes(providers: readonly ListedProvider[]): void {
  const { priceListRegexesMax: countMax, priceListRegexStepsMax: stepsMax } = limits;
  let count = 0;
  let steps = 0;
  const check = (match: Match | undefined, place: string): void => {
    if (match === undefined) return;
    if ("or" in match) for (const clause of match.or) check(clause, place);
    if ("and" in match) for (const clause of match.and) check(clause, place);
    if (!("regex" in match)) return;
    const { regex } = match;
    const ownSteps = regexStepsOf(regex);
    if (ownSteps === undefined)
      throw fault(place, "a regular expression without back-references and repeated groups", regex);
    count += 1;
    steps += ownSteps;
    if (count > countMax)
      throw fault(place, `at most ${countMax} regular expressions in all`, count, countMax);
    if (steps > stepsMax)
      throw fault(place, `simpler regular expressions (at most ${stepsMax} steps in all)`, regex, stepsMax);
  };
  for (const { id, model_match, provider_match, models } of providers) {
    check(model_match, `${id}.model_match`);
    check(provider_match, `${id}.provider_match`);
    for (const model of models) check(model.match, `${id}/${model.id}.match`);
  }
}

function jsonOf(bytes: Uint8Array): unknown {
  if (bytes.length === 0) throw invalid("is empty");
  const text = fileText(bytes);
  if (text === undefined) throw invalid("is not text in UTF-8 or UTF-16, and may be compressed");
  const json = unlessThrown((): unknown => JSON.parse(text));
  if (json !== undefined) return json;
  throw invalid(
    text.trimStart().startsWith("<") ? "is a web page, not the raw file" : "is not JSON, or is cut off",
  );
}

function providerOf(value: unknown, place: string): ListedProvider {
  const { id, model_match, provider_match, fallback_model_providers, models } = objectOf(value, place);
  const name = nameOf(id, `${place}.id`);
  return {
    id: name,
    model_match: optional(model_match, `${name}.model_match`, matchOf),
    provider_match: optional(provider_match, `${name}.provider_match`, matchOf),
    fallback_model_providers: optional(
      fallback_model_providers,
      `${name}.fallback_model_providers`,
      (ids, at) => [...new Set(listOf(ids, at, nameOf))],
    ),
    models: listOf(
      models,
      `${name}.models`,
      (model, at) => modelOf(model, at, name),
      limits.priceListModelsMax,
    ),
  };
}

function modelOf(value: unknown, position: string, provider: string): ListedModel {
  const { id, match, prices, price_variants } = objectOf(value, position);
  const name = nameOf(id, `${position}.id`);
  const place = `${provider}/${name}`;
  const model: ListedModel = {
    id: name,
    match: matchOf(match, `${place}.match`),
    prices: Array.isArray(prices)
      ? listOf(prices, `${place}.prices`, conditionalOf)
      : [{ prices: ratesOf(prices, `${place}.prices`) }],
    price_variants: optional(price_variants, `${place}.price_variants`, (variants, at) =>
      listOf(variants, at, variantOf),
    ),
  };
  const starts = tierStartCountOf(model);
  const limit = limits.priceListTierStartsMax;
  if (starts > limit)
    throw fault(`${place}.prices`, `at most ${limit} different starts of tiers`, starts, limit);
  return model;
}

function tierStartCountOf({ prices, price_variants = [] }: ListedModel): number {
  const rates = [...prices, ...price_variants].flatMap((conditional) => Object.values(conditional.prices));
  const tiers = rates.flatMap((rate) => (typeof rate === "object" ? rate.tiers : []));
  return new Set(tiers.map(({ start }) => start)).size;
}

function matchOf(value: unknown, place: string, depth = 0): Match {
  const [first, ...others] = Object.entries(objectOf(value, place));
  const [kind, operand] = first ?? ["", undefined];
  const at = `${place}.${kind}`;
  if (others.length > 0 || depth === matchDepthMax)
    throw fault(place, `one clause, nested at most ${matchDepthMax} deep`);
  if (textClauses.includes(kind)) return { [kind]: nameOf(operand, at) } as Match;
  if (kind === "regex") {
    const regex = textOf(operand, at);
    if (unlessThrown(() => new RegExp(regex)) === undefined) throw fault(at, "a regular expression", regex);
    return { regex };
  }
  if (kind !== "or" && kind !== "and") throw fault(place, "a clause that this version knows", kind);
  const clauses = listOf(
    operand,
    at,
    (clause, inner) => matchOf(clause, inner, depth + 1),
    limits.priceListModelsMax,
  );
  return kind === "or" ? { or: clauses } : { and: clauses };
}

function conditionalOf(value: unknown, place: string): ConditionalPrices {
  const { constraint, prices } = objectOf(value, place);
  return {
    constraint: optional(constraint, `${place}.constraint`, constraintOf),
    prices: ratesOf(prices, `${place}.prices`),
  };
}

function variantOf(value: unknown, place: string): Variant {
  const conditions = Object.entries(objectOf(objectOf(value, place)["when"], `${place}.when`));
  if (conditions.length === 0) throw fault(`${place}.when`, "a condition");
  const when = Object.fromEntries(
    conditions.map(([key, word]) => [key, nameOf(word, `${place}.when.${key}`)]),
  );
  return { when, ...conditionalOf(value, place) };
}

function constraintOf(value: unknown, place: string): Constraint {
  // The JavaScript package adds the type.
  const { type: _, start_date, start_time, end_time, ...others } = objectOf(value, place);
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw fault(place, "a condition that this version knows", unknown);
  if (start_time === undefined && end_time === undefined) {
    if (typeof start_date === "string" && isDay(start_date)) return { start_date };
    throw fault(`${place}.start_date`, "a day", start_date);
  }
  if (start_date !== undefined) throw fault(place, "either a day or two times");
  return {
    start_time: timeOf(start_time, `${place}.start_time`),
    end_time: timeOf(end_time, `${place}.end_time`),
  };
}

function timeOf(value: unknown, place: string): string {
  if (typeof value === "string" && !Number.isNaN(timeOfDayMs(value))) return value;
  throw fault(place, "a time of day", value);
}

function ratesOf(value: unknown, place: string): ListedRates {
  const given = Object.entries(objectOf(value, place)).filter(([, rate]) => rate !== null);
  if (given.length > itemsMax) throw fault(place, `an object of at most ${itemsMax} rates`);
  return Object.fromEntries(given.map(([key, rate]) => [key, rateOf(rate, `${place}.${key}`)]));
}

function rateOf(value: unknown, place: string): ListedRate {
  if (!isJsonObject(value)) return amountOf(value, place);
  const tiers = listOf(value["tiers"], `${place}.tiers`, (tier, at) => {
    const { start, price } = objectOf(tier, at);
    if (typeof start !== "number" || !Number.isSafeInteger(start) || start < 0)
      throw fault(`${at}.start`, "a number of tokens", start);
    return { start, price: amountOf(price, `${at}.price`) };
  });
  return {
    base: amountOf(value["base"], `${place}.base`),
    tiers: tiers.sort((one, other) => one.start - other.start),
  };
}

/** Python writes its decimals as strings. */
function amountOf(value: unknown, place: string): number {
  const amount = typeof value === "string" && /^[\d.]+(?:e[+-]?\d+)?$/i.test(value) ? Number(value) : value;
  if (typeof amount === "number" && amount >= 0 && amount <= rateMax) return amount;
  throw fault(place, `an amount from 0 to ${rateMax}`, value);
}

function nameOf(value: unknown, place: string): string {
  return textOf(value, place).toLowerCase();
}

function textOf(value: unknown, place: string): string {
  if (typeof value === "string" && value !== "" && value.length <= textLengthMax) return value;
  throw fault(place, `a text of 1 to ${textLengthMax} characters`, value);
}

function objectOf(value: unknown, place: string): JsonObject {
  if (isJsonObject(value)) return value;
  throw fault(place, "an object", value);
}

function listOf<Item>(
  value: unknown,
  place: string,
  itemOf: (item: unknown, place: string) => Item,
  lengthMax = itemsMax,
): Item[] {
  if (!Array.isArray(value) || value.length > lengthMax)
    throw fault(place, `an array of at most ${lengthMax} items`, value);
  return value.map((item, at) => itemOf(item, `${place}[${at}]`));
}

function optional<Value>(
  value: unknown,
  place: string,
  valueOf: (value: unknown, place: string) => Value,
): Value | undefined {
  return value === undefined || value === null ? undefined : valueOf(value, place);
}

function fault(place: string, expected: string, given?: unknown, limit?: number): LedgerError {
  const value =
    typeof given === "string" || typeof given === "number" ? String(given).slice(0, 64).toWellFormed() : "";
  const at = JSON.stringify(place.slice(0, 200).toWellFormed());
  return invalid(`needs ${expected} at ${at}${value && `, but has ${quote(value)}`}`, {
    value,
    ...(limit !== undefined && { limit }),
  });
}

function invalid(
  text: string,
  facts: { readonly value?: string; readonly limit?: number } = {},
): LedgerError {
  return refused("PARAMETER_INVALID", `the price list ${text}`, { field: "data", ...facts, remedy });
}
