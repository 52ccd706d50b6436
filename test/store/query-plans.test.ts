/**
 * No statement of the store may read more the more there is: its plan says what it reads. Statements are taken from where
 * the store hands them to SQLite, and the sources tell if one was never handed over.
 */

import { clusterCommit } from "../cluster/store/cluster-commit.ts";
import { kept } from "../cluster/store/cluster-commit.ts";
import { Database } from "bun:sqlite";
import { afterAll, beforeAll, describe, expect, spyOn, test } from "bun:test";
import * as fs from "node:fs";
import { recordColumns } from "../../src/record/store/heap/tail-loader.ts";
import { migrate, migrations } from "../../src/record/store/migrations.ts";
import { openOfflineStore } from "../../src/record/store/offline-store.ts";
import { DiskRoom } from "../../src/record/store/room/disk-room.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { readSources } from "../support/source-files.ts";
import { openWriter } from "./open-writer.ts";
import { recompiledAmong } from "./recompiled-statements.ts";
import { sampleFork, sampleReplica } from "../cluster/store/sample-replicas.ts";
import { photoNamed, spanRow, traceOf } from "./repeating-rows.ts";
import { sampleAppend, sampleTombstone } from "./sample-rows.ts";
import { temporaryDirectory } from "./temporary-directory.ts";
import { readEveryWay, readOrderAndConsumers, useIndexes } from "./read-every-way.ts";

/** Statements that may read everything of a table or a log, by how they begin. */
const mayScan = new Map<string, string>([
  ["SELECT log FROM archive ORDER BY log", "once at the start; an archive is what a fork has left"],
  ["SELECT log FROM staging ORDER BY log", "once at the start; only what a crash has left is in there"],
  [
    "SELECT version, name, checksum FROM migration",
    "once at the start; a row for each version of the schema",
  ],
  ["SELECT count(*) FROM sqlite_schema", "once at the start; a row for each table"],
  ["SELECT 1 FROM sqlite_schema", "once at the start; a row for each table"],
  ["SELECT sequence FROM entry WHERE log = ? AND id IS NOT NULL", "verifies a file that no server has open"],
  ["SELECT count(*) FROM roster", "once for a copy; a row for each node"],
  ["SELECT sequence, content_hash, wire FROM entry INDEXED BY entry_by_id", "only the rows with one id"],
  ["SELECT pageno, pagetype, unused FROM dbstat", "once for a file of an older version, in steps"],
  ["SELECT count(*) FROM block_", "verifies a file that no server has open"],
  ["SELECT log, last, count, key, frame FROM block", "verifies a file that no server has open"],
  ["SELECT count(*) FROM shared_", "verifies a file that no server has open"],
  ["DELETE FROM block_key WHERE log = ? AND stretch", "only after damage"],
  ["DELETE FROM block_id WHERE log = ? AND sequence", "only after damage"],
  ["SELECT position FROM heap WHERE position > ? AND position <= ?", "only after damage, in steps"],
  ["SELECT position, context, after, through FROM change\n", "a page looks at a bounded range of positions"],
  ["SELECT holders, sum(", "groups a page of contexts"],
  ["SELECT total(through - after)", "checks such a page"],
  ["SELECT position, context, after, through, through < after", "walks such a page, and ends with it"],
  ["SELECT coalesce((SELECT max(position) FROM change", "reads single rows by position, and the last two"],
  ["SELECT log, appended_at_ns, id FROM head INDEXED BY head_by_time", "sorts the heads of about a minute"],
  ...[
    "SELECT position, NULL, records FROM digest",
    "SELECT position, records FROM digest",
    "SELECT log FROM head WHERE merged",
    "SELECT log, latest, pointers FROM head",
    "SELECT log, latest, frontier FROM head",
    "SELECT log, 64 * (number + 1), pointers FROM stretch",
    "SELECT (SELECT count(*) FROM context)",
    "SELECT log, number FROM stretch",
    `SELECT ${recordColumns} FROM heap ORDER BY`,
  ].map((begin) => [begin, "verifies a file that no server has open"] as const),
  ["SELECT log FROM erased CROSS JOIN head", "compacts the whole file"],
  ["SELECT log, stretch FROM block_key", "compacts the whole file"],
  ["SELECT rowid AS rowId, last", "a stretch has at most 64 blocks"],
  ["SELECT max(bytes) FROM (", "only where ledger and free space are under 70 MiB"],
  ["DELETE FROM fork", "a context has at most forksPerContextMax of them"],
  ["SELECT context, after, count, winner_counter", "a context has at most forksPerContextMax of them"],
]);

const statements = new Set<string>();
const schema = new Database(":memory:");
/** For the statements that read a file from before step 8. */
const olderSchema = new Database(":memory:");

