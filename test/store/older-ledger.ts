import { Database } from "bun:sqlite";
import { join } from "node:path";
import type { NewRow } from "../../src/record/ledger/store-port.ts";
import { BlockWriter } from "../../src/record/store/entries/block-writer.ts";
import { toBlocks } from "../../src/record/store/entries/packed-blocks.ts";
import { migrate, migrations } from "../../src/record/store/migrations.ts";
import { sampleHead, sampleRow } from "./sample-rows.ts";

const blocksStep = 7;

export const olderRow = (log: number, sequence: number): NewRow =>
  sampleRow(log, sequence, { key: `k${sequence % 2}`, id: `i${sequence}` });

/** Writes a file that has had so many steps. Context `cN` has log N, and `sizes[N - 1]` entries of `olderRow`. */
export function writeOlderLedger(directory: string, steps: number, sizes: readonly number[]): void {
  using db = new Database(join(directory, "ledger.db"), { create: true, strict: true });
  db.run("PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF");
  migrate(db, "", migrations.slice(0, Math.min(steps, blocksStep)));
  using insertHead = db.prepare(
    "INSERT INTO context (id, log, latest, lamport, appended_at_ns, bytes, created_at_ns) VALUES (CAST(? AS BLOB), ?, ?, ?, ?, ?, ?)",
  );
  using insertRow = db.prepare("INSERT INTO entry VALUES (?, ?, CAST(? AS BLOB), CAST(? AS BLOB), ?, ?)");
  const blocks = steps < blocksStep ? undefined : new BlockWriter(db);
  db.run("BEGIN");
  for (const [index, size] of sizes.entries()) {
    const { log, latest, lamport, appendedAtNs, bytes, createdAtNs } = sampleHead(index + 1, size);
    insertHead.run(`c${log}`, log, latest, lamport, appendedAtNs, bytes, createdAtNs);
    const rows = Array.from({ length: size }, (_, before) => olderRow(log, before + 1));
    if (blocks !== undefined) blocks.append(toBlocks(rows));
    else
      for (const { sequence, findableId = null, key, contentHash, wire } of rows)
        insertRow.run(log, sequence, findableId, key, contentHash, wire);
  }
  const entries = sizes.reduce((sum, size) => sum + size, 0);
  db.run("UPDATE totals SET contexts = ?1, entries = ?2, bytes = 16 * ?2, next_log = ?1 + 1", [
    sizes.length,
    entries,
  ]);
  db.run("COMMIT");
  migrate(db, "", migrations.slice(0, steps));
}
