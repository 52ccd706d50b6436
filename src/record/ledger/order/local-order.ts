import { entryOf } from "../../../core/erasure.ts";
import type { Clock } from "../../../core/ports.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { Turns } from "../../../system/tasks/turns.ts";
import type { ContextTable } from "../context-state.ts";
import { isBadPage, nodeLogId, oneEntry, type Store, type StoredEntry } from "../store-port.ts";
import type { WatchRegistry } from "../watch-registry.ts";
import type { EntryCount } from "./follow-port.ts";
import { hashPrefixBytes, noHashPrefix, type OrderMark, shortId } from "./order-cursor.ts";
import { type ItemPage, type PageParts, type PageRequest, readItemPage } from "./order-pages.ts";
import { UntakenPages } from "./untaken-pages.ts";

export interface OrderPage extends ItemPage {
  /** {@link OrderMark.hashPrefix} at `searched`; undefined if that is where the page began. */
  readonly hashPrefix: Uint8Array | undefined;
}

/** Where a follower begins in an order. */
export interface OrderStart {
  readonly mark: OrderMark;
  /** The newest position. */
  readonly end: number;
  /** True if the follower's mark is not of this order, so that it begins at position 0. */
  readonly isReplaced: boolean;
}

export interface LocalOrderParts extends PageParts {
  readonly store: Store;
  readonly clock: Clock;
  readonly contexts: ContextTable;
  readonly watches: Pick<WatchRegistry, "onChange" | "admit">;
}

/** A lag is counted in so many pages of so many changes, at most. */
export const lagPagesMax = 16;
export const lagPageChanges = 4096;

/** The commit order of this node's store, as followers read it. Methods reject with StoreError. */
export class LocalOrder {
  readonly parts: LocalOrderParts;
  /** A follower takes one for each page, so one that is slow or waits for another node delays nobody. */
  readonly turns: Turns;
  readonly untaken: UntakenPages = new UntakenPages();
  /** Pages that followers wait for and whose reads have not begun, by their requests. */
  readonly #wanted = new Map<string, { page?: Promise<OrderPage> }>();

  constructor(parts: LocalOrderParts) {
    this.parts = parts;
    this.turns = new Turns(parts.clock);
  }

  async nodeId(): Promise<string> {
    return shortId(await this.parts.store.nodeId());
  }

  /** Calls `listener` when a context below `prefix` has changed, until the returned function is called. */
  onNews(listener: () => void, prefix: string): () => void {
    return this.parts.watches.onChange((contextId) => {
      if (contextId !== nodeLogId && contextId.startsWith(prefix)) listener();
    });
  }

