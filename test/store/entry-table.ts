/**
 * Lets tests look at and damage single entries of blocks with SQL.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { BlockWriter } from "../../src/store/entries/block-writer.ts";
import { type BlockRow, rowsOf, toBlock } from "../../src/store/entries/stored-block.ts";
import { queryOnce } from "../../src/store/sqlite-failure.ts";

/** While `work` runs, `entry` is a table with a row for each entry of a block. Updates and deletions then go into the blocks. */
export function withEntryTable(db: Database, work: () => unknown): void {
  db.run("BEGIN IMMEDIATE; CREATE TEMP TABLE entry AS SELECT * FROM main.entry LIMIT 0");
  using blocks = db.prepare("SELECT * FROM block").safeIntegers(false);
  using insert = db.prepare("INSERT INTO temp.entry VALUES (?, ?, CAST(? AS BLOB), CAST(? AS BLOB), ?, ?)");
  for (const block of blocks.all() as (BlockRow & { log: number })[]) {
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
    writer.rewrite(
      { log: Number(log), after: Number(sequence) - 1, through: Number(sequence) },
      (row) => (key === null ? undefined : { ...row, findableId: id ?? undefined, key, contentHash, wire }),
      "throw",
    );
  }
  writer.finalize();
  db.run("DROP TABLE temp.entry; DROP TABLE original; COMMIT");
}
