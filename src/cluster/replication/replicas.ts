import { newForks } from "./fork-records.ts";
import { removing } from "./generations.ts";
import { asked, checkedRows, StagedExtension, truncatedHead } from "./incoming-rows.ts";
import { Repairs, type RowRange } from "./repairs.ts";
import { SharedContext, type SharedContextObserver, sharedOf } from "./shared-context.ts";
import { sameEpoch } from "../rules/epoch.ts";
import type { PeerRow } from "../rules/peer-messages.ts";
import type {
  Archive,
  ClusterReader,
  ClusterWrite,
  ForkRecord,
  HolderGroupPage,
  Replica,
} from "../store/tables.ts";
import { assert } from "../../core/assert.ts";
import { compareCodePoints } from "../../core/entry.ts";
import type { Frontier } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import { tombstone } from "../../core/erasure.ts";
import { erasuresOf } from "../../record/damage/erasure-records.ts";
import { judgeRows } from "../../record/damage/verification-rows.ts";
import { moveHead, type Planned } from "../../record/ledger/commit-unit.ts";
import type { ContextState } from "../../record/ledger/context-state.ts";
import type { LedgerInside } from "../../record/ledger/ledger.ts";
import { isFromDamage } from "../../record/damage/verification-page.ts";
import { fromStoreError, headMoved } from "../../record/ledger/store-failure.ts";
import type { CommitExtras, NewRow, StoredEntry } from "../../record/ledger/store-port.ts";
import { copyGone } from "../../record/ledger/watch-registry.ts";
import type { NodeRun } from "../../core/merkle/range-diff.ts";

export interface ReplicasObserver extends Pick<SharedContextObserver, "stored"> {
  /** What is stored of a context is about to become something else; `before` is undefined if there was nothing. */
  replacing(contextId: string, before: Replica | undefined): void;
}

/** A context that this node has entries of, or has promised something about. */
export interface KnownContext {
  readonly contextId: string;
  readonly hasEntries: boolean;
  /** Undefined if it was made without others: nothing is stored but the entries. */
  readonly replica: Replica | undefined;
}

/**
 * What replication may do with the contexts of this node. It checks what it is given against its hashes, and leaves every
 * decision to its caller, who never changes one context in two ways at the same time. Methods throw LedgerError.
 */
export class Replicas {
  /** Repairs what is damaged. */
  readonly repairs: Repairs;
  readonly #ledger: LedgerInside;
  /** What this node keeps of its cluster. */
  readonly #kept: ClusterReader;
  readonly #sharedObserver: SharedContextObserver;
  #observer: ReplicasObserver = { stored: () => {}, replacing: () => {} };
  #reassigned: SharedContextObserver["reassigned"] = () => {};
  /** Whether a fork of any context is recorded; undefined until somebody asks. Without one, asking costs no look at the store. */
  #hasForks: boolean | undefined;
  /** Likewise for replicas: a node that has always been alone has none. */
  #hasReplicas: boolean | undefined;
  #hasRemains = false;

  constructor(ledger: LedgerInside, kept: ClusterReader) {
    this.#ledger = ledger;
    this.#kept = kept;
    this.#sharedObserver = {
      stored: (state, rows) => this.#observer.stored(state, rows),
      visible: (state, rows) => ledger.advanced(state, rows),
      cut: (state, after) => ledger.watches.truncated(state, after),
      reassigned: (before, after) => this.#reassigned(before, after),
    };
    this.repairs = new Repairs(ledger, (state, extras) => this.#amend(state, extras));
  }

  /** Learns what is stored of shared contexts from now on. */
  observe(observer: ReplicasObserver): void {
    this.#observer = observer;
  }

  /** Sets the one listener for changes of leaders and holders. */
  onReassigned(listener: SharedContextObserver["reassigned"]): void {
    this.#reassigned = listener;
  }

