/**
 * What is kept beside the entries: hashes in bulk, signed heads, damage, the id of the ledger. A new fact is a table in
 * `migrations.ts`, its type in the store port, and how it is written and read here.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import { assert } from "../../core/assert.ts";
import { hashBytes } from "../../core/hasher.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import type { CommitExtras, RepeatedId, SignedHead } from "../ledger/store-port.ts";
import { consumerColumns, consumerValues } from "./consumer-columns.ts";
import { prepareAll, type Statements } from "./statements.ts";

/** Throws what SQLite throws. */
export class FactsReader {
  readonly #sql: Statements<typeof readTexts>;
  #nodeId: Uint8Array | undefined;

  constructor(db: Database) {
    this.#sql = prepareAll(db, readTexts);
  }

  subtreeRoots(log: number, level: number, first: number, count: number): Uint8Array {
    return packedHashes(this.#sql.joinedRoots, this.#sql.roots, first, [log, level, first, first + count]);
  }

  signedHead(contextId: string): SignedHead | undefined {
    const row = this.#sql.signed.values(encodeUtf8(contextId))[0];
    return row && toSigned(contextId, row);
  }

  damaged(limit: number): { readonly log: number; readonly sequence: number }[] {
    const rows = this.#sql.damaged.values(limit);
    return rows.map(([log, sequence]) => ({ log: Number(log), sequence: Number(sequence) }));
  }

  nodeId(): Uint8Array {
    this.#nodeId ??= this.#sql.nodeId.values()[0]?.[0] as Uint8Array | undefined;
    assert(this.#nodeId !== undefined, "the migration that makes the table gives it its row");
    return this.#nodeId.slice();
  }
}

export function toSigned(contextId: string, [generation, size, root]: readonly unknown[]): SignedHead {
  return { contextId, generation: Number(generation), size: Number(size), root: root as Uint8Array };
}

/** Joining in SQLite halves the time of a value for each row. group_concat takes bytes as they are, and rows in the order of their index. */
export function joined(column: string): string {
  return `CAST(group_concat(${column}, '') AS BLOB)`;
}

/**
 * Returns the hashes from position `first` up to the first that is missing or has another length. Both statements take `span`.
 * `whole` gives a row `count, last position, joined hashes`; `each` gives rows `position, hash`, and runs only if one is faulty.
 */
export function packedHashes(
  whole: Statement,
  each: Statement,
  first: number,
  span: readonly number[],
): Uint8Array {
  const [count, last, joined] = whole.values(...span)[0] as [bigint, bigint | null, Uint8Array | null];
  if (joined === null) return new Uint8Array(0);
  const isWhole = Number(last) === first + Number(count) - 1 && joined.length === Number(count) * hashBytes;
  return isWhole ? joined : packedUntilGap(each.values(...span), first);
}

/** Packs the hashes of rows `position, hash` up to the first that is missing or has another length. */
function packedUntilGap(rows: unknown[][], first: number): Uint8Array {
  const hashes = new Uint8Array(rows.length * hashBytes);
  let count = 0;
  for (const [position, hash] of rows as [bigint, Uint8Array][]) {
    if (Number(position) !== first + count || hash.length !== hashBytes) break;
    hashes.set(hash, count * hashBytes);
    count += 1;
  }
  return hashes.slice(0, count * hashBytes);
}

const someSubtrees = "FROM subtree WHERE log = +? AND level = +? AND position >= ? AND position < ?";

const readTexts = {
  joinedRoots: `SELECT count(*), max(position), ${joined("root")} ${someSubtrees}`,
  roots: `SELECT position, root ${someSubtrees} ORDER BY position`,
  signed: "SELECT generation, size, root FROM signed WHERE context = ?",
  damaged: "SELECT log, sequence FROM damaged ORDER BY log, sequence LIMIT +?",
  nodeId: "SELECT id FROM node",
};

/** Ids that one look takes: about 2 ms, in which the event loop does nothing else. */
export const idsLookedAtMax = 8192;

/** Returns what a look at `ids`, sorted and at most `idsLookedAtMax`, has found; fewer are the last of their log. */
export function repeatedAmong(ids: readonly Uint8Array[]): RepeatedId {
  let before: Uint8Array | undefined;
  for (const id of ids) {
    if (before !== undefined && sameBytes(before, id)) return { kind: "found", id: decodeUtf8(id) };
    before = id;
  }
  if (before === undefined || ids.length < idsLookedAtMax) return { kind: "none" };
  return { kind: "more", after: decodeUtf8(before) };
}

export class FactsWriter {
  readonly #sql: Statements<typeof writeTexts>;

  constructor(db: Database) {
    this.#sql = prepareAll(db, writeTexts);
  }

  /**
   * Writes one commit's part. `lastOf` returns the last sequence of a log that is covered or staged: whoever works
   * on a log that was discarded meanwhile leaves nothing behind.
   */
  write(
    { subtrees = [], signed = [], damage = [], consumers = [] }: CommitExtras,
    lastOf: (log: number) => number,
  ): void {
    for (const { log, level, index, root } of subtrees) {
      if ((index + 1) * subtreeLeaves(level) > lastOf(log)) continue;
      this.#sql.doubtFrontier.run(log, level, index, root);
      this.#sql.putSubtree.run(log, level, index, root);
    }
    for (const { contextId, generation, size, root } of signed)
      this.#sql.putSigned.run(encodeUtf8(contextId), generation, size, root);
    for (const { log, sequence, damaged } of damage) {
      if (!damaged) this.#sql.clearDamaged.run(log, sequence);
      else if (sequence <= lastOf(log)) this.#sql.setDamaged.run(log, sequence);
    }
    for (const { kind, row } of consumers) {
      if (kind === "put") this.#sql.putConsumer.run(...consumerValues(row));
      else this.#sql.dropConsumer.run(encodeUtf8(row.name), row.savedAtNs);
    }
  }

  /** A context is gone: what was signed of it is not of the next one with its id. */
  forgetSigned(contextId: string): void {
    this.#sql.deleteSigned.run(encodeUtf8(contextId));
  }

  /** Deletes what is known of the rows of `log` after `keep`, and of subtrees that reach beyond it. */
  forget(log: number, keep: number): void {
    for (let level = 1; level <= subtreeLevelMax; level += 1) {
      this.#sql.deleteSubtrees.run(log, level, Math.floor(keep / subtreeLeaves(level)));
    }
    this.#sql.deleteDamaged.run(log, keep);
  }
}

const writeTexts = {
  // The frontier may have been computed from the root that is corrected.
  doubtFrontier: `UPDATE head SET frontier = NULL
       WHERE log = ?1 AND ?4 <> (SELECT root FROM subtree WHERE log = ?1 AND level = ?2 AND position = ?3)`,
  putSubtree: "INSERT OR REPLACE INTO subtree (log, level, position, root) VALUES (?, ?, ?, ?)",
  putSigned: "INSERT OR REPLACE INTO signed (context, generation, size, root) VALUES (?, ?, ?, ?)",
  deleteSigned: "DELETE FROM signed WHERE context = ?",
  setDamaged: "INSERT OR IGNORE INTO damaged (log, sequence) VALUES (?, ?)",
  clearDamaged: "DELETE FROM damaged WHERE log = ? AND sequence = ?",
  deleteSubtrees: "DELETE FROM subtree WHERE log = ? AND level = ? AND position >= ?",
  deleteDamaged: "DELETE FROM damaged WHERE log = ? AND sequence > ?",
  putConsumer: `INSERT INTO consumer (${consumerColumns}) VALUES (?, ?, ?, ?, ?, ?)
       ON CONFLICT (name) DO UPDATE SET prefix = excluded.prefix, key = excluded.key, cursor = excluded.cursor,
         saved_at_ns = excluded.saved_at_ns, is_deleted = excluded.is_deleted
       WHERE excluded.saved_at_ns > saved_at_ns`,
  dropConsumer: "DELETE FROM consumer WHERE name = ? AND saved_at_ns <= ?",
};

/** The highest level on which a log of 2^53 - 1 entries can have a full subtree. */
export const subtreeLevelMax = 6;

/** Returns how many leaves a full subtree has, see `NewSubtree`. */
export function subtreeLeaves(level: number): number {
  return 256 ** level;
}
