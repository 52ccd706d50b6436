/**
 * Writes the tables `context` and `head` for commits. A plain append changes neither, but for the first one of a context: its head goes
 * into the digest.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { decodeUtf8 } from "../../../core/utf8.ts";
import type { Head } from "../../ledger/store-port.ts";
import { hasSeal } from "../checksum.ts";
import type { HeapView } from "../heap/heap-view.ts";
import type { LogMerger } from "../heap/log-merger.ts";
import { placeOf } from "../heap/pointers.ts";
import type { PackedHeadChange } from "../packed-commit.ts";
import { DamageError } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { KnownHeads } from "./known-heads.ts";

export class HeadDamage extends DamageError {
  constructor(readonly contextId: string) {
    super(`the head of ${JSON.stringify(contextId)} is damaged`);
  }
}

/** Works within the caller's transaction. Throws what SQLite throws, and DamageError. */
export class HeadWriter {
  readonly #heap: HeapView;
  readonly #merger: LogMerger;
  readonly #known = new KnownHeads();
  readonly #sql: Statements<typeof texts>;

  constructor(db: Database, heap: HeapView, merger: LogMerger) {
    this.#heap = heap;
    this.#merger = merger;
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Returns the latest sequence that a head covers in `log`, 0 if none does. */
  latestOf(log: number): number {
    return this.#heap.pointers.stateOf(log)?.latest ?? 0;
  }

  logOf(id: Uint8Array): number | undefined {
    return this.#sql.logOf.values(id)[0]?.[0] as number | undefined;
  }

  /** Tells if a context has this head, and was created at `createdAtNs` if that is given. Only a head that `isReplaced` may be damaged. */
  isAt(
    id: Uint8Array,
    { log, latest }: Pick<Head, "log" | "latest">,
    createdAtNs?: bigint,
    isReplaced = false,
  ): boolean {
    const [row] = this.#sql.base.values(log, id, createdAtNs ?? null) as [number, number, unknown, unknown][];
    if (row === undefined) return false;
    const [stored, merged, frontier, pointers] = row;
    const { tail } = this.#heap;
    // A commit on such a head would not be seen, or would take the place of entries.
    if (!isReplaced && (merged > tail.end || isSealedForOtherSize(pointers ?? frontier, log, stored)))
      throw new HeadDamage(decodeUtf8(id));
    const newest = tail.newestOf(log, merged);
    return latest === (newest === undefined ? stored : tail.lastOf(newest));
  }

  /** Prepares a change whose head goes into the digest. Returns false if it must be written by `move`. */
  admit({ id, from, to }: PackedHeadChange): boolean {
    if (from === undefined) {
      if (this.#sql.insertName.run(id, to.log).changes === 0) return false;
      this.#sql.insertEmpty.run(to.log, id, to.createdAtNs, this.#heap.tail.end);
    } else if (!this.#known.has(id, from, to.createdAtNs) && !this.isAt(id, from, to.createdAtNs))
      return false;
    this.#known.set(id, to);
    return true;
  }

  /** Moves a head over entries that are not in the digest. Returns false if the context has another head than the change is based on. */
  move({ id, from, to }: PackedHeadChange): boolean {
    if (
      from === undefined
        ? this.#sql.insertName.run(id, to.log).changes === 0
        : !this.isAt(id, from, undefined, from.log !== to.log)
    )
      return false;
    if (from?.log === to.log) {
      this.update(to, from.latest === to.latest);
      return true;
    }
    if (from !== undefined) {
      this.#known.forget(from.log);
      this.#merger.retire(from.log);
      this.#sql.deleteHead.run(from.log);
      this.#sql.rename.run(to.log, id);
    }
    this.#sql.insertHead.run(to.log, id, ...valuesOf(to), this.#heap.tail.end);
    this.#merger.reopen(to.log);
    return true;
  }

  /** Overwrites the head of a log. Unless it `hasSameEntries`, its tree and its leaf in the log of logs do not fit any more. */
  update(to: Head, hasSameEntries: boolean): void {
    this.#known.forget(to.log);
    this.#merger.settle(to.log);
    this.#sql.update.run(...valuesOf(to), to.log);
    if (!hasSameEntries) this.#sql.reset.run(to.log);
    this.#merger.reopen(to.log);
  }

  delete(id: Uint8Array, log: number): void {
    this.#known.forget(log);
    this.#merger.retire(log);
    // A trigger deletes the head.
    this.#sql.deleteName.run(id);
  }

  /** An entry of the log was written to `block`, perhaps with another content hash. */
  repaired(log: number): void {
    this.#sql.repaired.run(log);
  }

  rolledBack(): void {
    this.#known.clear();
  }
}

/** Tells if the checksum of a value in a row of `head` proves that one bit of the row's size has flipped. */
function isSealedForOtherSize(value: unknown, log: number, size: number): boolean {
  if (!(value instanceof Uint8Array) || hasSeal(value, placeOf(log, size))) return false;
  return Array.from({ length: 32 }, (_, bit) => size ^ (1 << bit)).some((other) =>
    hasSeal(value, placeOf(log, other)),
  );
}

function valuesOf({ latest, lamport, appendedAtNs, bytes, createdAtNs }: Head): (number | bigint)[] {
  return [latest, lamport, appendedAtNs, bytes, createdAtNs];
}

const columns = "log, id, latest, lamport, appended_at_ns, bytes, created_at_ns, logged, has_blocks, merged";

const texts = {
  logOf: "SELECT log FROM context WHERE id = ?",
  base: "SELECT latest, merged, frontier, pointers FROM head WHERE log = ? AND id = ? AND coalesce(created_at_ns = ?, 1)",
  insertName: "INSERT INTO context (id, log) VALUES (?, ?) ON CONFLICT (id) DO NOTHING",
  rename: "UPDATE context SET log = ? WHERE id = ?",
  deleteName: "DELETE FROM context WHERE id = ?",
  // It is in neither index until its first merge.
  insertEmpty: `INSERT INTO head (${columns}) VALUES (?, ?, 0, 0, 0, 0, ?, 1, 0, ?)`,
  insertHead: `INSERT INTO head (${columns}) VALUES (?, ?, ?, ?, ?, ?, ?, 0, 1, ?)`,
  update:
    "UPDATE head SET latest = ?, lamport = ?, appended_at_ns = ?, bytes = ?, created_at_ns = ? WHERE log = ?",
  reset: "UPDATE head SET logged = 0, has_blocks = 1, frontier = NULL WHERE log = ?",
  repaired: "UPDATE head SET has_blocks = 1, frontier = NULL WHERE log = ?",
  deleteHead: "DELETE FROM head WHERE log = ?",
};
