/**
 * Follows the one commit order of a file or a PostgreSQL database.
 *
 * @module
 */

import type { LedgerError } from "../../../core/errors.ts";
import { refused } from "../../../core/reasons.ts";
import { historyInDoubt } from "../other-writers.ts";
import { fromStoreError } from "../store-failure.ts";
import { isBadPage } from "../store-port.ts";
import type {
  EntryRange,
  FollowEvent,
  FollowNews,
  FollowRequest,
  Lag,
  LagRequest,
  OrderWalk,
  WalkStep,
} from "./follow-port.ts";
import { isFollowed } from "./followed-contexts.ts";
import type { LocalOrder, OrderStart } from "./local-order.ts";
import { hashPrefixBytes, type NodeMark, noHashPrefix, OrderCursors } from "./order-cursor.ts";
import type { OrderItem } from "./order-pages.ts";
import { walkLag, walkRequest } from "./walk-lag.ts";

/** The order is read again after so long without news: hints of other writers may be lost. */
const pollMs = 1000;
/** Likewise where every commit is announced: this only moves the cursor past other prefixes. */
const idleMs = 15_000;

/** No entry has it, so a saved cursor of the beginning whose position is damaged leads to a replay, as any other does. */
const beginningHashPrefix = new Uint8Array(hashPrefixBytes).fill(0xff);

export const orderReplaced: FollowNews = {
  kind: "replay",
  reason: "order-replaced",
  message:
    "the cursor is of another ledger, or this ledger was restored or has lost commits: its entries come again from the beginning",
};

export class StoreWalk implements OrderWalk {
  readonly #order: LocalOrder;
  readonly #request: FollowRequest;
  readonly #cursors: OrderCursors;
  readonly #prefix: string;
  readonly #firstEnd: number;
  #mark: NodeMark;
  /** The cursor that was given, until the follower was told that it is of another order. */
  #replacedCursor: string | undefined;

  private constructor(order: LocalOrder, request: FollowRequest, nodeId: string, start: OrderStart) {
    this.#order = order;
    this.#request = request;
    this.#cursors = new OrderCursors(request.prefix);
    this.#prefix = request.readable?.prefix ?? request.prefix;
    this.#firstEnd = start.end;
    this.#mark = { ...start.mark, nodeId, newestMs: 0 };
    this.#replacedCursor = start.isReplaced ? request.after : undefined;
  }

  /** Rejects with INVALID_ARGUMENT for a text that is no cursor, and with StoreError. */
  static async begin(order: LocalOrder, request: FollowRequest): Promise<StoreWalk> {
    const { prefix, after, afterField } = request;
    const starting = after === "now" ? order.start("now") : startAt(order, prefix, after, afterField);
    const start = await starting.catch(failAtDamage);
    return new StoreWalk(order, request, await order.nodeId(), start);
  }

  get cursor(): string {
    const mark = this.#mark.position === 0 ? { ...this.#mark, hashPrefix: beginningHashPrefix } : this.#mark;
    return this.#replacedCursor ?? this.#cursors.format([mark]);
  }

  get hasCaughtUp(): boolean {
    return this.#mark.position >= this.#firstEnd;
  }

  onNews(listener: () => void): () => void {
    return this.#order.onNews(listener, this.#prefix);
  }

  async step(): Promise<WalkStep> {
    if (this.#replacedCursor !== undefined) {
      this.#replacedCursor = undefined;
      return { events: [{ news: orderReplaced, cursor: this.cursor }], restMs: 0 };
    }
    const { key, share, wantedFrom, holder } = this.#request;
    const request = { after: this.#mark.position, prefix: this.#prefix, key, share, wantedFrom, holder };
    const page = await this.#order.page(request).catch(failAtDamage);
    if (page.end < this.#mark.position) throw historyInDoubt();
    const events: FollowEvent[] = [];
    for (const item of page.items) {
      if (item.kind === "unseen" && item.state === "coming") break;
      this.#moveTo(item.position, hashPrefixOf(item));
      events.push({ news: newsOf(item), cursor: this.cursor });
    }
    if (page.hashPrefix !== undefined && page.searched >= this.#mark.position)
      this.#moveTo(page.searched, page.hashPrefix);
    if (events.length < page.items.length) return { events, restMs: pollMs };
    if (this.#mark.position < page.end) return { events, restMs: 0 };
    return { events, restMs: this.#order.parts.contexts.hasOtherWriters ? pollMs : idleMs };
  }

  #moveTo(position: number, hashPrefix: Uint8Array): void {
    const { nodeId, orderId } = this.#mark;
    this.#mark = { nodeId, orderId, position, hashPrefix, newestMs: 0 };
  }
}

/** Clients try other failures of the store again and again, and would never tell anybody of this one. */
function failAtDamage(cause: unknown): never {
  if (!isBadPage(cause)) throw cause;
  throw refused(
    "ORDER_DAMAGED",
    "the order of entries is damaged in the server's storage, so an entry could be skipped",
    {},
    { cause },
  );
}

/** Returns the lag of a cursor in the order of one store. Rejects with LedgerError. */
export async function storeLag(order: LocalOrder, asked: LagRequest): Promise<Lag> {
  const request = walkRequest(asked);
  const { prefix, key, after, readable } = request;
  const walk = async (enough?: number): Promise<Lag> =>
    await walkLag(await StoreWalk.begin(order, request), request, order.parts.clock, enough);
  try {
    if (key !== "") return await walk();
    // Without a key, entries are counted without being read.
    const { mark, isReplaced } = await startAt(order, prefix, after, "cursor");
    const count = await order.lag(mark.position, readable?.prefix ?? prefix, (id) => isFollowed(request, id));
    return { ...count, isReplaced, first: count.entries === 0 ? undefined : (await walk(1)).first };
  } catch (error) {
    throw fromStoreError(error);
  }
}

async function startAt(
  order: LocalOrder,
  prefix: string,
  cursor: string,
  field: string,
): Promise<OrderStart> {
  if (cursor === "") return await order.start("beginning");
  const marks = new OrderCursors(prefix).parse(cursor, field);
  const nodeId = await order.nodeId();
  const start = await order.start(marks.find((mark) => mark.nodeId === nodeId) ?? "beginning");
  // Entries that came through the orders of other nodes may be in this one too.
  const hasOthers = marks.some((mark) => mark.nodeId !== nodeId && mark.position > 0);
  return hasOthers ? { ...(await order.start("beginning")), isReplaced: true } : start;
}

/** Returns {@link NodeMark.hashPrefix} at the position of an item. */
export function hashPrefixOf(item: OrderItem): Uint8Array {
  return item.kind === "entry" ? item.entry.contentHash.subarray(0, hashPrefixBytes) : noHashPrefix;
}

/** Only the directory of a former node of a cluster has removals, and unseen entries that are not coming. */
function newsOf(item: OrderItem): FollowNews {
  switch (item.kind) {
    case "entry":
      return item;
    case "removal":
      return { kind: "reset", contextId: item.contextId, sequence: item.through };
    case "unreadable":
      return { ...item, kind: "failure" };
    case "unseen":
      return { ...item, kind: "failure", error: notCommitted(item) };
  }
}

/** Returns the failure of entries that were stored, and that the history of their context does not have. */
export function notCommitted({ after, through }: EntryRange): LedgerError {
  const text = `entries ${after + 1} to ${through} were stored, and are not known to be committed`;
  return refused("ENTRY_MISSING", text, {
    value: after + 1,
    sequence: after + 1,
    remedy: `read the context with after_sequence ${after}`,
  });
}