  /** Returns a context, which stays in memory until it is given back by {@link release}. */
  async acquire(contextId: string): Promise<ContextState> {
    return await asked(async () => {
      const state = await this.#ledger.contexts.load(contextId);
      state.pins += 1;
      return state;
    });
  }

  release(state: ContextState): void {
    state.pins -= 1;
  }

  /** Makes a context one that others keep too, as `replica` says; its entries are seen as far as they are committed. */
  share(state: ContextState, replica: Replica): SharedContext {
    const known = sharedOf(state);
    if (known !== undefined) return known;
    const shared = new SharedContext(state, replica, this.#sharedObserver);
    state.shared = shared;
    return shared;
  }

  /** Writes what this node has promised and accepted; it counts from when that is on disk. */
  async save(state: ContextState, replica: Replica): Promise<void> {
    const shared = sharedOf(state);
    // A call that is asked again must not wait for a second sync.
    const isStored = shared?.replica.committed === replica.committed && isStoredButForMark(shared, replica);
    if (isStored && replica.digestItem === undefined) return;
    this.#replacing(state, replica);
    await this.#unit(state, { also: [written(replica)] }, () => {
      this.#saved(state, replica);
      if (replica.leaving) this.#ledger.watches.endOf(state, copyGone());
    });
  }

  /**
   * Adds rows after the newest entry, and writes `replica` with them unless only its mark is new: the caller saves that later.
   * Throws INVALID_ARGUMENT PEER_ROWS_INVALID if a row does not have its hash or its place.
   */
  async extend(state: ContextState, rows: readonly PeerRow[], replica: Replica): Promise<void> {
    const base = state.local;
    const { entries, to, bytes } = checkedRows(this.#ledger, state.id, base, rows);
    const log = to.log;
    const newRows = entries.map(({ sequence, key, findableId, contentHash, wire }): NewRow => ({
      log,
      sequence,
      key,
      findableId,
      contentHash,
      wire,
    }));
    const shared = sharedOf(state);
    const keepsReplica = shared !== undefined && isStoredButForMark(shared, replica);
    if (keepsReplica) this.#observer.replacing(state.id, shared.replica);
    else this.#replacing(state, replica);
    this.share(state, replica);
    const extras = keepsReplica ? undefined : { also: [written(replica)] };
    const plan = (): Planned => {
      moveHead(state, { base, to }, () => headMoved(state.id));
      return { rows: newRows, to };
    };
    await this.#ledger.committer
      .write({ state, entries: rows.length, bytes, extras, plan })
      .catch((error: unknown) => Promise.reject(fromStoreError(error)));
    if (!keepsReplica) this.#saved(state, replica);
  }

  /** Begins to add many rows, or to rewrite all of them: nobody sees them before {@link StagedExtension.publish}. */
  stage(state: ContextState, { isAnew = false } = {}): StagedExtension {
    const share = (replica: Replica): SharedContext => {
      this.#replacing(state, replica);
      return this.share(state, replica);
    };
    return new StagedExtension(this.#ledger, state, isAnew, share);
  }

  /**
   * Takes the entries after `after` out of the context, into its archive, and writes `replica` and `fork` with that; begins a
   * new generation of its checkpoints if some of them were signed. Nothing of the context may be queued.
   */
  async truncate(
    state: ContextState,
    after: number,
    { replica, fork }: { replica: Replica; fork: ForkRecord | undefined },
  ): Promise<void> {
    const from = state.local;
    assert(from !== undefined && after < from.latest, "there is something to take out");
    const { store, clock, damage, verification, proofs } = this.#ledger;
    const shared = this.share(state, replica);
    // A read in between would find entries missing.
    const wasSeen = shared.hide(after);
    verification.interrupt(state.id);
    try {
      const last = after === 0 ? undefined : await this.#entry(state, after);
      const left =
        last && (await truncatedHead(this.#ledger, state.id, from, last, (range) => this.rows(state, range)));
      const to = left?.to;
      const log = store.newLog();
      const removals = [
        { contextId: state.id, from, to, isRecounted: left?.isRecounted === true, archive: log },
      ];
      const archive: Archive = {
        contextId: state.id,
        log,
        first: after + 1,
        last: from.latest,
        accepted: replica.accepted,
        archivedAtNs: clock.nowNs(),
      };
      const also: ClusterWrite[] = [{ kind: "archive", archive }, written(replica)];
      if (fork !== undefined) also.push({ kind: "fork", fork });
      this.#replacing(state, replica);
      this.#hasForks ||= fork !== undefined;
      await removing(this.#ledger, state, { after, wasSeen }, (signed) =>
        this.#unit(state, { removals, also, signed }, () => {
          state.local = to;
          state.planned = to;
          proofs.trees.forget(from.log);
          verification.interrupt(state.id);
          shared.replica = replica;
          shared.cut(after);
        }),
      );
    } catch (error) {
      this.#ledger.committer.doubt(state);
      const failure = fromStoreError(error);
      if (isFromDamage(failure)) this.repairs.cannotCut(state);
      throw failure;
    } finally {
      proofs.trees.forget(from.log);
    }
    await damage.forget(from.log);
  }

  /**
   * Deletes this node's copy of a context; archives and forks stay. Should this node keep it again, its checkpoints are of a
   * new generation then. Nothing of the context may be queued.
   */
  async drop(state: ContextState): Promise<void> {
    const from = state.local;
    // What was promised outlives the entries: others may still ask this node to promise them something.
    const shared = sharedOf(state);
    assert(shared !== undefined, "only copies that others have too are given up");
    const promises: Replica = { ...shared.replica, committed: 0, leaving: true, digestItem: undefined };
    const { verification, proofs, watches } = this.#ledger;
    this.#replacing(state, undefined);
    const removals =
      from === undefined ? [] : [{ contextId: state.id, from, to: undefined, archive: undefined }];
    await removing(this.#ledger, state, { after: undefined, wasSeen: true }, (signed) =>
      this.#unit(state, { removals, also: [written(promises)], signed }, () => {
        state.local = undefined;
        state.planned = undefined;
        state.head = undefined;
        state.tree = undefined;
        shared.replica = promises;
        shared.stored(undefined);
        state.cuts += 1;
        verification.interrupt(state.id);
        watches.endOf(state, copyGone());
      }),
    );
    if (from === undefined) return;
    proofs.trees.forget(from.log);
    this.#discard(from.log).catch(reportError);
  }

  /** Reads entries of this node's copy, seen or not: at least one if there is one. */
  async rows(state: ContextState, range: RowRange): Promise<StoredEntry[]> {
    const log = state.local?.log;
    if (log === undefined) return [];
    return await this.#read(log, range);
  }

  /** Reads entries of an archive. */
  async archived(archive: Archive, after: number, bytesMax: number): Promise<StoredEntry[]> {
    return await this.#read(archive.log, { after, through: archive.last, bytesMax });
  }

  /** Returns rows of an archive as they are after its erasures, which may have been superseded before they were carried out. */
  async afterErasures(
    { contextId, log, last }: Archive,
    rows: readonly StoredEntry[],
  ): Promise<readonly StoredEntry[]> {
    const { store, hasher } = this.#ledger;
    return await asked(async () => {
      let left = rows;
      const range = { log, after: rows[0]?.sequence ?? last, through: last };
      for await (const erasure of erasuresOf(store, range)) {
        const { sequence, from, to } = erasure;
        const record = await this.#read(log, { after: sequence - 1, through: sequence, bytesMax: 1 });
        if (this.damagedIn(contextId, record).length > 0) continue;
        left = left.map((row) =>
          row.sequence < from || row.sequence > to ? row : (tombstone(row, erasure, hasher) ?? row),
        );
      }
      return left;
    });
  }

  /** Returns the edge of the tree over the first `size` entries of this node's copy. Throws DATA_LOSS. */
  async frontier(state: ContextState, size: number): Promise<Frontier> {
    return await this.#ledger.proofs.trees.frontier({ log: state.local?.log ?? 0, size });
  }

  /** Returns the packed hashes of complete nodes of the tree over the first `size` entries. */
  async nodes(state: ContextState, size: number, runs: readonly NodeRun[]): Promise<Uint8Array> {
    return await this.#ledger.proofs.trees.runs({ log: state.local?.log ?? 0, size }, runs);
  }

  /** Returns the sequences of entries in a page that do not have their hash. */
  damagedIn(contextId: string, rows: readonly StoredEntry[]): number[] {
    return judgeRows(contextId, rows, this.#ledger.hasher)
      .filter(({ problem }) => problem !== undefined)
      .map(({ sequence }) => sequence);
  }

  /** Returns false if no context has a stored replica. Never rejects. */
  async mayHaveAny(): Promise<boolean> {
    if (this.#hasReplicas !== undefined) return this.#hasReplicas;
    // Damage to the first replica must not stop other contexts.
    const first = await this.#kept.replicas("", 1).catch(() => undefined);
    return (this.#hasReplicas ??= first?.length !== 0);
  }

  async replica(contextId: string): Promise<Replica | undefined> {
    return await asked(() => this.#kept.replica(contextId));
  }

  /** Like {@link replica}, but with changes that are still being written. Does not put the context in memory. */
  async current(contextId: string): Promise<Replica | undefined> {
    return sharedOf(this.#ledger.contexts.peek(contextId))?.replica ?? (await this.replica(contextId));
  }

  async replicas(startAfter: string, limit: number): Promise<readonly Replica[]> {
    return await asked(() => this.#kept.replicas(startAfter, limit));
  }

  /** Returns what is here of any context, in the order of the bytes of their ids, `startAfter` exclusive. */
  async contexts(startAfter: string, limit: number): Promise<readonly KnownContext[]> {
    const heads = await asked(() => this.#ledger.store.list({ prefix: "", startAfter, limit }));
    const replicas = await asked(() => this.#kept.replicas(startAfter, limit));
    const kept = new Set(heads.map(({ contextId }) => contextId));
    const known = new Map(replicas.map((replica) => [replica.contextId, replica]));
    const ids = [...new Set([...kept, ...known.keys()])].sort(compareCodePoints).slice(0, limit);
    return ids.map((id) => ({ contextId: id, hasEntries: kept.has(id), replica: known.get(id) }));
  }

  /** Counts a page of this node's contexts by their holders, without opening any. */
  async holderGroups(selfId: string, startAfter: string, limit: number): Promise<HolderGroupPage> {
    return await asked(() => this.#kept.holderGroups(selfId, startAfter, limit));
  }

  async archives(contextId: string | undefined): Promise<readonly Archive[]> {
    return await asked(() => this.#kept.archives(contextId, limits.archivesListedMax));
  }

  async forks(contextId: string | undefined, limit: number): Promise<readonly ForkRecord[]> {
    if (this.#hasForks === undefined) {
      const [any] = await asked(() => this.#kept.forks(undefined, 1));
      this.#hasForks ??= any !== undefined;
    }
    return this.#hasForks ? await asked(() => this.#kept.forks(contextId, limit)) : [];
  }

  /**
   * Keeps forks of one context that another node knows of. What is known already is not written again; returns if there was
   * anything else.
   */
  async recordForks(contextId: string, forks: readonly ForkRecord[]): Promise<boolean> {
    if (forks.length === 0) return false;
    const known = await this.forks(contextId, limits.forksPerContextMax);
    const news = newForks(known, forks);
    if (news.length > 0) {
      this.#hasForks = true;
      const also = news.map((fork): ClusterWrite => ({ kind: "fork", fork }));
      await this.#ledger.committer.write({ extras: { also } });
    }
    return news.length > 0;
  }

  /** Deletes archives of which everything is in the history again. */
  async settleArchives(archives: readonly Archive[]): Promise<void> {
    const also = archives.map(({ log }): ClusterWrite => ({ kind: "settled", log }));
    await this.#ledger.committer.write({ extras: { unneeded: archives.map(({ log }) => log), also } });
    for (const { log } of archives) this.#discard(log).catch(reportError);
  }

  /** Wipes what deleted copies have left in the file: this node hears of no erasure in them. Never rejects. */
  async wipeRemains(): Promise<void> {
    if (!this.#hasRemains) return;
    this.#hasRemains = false;
    // An erasure that asks this node wipes again, and tells why that fails.
    await this.#ledger.store.wipe().catch(() => {});
  }

  /** Writes what repairs a context; what anti-entropy has of it is worked out again. */
  async #amend(state: ContextState, extras: CommitExtras): Promise<void> {
    const shared = sharedOf(state);
    const replica = shared && { ...shared.replica, digestItem: undefined };
    if (replica !== undefined) this.#replacing(state, replica);
    const also = [...(extras.also ?? []), ...(replica === undefined ? [] : [written(replica)])];
    const onDisk = (): void => {
      if (shared !== undefined && replica !== undefined) shared.replica = replica;
      this.#ledger.proofs.trees.forget(state.local?.log ?? 0);
      state.tree = undefined;
    };
    await this.#unit(state, { ...extras, also }, onDisk, { isAlone: true });
  }

  /** What is written with a digest of its own is no news. */
  #replacing(state: ContextState, replica: Replica | undefined): void {
    this.#hasReplicas = true;
    const shared = sharedOf(state);
    // A write that fails may still have reached the disk.
    if (shared !== undefined) shared.onDisk = undefined;
    if (replica?.digestItem === undefined) this.#observer.replacing(state.id, shared?.replica);
  }

  #saved(state: ContextState, replica: Replica): void {
    const shared = this.share(state, replica);
    shared.replica = replica;
    shared.onDisk = replica;
  }

  /** Writes a unit that holds the context's place in the queue. */
  async #unit(
    state: ContextState,
    extras: CommitExtras,
    onDisk: () => void,
    { isAlone = false } = {},
  ): Promise<void> {
    try {
      await this.#ledger.committer.write({ state, extras, written: onDisk, isAlone });
    } catch (error) {
      this.#ledger.committer.doubt(state);
      throw fromStoreError(error);
    }
  }

  async #entry(state: ContextState, sequence: number): Promise<StoredEntry> {
    const [entry] = await this.rows(state, { after: sequence - 1, through: sequence, bytesMax: 1 });
    if (entry === undefined) throw headMoved(state.id);
    return entry;
  }

  async #read(log: number, { after, through, bytesMax }: RowRange): Promise<StoredEntry[]> {
    const range = { log, after, through, bytesMax, entriesMax: limits.replicaPageEntries };
    return await asked(() => this.#ledger.store.read(range));
  }

  async #discard(log: number): Promise<void> {
    const { store, clock } = this.#ledger;
    try {
      while (await store.discard(log, 0)) await clock.yield();
      this.#hasRemains = true;
    } catch {
      // The next start finds what is left.
    }
  }
}

/** False if a digest is stored, because the next entry outdates it. */
function isStoredButForMark({ replica, onDisk }: SharedContext, next: Replica): boolean {
  return (
    replica === onDisk &&
    replica.digestItem === undefined &&
    replica.leaving === next.leaving &&
    sameEpoch(replica.promised, next.promised) &&
    sameEpoch(replica.accepted, next.accepted) &&
    replica.holders.length === next.holders.length &&
    replica.holders.every((nodeId, place) => nodeId === next.holders[place])
  );
}

function written(replica: Replica): ClusterWrite {
  return { kind: "replica", replica };
}
