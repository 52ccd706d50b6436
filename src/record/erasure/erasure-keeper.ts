/**
 * Repeats the erasures that this server has made or seen, and that its database has lost, as in a failover to a standby that lagged.
 * New entries reuse the lost sequences, so an entry counts only if it has the hash that the erased one had.
 *
 * @module
 */

import { defined } from "../../core/defined.ts";
import { isRequested, type RecordedErasure } from "../../core/erasure.ts";
import { LedgerError } from "../../core/errors.ts";
import { hashBytes } from "../../core/hasher.ts";
import type { Log } from "../../core/log.ts";
import type { Clock } from "../../core/ports.ts";
import { refused } from "../../core/reasons.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { followsSuccessor, isTidying } from "../../core/tidying.ts";
import { dayMs } from "../../core/time-text.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { KeyedSerialQueue } from "../../system/tasks/serial.ts";
import { erasuresOf } from "../damage/erasure-records.ts";
import type { LedgerCore } from "../ledger/ledger-core.ts";
import type { Head } from "../ledger/store-port.ts";
import type { LocalErasures } from "./local-erasures.ts";
import { needsPlaceholders } from "./lost-entries.ts";
import { type ErasureFacts, hashAt, type KnownRecord, Moves, recordsToRepeat } from "./lost-tidyings.ts";
import { applies } from "./record-checks.ts";

export interface KeeperParts extends Pick<LedgerCore, "store" | "hasher"> {
  readonly erasures: Pick<LocalErasures, "erase" | "eraseLost">;
  readonly clock: Pick<Clock, "nowNs">;
  readonly log: Pick<Log, "warn">;
  /** How often the database may have lost commits so far. */
  readonly rollbacks: () => number;
}

interface Kept extends RecordedErasure, KnownRecord {
  /** The packed hashes of the last entries of its range. */
  readonly hashes: Uint8Array;
}

/** One match shows that all earlier entries are the same too, so this limits only how much of a range a standby may lack. */
const hashesMax = 16_384;
const keptBytesMax = 32 * 1024 * 1024;
const overheadBytes = 512;
const lanes = 32;

export class ErasureKeeper {
  readonly #parts: KeeperParts;
  /** By context, the least recently erased first. Those of a context are the newest first. */
  readonly #kept = new Map<string, readonly Kept[]>();
  readonly #reads = new KeyedSerialQueue();
  #bytes = 0;
  /** The number of rollbacks after which all contexts have been checked. */
  #checkedAt = 0;
  /** The same for single contexts, while others are still to be checked. */
  readonly #checked = new Map<string, number>();

  constructor(parts: KeeperParts) {
    this.#parts = parts;
  }

