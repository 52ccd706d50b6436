/**
 * Turns a page of one node's order into the events of a follower.
 *
 * The follower's position passes an entry only when the follower has the committed entry of that sequence, through this order or
 * another. That is why no failure of a node leaves a gap.
 *
 * @module
 */

import { assert } from "../../core/assert.ts";
import { entryOf, isTombstone } from "../../core/erasure.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { getDefaults, type LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { FollowNews, FollowRequest, ReplayReason } from "../../record/ledger/order/follow-port.ts";
import { type OrderPage, timeOfStored } from "../../record/ledger/order/local-order.ts";
import { noHashPrefix } from "../../record/ledger/order/order-cursor.ts";
import type { OrderItem } from "../../record/ledger/order/order-pages.ts";
import { hashPrefixOf, notCommitted } from "../../record/ledger/order/store-walk.ts";
import type { GetResult } from "../../record/ledger/reader.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";
import type { Delivered, DeliveredEntries } from "./delivered-entries.ts";
import type { FollowedNode, Stall } from "./followed-node.ts";
import { searchedPositions } from "./passed-sizes.ts";

/** How long an item that cannot be passed is waited for, in milliseconds. */
const patience = {
  /** For its node to learn that entries are committed, before the leader is asked. */
  commitMs: 1000,
  /** For the orders of other nodes to bring what a removal takes away. */
  removalMs: 2000,
  /** Before the follower is told of a delay, or of damage that no replica has repaired. */
  tellMs: 10_000,
  /** For superseded entries to be appended again. */
  goneMs: 60_000,
};
/** An entry so far from the end of an order is not among those that are being committed. */
const newestPositions = 4096;
/** One replay event stands for all entries that come again for one cause within this time. */
const replayMs = 60_000;
/** Reads from leaders for one page. */
const fetchesMax = 32;

export interface PasserParts {
  readonly clock: Clock;
  /** Reads at the leader of a context. */
  readonly leaders: Pick<LedgerApi, "get">;
  readonly request: Pick<FollowRequest, "key" | "holder">;
  readonly delivered: DeliveredEntries;
  readonly nodes: () => readonly FollowedNode[];
  /** Adds an event with the cursor of this moment. */
  readonly emit: (news: FollowNews) => void;
}

type ItemOf<Kind extends OrderItem["kind"]> = Extract<OrderItem, { kind: Kind }>;
type Missing = ItemOf<"unseen" | "unreadable">;

/** `unfinished`: the next page continues at once. `waits`: for news of the node. `stalled`: for the next attempt. */
export type Passage = "passed" | "unfinished" | "waits" | "stalled";

export class PagePasser {
  readonly #parts: PasserParts;
  /** When each replay was told last, by its message. */
  readonly #replays = new Map<string, number>();
  /** By node, the position of the fork whose reset was sent, and the sequence up to which its context was sent again. */
  readonly #forks = new WeakMap<FollowedNode, { readonly position: number; resent: number }>();
  #fetches = 0;
  #fetchedBytes = 0;

  constructor(parts: PasserParts) {
    this.#parts = parts;
  }

  /** Moves the node's mark through a page, as far as it can. */
  async pass(node: FollowedNode, page: OrderPage): Promise<Passage> {
    this.#fetches = 0;
    this.#fetchedBytes = 0;
    const times = page.items.map((item) => (item.kind === "entry" ? timeOfStored(item.entry) : undefined));
    const oldestMs = new Map<string, number>();
    const removed = new Map<string, number>();
    for (const [index, item] of page.items.entries()) {
      const { contextId } = item;
      if (item.kind === "removal") removed.set(contextId, Math.max(item.after, removed.get(contextId) ?? 0));
      if (item.kind === "unseen" && this.#isBeingCommitted(node, item)) continue;
      oldestMs.set(contextId, Math.min(msOf(times[index]), oldestMs.get(contextId) ?? Infinity));
    }
    await this.#parts.delivered.learn(node, oldestMs);
    const keepers = await this.#parts.delivered.alsoPassed(node, removed);
    for (const [index, item] of page.items.entries()) {
      if (item.kind === "entry") {
        this.#passEntry(node, item, times[index]);
        continue;
      }
      const passage = await (item.kind === "removal"
        ? this.#passRemoval(node, item, keepers.get(item.contextId) ?? [])
        : this.#passMissing(node, item));
      if (passage !== "passed") return passage;
    }
    if (page.hashPrefix !== undefined && page.searched >= node.mark.position)
      node.moveTo(page.searched, page.hashPrefix);
    return "passed";
  }

  #passEntry(node: FollowedNode, item: ItemOf<"entry">, timeNs: bigint | undefined): void {
    const isNew = this.#admit(item.contextId, item.entry, timeNs, node.wasHandled(item.position, timeNs));
    node.moveTo(item.position, hashPrefixOf(item), msOf(timeNs));
    if (isNew) this.#parts.emit(item);
  }

  /** Tells if an entry is to be sent, and sends what must come before it. */
  #admit(
    contextId: string,
    { sequence }: StoredEntry,
    timeNs: bigint | undefined,
    wasHandled: boolean,
  ): boolean {
    const delivered = this.#delivered(contextId);
    if (wasHandled) {
      raise(delivered, sequence);
      return false;
    }
    if (sequence <= delivered.through) {
      // Times never fall within one history, so this entry is of the other side of a fork.
      const isRival = timeNs !== undefined && timeNs > (delivered.throughNs ?? timeNs);
      if (!isRival) return false;
      delivered.beforeResets = Math.max(delivered.beforeResets, delivered.through);
      this.#parts.emit({ kind: "reset", contextId, sequence: sequence - 1 });
    }
    const doubted = delivered.doubts.find(({ newestMs }) => msOf(timeNs) <= newestMs)?.node;
    if (doubted?.isStarted === true)
      this.#replay("context-moved", `node ${doubted.name} cannot say which entries it has sent`);
    else if (doubted !== undefined) this.#replay("failover", `node ${doubted.name} does not answer`);
    delivered.through = sequence;
    delivered.throughNs = timeNs;
    return true;
  }

