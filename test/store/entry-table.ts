/**
 * Lets tests look at and damage single entries of blocks with SQL.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { BlockWriter, type Change } from "../../src/record/store/entries/block-writer.ts";
import { type BlockRow, rowsOf, toBlock } from "../../src/record/store/entries/stored-block.ts";
import { heapColumns, type HeapRow, plainWires } from "../../src/record/store/heap/heap-rows.ts";
import { tailEntriesDefault } from "../../src/record/store/heap/merge-passes.ts";
import { WritableHeap } from "../../src/record/store/heap/writable-heap.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";

/**
 * While `work` runs, `entry` is a table with a row for each entry of a block, and `head` has every head. Updates and deletions of
 * entries then go into the blocks.
 */
export function withEntryTable(db: Database, work: () => unknown): void {
  db.run("BEGIN IMMEDIATE; CREATE TEMP TABLE entry AS SELECT * FROM main.entry LIMIT 0");
  const heap = new WritableHeap(db, tailEntriesDefault);
  heap.merger.merge([...heap.view.tail.sortedLogs()].flatMap((log) => heap.merger.unmerged(log) ?? []));
  using insert = db.prepare("INSERT INTO temp.entry VALUES (?, ?, CAST(? AS BLOB), CAST(? AS BLOB), ?, ?)");
  for (const block of allBlocks(db)) {
    for (const { log, sequence, findableId = null, key, contentHash, wire } of rowsOf(
      toBlock(block.log, block),
    ))
      insert.run(log, sequence, findableId, key, contentHash, wire);
  }
  db.run("CREATE TEMP TABLE original AS SELECT * FROM temp.entry");
  work();
  const changed = queryOnce(
    db,
    `SELECT log, sequence, CAST(e.id AS TEXT), CAST(e.key AS TEXT), e.content_hash, e.wire
     FROM (SELECT * FROM original EXCEPT SELECT * FROM temp.entry) LEFT JOIN temp.entry e USING (log, sequence)`,
  ) as [unknown, unknown, string | null, string | null, Uint8Array, Uint8Array][];
  const writer = new BlockWriter(db);
  for (const [log, sequence, id, key, contentHash, wire] of changed) {
    const range = { log: Number(log), after: Number(sequence) - 1, through: Number(sequence) };
    const change: Change = (row) =>
      key === null ? undefined : { ...row, findableId: id ?? undefined, key, contentHash, wire };
    writer.rewrite(range, change, "throw");
    heap.remover.remove(range, (block) => writer.adopt(block, range, change, "throw"));
  }
  db.run("DROP TABLE temp.entry; DROP TABLE original; COMMIT");
}

/** A table of `log`, `count` and `key` for SQL, with the blocks of `block` and `heap`. */
export const blocksTable = "(SELECT log, count, key FROM block UNION ALL SELECT log, count, key FROM heap)";

function allBlocks(db: Database): (BlockRow & { readonly log: number })[] {
  using blocks = db.prepare("SELECT * FROM block").safeIntegers(false);
  using heap = db.prepare(`SELECT ${heapColumns} FROM heap`).safeIntegers(false);
  const appended = (heap.all() as HeapRow[]).map((row) => ({ ...row, wires: plainWires(row) }));
  return [...(blocks.all() as HeapRow[]), ...appended];
}