beforeAll(async () => {
  const { prepare, run } = Database.prototype;
  const spies = [
    spyOn(Database.prototype, "prepare").mockImplementation(function (this: Database, ...args) {
      statements.add(args[0]);
      return prepare.apply(this, args);
    } as typeof prepare),
    spyOn(Database.prototype, "run").mockImplementation(function (this: Database, ...args) {
      statements.add(args[0]);
      return run.apply(this, args);
    }),
  ];
  try {
    await useEverything();
  } finally {
    for (const spy of spies) spy.mockRestore();
  }
  migrate(schema, "the newest schema");
});

afterAll(() => {
  schema.close();
  olderSchema.close();
});

/** Most statements are prepared when a file is opened, the others when they are needed. */
async function useEverything(): Promise<void> {
  using directory = temporaryDirectory();
  {
    using open = openWriter(directory.path);
    open.commit(clusterCommit(sampleAppend("c", undefined, open.newLog(), 3)));
    open.commit(
      clusterCommit({ rows: [], heads: [], replicas: [sampleReplica("c", 1)], forks: [sampleFork("c", 1)] }),
    );
    for (const log of [open.newLog(), open.newLog()])
      open.commit(traceOf([spanRow(log, 1, photoNamed("shared"))]));
    open.db.run("UPDATE erasure_state SET has_remnants = 1");
    Array.from(open.wipe());
    Array.from(open.writer.heap.repack());
    open.writer.heap.planRepair({ log: 1, sequence: 1 });
    while (open.writer.heap.step());
    {
      const smallDisk = { blocks: 1000, bavail: 100, bsize: 4096 } as fs.StatsFs;
      using _ = spyOn(fs, "statfsSync").mockReturnValue(smallDisk);
      const room = new DiskRoom(open.db, open.wal, open.writer.heap);
      room.look();
      room.erase([{ log: 1, tombstones: [sampleTombstone(1, 1)] }], {
        erase() {},
        deleteReleasedValues: () => false,
      });
    }
    const reader = new SqliteReader(open.paths.ledger);
    readEveryWay(open.db);
    const cluster = kept(reader);
    for (const contextId of ["c", undefined]) {
      await cluster.archives(contextId, 9);
      await cluster.forks(contextId, 9);
      await cluster.holderGroups("", contextId ?? "", 9);
    }
    await Promise.all([
      cluster.roster(),
      cluster.incarnation(),
      cluster.replica("c"),
      cluster.replicas("", 9),
    ]);
    await readOrderAndConsumers(reader);
    await useIndexes(open.db, open.wal, reader);
    reader.inheritedAccess();
    reader.totals();
    reader.erased([1]);
    reader.pendingErasures({ log: 0, sequence: 0 }, 1);
    reader.close();
  }
  migrate(olderSchema, "before blocks", migrations.slice(0, 6));
  using older = Database.deserialize(olderSchema.serialize());
  const reader = new SqliteReader(older);
  reader.totals();
  reader.close();
  using offline = openOfflineStore(directory.path);
  void offline.totals();
  offline.faults();
  offline.isOfCluster();
}

describe("the statements of the store", () => {
  test("are all looked at", async () => {
    const seen = [...statements];
    const written = [
      // test/postgres/store.test.ts looks at the plans of the other engine, and catalog-file.test.ts at those of the catalog.
      // The spill has a database of its own.
      ...(await readSources("src/record/store")).filter(
        ({ path }) => !/^src\/record\/store\/(postgres\/|catalog\/|sorted-spill)/.test(path),
      ),
      ...(await readSources("src/cluster/store")),
    ].flatMap(({ path, text }) => statementsIn(text).map((pattern) => ({ path, pattern })));
    expect(written.length).toBeGreaterThan(60);
    expect(written.filter(({ pattern }) => !seen.some((sql) => pattern.test(sql)))).toEqual([]);
  });

  test("read no more of what grows than they return, but for a few", () => {
    const isChange = (sql: string): boolean => /^\s*(SELECT|INSERT|UPDATE|DELETE)\b/.test(sql);
    const scanning = [...statements].filter((sql) => isChange(sql) && excessOf(sql) !== undefined);
    const unexpected = scanning.filter((sql) => ![...mayScan.keys()].some((begin) => sql.startsWith(begin)));
    expect(unexpected.map((sql) => [sql, excessOf(sql)])).toEqual([]);
    const idle = [...mayScan.keys()].filter((begin) => !scanning.some((sql) => sql.startsWith(begin)));
    expect(idle).toEqual([]);
  });

  test("are not compiled again for each run, except the rare ones of a cluster", () => {
    const isOfCluster = (sql: string): boolean => /FROM (fork|archive|roster|replica) /.test(sql);
    expect(recompiledAmong(statements).filter((sql) => !isOfCluster(sql))).toEqual([]);
  });

  test("would be found if they were compiled again", () => {
    const recompiled = [
      "SELECT id FROM context LIMIT ?",
      "SELECT last FROM block WHERE log = ? ORDER BY last",
    ];
    expect(recompiledAmong([...recompiled, "SELECT id FROM context LIMIT +?"])).toEqual(recompiled);
  });

  test.each([
    ["SELECT wire FROM entry WHERE key = ?", "SCAN entry"],
    [
      "SELECT wire FROM entry WHERE log = ? AND key = ? AND sequence > ? AND sequence <= ? ORDER BY sequence",
      "key",
    ],
    ["SELECT id FROM head ORDER BY latest LIMIT 1", "SCAN head"],
    ["SELECT id FROM entry WHERE log = ? AND length(wire) > 9", "length or part"],
  ])("would be told apart: %s", (sql, excess) => {
    expect(excessOf(sql)).toContain(excess);
  });
});

