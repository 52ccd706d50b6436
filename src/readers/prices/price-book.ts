/**
 * Finds the tariffs of a call: the operator's own prices, and then those of the lists. Import this module only on demand.
 *
 * @module
 */

import { tierMark } from "../../core/price-rates.ts";
import {
  type OwnPrice,
  type OwnPrices,
  ownPricesOf,
  ownTariffOf,
  type RecordedPrices,
  startOf,
} from "./own-price.ts";
import { listedTariffs, listsWith, type PriceList } from "./price-list.ts";
import type { Tariff } from "./tariff.ts";

/** Methods take names in lower case. The first tariff that applies at a time is the one in force. */
export class PriceBook {
  readonly #own: OwnPrices;
  readonly #lists: readonly PriceList[];

  constructor({ byModel, list }: RecordedPrices) {
    this.#own = byModel;
    this.#lists = listsWith(list);
  }

  tariffs(model: string, provider: string | undefined, tier: string | undefined): Tariff[] {
    return this.#tariffs(model, provider, tier, (price, like) =>
      this.likeTariffs(like, provider, tier).map((tariff) => ({
        ...tariff,
        fromMs: Math.max(tariff.fromMs, startOf(price)),
      })),
    );
  }

  /**
   * Returns the tariffs of the model that another is priced like: at the call's provider if that has any, unless the name has a
   * provider of its own. It follows no further `like`, so there are no cycles.
   */
  likeTariffs(like: string, provider: string | undefined, tier: string | undefined): Tariff[] {
    const at = (name: string | undefined): Tariff[] => this.#tariffs(like, name, tier, () => []);
    const byName = at(undefined);
    if (provider === undefined || (like.includes("/") && byName.length > 0)) return byName;
    return [...at(provider), ...byName];
  }

  ownPrices(model: string, provider: string | undefined, suffix = ""): OwnPrice[] {
    const maker = provider ?? this.#lists.map(({ finder }) => finder.makerOf(model)).find(Boolean);
    return ownPricesOf(this.#own, model, maker, suffix);
  }

  listedTariffs(model: string, provider: string | undefined, tier: string | undefined): Tariff[] {
    return listedTariffs(model, provider, tier, this.#lists);
  }

  #tariffs(
    model: string,
    provider: string | undefined,
    tier: string | undefined,
    follow: (price: OwnPrice, like: string) => Tariff[],
  ): Tariff[] {
    const tariffsOf = (price: OwnPrice): Tariff[] =>
      price.like === undefined ? [ownTariffOf(price)] : follow(price, price.like);
    const ofTier = tier === undefined ? [] : this.ownPrices(model, provider, tierMark + tier);
    return [
      ...ofTier.flatMap(tariffsOf).map((tariff) => ({ ...tariff, hasTier: true })),
      ...this.ownPrices(model, provider).flatMap(tariffsOf),
      ...this.listedTariffs(model, provider, tier),
    ];
  }
}
