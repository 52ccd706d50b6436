import type { PeerRequest } from "../peers/messages.ts";
import { hasReason } from "../rules/failures.ts";
import type { ContextReplica } from "./context-replica.ts";
import type { ForkExchange } from "./fork-exchange.ts";
import { askHolding, logFailure, RetriedWork } from "./parts.ts";
import type { ReplicationInside } from "./replication-inside.ts";
import { replicationTiming, type RetryBounds } from "./timing.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import { notHome } from "./refusals.ts";
import type { Replicas } from "./replicas.ts";
import type { Replication } from "./replication.ts";
import { type Epoch, sameEpoch } from "../rules/epoch.ts";
import { type ClusterView, homeOf } from "../rules/view.ts";
import type { Archive } from "../store/tables.ts";
import { decodeEntry } from "../../core/entry-wire.ts";
import { entryOf } from "../../core/erasure.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { limits } from "../../core/limits.ts";
import type { StoredEntry } from "../../record/ledger/store-port.ts";

export interface ArchiveKeeperParts extends Omit<ReplicationInside, "locations" | "counts"> {
  readonly routing: Pick<Replication, "lead" | "holdersOf" | "relocate">;
  readonly forks: Pick<ForkExchange, "exchange">;
  /** Appends entries that were superseded, those that are there excepted. */
  readonly appendMoved: (contextId: string, lost: readonly StoredEntry[]) => Promise<void>;
}

/** A leaving node must have offered its archives before it can go, so it retries sooner. */
function retryBounds(view: ClusterView): RetryBounds {
  return {
    retryMsMin: replicationTiming.retryMsMin,
    get retryMsMax(): number {
      return view.isLeaving(view.selfId) ? 1000 : 30_000;
    },
  };
}

/**
 * Offers what was superseded here to the leader of its context, again and again, until all of it is in the committed history
 * there; and takes what others offer, where this node is the leader.
 */
export class ArchiveKeeper extends RetriedWork {
  readonly #parts: ArchiveKeeperParts;
  readonly #merging = new SerialQueue();
  #pending = 0;

  constructor(parts: ArchiveKeeperParts) {
    super(parts, retryBounds(parts.view), "superseded entries were not sent to the leader");
    this.#parts = parts;
  }

  /** Archives that were not settled when they were last offered. */
  get pending(): number {
    return this.#pending;
  }