/** Returns what each statement that is written in a source looks like once its parts are filled in. */
function statementsIn(text: string): RegExp[] {
  const literals = text.matchAll(
    /(["`])((?:SELECT|INSERT|UPDATE|DELETE)\s(?:\$\{(?:\$\{[^}]*\}|[^}])*\}|(?!\1)[^])*)\1/g,
  );
  return [...literals].map(([, , sql = ""]) => {
    const parts = sql
      .split(/\$\{(?:\$\{[^}]*\}|[^}])*\}/)
      .map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, "\\$&"));
    return new RegExp(`(^|\\()${parts.join("[^]*")}`);
  });
}

/** Tables of one row, and what SQLite calls a statement without a table or with 32 or 64 rows of values. */
const single = new Set(["totals", "erasure_state", "inherited_access", "node", "CONSTANT", "32", "64"]);

/** Returns what a statement reads beyond the rows that it returns or changes, undefined if that is nothing. */
function excessOf(sql: string): string | undefined {
  const steps = planOf(sql);
  const isBounded = /\bLIMIT\b/.test(sql) && !/\bWHERE\b/.test(sql) && !steps.some(sorts);
  // An index compares a row value as a whole.
  const where = (/\bWHERE\b([^]*)/.exec(sql)?.[1] ?? "").replace("(log, sequence) >", "");
  const compared = [...where.matchAll(/(\w+|\))\s*(?:=|<(?!<)|>|IS\b)/g)];
  const columns = compared.map(([, column = ""]) => (column === ")" ? "length or part" : column));
  for (const step of steps) {
    if (sorts(step)) return step;
    const [, how, table = ""] = /^(SCAN|SEARCH) (\w+)/.exec(step) ?? [];
    if (how === "SCAN" && !single.has(table) && !isBounded) return step;
    // A search without a condition is for the smallest or largest key.
    if (how !== "SEARCH" || step === `SEARCH ${table}` || findsOne(table, step)) continue;
    // In a join, each table is searched by its own columns.
    const searches = /\bJOIN\b/.test(sql) ? steps : [step];
    const column = columns.find((name) => !searches.some((any) => isSought(name, any)));
    if (column !== undefined) return `${step} looks at every row for its ${column}`;
  }
  return undefined;
}

function planOf(sql: string, db = schema): string[] {
  try {
    using plan = db.prepare(`EXPLAIN QUERY PLAN ${sql}`);
    return plan
      .values()
      .map((row) =>
        String(row[3]).replace(/(?<=^SEARCH (?:heap|digest|change) .*)rowid(?=[<>])/g, "position"),
      );
  } catch (error) {
    if (db === olderSchema) throw error;
    return planOf(sql, olderSchema);
  }
}

function sorts(step: string): boolean {
  return step.startsWith("USE TEMP B-TREE");
}

/** Tells if an index leads to the rows with the right value of a column, or has no others. */
function isSought(column: string, step: string): boolean {
  const [, index = ""] = / INDEX (\w+)/.exec(step) ?? [];
  const made = schema.prepare("SELECT sql FROM sqlite_schema WHERE name = ?");
  const condition = /WHERE ([^]*)/.exec(String(made.values(index)[0]?.[0]))?.[1] ?? "";
  made.finalize();
  return new RegExp(`\\b${column}(=|<|>)`).test(step) || new RegExp(`\\b${column}\\b`).test(condition);
}

/** Tells if a search is one for all columns of a key that no two rows share. */
function findsOne(table: string, step: string): boolean {
  const sought = [...step.matchAll(/(\w+)=\?/g)].map(([, column]) => column);
  if (sought.includes("rowid")) return true;
  const keys = schema.prepare(
    `SELECT (SELECT group_concat(name) FROM pragma_index_info(i.name)) FROM pragma_index_list('${table}') i WHERE "unique"`,
  );
  const found = keys.values().some(([names]) =>
    String(names)
      .split(",")
      .every((name) => sought.includes(name)),
  );
  keys.finalize();
  return found;
}
