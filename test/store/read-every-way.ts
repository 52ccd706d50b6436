import type { Database } from "bun:sqlite";
import { BlockReader } from "../../src/store/entries/block-reader.ts";
import { RowReader } from "../../src/store/entries/row-reader.ts";
import { wholeLog } from "./sample-rows.ts";

/** Prepares the statements that only some reads, or only older files, need. */
export function readEveryWay(db: Database): void {
  new RowReader(db).finalize();
  const reader = new BlockReader(db);
  for (const key of [undefined, "k"]) {
    for (const newestFirst of [false, true])
      for (const lengthsOnly of [false, true])
        reader.read({ ...wholeLog, log: 1, key, newestFirst, lengthsOnly });
  }
  reader.finalize();
}
