/**
 * The changed contexts of one store, from its commit order.
 *
 * @module
 */

import { hex } from "../core/hex.ts";
import { refused } from "../core/reasons.ts";
import type { IndexSource } from "../derived/index-parts.ts";
import { fitsOrder, followsOrder, markAt, type OrderPlace } from "../derived/position-mark.ts";
import type { CommitOrder, OrderedChange } from "../ledger/store-port.ts";
import { delay } from "../tasks/delay.ts";
import type { CatalogFeed, FeedPage } from "./catalog-parts.ts";

export interface StoreFeedParts extends IndexSource {
  /** As `Ledger.readableSizeOf`. */
  readonly readableSizeOf: (contextId: string) => number | undefined;
}

const pageChanges = 512;
/** A page goes on over changes of the same few contexts. */
const readsPerPageMax = 16;
const commitEndMsMax = 1000;

export class StoreFeed implements CatalogFeed {
  readonly #parts: StoreFeedParts;

  constructor(parts: StoreFeedParts) {
    this.#parts = parts;
  }

  async page(after: string): Promise<FeedPage | undefined> {
    const { store, clock } = this.#parts;
    const order = await store.order();
    const from = placeOf(after, order);
    if (!(await followsOrder(this.#parts, from, order))) return undefined;
    if (from.position === order.end) return { contextIds: [], position: after, behind: 0 };
    const latest = new Map<string, OrderedChange>();
    let { position } = from;
    for (let reads = 0; position < order.end && reads < readsPerPageMax; reads += 1) {
      const page = await store.changes({ after: position, prefix: "", limit: pageChanges });
      if (page.end < order.end) return undefined;
      for (const change of page.changes) latest.set(change.contextId, change);
      position = page.searched;
      if (latest.size >= pageChanges / 2) break;
      await clock.yield();
    }
    await this.#untilVisible([...latest.values()]);
    const place: OrderPlace = { ...from, position, mark: await markAt(this.#parts, position) };
    const behind = Math.max(0, order.end - position);
    return { contextIds: [...latest.keys()], position: JSON.stringify(place), behind };
  }

  async behind(after: string): Promise<number> {
    const order = await this.#parts.store.order();
    const place = placeOf(after, order);
    return order.end - (fitsOrder(place, order) ? place.position : 0);
  }

  /** A file is ahead of the ledger while a commit ends. On a shared database each read asks for the head. */
  async #untilVisible(changes: readonly OrderedChange[]): Promise<void> {
    const { others, readableSizeOf, clock } = this.#parts;
    if (others !== undefined) return;
    const isHidden = ({ contextId, through }: OrderedChange): boolean =>
      (readableSizeOf(contextId) ?? through) < through;
    for (let waitedMs = 0; changes.some(isHidden); waitedMs += 1) {
      if (waitedMs === commitEndMsMax) throw refused("STORAGE_RESTARTING", "a commit has not ended");
      await (waitedMs === 0 ? clock.yield() : delay(clock, 1));
    }
  }
}

function placeOf(position: string, order: CommitOrder): OrderPlace {
  return position === "" ? { orderId: hex(order.id), position: 0 } : (JSON.parse(position) as OrderPlace);
}
