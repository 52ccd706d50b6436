/**
 * Finds the pointers of a log: the oldest in `stretch`, then those in its row of `head`, and the newest in the tail.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { stretchEntries } from "../entries/frame.ts";
import { idSeedOf } from "../entries/stored-block.ts";
import { prepareAll, type Statements } from "../statements.ts";
import { idHashAt, pointerBytes, type PointerSpan, stretchNumber, unsealPointers } from "./pointers.ts";
import type { Tail } from "./tail.ts";

/** The log of a context. */
export interface LogState {
  readonly log: number;
  /** With the tail. */
  readonly latest: number;
  /** `latest` and `merged` of its row. */
  readonly stored: number;
  readonly merged: number;
  /** True if `block` or `entry` may have some of its entries. */
  readonly hasBlocks: boolean;
  /** The column `pointers`, unchecked. */
  readonly sealedPointers: Uint8Array | null;
}

export interface SpanRange {
  readonly log: number;
  readonly after: number;
  readonly through: number;
  readonly newestFirst?: boolean | undefined;
}

/** The hashes of the ids of some entries that follow sequence `after`. */
export interface IdHashes {
  readonly seed: number;
  readonly after: number;
  readonly hashes: readonly number[];
}

const noPointers = new Uint8Array(0);

/** Methods throw what SQLite throws, and PointerDamage. */
export class LogPointers {
  readonly #db: Database;
  readonly #tail: Tail;
  readonly #sql: Statements<typeof texts>;
  #seed: number | undefined;

