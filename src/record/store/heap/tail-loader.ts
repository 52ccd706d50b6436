/**
 * Keeps a tail in step with the table `digest`. The records of a damaged or missing digest are made again from `heap`.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { hashBytes } from "../../../core/hasher.ts";
import { blockEntriesMax, checkFrame } from "../entries/frame.ts";
import { idSeedOf, toBlock } from "../entries/stored-block.ts";
import { DamageError, unlessDamaged } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { DigestBuilder, parseDigest } from "./digest.ts";
import type { HeapRow } from "./heap-rows.ts";
import type { WiresReader } from "./heap-wires.ts";
import type { Tail } from "./tail.ts";

/** A row of `heap` with the columns of {@link recordColumns}. */
export interface RecordRow extends HeapRow {
  readonly position: number;
  readonly bytes: number;
  readonly lamport: string;
  readonly appendedAtNs: string;
}

export const recordColumns = `position, log, last, count, bytes, CAST(lamport AS TEXT) AS lamport,
  CAST(appended_at_ns AS TEXT) AS appendedAtNs, plain_bytes AS plainBytes, key, frame, hashes, wires`;

/** Methods throw what SQLite throws, and DamageError. */
export class TailLoader {
  readonly #db: Database;
  readonly #tail: Tail;
  readonly #wires: WiresReader;
  readonly #sql: Statements<typeof texts>;
  #isLoaded = false;

  constructor(db: Database, tail: Tail, wires: WiresReader) {
    this.#wires = wires;
    this.#db = db;
    this.#tail = tail;
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Call it first in a transaction. */
  catchUp(): void {
    const tail = this.#tail;
    const newest = unlessDamaged(() => this.#sql.newest.values()[0]?.[0] as number | null);
    if (this.#isLoaded && newest !== undefined && (newest ?? 0) <= tail.end) return;
    tail.drop(unlessDamaged(() => Number(this.#sql.merged.values()[0]?.[0])) ?? this.#beforeDigests());
    const isComplete = unlessDamaged(() => this.#readDigests()) === true;
    if (!isComplete) this.#rebuild(Number.MAX_SAFE_INTEGER);
    else if (!this.#isLoaded) unlessDamaged(() => this.#rebuild(Number.MAX_SAFE_INTEGER));
    // Heads may be merged up to a digest that is lost, so its position is not used again.
    if ((newest ?? 0) > tail.end) tail.add(newest ?? 0, new Uint8Array(0));
    this.#isLoaded = true;
  }

  /** Stands in for a damaged row of `totals`, so that the file can still be verified. */
  #beforeDigests(): number {
    const [position, value] = (this.#sql.oldest.values()[0] ?? []) as [number?, unknown?];
    return position === undefined ? Number.MAX_SAFE_INTEGER : (parseDigest(value, position)?.after ?? 0);
  }

  /** Returns false if the newest digest is damaged. */
  #readDigests(): boolean {
    const tail = this.#tail;
    let isComplete = true;
    for (const [position, value] of this.#sql.digests.values(tail.end) as [number, unknown][]) {
      const digest = parseDigest(value, position);
      isComplete = digest !== undefined;
      if (digest === undefined) continue;
      if (digest.after > tail.end) this.#rebuild(digest.after);
      tail.add(position, digest.records);
    }
    return isComplete;
  }

  #rebuild(through: number): void {
    const builder = new DigestBuilder();
    let seed: number | undefined;
    let end: number | undefined;
    for (const row of this.#sql.rows.iterate(this.#tail.end, through) as Iterable<RecordRow>) {
      addRow(builder, row, (seed ??= idSeedOf(this.#db)), this.#wires);
      end = row.position;
    }
    if (end !== undefined) this.#tail.add(end, builder.records);
  }
}

/** Adds the record of a stored block to a digest. Throws DamageError if not even its entries can be counted. */
export function addRow(builder: DigestBuilder, row: RecordRow, seed: number, reader: WiresReader): void {
  const { position, log, last, count, key, frame, hashes } = row;
  if (!(count >= 1 && count <= blockEntriesMax) || hashes?.length !== hashBytes * count)
    throw new DamageError(`the block at position ${position} is malformed`);
  const wires = unlessDamaged(() => reader.plain(row, position));
  const block = toBlock(log, { last, count, key, frame, hashes, wires: wires ?? new Uint8Array(0) });
  const head = { bytes: row.bytes, lamport: BigInt(row.lamport), appendedAtNs: BigInt(row.appendedAtNs) };
  builder.addBlock(block, position, head, seed, checkFrame(frame, last, count) !== "damaged");
}

const texts = {
  newest: "SELECT max(position) FROM digest",
  merged: "SELECT (merged & merged_2) | (merged & merged_3) | (merged_2 & merged_3) FROM totals",
  oldest: "SELECT position, records FROM digest ORDER BY position LIMIT 1",
  digests: "SELECT position, records FROM digest WHERE position > ? ORDER BY position",
  rows: `SELECT ${recordColumns} FROM heap WHERE position > ? AND position <= ? ORDER BY position`,
};
