/** macOS has a SQLite of its own, which can be as old as 3.37. */

import { kept } from "../cluster/store/cluster-commit.ts";
import { Database } from "bun:sqlite";
import { describe, expect, spyOn, test } from "bun:test";
import { join } from "node:path";
import { allMigrations } from "../../src/record/store/migrations.ts";
import { openOfflineStore } from "../../src/record/store/offline-store.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { requireSqlite } from "../../src/record/store/open-ledger.ts";
import { openWriter } from "./open-writer.ts";
import { sampleAppend } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { readEveryWay, readOrderAndConsumers } from "./read-every-way.ts";

const statements = await recordStatements();

describe("an older SQLite", () => {
  test("is refused if it cannot read ledgers, with both versions", () => {
    expect(() => requireSqlite("/data/ledger.db", "3.36.0")).toThrow(
      "Cannot open /data/ledger.db: the SQLite of this system is 3.36.0, and ledgers need 3.37 or newer; update the system",
    );
    for (const version of ["3.37.0", "3.100.1", "4.0.0"]) requireSqlite("/data/ledger.db", version);
  });

  test("knows all that is asked of it", () => {
    // What came with 3.38 to 3.51, by https://www.sqlite.org/changes.html. Where one is used, the code asks for the version.
    const newer =
      /\bunixepoch\b|\bsubsec|->|\b(right|full)\s+(outer\s+)?join\b|\bdistinct\s+from\b|\b(format|if|concat|concat_ws|string_agg|octet_length|timediff|median|percentile|unistr|jsonb?_\w+)\s*\(|\bnoop\b/i;
    const all = [...allMigrations.map(({ sql }) => sql), ...statements];
    expect(all.filter((text) => newer.test(text))).toEqual(["PRAGMA wal_checkpoint(NOOP)"]);
  });

  const python = ["/usr/bin/python3", "python3"].map((name) => Bun.which(name)).find((path) => path !== null);
  test.skipIf(python === undefined)("prepares every statement (needs python3)", () => {
    const tables = statements.filter((text) => text.startsWith("CREATE"));
    const schema = [...tables, ...allMigrations.map(({ sql }) => sql)];
    const others = statements.filter((text) => !/^(PRAGMA|BEGIN|COMMIT|ROLLBACK|CREATE)\b/.test(text));
    expect(others.length).toBeGreaterThan(60);
    const command = [python ?? "", join(import.meta.dir, "older-sqlite.py")];
    const result = Bun.spawnSync(command, { stdin: Buffer.from(JSON.stringify([schema, others])) });
    expect([result.stdout.toString(), result.stderr.toString()]).toEqual(["", ""]);
  });
});

/** Returns every statement that is prepared or run while a ledger is made, written, read, and read offline. */
async function recordStatements(): Promise<readonly string[]> {
  using prepared = spyOn(Database.prototype, "prepare");
  using run = spyOn(Database.prototype, "run");
  await useLedger();
  const seen = new Set([...prepared.mock.calls, ...run.mock.calls].map(([text]) => text));
  return [...seen].filter((text) => !allMigrations.some(({ sql }) => sql === text));
}

async function useLedger(): Promise<void> {
  using directory = temporaryDirectory();
  {
    using open = openWriter(directory.path);
    open.commit(sampleAppend("c", undefined, open.newLog(), 5));
    const reader = new SqliteReader(open.paths.ledger);
    readEveryWay(open.db);
    reader.totals();
    await readAll(reader);
    await readOrderAndConsumers(reader);
    reader.close();
  }
  using offline = openOfflineStore(directory.path);
  offline.faults();
  void offline.totals();
}

/** Calls what prepares its statements only when it is called. */
async function readAll(reader: SqliteReader): Promise<void> {
  await kept(reader).roster();
  await kept(reader).incarnation();
  await kept(reader).replica("c");
  await kept(reader).replicas("", 1);
  for (const contextId of ["c", undefined]) {
    await kept(reader).archives(contextId, 1);
    await kept(reader).forks(contextId, 1);
  }
}
