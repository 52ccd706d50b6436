/**
 * The prices of a server: the operator's own, and then those of the lists.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import { onAll } from "../../record/access/scopes.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { tierMark } from "../../core/price-rates.ts";
import { refused } from "../../core/reasons.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import { builtInDate } from "./list/built-in-version.ts";
import { checkedDataFile } from "./list/data-file.ts";
import type { ListedProvider } from "./list/list-data.ts";
import { isSuperseded, type LoadedList, packedList } from "./list/loaded-list.ts";
import {
  checkedDay,
  checkedModel,
  checkedPrice,
  type OwnPrice,
  type RecordedPrices,
  type UncheckedPrice,
} from "./own-price.ts";
import type { PriceBook } from "./price-book.ts";
import { isRemovedBy, PriceRecords, type Removal } from "./price-records.ts";
import { priceBookOf, pricerOf } from "./pricer-of.ts";
import { type Pricer, type PriceSource, unreadPrices } from "./pricer.ts";
import { shownRatesOf } from "./shown-rates.ts";
import { tariffAt } from "./tariff.ts";

/** As the message `LoadedPriceList`. */
type ListFacts = Pick<LoadedList, "date" | "models">;

/** As the message `ListPricesResponse`. */
export interface PriceListing {
  readonly prices: OwnPrice[];
  readonly listed?: OwnPrice | undefined;
  readonly listDate: string;
  readonly builtInDate: string;
  readonly loaded?: ListFacts | undefined;
}

/** As the message `LoadPriceListResponse`. */
export interface ListLoad {
  readonly loaded: ListFacts;
  readonly addedModels: number;
  readonly lackedModels: number;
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
    if (model === "") pass.demand(onAll("operate"));
    const name = model && checkedModel(model);
    const recorded = await this.#records.read();
    const { list } = recorded;
    const lists = {
      listDate: list === undefined || isSuperseded(list) ? builtInDate : list.date,
      builtInDate,
      loaded: list && factsOf(list),
    };
    const all =
      name === "" ? allOf(recorded).sort((one, other) => compareCodePoints(one.model, other.model)) : [];
    if (name === "" && all.every(({ like }) => like === undefined)) return { prices: all, ...lists };
    const book = await priceBookOf(recorded);
    const own = name === "" ? all : book.ownPrices(name, undefined);
    const prices = own.map((price) => this.#withRates(price, book));
    return { prices, listed: name === "" ? undefined : this.#listed(name, book), ...lists };
  }

  async set(pass: Pass, unchecked: UncheckedPrice): Promise<OwnPrice> {
    pass.demand(onAll("operate"));
    const price = checkedPrice(unchecked);
    const recorded = await this.#records.read();
    const others = allOf(recorded).filter(({ model, from }) => model !== price.model || from !== price.from);
    const limit = limits.ownPricesMax;
    if (others.length >= limit) {
      const facts = { field: "model", value: price.model, limit, remedy: "remove a price first" };
      throw refused("PARAMETER_INVALID", `a ledger keeps at most ${limit} own prices`, facts);
    }
    const shown = price.like === undefined ? price : this.#withRates(price, await priceBookOf(recorded));
    if (shown.input === undefined) throw unpricedLike(price.like ?? "");
    await this.#records.set(price, pass.caller.author);
    return shown;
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

  /** Takes a data file of genai-prices. Loading the same prices again stores nothing. */
  async loadList(pass: Pass, file: Uint8Array): Promise<ListLoad> {
    pass.demand(onAll("operate"));
    const providers = checkedDataFile(file);
    const list = packedList(providers, new Date(this.#nowMs).toISOString().slice(0, 10));
    const { list: before } = await this.#records.read();
    const isKnown = before?.packed === list.packed && !isSuperseded(before);
    if (!isKnown) await this.#records.setList(list, pass.caller.author);
    const [own, builtIn] = [namesOf(providers), namesOf((await import("./price-list.ts")).builtInProviders)];
    return {
      loaded: factsOf(isKnown ? before : list),
      addedModels: own.difference(builtIn).size,
      lackedModels: builtIn.difference(own).size,
    };
  }

  /** Returns the list that it has removed. */
  async unloadList(pass: Pass): Promise<ListFacts | undefined> {
    pass.demand(onAll("operate"));
    const { list } = await this.#records.read();
    if (list !== undefined) await this.#records.removeList(pass.caller.author);
    return list && factsOf(list);
  }

  get #nowMs(): number {
    return Number(this.#clock.nowNs() / 1_000_000n);
  }

  /** Gives a price with `like` the current rates of that model. */
  #withRates(price: OwnPrice, book: PriceBook): OwnPrice {
    if (price.like === undefined) return price;
    const provider = /^([^/:]+)\//.exec(price.model)?.[1];
    const tariff = tariffAt(book.likeTariffs(price.like, provider, undefined), this.#nowMs);
    return { ...price, ...(tariff && shownRatesOf(tariff)) };
  }

  /** A name may end with a tier, or with the date of a snapshot at Google. */
  #listed(name: string, book: PriceBook): OwnPrice | undefined {
    const [, model = name, tier] = new RegExp(`^(.+)${tierMark}([a-z][\\w+]*)$`).exec(name) ?? [];
    const tariff = tariffAt(book.listedTariffs(model, undefined, tier), this.#nowMs);
    const rates =
      tariff && (tier === undefined || tariff.hasTier === true) ? shownRatesOf(tariff) : undefined;
    if (tariff === undefined || rates === undefined) return undefined;
    return {
      model: name,
      from: tariff.fromMs > 0 ? new Date(tariff.fromMs).toISOString().slice(0, 10) : "",
      ...rates,
    };
  }
}

function allOf({ byModel }: RecordedPrices): OwnPrice[] {
  return [...byModel.values()].flat();
}

function factsOf({ date, models }: LoadedList): ListFacts {
  return { date, models };
}

function namesOf(providers: readonly ListedProvider[]): Set<string> {
  return new Set(providers.flatMap(({ id, models }) => models.map((model) => `${id}/${model.id}`)));
}

function unpricedLike(like: string): LedgerError {
  const remedy =
    "name a model that the price list has, or one with own rates; PROVIDER/MODEL names a provider";
  return refused("PARAMETER_INVALID", `${quote(like)} has no rates`, { field: "like", value: like, remedy });
}
