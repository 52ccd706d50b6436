import { limits } from "../../core/limits.ts";
import { tierMark } from "../../core/price-rates.ts";
import type { Tokens } from "../message.ts";
import { type BaseRate, baseRates, ratesFor, type Tariff } from "./tariff.ts";
import { kindsOf, rateNamesOf } from "./token-kinds.ts";

const noRates: readonly BaseRate[] = [];
const noTiers: readonly string[] = [];

/** Collects the tiers and kinds of units that calls have and their tariffs lack. */
export class MissingRates {
  #base: readonly BaseRate[] = noRates;
  #kinds = 0;
  /** The first in alphabetical order, so that the order of the calls does not matter. */
  #tiers: readonly string[] = noTiers;

  /** As `Spend.missingRates`. */
  get names(): string[] {
    return [...this.#base, ...rateNamesOf(this.#kinds), ...this.#tiers.map((tier) => tierMark + tier)];
  }

  /** Returns true if the call lacks a rate that is new here. */
  add(tariff: Tariff, tokens: Tokens): boolean {
    const rates = ratesFor(tariff, tokens);
    if (rates === undefined) return false;
    const base = this.#base;
    for (const name of tariff.omitted ?? noRates)
      if (tokens[name] > 0 && rates[name] === 0) this.#addBase(name);
    if (rates.input + rates.output === 0) return base !== this.#base;
    const [kinds, tiers] = [this.#kinds, this.#tiers];
    this.#kinds |= kindsOf(tokens) & rates.unrated;
    if (tokens.tier !== undefined && tariff.hasTier !== true) this.addTier(tokens.tier);
    return base !== this.#base || kinds !== this.#kinds || tiers !== this.#tiers;
  }

  merge(other: MissingRates): void {
    if (other.#base !== this.#base) for (const name of other.#base) this.#addBase(name);
    this.#kinds |= other.#kinds;
    if (other.#tiers !== this.#tiers) for (const tier of other.#tiers) this.addTier(tier);
  }

  addTier(tier: string): void {
    const last = this.#tiers[limits.unratedTiersMax - 1];
    if (this.#tiers.includes(tier) || (last !== undefined && tier > last)) return;
    this.#tiers = [...this.#tiers, tier].sort().slice(0, limits.unratedTiersMax);
  }

  #addBase(added: BaseRate): void {
    if (!this.#base.includes(added))
      this.#base = baseRates.filter((name) => name === added || this.#base.includes(name));
  }
}
