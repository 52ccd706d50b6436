import type { Database } from "bun:sqlite";
import { idSeedOf } from "../entries/stored-block.ts";
import type { LogPointers } from "./log-pointers.ts";
import { idHashAt, pointerBytes } from "./pointers.ts";

/** The hashes of the ids of some entries that follow sequence `after`. */
export interface IdHashes {
  readonly seed: number;
  readonly after: number;
  readonly hashes: readonly number[];
}

export type ReadIdHashes = (log: number, through: number) => IdHashes | undefined;

/** They take about as long as one search for an id. */
const entriesPerRead = 128;

/** Returns a function that reads the newest hashes up to a sequence, unless the log has rows outside the heap. It throws as `pointers` do. */
export function idHashReader(db: Database, pointers: LogPointers): ReadIdHashes {
  const staging = db.prepare("SELECT 1 FROM staging WHERE log = ?");
  const seed = idSeedOf(db);
  return (log, through) => {
    const state = pointers.stateOf(log);
    if (state?.hasBlocks !== false || staging.get(log) !== null) return undefined;
    const last = Math.min(through, state.latest);
    const after = Math.max(0, last - entriesPerRead);
    const hashes: number[] = [];
    for (const { bytes, at, first, count } of pointers.spans(state, { log, after, through: last }))
      for (let index = Math.max(0, after + 1 - first); index < count && first + index <= last; index += 1) {
        const hash = idHashAt(bytes, at + pointerBytes * index);
        if (hash !== undefined) hashes.push(hash);
      }
    return { seed, after, hashes };
  };
}
