/**
 * Merges the records of logs from the tail into `head`, `stretch`, `finder` and `subtree`. A merge changes nothing that a reader sees.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { type Frontier, hashBytes } from "../../../core/hasher.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { loadMerkleCoreSync, type MerkleCore } from "../../../hash/merkle-core.ts";
import { emptyFrontier, oneBits } from "../../../core/merkle/frontier.ts";
import { growTrees } from "../../../core/merkle/grow-trees.ts";
import { sealed, unsealed } from "../checksum.ts";
import { EntryReader } from "../entries/entry-reader.ts";
import { stretchEntries } from "../entries/frame.ts";
import { FactsReader, subtreeLeaves, subtreeLevelMax } from "../facts.ts";
import { DamageError } from "../sqlite-failure.ts";
import { prepareAll, type Statements } from "../statements.ts";
import type { HeapView } from "./heap-view.ts";
import { firstAfter, type LogState, openSpan } from "./log-pointers.ts";
import { placeOf, pointerBytes, sealPointers } from "./pointers.ts";
import { FinderRows, type StretchWriter } from "./stretch-writer.ts";

/** The unmerged blocks of a log. */
export interface Unmerged extends Omit<LogState, "latest" | "hasBlocks"> {
  readonly sealedFrontier: Uint8Array | null;
  readonly records: readonly number[];
}

/** Pointers from sequence `first` on: those that go to `stretch`, and those that stay in the row of `head`. */
interface SplitPointers {
  readonly first: number;
  readonly full: Uint8Array;
  readonly open: Uint8Array;
}

let core: MerkleCore | undefined;

/** Returns how many tree nodes the merges of this thread have hashed in the Merkle core. */
export function nodesMerged(): number {
  return core?.nodesHashed() ?? 0;
}

/** Returns the frontier in a row of `head`; undefined if it has none, or a damaged one. */
export function storedFrontier(log: number, size: number, value: unknown): Frontier | undefined {
  if (size === 0) return emptyFrontier;
  const subtrees = unsealed(value, placeOf(log, size));
  return subtrees?.length === hashBytes * oneBits(size) ? { size, subtrees } : undefined;
}

/** Works within the caller's transaction. Throws what SQLite throws, and DamageError. */
export class LogMerger {
  readonly #heap: HeapView;
  readonly #stretches: StretchWriter;
  readonly #entries: EntryReader;
  readonly #facts: FactsReader;
  readonly #sql: Statements<typeof texts>;

  constructor(db: Database, heap: HeapView, stretches: StretchWriter) {
    this.#heap = heap;
    this.#stretches = stretches;
    this.#entries = new EntryReader(db, heap);
    this.#facts = new FactsReader(db);
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Returns the blocks up to position `through`, of about `entriesMax` entries; undefined if no head names the log. */
  unmerged(log: number, through = Infinity, entriesMax = Infinity): Unmerged | undefined {
    const [row] = this.#sql.row.values(log) as [number, number, Uint8Array | null, Uint8Array | null][];
    if (row === undefined) return undefined;
    const [stored, merged, sealedPointers, sealedFrontier] = row;
    const { tail } = this.#heap;
    const blocks = tail.blocksOf(log);
    const from = firstAfter(tail, blocks, merged);
    const to = Math.min(
      firstAfter(tail, blocks, through),
      firstAfter(tail, blocks, merged, stored + entriesMax) + 1,
    );
    return { log, stored, merged, sealedPointers, sealedFrontier, records: blocks.slice(from, to) };
  }

  /** Returns the rows of `finder` that a merge of these blocks needs. */
  finderRows(unmerged: Unmerged): FinderRows {
    const { first, full } = this.#split(unmerged);
    return new FinderRows(first, full);
  }

  /** With `isListed`, `finder` has the rows of these blocks already. */
  merge(logs: readonly Unmerged[], isListed = false): void {
    const { tail } = this.#heap;
    const grown = logs.filter(({ records }) => records.length > 0);
    const frontiers = this.#growTrees(grown);
    for (const one of grown) {
      const { log, merged, records } = one;
      const { first, full, open } = this.#split(one);
      if (full.length > 0) this.#store(log, first, full, isListed);
      const newest = records[records.length - 1] as number;
      const latest = tail.lastOf(newest);
      const { lamport, appendedAtNs, bytes } = tail.headOf(newest);
      const frontier = frontiers.get(log);
      this.#sql.putHead.run(
        latest,
        lamport,
        appendedAtNs,
        bytes,
        newest === tail.newestOf(log, merged) && tail.markedSize(log, merged) === latest ? 1 : 0,
        tail.positionOf(newest),
        frontier === undefined ? null : sealed(frontier.subtrees, placeOf(log, latest)),
        open.length === 0 ? null : sealPointers(open, log, latest),
        log,
      );
    }
    for (const { log, stored, merged, records } of logs) {
      const isMarked = tail.newestOf(log, merged) === undefined && tail.markedSize(log, merged) === stored;
      if (records.length === 0 && isMarked) this.#sql.setLogged.run(log);
    }
  }

