/**
 * The prices of a server: the operator's own, and then those of the built-in list.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import { onAll } from "../../record/access/scopes.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import {
  checkedDay,
  checkedModel,
  checkedPrice,
  type OwnPrice,
  ownPricesOf,
  type RecordedPrices,
  type UncheckedPrice,
} from "./own-price.ts";
import { isRemovedBy, PriceRecords, type Removal } from "./price-records.ts";
import { listDate, type Pricer, type PriceSource, unreadPrices } from "./pricer.ts";
import { appliesAt } from "./tariff.ts";
import { pricerOf } from "./pricer-of.ts";

/** As the message `ListPricesResponse`. */
export interface PriceListing {
  readonly prices: OwnPrice[];
  readonly listed?: OwnPrice | undefined;
  readonly listDate: string;
}

/** Methods that take a pass reject with LedgerError. */
export class Prices implements PriceSource {
  readonly #records: PriceRecords;
  readonly #clock: Clock;
  readonly #pricers = new WeakMap<RecordedPrices, Promise<Pricer>>();

  constructor(ledger: Pick<LedgerApi, "append" | "get">, clock: Clock) {
    this.#records = new PriceRecords(ledger, clock);
    this.#clock = clock;
  }

  /** While the operator's prices cannot be read, nothing is estimated: the list's price may be the wrong one. */
  async load(): Promise<Pricer> {
    try {
      return await this.#pricers.getOrInsertComputed(await this.#records.read(), pricerOf);
    } catch (error) {
      if (error instanceof LedgerError) return unreadPrices;
      throw error;
    }
  }

  /** An empty `model` asks for all own prices. They may name the models of other tenants, so that needs `operate`. */
  async list(pass: Pass, model: string): Promise<PriceListing> {
    if (model === "") {
      pass.demand(onAll("operate"));
      const prices = await this.#all();
      return { prices: prices.sort((one, other) => compareCodePoints(one.model, other.model)), listDate };
    }
    const name = checkedModel(model);
    const { byModel } = await this.#records.read();
    const { makerOf } = await import("./price-list.ts");
    return { prices: ownPricesOf(byModel, name, makerOf(name)), listed: await this.#listed(name), listDate };
  }

  async set(pass: Pass, unchecked: UncheckedPrice): Promise<OwnPrice> {
    pass.demand(onAll("operate"));
    const price = checkedPrice(unchecked);
    const others = (await this.#all()).filter(
      ({ model, from }) => model !== price.model || from !== price.from,
    );
    const limit = limits.ownPricesMax;
    if (others.length >= limit) {
      const facts = { field: "model", value: price.model, limit, remedy: "remove a price first" };
      throw refused("PARAMETER_INVALID", `a ledger keeps at most ${limit} own prices`, facts);
    }
    await this.#records.set(price, pass.caller.author);
    return price;
  }

  /** Returns the prices that it has removed. */
  async remove(pass: Pass, { model, from }: Removal): Promise<OwnPrice[]> {
    pass.demand(onAll("operate"));
    const removal = { model: checkedModel(model), from: checkedDay(from) };
    const { byModel } = await this.#records.read();
    const removed = (byModel.get(removal.model) ?? []).filter((price) => isRemovedBy(removal, price));
    if (removed.length > 0) await this.#records.remove(removal, pass.caller.author);
    return removed;
  }

  async #all(): Promise<OwnPrice[]> {
    const { byModel } = await this.#records.read();
    return [...byModel.values()].flat();
  }

  async #listed(model: string): Promise<OwnPrice | undefined> {
    const { listedTariffs } = await import("./price-list.ts");
    const nowMs = Number(this.#clock.nowNs() / 1_000_000n);
    const tariff = listedTariffs(model, undefined).find((each) => appliesAt(each, nowMs));
    const rates = tariff?.tiers.at(-1);
    if (tariff === undefined || rates === undefined) return undefined;
    const from = tariff.fromMs > 0 ? new Date(tariff.fromMs).toISOString().slice(0, 10) : "";
    const { input, output, cached, cacheWritten: cacheWrite } = rates;
    return { model, from, input, output, cached, cacheWrite };
  }
}
