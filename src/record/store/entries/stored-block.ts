/**
 * Rows of the table `block` as SQLite returns them, for readers and the writer.
 *
 * Statements with ORDER BY compare with `+?`: with `= ?`, as with `LIMIT ?`, SQLite compiles them again for each run.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import type { NewRow } from "../../ledger/store-port.ts";
import { queryOnce } from "../sqlite-failure.ts";
import { type Block, FrameCursor } from "./frame.ts";

export interface BlockRow extends Omit<Block, "log" | "sequence" | "count"> {
  readonly last: number;
  readonly count: number;
}

export const blockColumns = "last, count, key, frame, hashes, wires";

/** The end of the block of log ?1 that has sequence ?3. If that entry is missing, it may be the end of a later block. */
export const lastThrough =
  "coalesce((SELECT last FROM block WHERE log = +?1 AND last >= ?3 ORDER BY last LIMIT 1), ?3)";

/** The blocks of log ?1 with the entries after ?2 through ?3, and perhaps the next one. */
export const blocksOfRange = `FROM block WHERE log = +?1 AND last > ?2 AND last <= ${lastThrough}`;

/** Tells if a file has had step 7. */
export function hasBlocks(db: Database): boolean {
  return queryOnce(db, "SELECT 1 FROM sqlite_schema WHERE name = 'block'").length > 0;
}

export function idSeedOf(db: Database): number {
  const sql = "SELECT (id_seed & id_seed_2) | (id_seed & id_seed_3) | (id_seed_2 & id_seed_3) FROM totals";
  return Number(queryOnce(db, sql)[0]?.[0]);
}

export function toBlock(log: number, { last, count, key, frame, hashes, wires }: BlockRow): Block {
  return { log, sequence: last - count + 1, count, key, frame, hashes, wires };
}

/** Takes damaged text too. */
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Returns the rows that a block was made of. Throws DamageError. */
export function rowsOf(block: Block): NewRow[] {
  const rows: NewRow[] = [];
  const keys: string[] = [];
  for (const cursor = FrameCursor.checked(block); cursor.next();) {
    rows.push({
      log: block.log,
      sequence: cursor.sequence,
      key: (keys[cursor.keyNumber] ??= decoder.decode(cursor.key())),
      findableId: cursor.idIn && decoder.decode(cursor.id()),
      contentHash: cursor.contentHash(),
      wire: cursor.wire(),
    });
  }
  return rows;
}
