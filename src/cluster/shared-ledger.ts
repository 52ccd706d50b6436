import { causesOf } from "../core/causes.ts";
import { GossipIncarnation, Roster } from "./membership/roster.ts";
import { commonAfterForks } from "./replication/fork-records.ts";
import { Replicas } from "./replication/replicas.ts";
import { committedHead, type PlainTail, sharedOf, visibleHead } from "./replication/shared-context.ts";
import { ClusterReader } from "./store/tables.ts";
import { type Entry, entryBytes, movedMetadata } from "../core/entry.ts";
import { type Erasure, erasureRecord, recordedErasure } from "../core/erasure.ts";
import { limits } from "../core/limits.ts";
import type { CheckedInput } from "../core/validate.ts";
import { checkedTime } from "../record/erasure/record-checks.ts";
import { decodeStored } from "../record/ledger/data-loss.ts";
import { Ledger, type LedgerParts } from "../record/ledger/ledger.ts";
import type { StoredContext, StoredEntry } from "../record/ledger/store-port.ts";
import type { TablesReader } from "../record/store/sqlite-store.ts";

/** The ledger of a node whose contexts other nodes may keep too. */
export class SharedLedger extends Ledger {
  /** The nodes of the cluster. */
  readonly roster: Roster;
  /** What this node calls its newest state in gossip. */
  readonly incarnation: GossipIncarnation;
  /** The contexts of this node as replication sees them. */
  readonly replicas: Replicas;
  readonly #kept: ClusterReader;

  constructor(parts: LedgerParts & { readonly store: TablesReader }) {
    super(parts);
    const { contexts, committer, clock } = this.inside;
    this.#kept = new ClusterReader(parts.store);
    this.roster = new Roster({ store: this.#kept, committer, clock });
    this.incarnation = new GossipIncarnation({ store: this.#kept, committer, clock });
    this.replicas = new Replicas(this.inside, this.#kept);
    contexts.sharing = {
      begin: async (state) => {
        if (!(await this.replicas.mayHaveAny())) return;
        const replica = await this.#kept.replica(state.id);
        if (replica !== undefined) this.replicas.share(state, replica);
      },
      visible: (stored) => this.visible(stored),
      hasForkAfter: async (contextId, sequence) => {
        const forks = await this.#kept.forks(contextId, limits.forksPerContextMax);
        return forks.some(({ after }) => after === sequence);
      },
      commonWith: async ({ id, head }, sequence, hashPrefix) => {
        const forks = await this.#kept.forks(id, limits.forksPerContextMax);
        const common = commonAfterForks(forks, { sequence, hashPrefix });
        return common === undefined ? undefined : Math.min(common, head?.latest ?? 0);
      },
    };
  }

  /**
   * Appends entries again that were superseded in a fork, as new entries with their ids; those that the context has are
   * passed over. Resolves when they are committed.
   */
  async appendMoved(contextId: string, lost: readonly StoredEntry[]): Promise<void> {
    const inputs: CheckedInput[] = [];
    const { head } = await this.inside.contexts.load(contextId);
    const receivedMax = (head?.lamport ?? 0n) + limits.lamportJumpMax;
    for (const stored of lost) {
      const whole = decodeStored(stored);
      const erasure = recordedErasure(whole);
      const entry =
        erasure === undefined ? whole : { ...whole, ...(await this.#standing(contextId, stored, erasure)) };
      const { id, key, payload } = entry;
      const metadata = movedMetadata(entry, stored.contentHash);
      const bytes = entryBytes({ ...entry, metadata });
      // It stays later than its causes.
      const before = causesOf(entry).length === 0 ? 0n : entry.lamport - 1n;
      const receivedLamport = before < receivedMax ? before : receivedMax;
      inputs.push({ id, key, payload, metadata, receivedLamport, idempotencyKey: "", bytes });
    }
    await this.inside.appender.append(contextId, inputs);
  }

  /** As `Committer.appendWaitMs`. */
  get appendWaitMs(): number {
    return this.inside.committer.appendWaitMs;
  }

  /** True if a context that is in memory was ever kept with other nodes. */
  isShared(contextId: string): boolean {
    return this.inside.contexts.peek(contextId)?.shared !== undefined;
  }

  /** Returns what is known of a context's newest entries without a read. */
  plainTailOf(contextId: string): PlainTail | undefined {
    return sharedOf(this.inside.contexts.peek(contextId))?.plainTail;
  }

  /** Returns how many entries of a context are known to be mere copies: see `SharedContext.copiedThrough`. */
  copiedThrough(contextId: string): number {
    return sharedOf(this.inside.contexts.peek(contextId))?.copiedThrough ?? 0;
  }

  /** Returns what changes in a superseded record, so that it names only entries that both histories have. Behind them are other entries now. */
  async #standing(contextId: string, record: StoredEntry, erasure: Erasure): Promise<Partial<Entry>> {
    const { contexts } = this.inside;
    const state = await contexts.load(contextId);
    const to = (await contexts.sharing?.commonWith(state, record.sequence, record.contentHash)) ?? erasure.to;
    if (to >= erasure.to) return {};
    // Its entries are dropped. It still tells of that, and is no record any more.
    if (to < erasure.from) return { metadata: [] };
    const lastAtNs = (await checkedTime(this.inside, contextId, state.local?.log ?? 0, to)) ?? 0n;
    return erasureRecord({ ...erasure, to, lastAtNs, isWhole: false });
  }

  /** Returns the committed part of stored contexts. Does not put them in memory. */
  async visible(stored: readonly StoredContext[]): Promise<readonly StoredContext[]> {
    if (!(await this.replicas.mayHaveAny())) return stored;
    const visible: StoredContext[] = [];
    for (const { contextId, head: local } of stored) {
      const state = this.inside.contexts.peek(contextId);
      const replica = state === undefined ? await this.#kept.replica(contextId) : undefined;
      let head: StoredContext["head"] | undefined = local;
      if (state?.shared !== undefined) head = visibleHead(local, state.head?.latest ?? 0);
      else if (replica !== undefined) head = committedHead(local, replica);
      if (head !== undefined) visible.push({ contextId, head });
    }
    return visible;
  }
}
