import { StoreError } from "../../../src/record/ledger/store-port.ts";
import { migrate, migrations } from "../../../src/record/store/migrations.ts";
import { SqliteReader } from "../../../src/record/store/sqlite-reader.ts";
import { openSqliteStore } from "../../../src/record/store/sqlite-store.ts";
import { clusterCommit, kept } from "./cluster-commit.ts";
import { sampleFork, sampleReplica, sampleTruncation, truncate } from "./sample-replicas.ts";
import { openWriter } from "../../store/open-writer.ts";
import {
  append,
  sampleAppend,
  sampleHead,
  sampleRows,
  sequencesOf,
  workerUrl,
} from "../../store/sample-rows.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { FaultyStore } from "../../support/ledger-store.ts";
import { sharedWorld } from "../support/shared-world.ts";
import { Database } from "bun:sqlite";
import { describe, expect, test } from "bun:test";
import { join } from "node:path";
import { blocksTable } from "../../store/entry-table.ts";

describe("a ledger file", () => {
  test("keeps replicas, archives and forks when it is closed and opened", async () => {
    using directory = temporaryDirectory();
    const store = await openSqliteStore({ directory: directory.path, workerUrl });
    const archive = await truncate(store, "c", await append(store, "c", 9), 4);
    const replicas = [sampleReplica("c", 4), sampleReplica("d", 0, { leaving: true })];
    await store.commit(clusterCommit({ rows: [], heads: [], replicas, forks: [sampleFork("c", 4)] }));
    const archives = await kept(store).archives(undefined, 9);
    await store.close();

    const again = await openSqliteStore({ directory: directory.path, workerUrl });
    expect(await kept(again).replicas("", 9)).toEqual(replicas);
    expect(await kept(again).forks(undefined, 9)).toEqual([sampleFork("c", 4)]);
    expect(await kept(again).archives(undefined, 9)).toEqual(archives);
    expect(await again.discard(archive, 0)).toBe(false);
    expect(await sequencesOf(again, archive)).toEqual([5, 6, 7, 8, 9]);
    expect((await append(again, "c", 1)).latest).toBe(5);
    await again.close();
    await expect(kept(again).replica("c")).rejects.toMatchObject({ name: "StoreError", failure: "closed" });
    await expect(kept(again).archives("c", 1)).rejects.toMatchObject({ failure: "closed" });
  });

  test("of the third schema is brought up to date, and can be read beside an older program", async () => {
    using directory = temporaryDirectory();
    const path = join(directory.path, "ledger.db");
    {
      using db = new Database(path, { create: true, strict: true });
      db.run("PRAGMA journal_mode = WAL");
      migrate(db, "ledger.db", migrations.slice(0, 3));
      const reader = new SqliteReader(path);
      expect(await kept(reader).roster()).toEqual([]);
      await expect(kept(reader).replica("c")).rejects.toThrow(StoreError);
      reader.close();
    }
    using open = openWriter(directory.path);
    open.commit(clusterCommit({ rows: [], heads: [], replicas: [sampleReplica("c", 1)] }));
    const reader = new SqliteReader(path);
    expect(await kept(reader).replica("c")).toEqual(sampleReplica("c", 1));
    reader.close();
  });

  test("whose first replica is damaged still serves what is committed of other contexts", async () => {
    using directory = temporaryDirectory();
    const store = await openSqliteStore({ directory: directory.path, workerUrl });
    try {
      await append(store, "c", 9);
      const replicas = [sampleReplica("a", 0), sampleReplica("c", 4)];
      await store.commit(clusterCommit({ rows: [], heads: [], replicas }));
      using db = new Database(join(directory.path, "ledger.db"));
      db.run("PRAGMA busy_timeout = 20000");
      db.run("UPDATE replica SET context = x'61ff' WHERE context = x'61'");
      const { ledger } = sharedWorld({ store: new FaultyStore(store) });
      expect((await ledger.replicas.acquire("c")).head?.latest).toBe(4);
    } finally {
      await store.close();
    }
  });

  test("has 16 bytes for each holder", () => {
    using directory = temporaryDirectory();
    using open = openWriter(directory.path);
    open.commit(clusterCommit({ rows: [], heads: [], replicas: [sampleReplica("c", 1)] }));
    expect(open.number("SELECT length(holders) FROM replica")).toBe(32);
  });
});

