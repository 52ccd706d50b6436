/**
 * The calls with which a node reads the commit order of another.
 *
 * @module
 */

import type { MessageInitShape } from "@bufbuild/protobuf";
import {
  type OrderItem as ItemMessage,
  OrderItem_Kind as Kind,
  type OrderItemSchema,
  OrderLagSchema,
  OrderNewsSchema,
  OrderPageSchema,
  type OrderQuestion,
  OrderQuestionSchema,
  OrderSizesSchema,
  OrderStartSchema,
} from "../../gen/converge/peer/v1/forward_pb.ts";
import { entryDamaged } from "../../ledger/data-loss.ts";
import type { Lag } from "../../ledger/order/follow-port.ts";
import type { OrderPage, OrderStart } from "../../ledger/order/local-order.ts";
import type { OrderItem } from "../../ledger/order/order-pages.ts";
import { type ForwardedCall, messageCall } from "../forwarding/calls.ts";
import type { OrderPlace, StartPoint } from "./node-order.ts";
import type { PassedSize } from "./passed-sizes.ts";

export const forwardedOrderStart: ForwardedCall<StartPoint, OrderStart> = messageCall(
  "orderStart",
  { question: OrderQuestionSchema, answer: OrderStartSchema },
  {
    toQuestion: (from: StartPoint) =>
      typeof from === "string"
        ? { onlyNew: from === "now" }
        : { orderId: from.orderId, position: BigInt(from.position), hashPrefix: from.hashPrefix },
    toInput({ onlyNew, orderId, position, hashPrefix }): StartPoint {
      if (orderId === "") return onlyNew ? "now" : "beginning";
      return { orderId, position: Number(position), hashPrefix };
    },
    toAnswer: ({ mark, end, isReplaced }: OrderStart) => ({
      orderId: mark.orderId,
      position: BigInt(mark.position),
      hashPrefix: mark.hashPrefix,
      end: BigInt(end),
      replaced: isReplaced,
    }),
    toOutput: ({ orderId, position, hashPrefix, end, replaced }): OrderStart => ({
      mark: { orderId, position: Number(position), hashPrefix },
      end: Number(end),
      isReplaced: replaced,
    }),
  },
);

/** Nodes of version 0.3.0 do not ask for tombstones, and would pass them on as entries with the key. */
export type PageQuestion = OrderPlace & { readonly key: string; readonly withErased: boolean };

export const forwardedOrderPage: ForwardedCall<PageQuestion, OrderPage> = messageCall(
  "orderPage",
  { question: OrderQuestionSchema, answer: OrderPageSchema },
  {
    toQuestion: (question: PageQuestion) => ({ ...question, position: BigInt(question.position) }),
    toInput: (question): PageQuestion => ({
      ...placeOf(question),
      key: question.key,
      withErased: question.withErased,
    }),
    toAnswer: ({ items, searched, end, hashPrefix }: OrderPage) => ({
      items: items.map(itemMessage),
      searched: BigInt(searched),
      end: BigInt(end),
      hashPrefix: hashPrefix ?? new Uint8Array(0),
    }),
    toOutput: ({ items, searched, end, hashPrefix }): OrderPage => ({
      items: items.map(itemOf),
      searched: Number(searched),
      end: Number(end),
      hashPrefix: hashPrefix.length === 0 ? undefined : hashPrefix.slice(),
    }),
  },
);

type SizesQuestion = OrderPlace & { readonly contextIds: readonly string[] };

export const forwardedOrderSizes: ForwardedCall<SizesQuestion, readonly PassedSize[]> = messageCall(
  "orderSizes",
  { question: OrderQuestionSchema, answer: OrderSizesSchema },
  {
    toQuestion: (question: SizesQuestion) => ({
      ...question,
      position: BigInt(question.position),
      contextIds: [...question.contextIds],
    }),
    toInput: (question): SizesQuestion => ({ ...placeOf(question), contextIds: question.contextIds }),
    toAnswer: (sizes: readonly PassedSize[]) => ({
      sizes: sizes.map(({ least, most }) => ({ least, most })),
    }),
    toOutput: ({ sizes }): readonly PassedSize[] => sizes,
  },
);

export const forwardedOrderLag: ForwardedCall<OrderPlace, Lag> = messageCall(
  "orderLag",
  { question: OrderQuestionSchema, answer: OrderLagSchema },
  {
    toQuestion: (place: OrderPlace) => ({ ...place, position: BigInt(place.position) }),
    toInput: placeOf,
    toAnswer: ({ entries, isLowerBound, oldestAtNs }: Lag) => ({
      entries: BigInt(entries),
      lowerBound: isLowerBound,
      oldestAtNs: oldestAtNs ?? 0n,
    }),
    toOutput: ({ entries, lowerBound, oldestAtNs }): Lag => ({
      entries: Number(entries),
      isLowerBound: lowerBound,
      oldestAtNs: oldestAtNs === 0n ? undefined : oldestAtNs,
    }),
  },
);

/** Waits until a node's count of changes differs from the one given, for a few seconds at most, and returns it. */
export const forwardedOrderNews: ForwardedCall<number, number> = messageCall(
  "orderNews",
  { question: OrderNewsSchema, answer: OrderNewsSchema },
  {
    toQuestion: (changes: number) => ({ changes: BigInt(changes) }),
    toInput: ({ changes }) => Number(changes),
    toAnswer: (changes: number) => ({ changes: BigInt(changes) }),
    toOutput: ({ changes }) => Number(changes),
  },
);

function placeOf({ orderId, position, prefix }: OrderQuestion): OrderPlace {
  return { orderId, position: Number(position), prefix };
}

function itemMessage(item: OrderItem): MessageInitShape<typeof OrderItemSchema> {
  const { contextId } = item;
  const position = BigInt(item.position);
  if (item.kind !== "entry") {
    const kind = kindOf(item);
    return { kind, position, contextId, after: BigInt(item.after), through: BigInt(item.through) };
  }
  const { sequence, contentHash, wire } = item.entry;
  return { kind: Kind.ENTRY, position, contextId, through: BigInt(sequence), contentHash, wire };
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

function itemOf(message: ItemMessage): OrderItem {
  const { kind, contextId, contentHash, wire } = message;
  const position = Number(message.position);
  const through = Number(message.through);
  if (kind === Kind.ENTRY)
    return { kind: "entry", position, contextId, entry: { sequence: through, contentHash, wire } };
  const range = { position, contextId, after: Number(message.after), through };
  if (kind === Kind.REMOVAL || kind === Kind.FORK)
    return { ...range, kind: "removal", isFork: kind === Kind.FORK };
  if (kind === Kind.UNREADABLE) return { ...range, kind: "unreadable", error: entryDamaged(through) };
  return { ...range, kind: "unseen", state: kind === Kind.GONE ? "gone" : "uncommitted" };
}
