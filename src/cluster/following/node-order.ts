/**
 * The commit order of one node, as followers on any node read it.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { LocalOrder, OrderPage, OrderStart } from "../../record/ledger/order/local-order.ts";
import { type OrderMark, shortId } from "../../record/ledger/order/order-cursor.ts";
import { fromStoreError, rethrowForClient } from "../../record/ledger/store-failure.ts";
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
}

/** Returns the order of this node. Reads take the turns of `holder`. */
export function ownOrder(order: LocalOrder, holder?: Holder): NodeOrder {
  const at = async <Result>(
    { orderId, position }: OrderPlace,
    read: () => Promise<Result>,
  ): Promise<Result> => {
    try {
      const { id, end } = await order.parts.store.order();
      if (shortId(id) !== orderId || position > end)
        throw refused("WATCH_RESTARTED", "the node's data was replaced");
      return await read();
    } catch (error) {
      throw fromStoreError(error);
    }
  };
  return {
    start: (from) => order.start(from).catch(rethrowForClient),
    page: (place, key) =>
      at(place, () => order.page({ after: place.position, prefix: place.prefix, key, holder })),
    sizes: (place, contextIds) =>
      at(place, () => order.turns.run(holder, () => passedSizes(order.parts, place, contextIds))),
  };
}
