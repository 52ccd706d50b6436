import type { RowRange } from "./repairs.ts";
import type { SharedContext } from "./shared-context.ts";
import type { PeerRow } from "../rules/peer-messages.ts";
import type { ClusterWrite, Replica } from "../store/tables.ts";
import { isTimeBased } from "../../core/entry-id.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { type Frontier, packHashes, type Hasher } from "../../core/hasher.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { isFromDamage } from "../../record/damage/verification-page.ts";
import { judgeRows } from "../../record/damage/verification-rows.ts";
import type { ContextState } from "../../record/ledger/context-state.ts";
import type { LedgerInside } from "../../record/ledger/ledger.ts";
import { fromStoreError, headMoved, rethrowForClient } from "../../record/ledger/store-failure.ts";
import type { CommitExtras, Head, NewRow, Store, StoredEntry } from "../../record/ledger/store-port.ts";
import { publish, type StagedEntry, Staging } from "../../record/snapshots/staging.ts";

/** Resolves as a question to the store does. Rejects with what a client is told of its failures. */
export async function asked<Answer>(ask: () => Promise<Answer>): Promise<Answer> {
  return await Promise.try(ask).catch(rethrowForClient);
}

/** Returns the hashes of entries, packed. */
export function packedHashes(rows: readonly PeerRow[]): Uint8Array {
  return packHashes(rows.map(({ contentHash }) => contentHash));
}

/** Entries that follow a head, and the head that they lead to. */
export interface CheckedRows {
  readonly entries: readonly Omit<NewRow, "log">[];
  readonly to: Head;
  /** Of the entries as they are stored. */
  readonly bytes: number;
}

/**
 * Checks rows that are to follow the head `base`, at least one. Throws INVALID_ARGUMENT PEER_ROWS_INVALID if one does not have
 * its hash or its place.
 */
export function checkedRows(
  { hasher, clock, store }: { readonly hasher: Hasher; readonly clock: Clock; readonly store: Store },
  contextId: string,
  base: Head | undefined,
  rows: readonly PeerRow[],
): CheckedRows {
  const first = (base?.latest ?? 0) + 1;
  const stored = rows.map((row, index) => ({ ...row, sequence: first + index }));
  let { lamport, appendedAtNs, bytes } = base ?? { lamport: 0n, appendedAtNs: 0n, bytes: 0 };
  let wireBytes = 0;
  const verdicts = judgeRows(contextId, stored, hasher);
  const entries = stored.map((row, index): Omit<NewRow, "log"> => {
    const verdict = verdicts[index];
    const content = verdict?.content;
    if (verdict === undefined || verdict.problem !== undefined || content === undefined)
      throw invalidRow(contextId, row.sequence, verdict?.problem ?? "it cannot be read");
    if (content.lamport > lamport) lamport = content.lamport;
    if (content.appendedAtNs > appendedAtNs) appendedAtNs = content.appendedAtNs;
    bytes += content.bytes;
    wireBytes += row.wire.length;
    const findableId = isTimeBased(content.id, content.appendedAtNs) ? undefined : content.id;
    return { ...row, key: content.key, findableId };
  });
  const to = {
    log: base?.log ?? store.newLog(),
    latest: first + rows.length - 1,
    lamport,
    appendedAtNs,
    bytes,
    createdAtNs: base?.createdAtNs ?? clock.nowNs(),
  };
  return { entries, to, bytes: wireBytes };
}

function invalidRow(contextId: string, sequence: number, problem: string): LedgerError {
  const text = `entry ${sequence} of context ${quote(contextId)}, as another node sent it, is refused: ${problem}`;
  return refused("PEER_ROWS_INVALID", text, { field: "rows", sequence, value: sequence });
}

/**
 * Returns the head of a context whose entries after `last` are taken out. Its Lamport clock may only be kept, since nobody
 * remembers what it was there. Reads what is taken out, and counts the rest again if that has an erased entry.
 */
export async function truncatedHead(
  { hasher, clock }: Pick<LedgerInside, "hasher" | "clock">,
  contextId: string,
  from: Head,
  last: StoredEntry,
  rows: (range: RowRange) => Promise<StoredEntry[]>,
): Promise<{ readonly to: Head; readonly isRecounted: boolean }> {
  const [verdict] = judgeRows(contextId, [last], hasher);
  const sum = async (after: number, through: number): Promise<{ bytes: number; hasErased: boolean }> => {
    const found = { bytes: 0, hasErased: false };
    for (let at = after; at < through; await clock.yield()) {
      const page = await rows({ after: at, through, bytesMax: limits.replicaPageBytes });
      const end = page.at(-1);
      if (end === undefined) break;
      for (const { content } of judgeRows(contextId, page, hasher)) {
        found.bytes += content?.bytes ?? 0;
        found.hasErased ||= content?.erased !== undefined;
      }
      at = end.sequence;
    }
    return found;
  };
  const gone = await sum(last.sequence, from.latest);
  // The head counts erased entries with a size that nobody knows any more.
  const bytes = gone.hasErased ? (await sum(0, last.sequence)).bytes : from.bytes - gone.bytes;
  const appendedAtNs = verdict?.content?.appendedAtNs ?? from.appendedAtNs;
  return { to: { ...from, appendedAtNs, bytes, latest: last.sequence }, isRecounted: gone.hasErased };
}

