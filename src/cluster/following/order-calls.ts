/**
 * The calls with which a node reads the commit order of another.
 *
 * @module
 */

import {
  type OrderItem as ItemMessage,
  OrderItem_Kind as Kind,
  OrderLagSchema,
  OrderNewsSchema,
  OrderPageSchema,
  OrderQuestionSchema,
  OrderSizesSchema,
  OrderStartSchema,
} from "../../gen/converge/peer/v1/forward_pb.ts";
import { entryDamaged } from "../../record/ledger/data-loss.ts";
import type { EntryCount } from "../../record/ledger/order/follow-port.ts";
import type { OrderPage, OrderStart } from "../../record/ledger/order/local-order.ts";
import type { OrderItem } from "../../record/ledger/order/order-pages.ts";
import {
  type Codec,
  type ForwardedCall,
  type Given,
  mapped,
  plain,
  type Plain,
} from "../forwarding/call-codecs.ts";
import type { OrderPlace, StartPoint } from "./node-order.ts";
import type { PassedSize } from "./passed-sizes.ts";

export const forwardedOrderStart: ForwardedCall<StartPoint, OrderStart> = {
  method: "orderStart",
  question: mapped(
    OrderQuestionSchema,
    (from) => (typeof from === "string" ? { onlyNew: from === "now" } : from),
    ({ onlyNew, orderId, position, hashPrefix }) => {
      if (orderId === "") return onlyNew ? "now" : "beginning";
      return { orderId, position, hashPrefix };
    },
  ),
  answer: mapped(
    OrderStartSchema,
    ({ mark, end, isReplaced }) => ({ ...mark, end, replaced: isReplaced }),
    ({ end, replaced, ...mark }) => ({ mark, end, isReplaced: replaced }),
  ),
};

/** A node of 0.7.0 leaves the tombstones out unless `withErased` is set. */
export type PageQuestion = OrderPlace & { readonly key: string; readonly withErased: boolean };

export const forwardedOrderPage: ForwardedCall<PageQuestion, OrderPage> = {
  method: "orderPage",
  question: plain(OrderQuestionSchema),
  answer: mapped(
    OrderPageSchema,
    (page) => ({ ...page, items: page.items.map(itemMessage) }),
    ({ items, hashPrefix, ...range }) => ({
      ...range,
      items: items.map(itemOf),
      hashPrefix: hashPrefix.length === 0 ? undefined : hashPrefix.slice(),
    }),
  ),
};

type SizesQuestion = OrderPlace & { readonly contextIds: readonly string[] };

export const forwardedOrderSizes: ForwardedCall<SizesQuestion, readonly PassedSize[]> = {
  method: "orderSizes",
  question: plain(OrderQuestionSchema),
  answer: mapped(
    OrderSizesSchema,
    (sizes) => ({ sizes }),
    ({ sizes }) => sizes,
  ),
};

/** Only nodes of 0.7.0 ask for it. */
export const forwardedOrderLag: ForwardedCall<OrderPlace, EntryCount> = {
  method: "orderLag",
  question: plain(OrderQuestionSchema),
  answer: mapped(
    OrderLagSchema,
    (lag) => ({ ...lag, lowerBound: lag.isLowerBound }),
    ({ entries, lowerBound, oldestAtNs }) => ({
      entries,
      isLowerBound: lowerBound,
      oldestAtNs: oldestAtNs === 0n ? undefined : oldestAtNs,
    }),
  ),
};

const changeCount: Codec<number> = mapped(
  OrderNewsSchema,
  (changes) => ({ changes }),
  ({ changes }) => changes,
);

/** Waits until a node's count of changes differs from the one given, for a few seconds at most, and returns it. */
export const forwardedOrderNews = { method: "orderNews", question: changeCount, answer: changeCount };

function itemMessage(item: OrderItem): Given<ItemMessage> {
  if (item.kind !== "entry") return { ...item, kind: kindOf(item) };
  const { sequence, contentHash, wire } = item.entry;
  return { ...item, kind: Kind.ENTRY, through: sequence, contentHash, wire };
}

function kindOf(item: Exclude<OrderItem, { kind: "entry" }>): Kind {
  switch (item.kind) {
    case "removal":
      return item.isFork ? Kind.FORK : Kind.REMOVAL;
    case "unreadable":
      return Kind.UNREADABLE;
    case "unseen":
      return item.state === "gone" ? Kind.GONE : Kind.UNCOMMITTED;
  }
}

function itemOf({
  kind,
  position,
  contextId,
  after,
  through,
  contentHash,
  wire,
}: Plain<ItemMessage>): OrderItem {
  if (kind === Kind.ENTRY)
    return { kind: "entry", position, contextId, entry: { sequence: through, contentHash, wire } };
  const range = { position, contextId, after, through };
  if (kind === Kind.REMOVAL || kind === Kind.FORK)
    return { ...range, kind: "removal", isFork: kind === Kind.FORK };
  if (kind === Kind.UNREADABLE) return { ...range, kind: "unreadable", error: entryDamaged(through) };
  return { ...range, kind: "unseen", state: kind === Kind.GONE ? "gone" : "uncommitted" };
}
