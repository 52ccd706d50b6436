/**
 * Shrinks the rows that erasures and older versions leave, ahead of a rebuild of the file. It changes nothing that a reader sees, so a step that is
 * lost, or given up because of damage, does no harm.
 *
 * @module
 */

import type { Database, Statement } from "bun:sqlite";
import { BlockWriter } from "../entries/block-writer.ts";
import { stretchEntries } from "../entries/frame.ts";
import { sqliteCode } from "../sqlite-failure.ts";
import { prepareAll } from "../statements.ts";
import type { Steps } from "../wipe/step-queue.ts";
import type { BlockMover } from "./block-mover.ts";
import { HeapJoiner } from "./heap-joiner.ts";
import type { MergeParts, MergePasses } from "./merge-passes.ts";

interface RepackParts extends Pick<MergeParts, "heap" | "merger" | "stretches"> {
  readonly passes: MergePasses;
  readonly mover: BlockMover;
}

/** Commits wait for a step. */
const rowsPerStep = 128;

/** Throws what SQLite throws. */
export function* repack(db: Database, { heap, merger, mover, passes, stretches }: RepackParts): Steps<void> {
  /** A selection returns the rows that follow the row in its parameters. */
  function* each(selection: Statement, start: number[], work: (...row: number[]) => unknown): Steps<void> {
    for (let after: number[] | undefined = start; after !== undefined;) {
      const rows = selection.values(...after) as number[][];
      if (rows.length > 0) passes.attempt(() => rows.map((row) => work(...row)));
      after = rows[rowsPerStep - 1];
      yield;
    }
  }

  const sql = prepareAll(db, texts, "numbers");
  const blocks = new BlockWriter(db);
  const joiner = new HeapJoiner(db, heap, stretches);
  try {
    yield* mover.moveAll();
    yield* passes.mergeThrough(heap.tail.end);
    yield* each(sql.incompleteStretches, [0, -1], (log) => {
      merger.settle(log);
      merger.reopen(log);
    });
    // Only an append needs the frontier, and its merge computes a missing one.
    yield* each(sql.hiddenWithFrontier, [0], (log) => sql.dropFrontier.run(log));
    yield* each(sql.tombstoneStretches, [0, -1], (log, stretch) => blocks.joinTombstones(log, stretch));
    for (const [logOfLogs] of sql.logOfLogs.values() as [number][])
      yield* each(sql.stretchesOfLog, [logOfLogs, -1], (log, number) => joiner.join(log, number));
  } catch (error) {
    // The rebuild says how much room it needs.
    if (sqliteCode(error) !== "SQLITE_FULL") throw error;
  }
}

const texts = {
  incompleteStretches: `SELECT log, number FROM stretch CROSS JOIN head USING (log)
    WHERE (log, number) > (?, ?) AND ${stretchEntries} * (number + 1) > latest ORDER BY log, number LIMIT ${rowsPerStep}`,
  hiddenWithFrontier: `SELECT log FROM erased CROSS JOIN head USING (log)
    WHERE log > ? AND hidden_at = latest AND logged = 1 AND frontier IS NOT NULL ORDER BY log LIMIT ${rowsPerStep}`,
  dropFrontier: "UPDATE head SET frontier = NULL WHERE log = ?",
  tombstoneStretches: `SELECT log, stretch FROM block_key
    WHERE (log, key, stretch) > (?, x'', ?) AND +key = x'' ORDER BY log, key, stretch LIMIT ${rowsPerStep}`,
  logOfLogs: "SELECT log FROM context WHERE id = x''",
  stretchesOfLog: `SELECT log, number FROM stretch WHERE log = +? AND number > ? ORDER BY number LIMIT ${rowsPerStep}`,
};