  constructor(db: Database, tail: Tail) {
    this.#db = db;
    this.#tail = tail;
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** The seed of the hashes in pointers. Read late, so that damage there does not keep a file from being verified. */
  get seed(): number {
    return (this.#seed ??= idSeedOf(this.#db));
  }

  /** Returns undefined if no head names the log. All its pointers are in `stretch` then, and `finder` may lack them. */
  stateOf(log: number): LogState | undefined {
    const [row] = this.#sql.state.values(log) as [number, number, number, Uint8Array | null][];
    if (row === undefined) return undefined;
    const [stored, merged, hasBlocks, sealedPointers] = row;
    const newest = this.#tail.newestOf(log, merged);
    const latest = newest === undefined ? stored : this.#tail.lastOf(newest);
    return { log, latest, stored, merged, hasBlocks: hasBlocks !== 0, sealedPointers };
  }

  /** Yields spans that have the pointers of a range, and perhaps more. With `hash`, spans without it may be left out. */
  *spans(state: LogState | undefined, range: SpanRange, hash?: number): Generator<PointerSpan> {
    if (state === undefined) return yield* this.#stretches(range, undefined);
    if (range.newestFirst === true) yield* this.#tailSpans(state, range, hash);
    if (range.after < state.stored) yield* this.storedSpans(state, range, hash);
    if (range.newestFirst !== true) yield* this.#tailSpans(state, range, hash);
  }

  /** As `spans`, without the tail. */
  *storedSpans(state: LogState, range: SpanRange, hash?: number): Generator<PointerSpan> {
    const { log, after, newestFirst } = range;
    // Damage to the row of `head` does not keep earlier stretches from being read.
    if (stretchNumber(range.through) < stretchNumber(state.stored))
      return yield* this.#stretches(range, hash);
    const open = openSpan(state);
    const hasOpen = open.count > 0 && open.first <= range.through;
    if (hasOpen && newestFirst === true) yield open;
    const through = Math.min(range.through, open.first - 1);
    if (after < through) yield* this.#stretches({ log, after, through, newestFirst }, hash);
    if (hasOpen && newestFirst !== true) yield open;
  }

  /** Returns the hashes of the last 128 entries up to a sequence, unless the log has rows outside the heap. */
  idHashes(log: number, upTo: number): IdHashes | undefined {
    const state = this.stateOf(log);
    if (state?.hasBlocks !== false || this.#sql.staging.get(log) !== null) return undefined;
    const through = Math.min(upTo, state.latest);
    const after = Math.max(0, through - 2 * stretchEntries);
    const hashes: number[] = [];
    for (const { bytes, at, first, count } of this.spans(state, { log, after, through }))
      for (
        let index = Math.max(0, after + 1 - first);
        index < count && first + index <= through;
        index += 1
      ) {
        const hash = idHashAt(bytes, at + pointerBytes * index);
        if (hash !== undefined) hashes.push(hash);
      }
    return { seed: this.seed, after, hashes };
  }

  /** Returns the 64 pointers of a row of `stretch`. */
  stretch(log: number, number: number): Uint8Array | undefined {
    const [row] = this.#sql.stretch.values(log, number);
    return row && unsealPointers(row[0], log, stretchEntries * (number + 1));
  }

  *#stretches({ log, after, through, newestFirst }: SpanRange, hash?: number): Generator<PointerSpan> {
    const sql = this.#sql;
    const bounds = [log, stretchNumber(after + 1), stretchNumber(through)] as const;
    const rows =
      hash === undefined
        ? (newestFirst === true ? sql.newestStretches : sql.oldestStretches).iterate(...bounds)
        : (newestFirst === true ? sql.newestFound : sql.oldestFound).iterate(...bounds, hash);
    for (const { number, pointers } of rows as Iterable<{ number: number; pointers?: unknown }>) {
      const last = stretchEntries * (number + 1);
      const bytes = hash === undefined ? unsealPointers(pointers, log, last) : this.stretch(log, number);
      const first = last - stretchEntries + 1;
      // A merge lists the hashes of a long log before it writes the stretches.
      if (bytes !== undefined) yield { bytes, at: 0, first, count: Math.min(last, through) - first + 1 };
    }
  }

  *#tailSpans(
    state: LogState,
    { after, through, newestFirst }: SpanRange,
    hash: number | undefined,
  ): Generator<PointerSpan> {
    if (state.latest === state.stored || through <= state.stored) return;
    const tail = this.#tail;
    const blocks = tail.blocksOf(state.log);
    const from = firstAfter(tail, blocks, state.merged, after);
    const to = Math.min(blocks.length - 1, firstAfter(tail, blocks, state.merged, through - 1));
    const [step, last] = newestFirst === true ? [-1, from] : [1, to];
    for (let index = from + to - last; ; index += step) {
      index = nextWith(tail, blocks, hash, index, last, step);
      if (step * index > step * last) return;
      yield tail.spanOf(blocks[index] as number);
    }
  }
}

/** Returns the first index from `index` towards `last` whose block has the hash, or one beyond. A plain loop is many times faster than a generator's. */
function nextWith(
  tail: Tail,
  blocks: readonly number[],
  hash: number | undefined,
  index: number,
  last: number,
  step: number,
): number {
  let next = index;
  while (hash !== undefined && step * next <= step * last && !tail.hasHash(blocks[next] as number, hash))
    next += step;
  return next;
}

/** Returns the pointers in a log's row of `head`. Throws PointerDamage. */
export function openSpan(state: Pick<LogState, "log" | "stored" | "sealedPointers">): PointerSpan {
  const { log, stored, sealedPointers } = state;
  const bytes = sealedPointers === null ? noPointers : unsealPointers(sealedPointers, log, stored);
  const count = bytes.length / pointerBytes;
  return { bytes, at: 0, first: stored - count + 1, count };
}

/** Returns the index of the first of a log's blocks that came after position `merged` and ends after `sequence`. */
export function firstAfter(tail: Tail, blocks: readonly number[], merged: number, sequence = 0): number {
  let [low, high] = [0, blocks.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const record = blocks[middle] as number;
    if (tail.positionOf(record) > merged && tail.lastOf(record) > sequence) high = middle;
    else low = middle + 1;
  }
  return low;
}

const stretches = "SELECT number, pointers FROM stretch WHERE log = +? AND number >= ? AND number <= ?";
const onLevel = (level: number): string =>
  `SELECT stretch AS number FROM finder
     WHERE log = +?1 AND level = ${level} AND hash = +?4 AND stretch >= ?2 AND stretch <= ?3`;
const found = `${onLevel(0)} UNION ${onLevel(1)} ORDER BY number`;

const texts = {
  state: "SELECT latest, merged, has_blocks, pointers FROM head WHERE log = ?",
  staging: "SELECT 1 FROM staging WHERE log = ?",
  stretch: "SELECT pointers FROM stretch WHERE log = ? AND number = ?",
  oldestStretches: `${stretches} ORDER BY number`,
  newestStretches: `${stretches} ORDER BY number DESC`,
  oldestFound: found,
  newestFound: `${found} DESC`,
};