describe("CommitWriter", () => {
  test("remembers logs that were dropped, and archives that were settled, until they are discarded", () => {
    using directory = temporaryDirectory();
    using open = openWriter(directory.path);
    const [log, archive] = [open.newLog(), open.newLog()];
    const staged = "SELECT group_concat(log) FROM (SELECT log FROM staging ORDER BY log)";
    open.commit(clusterCommit(sampleAppend("c", undefined, log, 9)));
    open.commit(
      clusterCommit({
        rows: [],
        heads: [],
        truncations: [sampleTruncation("c", sampleHead(log, 9), 4, archive)],
      }),
    );
    expect(open.number("SELECT count(*) FROM staging")).toBe(0);
    open.commit(
      clusterCommit({
        rows: [],
        heads: [],
        drops: [{ contextId: "c", from: sampleHead(log, 4) }],
        settled: [archive],
      }),
    );
    expect(open.db.query(staged).values()).toEqual([[`${log},${archive}`]]);
    for (const each of [log, archive]) expect(open.writer.discard(each, 0)).toBe(false);
    expect(open.number("SELECT count(*) FROM staging")).toBe(0);
    expect(open.number(`SELECT total(count) FROM ${blocksTable}`)).toBe(0);
  });

  test("discards after a restart what was dropped or settled before, and keeps archives", () => {
    using directory = temporaryDirectory();
    const [dropped, kept, settled, again] = [1, 2, 3, 4];
    {
      using open = openWriter(directory.path);
      open.commit(clusterCommit(sampleAppend("c", undefined, dropped, 900)));
      const truncations = [
        sampleTruncation("c", sampleHead(dropped, 900), 800, kept),
        sampleTruncation("c", sampleHead(dropped, 800), 500, settled),
      ];
      open.commit(clusterCommit({ rows: [], heads: [], truncations }));
      open.commit(clusterCommit({ rows: [], heads: [], settled: [settled] }));
      const drops = [{ contextId: "c", from: sampleHead(dropped, 500) }];
      open.commit(clusterCommit({ ...sampleAppend("c", undefined, again, 7), drops }));
    }
    using open = openWriter(directory.path);
    let steps = 1;
    while (open.writer.discardOrphans()) steps += 1;
    expect(steps).toBe(4);
    const counts = open.db
      .query(`SELECT log, total(count) FROM ${blocksTable} GROUP BY log ORDER BY log`)
      .values();
    expect(counts.map((row) => row.map(Number))).toEqual([
      [kept, 100],
      [again, 7],
    ]);
    expect(open.number("SELECT count(*) FROM staging")).toBe(0);
    expect(open.number("SELECT count(*) FROM archive")).toBe(1);
  });

  test("truncates over rows that an earlier instance left behind the head", () => {
    using directory = temporaryDirectory();
    const [log, archive] = [1, 2];
    {
      using open = openWriter(directory.path);
      open.commit(clusterCommit(sampleAppend("c", undefined, log, 5)));
      open.commit(clusterCommit({ rows: sampleRows(log, 6, 9, { key: "stale" }), heads: [] }));
    }
    using open = openWriter(directory.path);
    open.commit(
      clusterCommit({
        rows: sampleRows(log, 4, 7),
        heads: [{ contextId: "c", from: sampleHead(log, 3), to: sampleHead(log, 7) }],
        truncations: [sampleTruncation("c", sampleHead(log, 5), 3, archive)],
      }),
    );
    while (open.writer.discardOrphans());
    expect(open.number(`SELECT total(count) FROM ${blocksTable} WHERE log = ${log}`)).toBe(7);
    expect(open.number(`SELECT total(count) FROM ${blocksTable} WHERE log = ${archive}`)).toBe(2);
    expect(open.number(`SELECT total(count) FROM ${blocksTable} WHERE key = CAST('stale' AS BLOB)`)).toBe(0);
    expect(open.number("SELECT count(*) FROM staging")).toBe(0);
  });
});

describe("the schema", () => {
  test.each([
    [
      "replicas in the order of their contexts",
      "SELECT holders FROM replica WHERE context > ? ORDER BY context LIMIT 9",
      "SEARCH replica USING PRIMARY KEY (context>?)",
    ],
    [
      "archives of a context",
      "SELECT first FROM archive WHERE context = ? ORDER BY log LIMIT 9",
      "SEARCH archive USING INDEX archive_by_context (context=?)",
    ],
    [
      "forks by time",
      "SELECT hashes FROM fork ORDER BY found_at_ns, context, after, loser_counter, loser_node LIMIT 9",
      "SCAN fork USING INDEX fork_by_time",
    ],
  ])("finds %s by one index, without sorting", (_name, sql, plan) => {
    using directory = temporaryDirectory();
    using open = openWriter(directory.path);
    const statement = open.db.prepare(`EXPLAIN QUERY PLAN ${sql}`);
    expect(statement.values().map((row) => row[3])).toEqual([plan]);
    statement.finalize();
  });
});
