/**
 * Keeps the operator's prices and loaded list in `converge-ledger/prices`, one entry for each change. All servers of a ledger read
 * that context. Those of version 0.5.0 skip a record without a model, and a price without rates.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import { asObject, type JsonObject } from "../../core/json-values.ts";
import { pricesContextId } from "../../core/own-contexts.ts";
import type { Clock } from "../../core/ports.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { decodeUtf8 } from "../../core/utf8.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import { appendOwnRecord, OwnContextReader, type PagesSince } from "../../record/own-contexts/own-context.ts";
import { timelyReads } from "../../record/own-contexts/timely-reads.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import { type LoadedList, loadedListIn } from "./list/loaded-list.ts";
import { checkedDay, checkedModel, checkedPrice, type OwnPrice, type RecordedPrices } from "./own-price.ts";

/** An empty `from` means all prices of the model. */
export type Removal = Pick<OwnPrice, "model" | "from">;

const setKey = "price:set";
const removedKey = "price:removed";
const listKey = "price-list:loaded";
const listRemovedKey = "price-list:removed";
const noRecords: RecordedPrices = { version: 0, byModel: new Map() };

/** Methods reject with LedgerError. */
export class PriceRecords {
  /** Returns the same object while nothing changes. A replica answers if the context's leader does not. */
  readonly read = singleFlight(() => this.#read(false).catch(() => this.#read(true)));
  readonly #ledger: Pick<LedgerApi, "append" | "get">;
  readonly #reader: OwnContextReader;
  #known = noRecords;

  constructor(ledger: Pick<LedgerApi, "append" | "get">, clock: Pick<Clock, "after">) {
    this.#ledger = ledger;
    this.#reader = new OwnContextReader(timelyReads(ledger, clock), pricesContextId);
  }

  async set(price: OwnPrice, author: string): Promise<void> {
    await appendOwnRecord(this.#ledger, pricesContextId, { key: setKey, value: price, author });
  }

  async remove(removal: Removal, author: string): Promise<void> {
    await appendOwnRecord(this.#ledger, pricesContextId, { key: removedKey, value: removal, author });
  }

  async setList(list: LoadedList, author: string): Promise<void> {
    await appendOwnRecord(this.#ledger, pricesContextId, { key: listKey, value: list, author });
  }

  async removeList(author: string): Promise<void> {
    await appendOwnRecord(this.#ledger, pricesContextId, { key: listRemovedKey, value: {}, author });
  }

  async #read(anyCopy: boolean): Promise<RecordedPrices> {
    this.#known = await this.#reader.readNew(
      (since, isRestart) => withChanges(isRestart ? noRecords : this.#known, since),
      { anyCopy },
    );
    return this.#known;
  }
}

export function isRemovedBy({ from }: Removal, price: OwnPrice): boolean {
  return from === "" || from === price.from;
}

async function withChanges(before: RecordedPrices, since: PagesSince): Promise<RecordedPrices> {
  let prices = before;
  for await (const { entries } of since("")) {
    const last = entries.at(-1);
    if (last === undefined) continue;
    const byModel = new Map(prices.byModel);
    let { list } = prices;
    for (const entry of entries)
      if (entry.key === listRemovedKey) list = undefined;
      else if (entry.key === listKey) list = unlessThrown(() => loadedListIn(recordOf(entry))) ?? list;
      else unlessThrown(() => apply(entry, byModel));
    prices = { version: last.sequence, byModel, list };
  }
  return prices;
}

/** Throws for an entry that is no record. */
function apply(entry: Entry, byModel: Map<string, readonly OwnPrice[]>): void {
  const [key, record] = [entry.key, recordOf(entry)];
  const [model, from] = [checkedModel(record["model"]), checkedDay(record["from"])];
  let prices = byModel.get(model) ?? [];
  if (key === removedKey) prices = prices.filter((price) => !isRemovedBy({ model, from }, price));
  else if (key === setKey) prices = [...prices.filter((price) => price.from !== from), checkedPrice(record)];
  if (prices.length === 0) byModel.delete(model);
  else byModel.set(model, prices.toSorted(latestFirst));
}

function recordOf({ payload }: Entry): JsonObject {
  return asObject(JSON.parse(decodeUtf8(payload)));
}

function latestFirst(one: OwnPrice, other: OwnPrice): number {
  return one.from < other.from ? 1 : -1;
}