  /** Takes entries that the node cannot give from the leader of their context. */
  async #passMissing(node: FollowedNode, item: Missing): Promise<Passage> {
    const { contextId, through } = item;
    const delivered = this.#parts.delivered.reached(contextId);
    const after = Math.max(item.after, delivered?.through ?? 0);
    if (delivered !== undefined) raise(delivered, after);
    const moveTo = (sequence: number, timeMs?: number): void =>
      node.moveTo(item.position - (through - sequence), noHashPrefix, timeMs);
    if (after >= through) {
      moveTo(through);
      return "passed";
    }
    const stall = this.#stallAt(node, item);
    if (delivered === undefined || this.#isBeingCommitted(node, item)) return "waits";
    if (this.#isSpent) return "unfinished";
    const fetched = await this.#fetch(contextId, after, through);
    if (fetched instanceof LedgerError) return this.#delay(node, item, { stall, after, error: fetched });
    for (const entry of fetched.entries) {
      const timeNs = timeOfStored(entry);
      const wasHandled = node.wasHandled(item.position - (through - entry.sequence), timeNs);
      const isNew = this.#admit(contextId, entry, timeNs, wasHandled);
      moveTo(entry.sequence, msOf(timeNs));
      if (isNew) this.#emitFetched(contextId, entry);
    }
    if (fetched.more) return "unfinished";
    if (fetched.latestSequence < through) {
      const committed = Math.max(after, fetched.latestSequence);
      const error = notCommitted({ contextId, after: committed, through });
      return this.#delay(node, item, { stall, after: committed, error, isAbsent: true });
    }
    node.hasStaleCommits ||= item.kind === "unseen" && item.state !== "gone";
    moveTo(through);
    return "passed";
  }

  /** Waits for entries that no node gives now. Only those that will never be read are left out, and the follower is told of them. */
  #delay(
    node: FollowedNode,
    item: Missing,
    cause: { stall: Stall; after: number; error: LedgerError; isAbsent?: boolean },
  ): Passage {
    const { stall, after, error, isAbsent = false } = cause;
    const { contextId } = item;
    const waitedMs = this.#parts.clock.monotonicMs() - stall.sinceMs;
    const isDamaged = !isAbsent && error.code === "DATA_LOSS" && waitedMs >= patience.tellMs;
    const isLost = isAbsent && item.kind === "unseen" && item.state === "gone" && waitedMs >= patience.goneMs;
    if (isDamaged || isLost) {
      const through = isLost ? item.through : after + 1;
      node.moveTo(item.position - (item.through - through), noHashPrefix);
      if (isDamaged) raise(this.#delivered(contextId), through);
      this.#parts.emit({ kind: "failure", contextId, after, through, error });
      return "unfinished";
    }
    if (waitedMs >= patience.tellMs && !stall.isTold) {
      stall.isTold = true;
      this.#parts.emit({ kind: "failure", contextId, after, through: after, error });
    }
    return "stalled";
  }

  /**
   * After a removal the node cannot say any more that the follower has those entries. `keepers` are the nodes that can; the follower
   * waits a moment for one.
   */
  async #passRemoval(
    node: FollowedNode,
    item: ItemOf<"removal">,
    keepers: readonly FollowedNode[],
  ): Promise<Passage> {
    if (this.#forks.get(node)?.position !== item.position) raise(this.#delivered(item.contextId), item.after);
    if (item.isFork) return await this.#passFork(node, item);
    for (const keeper of keepers)
      keeper.moveTo(keeper.mark.position, keeper.mark.hashPrefix, node.mark.newestMs);
    if (keepers.length === 0) {
      const cause = `node ${node.name} has given up entries`;
      const waitedMs = this.#parts.clock.monotonicMs() - this.#stallAt(node, item).sinceMs;
      const mayCome = waitedMs < patience.removalMs || this.#parts.nodes().some(({ isBehind }) => isBehind);
      // Far from its end the node could not answer for the entries that other orders bring meanwhile.
      const mayWait = node.end - item.position < searchedPositions / 2 && !this.#isReplayTold(cause);
      if (mayCome && mayWait) return "stalled";
      this.#replay("context-moved", cause);
    }
    node.moveTo(item.position, noHashPrefix);
    return "passed";
  }

  /** Sends a reset, and the history that stands from there on: other orders may have passed its entries as repeats. */
  async #passFork(node: FollowedNode, item: ItemOf<"removal">): Promise<Passage> {
    const { contextId, position, through } = item;
    const begun = this.#forks.get(node);
    const fork = begun?.position === position ? begun : { position, resent: through };
    if (this.#isSpent) return "unfinished";
    const fetched = await this.#fetch(contextId, fork.resent, undefined);
    const waitedMs = this.#parts.clock.monotonicMs() - this.#stallAt(node, item).sinceMs;
    if (fetched instanceof LedgerError) return "stalled";
    const delivered = this.#delivered(contextId);
    delivered.beforeResets = Math.max(delivered.beforeResets, delivered.through);
    // Where the leader is not reached, a copy answers that may lack entries which other orders have passed.
    if (fetched.latestSequence < delivered.beforeResets && waitedMs < patience.goneMs) return "stalled";
    if (fork !== begun) this.#replay("failover", `node ${node.name} has lost a fork`);
    if (fork !== begun || delivered.through > fork.resent)
      this.#parts.emit({ kind: "reset", contextId, sequence: fork.resent });
    for (const entry of fetched.entries) this.#emitFetched(contextId, entry);
    const last = fetched.entries.at(-1);
    fork.resent = last?.sequence ?? fork.resent;
    delivered.through = fork.resent;
    delivered.throughNs = last && timeOfStored(last);
    this.#forks.set(node, fork);
    if (fetched.more) return "unfinished";
    node.moveTo(position, noHashPrefix);
    return "passed";
  }

  /** Leaders are asked for all keys, because a read by key leaves out tombstones. */
  #emitFetched(contextId: string, entry: StoredEntry): void {
    const { key } = this.#parts.request;
    if (key === "" || isTombstone(entry) || (entryOf(entry)?.key ?? key) === key)
      this.#parts.emit({ kind: "entry", contextId, entry });
  }

