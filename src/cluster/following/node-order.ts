/**
 * The commit order of one node, as followers on any node read it.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { Lag } from "../../ledger/order/follow-port.ts";
import type { LocalOrder, OrderPage, OrderStart } from "../../ledger/order/local-order.ts";
import { type OrderMark, shortId } from "../../ledger/order/order-cursor.ts";
import { fromStoreError } from "../../ledger/store-failure.ts";
import { type PassedSize, passedSizes } from "./passed-sizes.ts";

/** A position that `start` has accepted, and the contexts that are followed. */
export interface OrderPlace {
  readonly orderId: string;
  readonly position: number;
  readonly prefix: string;
}

export type StartPoint = OrderMark | "beginning" | "now";

/** Methods reject with LedgerError: UNAVAILABLE if the node is not reached, or has another order than the place says. */
export interface NodeOrder {
  start(from: StartPoint): Promise<OrderStart>;
  page(place: OrderPlace, key: string): Promise<OrderPage>;
  /** Returns for each context how many entries it had on the node at the place. */
  sizes(place: OrderPlace, contextIds: readonly string[]): Promise<readonly PassedSize[]>;
  lag(place: OrderPlace, includes?: (contextId: string) => boolean): Promise<Lag>;
}

/** The order of this node. */
export class OwnOrder implements NodeOrder {
  readonly #order: LocalOrder;
  readonly #holder: Holder | undefined;

  /** Reads take the turns of `holder`. */
  constructor(order: LocalOrder, holder?: Holder) {
    this.#order = order;
    this.#holder = holder;
  }

  start(from: StartPoint): Promise<OrderStart> {
    return this.#order.start(from).catch((error: unknown) => Promise.reject(fromStoreError(error)));
  }

  page(place: OrderPlace, key: string): Promise<OrderPage> {
    const request = { after: place.position, prefix: place.prefix, key, holder: this.#holder };
    return this.#at(place, () => this.#order.page(request));
  }

  sizes(place: OrderPlace, contextIds: readonly string[]): Promise<readonly PassedSize[]> {
    const { parts, turns } = this.#order;
    return this.#at(place, () => turns.run(this.#holder, () => passedSizes(parts, place, contextIds)));
  }

  lag(place: OrderPlace, includes: (contextId: string) => boolean = () => true): Promise<Lag> {
    return this.#at(place, () => this.#order.lag(place.position, place.prefix, includes));
  }

  async #at<Result>({ orderId, position }: OrderPlace, read: () => Promise<Result>): Promise<Result> {
    try {
      const { id, end } = await this.#order.parts.store.order();
      if (shortId(id) !== orderId || position > end)
        throw refused("WATCH_RESTARTED", "the node's data was replaced");
      return await read();
    } catch (error) {
      throw fromStoreError(error);
    }
  }
}
