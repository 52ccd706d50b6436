/**
 * Writes blocks to `heap` that move no head: those of a staged log, and those that a head covers already. A record in a digest would
 * move the head, so their pointers go straight to `stretch` and `finder`.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { type Block, lastOf } from "../entries/frame.ts";
import { prepareAll, type Statements } from "../statements.ts";
import type { HeapWriter } from "./heap-writer.ts";
import type { LogMerger } from "./log-merger.ts";
import type { StretchWriter } from "./stretch-writer.ts";

/** Works within the caller's transaction, which must write the digest. Throws what SQLite throws, and DamageError. */
export class HeapPlacer {
  readonly #writer: HeapWriter;
  readonly #merger: LogMerger;
  readonly #stretches: StretchWriter;
  readonly #sql: Statements<typeof texts>;

  constructor(db: Database, writer: HeapWriter, merger: LogMerger, stretches: StretchWriter) {
    this.#writer = writer;
    this.#merger = merger;
    this.#stretches = stretches;
    this.#sql = prepareAll(db, texts, "numbers");
  }

  /** Takes ascending blocks without tombstones, whose entries are in no table. None may lie beyond the log's head, if it has one. */
  place(log: number, blocks: readonly Block[]): void {
    if (blocks.length === 0) return;
    this.#merger.settle(log);
    for (const run of gaplessRuns(blocks))
      this.#stretches.insert(log, (run[0] as Block).sequence, this.#writer.insert(run));
    // A lost digest is rebuilt from all blocks of `heap`, and these must not count as appends then.
    this.#sql.setMerged.run(this.#writer.position, log);
    this.#merger.reopen(log);
  }

  /** Lets reads of a context pass over the other tables, if all its entries are in `heap`. */
  noteIfAllPlaced(log: number): void {
    this.#sql.clearHasBlocks.run(log);
  }
}

function gaplessRuns(blocks: readonly Block[]): Block[][] {
  const runs: Block[][] = [];
  let next = 0;
  for (const block of blocks) {
    if (block.sequence !== next) runs.push([]);
    runs.at(-1)?.push(block);
    next = lastOf(block) + 1;
  }
  return runs;
}

const texts = {
  setMerged: "UPDATE head SET merged = ? WHERE log = ?",
  clearHasBlocks: `UPDATE head SET has_blocks = 0 WHERE log = ?1
    AND NOT EXISTS (SELECT 1 FROM block WHERE log = ?1) AND NOT EXISTS (SELECT 1 FROM entry WHERE log = ?1)`,
};
