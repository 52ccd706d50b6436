/**
 * Checks what SQLite's own check cannot: frames, and that `block_key` and `block_id` fit the blocks.
 *
 * @module
 */

import type { Database } from "bun:sqlite";
import { queryOnce } from "../sqlite-failure.ts";
import { checkFrame, FrameCursor, stretchEntries, stretchOf } from "./frame.ts";
import { type BlockRow, toBlock } from "./stored-block.ts";

const nothing = new Uint8Array(0);

/** Returns about `limit` faults at most. Reads all frames. Throws what SQLite throws. */
export function blockFaults(db: Database, limit: number): string[] {
  using frames = db
    .prepare("SELECT log, last, count, key, frame FROM block ORDER BY log, last")
    .safeIntegers(false);
  using listed = db.prepare(
    "SELECT (mixed >> ?) & 1 FROM block_key WHERE log = ? AND key = ? AND stretch = ?",
  );
  const faults: string[] = [];
  const wanted = { block_key: 0, block_id: 0 };
  let seen = { log: -1, stretch: -1, keys: new Set<string>() };
  for (const row of frames.iterate() as Iterable<BlockRow & { log: number }>) {
    if (faults.length >= limit) return faults;
    const { log, last, count } = row;
    const entries = `entries ${last - count + 1} to ${last} of log ${log}`;
    const state = checkFrame(row.frame, last, count);
    if (state === "damaged" || !(row.key === null || row.key instanceof Uint8Array)) {
      faults.push(`the block of ${entries} is malformed`);
      continue;
    }
    if (state === "corrected")
      faults.push(`a bit is flipped in the frame of ${entries}; they can still be read`);
    const stretch = stretchOf(last);
    if (log !== seen.log || stretch !== seen.stretch) seen = { log, stretch, keys: new Set() };
    const cursor = new FrameCursor(toBlock(log, { ...row, wires: nothing }));
    while (cursor.next()) if (cursor.idIn !== undefined) wanted.block_id += 1;
    for (const key of cursor.keys()) {
      const isNew = !seen.keys.has(key.toHex());
      if (!isNew && row.key !== null) continue;
      seen.keys.add(key.toHex());
      if (isNew) wanted.block_key += 1;
      const [[bit] = []] = listed.values(last % stretchEntries, log, key, stretch);
      if (bit === undefined || (row.key === null && Number(bit) !== 1))
        faults.push(`block_key lacks a key of ${entries}`);
    }
  }
  if (faults.length > 0) return faults;
  return Object.entries(wanted).flatMap(([table, rows]) => {
    const found = Number(queryOnce(db, `SELECT count(*) FROM ${table}`)[0]?.[0]);
    return found === rows ? [] : [`${table} has ${found} rows, and the blocks need ${rows}`];
  });
}
