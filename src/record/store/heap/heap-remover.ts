/**
 * Takes blocks out of `heap`, with their pointers and their references to shared values. Erasure, repair and truncation write the entries
 * that remain to `block`.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import type { NewRow } from "../../ledger/store-port.ts";
import { type Block, blockEntriesMax, stretchEntries } from "../entries/frame.ts";
import { toBlock } from "../entries/stored-block.ts";
import { unlessDamaged } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { sharingKeys } from "../values/sharing-rule.ts";
import type { ValueWriter } from "../values/value-writer.ts";
import { heapColumns, type HeapRow } from "./heap-rows.ts";
import type { HeapView } from "./heap-view.ts";
import { isSharedSql, mayHavePartsSql, parentOf } from "./heap-wires.ts";
import type { LogMerger } from "./log-merger.ts";
import type { SpanRange } from "./log-pointers.ts";
import { hashesOf, pointerBytes, type Run, runsOf, stretchNumber } from "./pointers.ts";
import type { StretchWriter } from "./stretch-writer.ts";

/** A block as its pointers describe it. */
export interface HeapBlock {
  readonly first: number;
  readonly last: number;
  /** Of each entry; undefined if it has no findable id. */
  readonly idHashes: readonly (number | undefined)[];
  /** Reads the block. One that is lost has an empty frame; so has one that cannot be decompressed, unless it is read `forErasure`. */
  read(forErasure: boolean): Block;
}

const nothing = new Uint8Array(0);

/** Works within the caller's transaction. Throws what SQLite throws, and DamageError. */
export class HeapRemover {
  /** The digests up to this position may have hashes of the keys and ids of removed entries. */
  removedThrough: number;
  readonly #heap: HeapView;
  readonly #merger: LogMerger;
  readonly #stretches: StretchWriter;
  readonly #values: ValueWriter;
  readonly #sql: Statements<typeof texts>;

  constructor(
    db: Database,
    heap: HeapView,
    merger: LogMerger,
    stretches: StretchWriter,
    values: ValueWriter,
  ) {
    this.#values = values;
    this.removedThrough = heap.tail.end;
    this.#heap = heap;
    this.#merger = merger;
    this.#stretches = stretches;
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Offers each block with entries of a range to `take`, and deletes those for which that returns true. */
  remove(range: SpanRange, take: (block: HeapBlock) => boolean): void {
    const state = this.#heap.pointers.stateOf(range.log);
    if (state !== undefined && range.after >= state.latest) return;
    this.#merger.settle(range.log);
    this.#removeSettled(range, take);
    this.#merger.reopen(range.log);
  }

  /** Heals the shared values of an entry that is repaired, before its block is read. */
  healWith({ key, wire }: NewRow): void {
    if (sharingKeys.includes(key)) this.#values.heal(wire);
  }

  /** Returns first sequence, last sequence and bytes of the newest blocks that end after `after`, of a log that no head names. */
  newestSizes(log: number, after: number, entriesMax: number): number[][] {
    const sizes: number[][] = [];
    if (this.#heap.pointers.stateOf(log) !== undefined) return sizes;
    const range = { log, after, through: Number.MAX_SAFE_INTEGER, newestFirst: true };
    let entries = 0;
    for (const [position, last] of this.#heap.reader.blocks(undefined, range)) {
      const [count = 1, bytes = 0] = (this.#sql.size.values(position)[0] ?? []) as number[];
      sizes.push([last - count + 1, last, bytes]);
      entries += count;
      if (entries >= entriesMax) break;
    }
    return sizes;
  }

  #removeSettled({ log, after, through }: SpanRange, take: (block: HeapBlock) => boolean): void {
    const around = { log, after: Math.max(0, after - blockEntriesMax), through: through + blockEntriesMax };
    const stretches = new Map<number, Uint8Array>();
    for (const { first, bytes } of this.#heap.pointers.spans(undefined, around))
      stretches.set(stretchNumber(first), bytes);
    const listed = new Map<number, Set<number>>();
    for (const run of runsOf(stretches)) {
      const { position, first, idHashes } = run;
      const last = first + idHashes.length - 1;
      if (last <= after || first > through) continue;
      if (!take({ first, last, idHashes, read: (forErasure) => this.#read(log, run, forErasure) })) continue;
      // The removal of other blocks must not depend on the pages of shared values.
      if (this.#sql.sharesNothing.get(position) === null) this.#values.remove(parentOf(position));
      this.#sql.deleteBlock.run(position);
      for (let sequence = first; sequence <= last; sequence += 1) {
        const number = stretchNumber(sequence);
        const pointers = stretches.get(number) as Uint8Array;
        if (!listed.has(number)) listed.set(number, hashesOf(pointers));
        const at = pointerBytes * ((sequence - 1) % stretchEntries);
        pointers.fill(0, at, at + pointerBytes);
      }
    }
    if (listed.size === 0) return;
    for (const [number, hashes] of listed)
      this.#stretches.thin(log, number, stretches.get(number) as Uint8Array, hashes);
    this.#sql.noteBlocks.run(log);
    const { tail } = this.#heap;
    this.removedThrough = Math.max(
      this.removedThrough,
      tail.blocksOf(log).length > 0 ? tail.end : tail.dropped,
    );
  }

  #read(log: number, { position, first, idHashes: { length: count } }: Run, forErasure: boolean): Block {
    const last = first + count - 1;
    const row = this.#sql.block.get(position) as HeapRow | null;
    const isExpected = row?.log === log && row.last === last && row.count === count;
    const wires = isExpected
      ? unlessDamaged(() => this.#heap.wires[forErasure ? "plainOrZeros" : "plain"](row, position))
      : undefined;
    const key = row?.key instanceof Uint8Array ? row.key : null;
    if (!isExpected || wires === undefined)
      return toBlock(log, {
        last,
        count,
        key,
        frame: nothing,
        hashes: row?.hashes ?? nothing,
        wires: nothing,
      });
    return toBlock(log, { ...row, wires });
  }
}

const texts = {
  block: `SELECT ${heapColumns} FROM heap WHERE position = ?`,
  size: `SELECT count, iif(${isSharedSql}, plain_bytes, length(wires)) FROM heap WHERE position = ?`,
  sharesNothing: `SELECT 1 FROM heap WHERE position = ? AND ${mayHavePartsSql} IS NOT TRUE`,
  deleteBlock: "DELETE FROM heap WHERE position = ?",
  noteBlocks: "UPDATE head SET has_blocks = 1 WHERE log = ?",
};