  /** Remembers the recent erasures on request in these contexts. Retention catches up by itself. Rejects with StoreError. */
  async learn(contextIds: Iterable<string>): Promise<void> {
    await inLanes([...new Set(contextIds)], lanes, (id) => this.#reads.run(id, () => this.#learn(id)));
  }

  /** Throws UNAVAILABLE while a context may have lost an erasure: a run would read its erased history, and store more. */
  checkContext(contextId: string): void {
    const rollbacks = this.#parts.rollbacks();
    if (rollbacks === (this.#checked.get(contextId) ?? this.#checkedAt) || !this.#kept.has(contextId)) return;
    throw refused("STORAGE_RESTARTING", "after a failover, the server repeats the erasures of this context");
  }

  /** Erases what is left of the entries that the remembered erasures took. Rejects with LedgerError or StoreError. */
  async repeatLost(signal: AbortSignal): Promise<void> {
    const rollbacks = this.#parts.rollbacks();
    const failures: unknown[] = [];
    const moves = new Moves(this.#parts.hasher);
    for (const [contextId, kept] of this.#kept) for (const erasure of kept) moves.note(contextId, erasure);
    let count = 0;
    await inLanes([...this.#kept].toReversed(), lanes, async ([contextId, kept]) => {
      try {
        for (const [erasure, cause] of await this.#toRepeat(contextId, kept, moves))
          if (await this.#repeat(contextId, erasure, cause, signal)) count += 1;
        this.#checked.set(contextId, rollbacks);
      } catch (error) {
        failures.push(error);
      }
    });
    if (count > 0) this.#parts.log.warn("erasures that the database had lost are repeated", { count });
    if (failures.length > 0) throw failures[0];
    this.#checkedAt = rollbacks;
    this.#checked.clear();
  }

  async #learn(contextId: string): Promise<void> {
    const { store, clock } = this.#parts;
    const rollbacks = this.#parts.rollbacks();
    const head = await store.head(contextId);
    if (head === undefined) return;
    const { log, latest } = head;
    const [newest] = this.#kept.get(contextId) ?? [];
    const sinceNs = clock.nowNs() - BigInt(dayMs) * 1_000_000n;
    const found: Kept[] = [];
    for await (const erasure of erasuresOf(store, { log, after: 0, through: latest, newestFirst: true })) {
      const { from, to, sequence, erasedAtNs } = erasure;
      if (erasedAtNs < sinceNs || (sequence === newest?.sequence && erasedAtNs === newest.erasedAtNs)) break;
      if (!isRequested(erasure)) continue;
      const count = Math.min(to - from + 1, hashesMax);
      const [hashes, isApplied, previous] = await Promise.all([
        store.contentHashes(log, to - count + 1, count),
        applies(this.#parts, contextId, log, erasure),
        followsSuccessor(erasure) ? hashAt(store, log, sequence - 1) : undefined,
      ]);
      if (isApplied && hashes.length === count * hashBytes)
        found.push({ ...erasure, hashes: hashes.slice(), ...defined({ previousHash: previous }) });
      // It covers all earlier records.
      if (isApplied && !isTidying(erasure) && from === 1 && to === sequence - 1) break;
    }
    if (found.length === 0) return;
    // No earlier rollback can have lost them.
    if (newest === undefined && rollbacks > this.#checkedAt) this.#checked.set(contextId, rollbacks);
    this.#keep(contextId, found);
  }

  #keep(contextId: string, found: readonly Kept[]): void {
    const all = [...found, ...(this.#kept.get(contextId) ?? [])];
    this.#kept.delete(contextId);
    this.#kept.set(contextId, all);
    this.#bytes += bytesOf(contextId, found);
    for (const [oldest, kept] of this.#kept) {
      let end = kept.length;
      for (; end > 0 && this.#bytes > keptBytesMax; end -= 1)
        this.#bytes -= bytesOf(oldest, kept.slice(end - 1, end));
      if (end === kept.length) return;
      if (end === 0) this.#kept.delete(oldest);
      else this.#kept.set(oldest, kept.slice(0, end));
    }
  }

  async #toRepeat(
    contextId: string,
    records: readonly Kept[],
    moves: Moves,
  ): Promise<Map<Kept, ErasureFacts>> {
    const { store } = this.#parts;
    const head = await store.head(contextId);
    if (head === undefined) return new Map(records.map((record) => [record, record]));
    const heldThrough = (erasure: Kept): Promise<number> => this.#heldThrough(head, erasure);
    return await recordsToRepeat({ store, head, records, moves, heldThrough });
  }

  /** Returns the last sequence at which the database has an entry of the erasure; 0 if there is none. */
  async #heldThrough({ log, latest }: Head, { to, hashes }: Kept): Promise<number> {
    const first = to - hashes.length / hashBytes + 1;
    if (latest < first) return 0;
    const stored = await this.#parts.store.contentHashes(log, first, Math.min(to, latest) - first + 1);
    const same = sameHashes(hashes, stored);
    return same === 0 ? 0 : first + same - 1;
  }

  /** Returns true if the database had lost the erasure, and it is repeated. */
  async #repeat(
    contextId: string,
    erasure: Kept,
    { by, reason }: ErasureFacts,
    signal: AbortSignal,
  ): Promise<boolean> {
    signal.throwIfAborted();
    const { store, erasures } = this.#parts;
    const { from, sequence } = erasure;
    const head = await store.head(contextId);
    if (head !== undefined)
      for await (const stored of erasuresOf(store, { log: head.log, after: sequence - 1, through: sequence }))
        if (stored.erasedAtNs === erasure.erasedAtNs) return false;
    const last = head === undefined ? 0 : await this.#heldThrough(head, erasure);
    const takesAll = erasure.isWhole && from === 1 && last === (head?.latest ?? 0);
    if (takesAll && needsPlaceholders(erasure, erasure.to - last)) {
      await erasures.eraseLost(contextId, head, erasure, signal);
      return true;
    }
    if (last === 0) return false;
    const range = takesAll
      ? { from: undefined, to: undefined, ifLatest: BigInt(last) }
      : { from: BigInt(from), to: BigInt(last) };
    try {
      return !(await erasures.erase({ contextId, ...range, by, reason, idempotencyKey: "" }, signal))
        .duplicate;
    } catch (error) {
      if (error instanceof LedgerError && error.facts.reason === "ERASURE_RECORDS_STAY") return false;
      throw error;
    }
  }
}

/** Returns the number of hashes with which both lists begin. */
function sameHashes(one: Uint8Array, other: Uint8Array): number {
  const at = (hashes: Uint8Array, index: number): Uint8Array =>
    hashes.subarray(index * hashBytes, (index + 1) * hashBytes);
  let count = 0;
  while (count * hashBytes < other.length && sameBytes(at(one, count), at(other, count))) count += 1;
  return count;
}

function bytesOf(contextId: string, kept: readonly Kept[]): number {
  return kept.reduce(
    (sum, { hashes, reason }) => sum + overheadBytes + contextId.length + reason.length + hashes.length,
    0,
  );
}
