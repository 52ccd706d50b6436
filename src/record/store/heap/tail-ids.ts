import { firstAfter, type LogState } from "./log-pointers.ts";
import { idHashAt, pointerBytes, type PointerSpan } from "./pointers.ts";
import type { Tail } from "./tail.ts";

/** Up to so many entries are searched one by one. */
const searchedEntriesMax = 64;
/** Stands for several blocks. */
const ambiguous = -1;

interface LogIds {
  /** The record of the block with each hash. */
  readonly blocks: Map<number, number>;
  /** How many of the log's blocks in the tail were looked at. */
  indexed: number;
}

/** Finds hashes of ids in a tail that only grows and drops. Only busy logs get an index, at their first search. */
export class TailIds {
  readonly #tail: Tail;
  readonly #byLog = new Map<number, LogIds>();
  #dropped = 0;

  constructor(tail: Tail) {
    this.#tail = tail;
  }

  /** Returns the spans of the unmerged blocks of a log that may have an id with this hash, ascending. */
  spansWith({ log, latest, stored, merged }: LogState, hash: number): PointerSpan[] {
    if (latest === stored) return [];
    const tail = this.#tail;
    const blocks = tail.blocksOf(log);
    const record = latest - stored <= searchedEntriesMax ? ambiguous : this.#indexOf(log, blocks).get(hash);
    if (record === ambiguous)
      return blocks.slice(firstAfter(tail, blocks, merged)).map((one) => tail.spanOf(one));
    return record === undefined || tail.positionOf(record) <= merged ? [] : [tail.spanOf(record)];
  }

  #indexOf(log: number, blocks: readonly number[]): Map<number, number> {
    if (this.#dropped !== this.#tail.dropped) this.#byLog.clear();
    this.#dropped = this.#tail.dropped;
    let ids = this.#byLog.get(log);
    if (ids === undefined) this.#byLog.set(log, (ids = { blocks: new Map(), indexed: 0 }));
    for (; ids.indexed < blocks.length; ids.indexed += 1) {
      const record = blocks[ids.indexed] as number;
      const { bytes, at, count } = this.#tail.spanOf(record);
      for (let index = 0; index < count; index += 1) {
        const hash = idHashAt(bytes, at + pointerBytes * index);
        if (hash !== undefined) ids.blocks.set(hash, ids.blocks.has(hash) ? ambiguous : record);
      }
    }
    return ids.blocks;
  }
}
