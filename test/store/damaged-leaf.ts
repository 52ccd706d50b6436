import { Database } from "bun:sqlite";
import { readFileSync, writeFileSync } from "node:fs";
import { dataPaths } from "../../src/record/store/data-directory.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";

/** Overwrites one page of a table or index in a data directory that is not open. */
export function damageMiddleLeaf(directory: string, tree: string): void {
  const { ledger } = dataPaths(directory);
  const db = new Database(ledger);
  const leaves = queryOnce(
    db,
    "SELECT pageno, pgsize FROM dbstat WHERE name = ? AND pagetype = 'leaf'",
    tree,
  );
  db.close(true);
  const [page, size] = leaves[Math.floor(leaves.length / 2)] as [number, number];
  writeFileSync(ledger, readFileSync(ledger).fill(0xff, (page - 1) * size, page * size));
}