  get #isSpent(): boolean {
    return this.#fetches >= fetchesMax || this.#fetchedBytes >= limits.watcherBufferBytes;
  }

  async #fetch(
    contextId: string,
    after: number,
    through: number | undefined,
  ): Promise<GetResult | LedgerError> {
    const { leaders, request } = this.#parts;
    this.#fetches += 1;
    try {
      const fetched = await leaders.get({
        ...getDefaults,
        contextId,
        afterSequence: BigInt(after),
        beforeSequence: through === undefined ? 0n : BigInt(through + 1),
        maxBytes: limits.watcherBufferBytes,
        holder: request.holder,
      });
      for (const { wire } of fetched.entries) this.#fetchedBytes += wire.length;
      return fetched;
    } catch (error) {
      if (error instanceof LedgerError) return error;
      throw error;
    }
  }

  /** Tells if the node itself is likely to show these entries in a moment. */
  #isBeingCommitted(node: FollowedNode, item: Missing): boolean {
    if (item.kind !== "unseen" || item.state === "gone") return false;
    if (node.hasStaleCommits || node.end - item.position > newestPositions) return false;
    const { stall } = node;
    return (
      stall?.position !== item.position || this.#parts.clock.monotonicMs() - stall.sinceMs < patience.commitMs
    );
  }

  #stallAt(node: FollowedNode, { position }: OrderItem): Stall {
    if (node.stall?.position !== position)
      node.stall = { position, sinceMs: this.#parts.clock.monotonicMs(), isTold: false };
    return node.stall;
  }

  #delivered(contextId: string): Delivered {
    const delivered = this.#parts.delivered.reached(contextId);
    assert(delivered !== undefined, "the contexts of a page are learned before it is passed");
    return delivered;
  }

  #isReplayTold(cause: string): boolean {
    return this.#parts.clock.monotonicMs() - (this.#replays.get(cause) ?? -Infinity) < replayMs;
  }

  #replay(reason: ReplayReason, cause: string): void {
    if (this.#isReplayTold(cause)) return;
    this.#replays.set(cause, this.#parts.clock.monotonicMs());
    this.#parts.emit({ kind: "replay", reason, message: `${cause}: some entries may come again` });
  }
}

/** Notes that the follower has the entries up to a sequence, without having met the last one. */
function raise(delivered: Delivered, through: number): void {
  if (through <= delivered.through) return;
  delivered.through = through;
  delivered.throughNs = undefined;
}

/** Rounds up; an unknown time is older than any. */
function msOf(timeNs: bigint | undefined): number {
  return timeNs === undefined ? 0 : Number((timeNs + 999_999n) / 1_000_000n);
}