  /**
   * Takes what another holder, or this one, has archived; returns if all of it is in the committed history. Rejects with
   * UNAVAILABLE if that one has the history of another epoch: it may be about to lose entries that have their place before these.
   */
  async offered({ contextId, forkedAfter, epoch, rows }: PeerRequest<"offer">): Promise<boolean> {
    await this.#parts.routing.lead(contextId);
    return await this.#merging.run(async () => {
      const { state, lead } = await this.#parts.contexts.open(contextId);
      if (lead === undefined || !sameEpoch(lead.epoch, epoch)) throw notHome(contextId);
      const damaged = new Set(this.#parts.replicas.damagedIn(contextId, rows));
      const entries = rows.map(entryOf);
      const isReadable = !entries.includes(undefined);
      // The rows that are not erased, by their ids.
      const ids = new Map<string, StoredEntry>();
      for (const [index, row] of rows.entries()) {
        const entry = entries[index];
        if (entry !== undefined && entry.erased === undefined) ids.set(entry.id, row);
      }
      let after = Math.min(forkedAfter, state.local?.latest ?? 0);
      const through = state.local?.latest ?? 0;
      // Entries behind the last offered one need not be committed: under constant appends the newest never are.
      let lastFound = 0;
      while (after < through && ids.size > 0) {
        const page = await this.#parts.replicas.rows(state, {
          after,
          through,
          bytesMax: limits.replicaPageBytes,
        });
        if (page.length === 0) return false;
        for (const { wire, sequence, contentHash } of page) {
          const { id, erased } = decodeEntry(wire);
          // An entry that has its place after all, and is erased there, is known by its hash alone.
          const same = erased && rows[sequence - (rows[0]?.sequence ?? 0)];
          const offeredId = same && sameBytes(same.contentHash, contentHash) ? (entryOf(same)?.id ?? id) : id;
          if (ids.delete(offeredId)) lastFound = sequence;
        }
        after += page.length;
        await this.#parts.clock.yield();
      }
      // What is not what was acknowledged must not be acknowledged again; it stays where it is.
      const lost = [...ids.values()].filter(({ sequence }) => !damaged.has(sequence));
      if (lost.length > 0) await this.#parts.appendMoved(contextId, lost);
      return isReadable && lost.length === ids.size && (state.head?.latest ?? 0) >= lastFound;
    });
  }

  /** Returns true if nothing is left to offer. */
  protected async work(): Promise<boolean> {
    const archives = await this.#parts.replicas.archives(undefined);
    this.#pending = archives.length;
    let isOver = archives.length < limits.archivesListedMax;
    for (const contextId of new Set(archives.map((archive) => archive.contextId)))
      if (!(await this.#offerOf(contextId))) isOver = false;
    return isOver;
  }

  /** Offers what a context lost, in the order of its places; returns true if nothing of it is left. */
  async #offerOf(contextId: string): Promise<boolean> {
    for (;;) {
      const archive = await this.#next(contextId);
      if (archive === undefined) return true;
      if (!(await this.#offer(archive))) return false;
      await this.#parts.replicas.settleArchives([archive]);
      this.#pending = Math.max(0, this.#pending - 1);
    }
  }

  /** What had its place before the rest: what was archived later, because an earlier part of the history was superseded too, came before. */
  async #next(contextId: string): Promise<Archive | undefined> {
    const archives = await this.#parts.replicas.archives(contextId);
    const [first] = archives.toSorted((a, b) => a.first - b.first || a.log - b.log);
    return first;
  }

  /**
   * The epoch whose history this node has. A former holder is told of none any more, and goes by the leader's: what it has not
   * found lost yet may come after what it offers.
   */
  async #epochOf({ contextId, terms }: ContextReplica, leader: string): Promise<Epoch | undefined> {
    if (terms?.leaving !== true) return terms?.accepted;
    return (await askHolding(this.#parts, leader, contextId))?.accepted;
  }

  async #offer(archive: Archive): Promise<boolean> {
    const { contextId, first, last } = archive;
    const { replicas, view, peers, routing, forks } = this.#parts;
    try {
      const replica = await this.#parts.contexts.open(contextId);
      const leader = replica.terms && homeOf(await routing.holdersOf(contextId), view);
      if (leader === undefined) throw notHome(contextId);
      if (leader === view.selfId) await routing.lead(contextId);
      else await forks.exchange(contextId, leader);
      const epoch = await this.#epochOf(replica, leader);
      // To come to that epoch this node may have lost something else, which goes first.
      const next = await this.#next(contextId);
      if (epoch === undefined) throw notHome(contextId);
      if (next?.log !== archive.log) return false;
      let isSettled = true;
      for (let after = first - 1; after < last;) {
        const rows = await replicas.afterErasures(archive, await nextPiece(replicas, archive, after));
        if (rows.length === 0) return false;
        const offer = { contextId, forkedAfter: first - 1, epoch, rows };
        const settled =
          leader === view.selfId
            ? await this.offered(offer)
            : (await peers.call(leader, "offer", offer, { timeoutMs: offerMs })).settled;
        if (!settled) isSettled = false;
        after += rows.length;
      }
      return isSettled;
    } catch (error) {
      logFailure(this.#parts.log, "the leader did not accept superseded entries", error, {
        context: contextId,
      });
      if (hasReason(error, "NOT_HOME")) await routing.relocate(contextId).catch(() => {});
      return false;
    }
  }
}

const offerMs = 30_000;

/** A batch, and the beginning of what follows it, which shows that it ends there. */
const wholeBytesMax = 2 * limits.batchBytesMax;

/**
 * Returns the entries of an archive after `after` that are offered together: about `offerBytesMax`, or more where that would
 * part a batch. The archive does not say what was appended together, but entries that were are a nanosecond apart.
 */
export async function nextPiece(
  replicas: Pick<Replicas, "archived">,
  archive: Archive,
  after: number,
): Promise<readonly StoredEntry[]> {
  const rows = await replicas.archived(archive, after, limits.offerBytesMax);
  if ((rows.at(-1)?.sequence ?? archive.last) >= archive.last) return rows;
  const fitting = seamsIn(rows).at(-1);
  if (fitting !== undefined) return rows.slice(0, fitting);
  const more = await replicas.archived(archive, after, wholeBytesMax);
  return more.slice(0, seamsIn(more)[0]);
}

/** Returns before which of these entries a batch may end. */
function seamsIn(rows: readonly StoredEntry[]): readonly number[] {
  const times = rows.map((row) => entryOf(row)?.appendedAtNs ?? 0n);
  return [...times.keys()].filter((index) => index > 0 && times[index] !== (times[index - 1] ?? 0n) + 1n);
}