  /** Merges a log of which the tail has only a mark, without reading its row. Returns false for any other log. */
  mergeLoneMark(log: number): boolean {
    const { tail } = this.#heap;
    const mark = tail.loneMarkOf(log);
    if (mark !== undefined) this.#sql.setLoggedAt.run(log, tail.lastOf(mark), tail.positionOf(mark));
    return mark !== undefined;
  }

  /** Moves all pointers of a log to `stretch`, so that its head and its blocks can be changed in the tables alone. Call `reopen` afterwards. */
  settle(log: number): void {
    const unmerged = this.unmerged(log);
    if (unmerged === undefined) return;
    this.merge([unmerged]);
    const { bytes, first, count } = openSpan(this.unmerged(log) as Unmerged);
    if (count > 0) this.#store(log, first, bytes, false);
    this.#sql.settle.run(this.#heap.tail.end, log);
  }

  /** Moves the last stretch of a settled log back to its row of `head`, unless it is complete: in `stretch` it takes the room of 64 pointers. */
  reopen(log: number): void {
    const stored = this.#heap.pointers.stateOf(log)?.stored ?? 0;
    const open = this.#stretches.takeIncomplete(log, stored);
    if (open !== undefined) this.#sql.reopen.run(sealPointers(open, log, stored), log);
  }

  /** As `settle`, for a log whose row is about to be deleted. Leaves `finder` alone, so that damage there does not keep the log. */
  retire(log: number): void {
    const unmerged = this.unmerged(log);
    if (unmerged === undefined) return;
    const { bytes, first } = openSpan(unmerged);
    this.#stretches.append(log, first, this.#heap.tail.pointersOf(unmerged.records, bytes));
  }

  #split(unmerged: Unmerged): SplitPointers {
    const { bytes, first } = openSpan(unmerged);
    const pointers = this.#heap.tail.pointersOf(unmerged.records, bytes);
    const latest = first - 1 + pointers.length / pointerBytes;
    const fullBytes = Math.max(0, pointers.length - pointerBytes * (latest % stretchEntries));
    return { first, full: pointers.subarray(0, fullBytes), open: pointers.subarray(fullBytes) };
  }

  #store(log: number, first: number, pointers: Uint8Array, isListed: boolean): void {
    this.#stretches.append(log, first, pointers);
    if (!isListed) this.#stretches.list(log, new FinderRows(first, pointers));
  }

  /** Writes the subtrees that the blocks complete, and returns the new frontier of each log whose old one is known. */
  #growTrees(logs: readonly Unmerged[]): Map<number, Frontier | undefined> {
    const trees = logs.flatMap(({ log, stored, sealedFrontier, records }) => {
      const frontier = storedFrontier(log, stored, sealedFrontier) ?? this.#computeFrontier(log, stored);
      return frontier === undefined ? [] : { log, frontier, leaves: this.#heap.tail.hashesOf(records) };
    });
    const frontiers = growTrees(trees, (core ??= loadMerkleCoreSync()), (tree, level, first, roots) => {
      for (let at = 0; at < roots.length; at += hashBytes) {
        const root = roots.subarray(at, at + hashBytes);
        this.#sql.putSubtree.run(trees[tree]?.log, level / 8, first + at / hashBytes, root);
      }
    });
    return new Map(trees.map(({ log }, tree) => [log, frontiers[tree]]));
  }

  /** Returns undefined if a subtree or a hash is missing; proofs then compute and write what they need. */
  #computeFrontier(log: number, size: number): Frontier | undefined {
    const parts: Uint8Array[] = [];
    for (let level = subtreeLevelMax; level >= 0; level -= 1) {
      const nodes = Math.floor(size / subtreeLeaves(level));
      const count = nodes % subtreeLeaves(1);
      if (count === 0) continue;
      // Damage that SQLite itself finds ends the transaction, so it is not caught.
      const hashes =
        level === 0
          ? unlessThrown(() => this.#entries.contentHashes(log, nodes - count + 1, count), DamageError)
          : this.#facts.subtreeRoots(log, level, nodes - count, count);
      if (hashes?.length !== hashBytes * count) return undefined;
      parts.push((core ??= loadMerkleCoreSync()).extend(emptyFrontier, hashes, "rfc6962").subtrees);
    }
    return { size, subtrees: Bun.concatArrayBuffers(parts, Infinity, true) };
  }
}

const texts = {
  row: "SELECT latest, merged, pointers, frontier FROM head WHERE log = ?",
  putHead: `UPDATE head SET latest = ?, lamport = ?, appended_at_ns = ?, bytes = ?, logged = ?, merged = ?, frontier = ?, pointers = ?
       WHERE log = ?`,
  setLogged: "UPDATE head SET logged = 1 WHERE log = ? AND logged = 0",
  setLoggedAt: "UPDATE head SET logged = 1 WHERE log = ? AND logged = 0 AND latest = ? AND merged < ?",
  settle: "UPDATE head SET pointers = NULL, merged = ? WHERE log = ?",
  reopen: "UPDATE head SET pointers = ? WHERE log = ?",
  putSubtree: "INSERT OR REPLACE INTO subtree (log, level, position, root) VALUES (?, ?, ?, ?)",
};