/**
 * Rows on their way into a context, in any number; seen together or not at all. They follow the entries that are there or, if they
 * are rewritten, take their place in a log of their own.
 */
export class StagedExtension {
  readonly #ledger: LedgerInside;
  readonly #share: (replica: Replica) => SharedContext;
  readonly #state: ContextState;
  readonly #isAnew: boolean;
  #base: Head | undefined;
  readonly #staging: Staging;
  #to: Head | undefined;
  #frontier: Frontier | undefined;

  /** `share` makes the context a shared one, just before its replica is written. */
  constructor(
    ledger: LedgerInside,
    state: ContextState,
    isAnew: boolean,
    share: (replica: Replica) => SharedContext,
  ) {
    this.#ledger = ledger;
    this.#share = share;
    this.#state = state;
    this.#isAnew = isAnew;
    this.#base = isAnew ? undefined : state.local;
    this.#to = this.#base;
    this.#staging = new Staging(ledger, this.#base?.log);
  }

  /** The sequence of the last row that was added, or that was there. */
  get latest(): number {
    return this.#to?.latest ?? 0;
  }

  /** Adds the next rows. Throws INVALID_ARGUMENT PEER_ROWS_INVALID if one does not have its hash or its place. */
  async add(rows: readonly PeerRow[]): Promise<void> {
    this.#frontier ??= await this.#ledger.proofs.trees.frontier({
      log: this.#base?.log ?? 0,
      size: this.#base?.latest ?? 0,
    });
    const { entries, to } = checkedRows(this.#ledger, this.#state.id, this.#to, rows);
    this.#to = { ...to, log: this.#staging.log };
    this.#frontier = this.#ledger.hasher.extend(this.#frontier, packedHashes(rows), "rfc6962");
    await this.#staging.add(entries.map(toStaged));
  }

  /** The edge of the tree with everything added, once something was. */
  get frontier(): Frontier | undefined {
    return this.#frontier;
  }

  /**
   * Makes everything added the context's, with `replica`, if the context is as it was when this began. What was rewritten must
   * have all of its entries; those that were there before are deleted in the background.
   */
  async publish(replica: Replica): Promise<void> {
    if (this.#isAnew) this.#takePlace();
    const to = this.#to;
    if (to === undefined || (!this.#isAnew && to.latest === (this.#base?.latest ?? 0))) return;
    const shared = this.#share(replica);
    const also: ClusterWrite[] = [{ kind: "replica", replica }];
    // What was damaged is not in the context any more.
    const healing = this.#isAnew ? this.#ledger.damage.healing(this.#base?.log ?? 0) : [];
    try {
      await this.#staging.flush();
      await this.#write(to, { also, damage: healing }).catch(async (error: unknown) => {
        // The list of it may be damaged as well: then the marks stay until a scrub finds their log gone.
        if (healing.length === 0 || !isFromDamage(error)) throw error;
        await this.#write(to, { also });
      });
    } catch (error) {
      throw fromStoreError(error);
    }
    this.#staging.published(this.#isAnew ? this.#base?.log : undefined);
    shared.replica = replica;
  }

  #write(to: Head, fromOthers: CommitExtras): Promise<void> {
    const refuse = (): LedgerError => headMoved(this.#state.id);
    const parts = { to, fromOthers, state: this.#state, base: this.#base, refuse };
    return publish(this.#ledger.committer, parts);
  }

  #takePlace(): void {
    const { local } = this.#state;
    if (local === undefined || this.#to?.latest !== local.latest) throw headMoved(this.#state.id);
    const { createdAtNs } = local;
    // The clock may be ahead of the entries that are left.
    const lamport = local.lamport > this.#to.lamport ? local.lamport : this.#to.lamport;
    this.#base = local;
    this.#to = { ...this.#to, createdAtNs, lamport };
  }

  /** Forgets what was added, unless it was published. Resolves when the context can be extended again. */
  async discard(): Promise<void> {
    await this.#staging.discardUnlessPublished();
  }
}

function toStaged({ sequence, key, contentHash, wire, findableId }: Omit<NewRow, "log">): StagedEntry {
  return { sequence, id: findableId, key, contentHash, wire };
}