  async start(from: OrderMark | "beginning" | "now"): Promise<OrderStart> {
    const { id, end } = await this.parts.store.order();
    const orderId = shortId(id);
    const beginning = { orderId, position: 0, hashPrefix: noHashPrefix };
    if (from === "beginning") return { mark: beginning, end, isReplaced: false };
    if (from === "now") {
      const mark = { orderId, position: end, hashPrefix: await this.#hashPrefixAt(end) };
      return { mark, end, isReplaced: false };
    }
    const isOurs = from.orderId === orderId && from.position <= end && (await this.#hasEntryOf(from));
    return { mark: isOurs ? from : beginning, end, isReplaced: !isOurs && from.position > 0 };
  }

  /** Returns a page in a turn of the follower. Those that wait for the same page share one read. */
  page(request: PageRequest): Promise<OrderPage> {
    const { after, prefix, key, share, wantedFrom, holder } = request;
    if ((wantedFrom?.size ?? 0) > 0) return this.turns.run(holder, () => this.#read(request));
    const name = JSON.stringify([after, prefix, key, share?.index, share?.count]);
    const shared = this.#wanted.getOrInsert(name, {});
    return this.turns.run(holder, async () => {
      // A later follower may have heard of a commit that this read does not see.
      if (shared.page === undefined) this.#wanted.delete(name);
      return this.fitted(await (shared.page ??= this.#read(request)));
    });
  }

  /** Returns the beginning of a page that was read when pages could be longer, or by another node. */
  fitted(page: OrderPage): OrderPage {
    const size = this.untaken.pageSize;
    let bytes = 0;
    for (const [index, item] of page.items.slice(0, -1).entries()) {
      if (item.kind !== "entry") continue;
      bytes += item.entry.wire.length;
      if (index + 1 < size.items && bytes < size.bytes) continue;
      const hashPrefix = item.entry.contentHash.slice(0, hashPrefixBytes);
      return { items: page.items.slice(0, index + 1), searched: item.position, end: page.end, hashPrefix };
    }
    return page;
  }

  /** Counts the entries after a position in the contexts that `includes` accepts. */
  async lag(after: number, prefix: string, includes: (contextId: string) => boolean): Promise<EntryCount> {
    let entries = 0;
    let oldestAtNs: bigint | undefined;
    for (let position = after, pages = 1; ; pages += 1) {
      const page = await this.parts.store.changes({
        after: position,
        prefix,
        limit: lagPageChanges,
        isEstimate: true,
      });
      for (const change of page.changes) {
        const count = Math.min(change.through - change.after, change.position - position);
        if (count <= 0 || !includes(change.contextId)) continue;
        if (entries === 0) oldestAtNs = await this.#timeOf(change.contextId, change.through - count + 1);
        entries += count;
      }
      position = page.searched;
      const isLowerBound = position < page.end;
      if (!isLowerBound || pages === lagPagesMax) return { entries, isLowerBound, oldestAtNs };
      await this.parts.clock.yield();
    }
  }

  async #read(request: PageRequest): Promise<OrderPage> {
    const { items, searched, end } = await readItemPage(this.parts, request, this.untaken.pageSize);
    const last = items.at(-1);
    if (searched <= request.after) return { items, searched: request.after, end, hashPrefix: undefined };
    const hashPrefix =
      last?.kind === "entry" && last.position === searched
        ? last.entry.contentHash.slice(0, hashPrefixBytes)
        : await this.#hashPrefixAt(searched);
    return { items, searched, end, hashPrefix };
  }

  /** Tells if the entry at a mark's position is the one that the mark was made for, as far as hashes are known. */
  async #hasEntryOf({ position, hashPrefix }: OrderMark): Promise<boolean> {
    if (sameBytes(hashPrefix, noHashPrefix)) return true;
    const stored = await this.#hashPrefixAt(position);
    if (sameBytes(stored, hashPrefix) || sameBytes(stored, noHashPrefix)) return true;
    const { contexts } = this.parts;
    const entry = await this.#entryAt(position);
    if (entry === undefined || contexts.sharing === undefined) return false;
    // A fork has put another entry there, and the order tells of that later.
    const state = await contexts.cached(entry.contextId);
    return (await contexts.sharing.commonWith(state, entry.sequence, hashPrefix)) !== undefined;
  }

  async #hashPrefixAt(position: number): Promise<Uint8Array> {
    const { store, contexts } = this.parts;
    const entry = await this.#entryAt(position);
    if (entry === undefined) return noHashPrefix;
    try {
      const head = await store.head(entry.contextId);
      const stored = head === undefined ? [] : [{ contextId: entry.contextId, head }];
      // An entry that is not committed may be replaced without a record.
      const [context] = (await contexts.sharing?.visible(stored)) ?? stored;
      if (context === undefined || context.head.latest < entry.sequence) return noHashPrefix;
      const hash = await store.contentHashes(context.head.log, entry.sequence, 1);
      return hash.length < hashPrefixBytes ? noHashPrefix : hash.slice(0, hashPrefixBytes);
    } catch (error) {
      if (isBadPage(error)) return noHashPrefix;
      throw error;
    }
  }

  async #entryAt(position: number): Promise<{ contextId: string; sequence: number } | undefined> {
    if (position === 0) return undefined;
    const { changes } = await this.parts.store.changes({ after: position - 1, prefix: "", limit: 1 });
    const [change] = changes;
    if (change === undefined || change.through < change.after) return undefined;
    return { contextId: change.contextId, sequence: change.through - (change.position - position) };
  }

  async #timeOf(contextId: string, sequence: number): Promise<bigint | undefined> {
    const { store } = this.parts;
    const head = await store.head(contextId);
    if (head === undefined) return undefined;
    const [entry] = await store.read(oneEntry(head.log, sequence)).catch((error: unknown) => {
      if (isBadPage(error)) return [];
      throw error;
    });
    return (entry && timeOfStored(entry)) ?? head.appendedAtNs;
  }
}

/** Returns `appended_at_ns` of an entry; undefined if its bytes are damaged. */
export function timeOfStored(entry: StoredEntry): bigint | undefined {
  return entryOf(entry)?.appendedAtNs;
}
