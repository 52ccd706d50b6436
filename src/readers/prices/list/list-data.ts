/**
 * The parts of genai-prices' data that estimates use, under the names of its data file.
 *
 * @module
 */

export interface ListedProvider {
  readonly id: string;
  /** Tells the models that the provider makes. */
  readonly model_match?: Match | undefined;
  /** Tells its other names. */
  readonly provider_match?: Match | undefined;
  /** The makers whose prices apply to the models that it lacks. */
  readonly fallback_model_providers?: readonly string[] | undefined;
  readonly models: readonly ListedModel[];
}

export interface ListedModel {
  readonly id: string;
  readonly match: Match;
  /** The last that applies at a time is in force, and the first if none does. */
  readonly prices: readonly ConditionalPrices[];
  /** The first that applies decides each of its rates. */
  readonly price_variants?: readonly Variant[] | undefined;
}

/** Texts are in lower case. */
export type Match =
  | { readonly equals: string }
  | { readonly starts_with: string }
  | { readonly ends_with: string }
  | { readonly contains: string }
  | { readonly regex: string }
  | { readonly or: readonly Match[] }
  | { readonly and: readonly Match[] };

export interface ConditionalPrices {
  readonly constraint?: Constraint | undefined;
  readonly prices: ListedRates;
}

export interface Variant extends ConditionalPrices {
  /** Such as `{ service_tier: "flex" }`. */
  readonly when: Readonly<Record<string, string>>;
}

export type Constraint =
  { readonly start_date: string } | { readonly start_time: string; readonly end_time: string };

/** By keys such as `input_mtok`. */
export type ListedRates = Readonly<Record<string, ListedRate>>;

/** A tier's price applies to the whole of a call that has more input tokens than its start. The lowest start comes first. */
export type ListedRate =
  | number
  | { readonly base: number; readonly tiers: readonly { readonly start: number; readonly price: number }[] };

export function modelCountOf(providers: readonly ListedProvider[]): number {
  return providers.reduce((count, { models }) => count + models.length, 0);
}

/** Returns the milliseconds after midnight in UTC; NaN for any other text. A time without a zone is in UTC. */
export function timeOfDayMs(time: string): number {
  const zone = /^\d\d:\d\d(?::\d\d(?:\.\d+)?)?(Z|[+-]\d\d:\d\d|)$/.exec(time)?.[1];
  return zone === undefined ? NaN : Date.parse(`1970-01-02T${time}${zone === "" ? "Z" : ""}`) % 86_400_000;
}
