/** Random changes to a file with blocks, and with rows from before them, against arrays. */

import { Database } from "bun:sqlite";
import { expect, test } from "bun:test";
import { ClusterWriter } from "../../src/cluster/store/tables.ts";
import { erasureKey } from "../../src/core/erasure.ts";
import type { Commit, HeadChange, NewRow, StoredEntry } from "../../src/record/ledger/store-port.ts";
import { CommitWriter } from "../../src/record/store/commit-writer.ts";
import { blockFaults } from "../../src/record/store/entries/block-faults.ts";
import { type BlockRow, rowsOf, toBlock } from "../../src/record/store/entries/stored-block.ts";
import { migrate, migrations } from "../../src/record/store/migrations.ts";
import { packCommit, unpackCommit } from "../../src/record/store/packed-commit.ts";
import { SqliteReader } from "../../src/record/store/sqlite-reader.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { sampleHead, sampleTombstone } from "./sample-rows.ts";

/** `id` is the one that the entry had before any erasure. */
type Row = NewRow & { readonly id: string; readonly isPending: boolean };

const contexts = [1, 2, 3];

class Trial {
  readonly db = new Database(":memory:", { safeIntegers: true, strict: true });
  readonly #random: SeededRandom;
  readonly #logs = new Map<number, Row[]>();
  readonly #reader: SqliteReader;
  #writer: CommitWriter;
  #made = 0;

  constructor(seed: number, oldRows: number) {
    const { db } = this;
    this.#random = new SeededRandom(seed);
    migrate(db, "", migrations.slice(0, 5));
    const insert = db.query("INSERT INTO entry VALUES (?, ?, CAST(? AS BLOB), CAST(? AS BLOB), ?, ?)");
    for (const log of oldRows === 0 ? [] : contexts) {
      const rows = this.#next(log, oldRows + 30);
      for (const { sequence, findableId = null, key, contentHash, wire } of rows)
        insert.run(log, sequence, findableId, key, contentHash, wire);
      this.#logs.set(log, rows.slice(0, oldRows));
      db.run(`INSERT INTO context VALUES (CAST('c${log}' AS BLOB), ${log}, ${oldRows}, 0, 0, ${16 * oldRows}, 0, 0);
        INSERT INTO staging VALUES (${log});
        UPDATE totals SET contexts = contexts + 1, entries = entries + ${oldRows}, bytes = bytes + ${16 * oldRows}`);
    }
    migrate(db, "");
    this.#writer = new CommitWriter(db, () => new ClusterWriter(db));
    this.#reader = new SqliteReader(db);
    this.#append(contexts);
  }

  step(): void {
    const log = this.#pick(contexts);
    this.#pick<() => unknown>([
      () => this.#append(contexts),
      () => [1, 2, 3].map(() => this.#append([log])),
      () => this.#stageAndRestart(log),
      () => this.#writer.discardOrphans(),
      () => this.#writer.heap.step(),
      () => this.#truncate(log),
      () => this.#erase(this.#pick([...this.#logs.keys()])),
      () => this.#repair(log),
    ])();
    for (const read of [log, log, log, this.#pick([...this.#logs.keys()])]) this.#checkRead(read);
    const all = contexts.flatMap((each) => this.#rows(each));
    expect(this.#reader.totals()).toEqual({ contexts: 3, entries: all.length, bytes: 16 * all.length });
    const place = (row: { log: number; sequence: number }): string => `${row.log} ${row.sequence}`;
    const pending = new Set(this.#reader.pendingErasures({ log: 0, sequence: 0 }, 1e6).map(place));
    expect(all.filter((row) => row.isPending && !pending.has(place(row)))).toEqual([]);
  }

  /** Nothing is stored twice, and the indexes have nothing of entries that are gone. */
  finish(): void {
    while (this.#writer.discardOrphans());
    const column = (sql: string): unknown[] => this.db.query(sql).safeIntegers(false).values().flat();
    const blocks = this.db.query("SELECT * FROM block").safeIntegers(false).all() as (BlockRow & {
      log: number;
    })[];
    const rows = blocks.flatMap((block) =>
      rowsOf(toBlock(block.log, block)).map((row) => ({ ...row, stretch: block.last >> 6 })),
    );
    const elsewhere = column("SELECT (SELECT count(*) FROM entry) + total(count) FROM heap");
    expect(rows.length + Number(elsewhere[0])).toBe([...this.#logs.values()].flat().length);
    expect(column("SELECT log || ' ' || stretch || ' ' || key FROM block_key").map(String).sort()).toEqual(
      [...new Set(rows.map(({ log, stretch, key }) => `${log} ${stretch} ${key}`))].sort(),
    );
    expect(column("SELECT 1 FROM block_id")).toHaveLength(rows.filter((row) => row.findableId).length);
    expect(blockFaults(this.db, 1)).toEqual([]);
    this.#reader.close();
  }

  #checkRead(log: number): void {
    const rows = this.#rows(log);
    const some = this.#some(log);
    const [after, through] = [(some[0] as Row).sequence - 1, some.at(-1)?.sequence ?? 0];
    const key = this.#pick([undefined, this.#pick(some).key]);
    const [entriesMax, bytesMax] = [this.#pick([1, 20, 500]), this.#pick([1, 5000, Infinity, Infinity])];
    const range = { log, after, through, key, entriesMax, bytesMax, newestFirst: this.#random.chance(0.5) };
    const wanted = (range.newestFirst ? some.toReversed() : some)
      .filter((row) => (key ?? row.key) === row.key)
      .slice(0, entriesMax);
    const lengths = (entries: StoredEntry[]) => entries.map(({ sequence, wire }) => [sequence, wire.length]);
    expect(lengths(this.#reader.read({ ...range, lengthsOnly: true }))).toEqual(lengths(wanted));
    let bytes = 0;
    expect(this.#reader.read(range)).toEqual(
      wanted.filter(({ wire }) => (bytes += wire.length) - wire.length < bytesMax).map(stored),
    );
    expect(this.#reader.contentHashes(log, after + 1, some.length).toHex()).toBe(
      some.map((row) => row.contentHash.toHex()).join(""),
    );
    const row = this.#pick(rows);
    const isFound = row.findableId !== undefined && contexts.includes(log);
    expect([...this.#reader.findByIds(log, [row.id, "none"])]).toEqual(
      isFound ? [[row.id, stored(row)]] : [],
    );
  }

  #append(logs: readonly number[]): void {
    const rows: Row[] = [];
    const heads = logs.map((log): HeadChange => {
      const before = this.#rows(log);
      const added = this.#next(log, this.#pick([1, 1, 2, 13, 150]));
      rows.push(...added);
      this.#logs.set(log, [...before, ...added]);
      const from = before.length === 0 ? undefined : sampleHead(log, before.length);
      return { contextId: `c${log}`, from, to: sampleHead(log, before.length + added.length) };
    });
    this.#commit({ rows: rows.sort((a, b) => a.sequence - b.sequence), heads });
  }

  #stageAndRestart(log: number): void {
    if (this.#random.chance(0.7)) this.#commit({ rows: this.#next(log, this.#pick([5, 300])) });
    this.#writer = new CommitWriter(this.db, (db) => new ClusterWriter(db));
  }

  #truncate(log: number): void {
    const rows = this.#rows(log);
    const [from, to] = [sampleHead(log, rows.length), sampleHead(log, this.#pick(rows.slice(-100)).sequence)];
    if (to.latest === from.latest) return;
    const archive = this.#logs.size + 1;
    this.#commit({ removals: [{ contextId: `c${log}`, from, to, archive }] });
    this.#logs.set(archive, rows.splice(to.latest));
  }

  #erase(log: number): void {
    const rows = this.#rows(log);
    const tombstones = this.#some(log)
      .slice(0, 80)
      .filter(() => this.#random.chance(0.8))
      .map((row) => {
        const tombstone = {
          ...sampleTombstone(log, row.sequence, row.findableId),
          contentHash: row.contentHash,
          freedBytes: 0,
        };
        if (row.key !== "") rows[rows.indexOf(row)] = { ...row, ...tombstone, key: "", isPending: false };
        return tombstone;
      });
    this.#writer.erase([{ log, tombstones }]);
  }

  #repair(log: number): void {
    const rows = this.#rows(log);
    const { sequence } = this.#pick(rows);
    const [next] = this.#next(log, 1) as [Row];
    const row = (rows[sequence - 1] = { ...next, sequence, findableId: next.id });
    if (this.#random.chance(0.5))
      this.db.run("DELETE FROM entry WHERE log = ? AND sequence = ?", [log, sequence]);
    this.db.run("DELETE FROM pending_erasure WHERE log = ? AND sequence >= ?", [log, sequence]);
    this.#commit({ also: [{ kind: "repair", row }] });
  }

  #commit({ rows = [], heads = [], ...extras }: Partial<Commit>): void {
    const packed = unpackCommit(packCommit({ rows, heads }));
    expect(this.#writer.commit(packed, extras, 1000).kind).toBe("committed");
  }

  #next(log: number, count: number): Row[] {
    const random = this.#random;
    const keys = this.#pick([1, 1, 3, 1000]);
    const bytes = this.#pick([1, 400, 400, count < 3 ? 100_000 : 3000]);
    return Array.from({ length: count }, (_, index) => {
      const id = `${this.#pick(["e", "e", "é"])}${(this.#made += 1)}`;
      const key = random.chance(0.005) ? erasureKey : `ключ${random.below(keys)}`;
      const wire = new Uint8Array(12 + random.below(bytes)).fill(this.#made);
      wire.set([0x0a, id.length, ...Buffer.from(id)]);
      const contentHash = new Uint8Array(Buffer.alloc(32, id));
      const sequence = this.#rows(log).length + index + 1;
      const findableId = random.chance(0.7) ? id : undefined;
      return { log, sequence, key, id, findableId, contentHash, wire, isPending: key === erasureKey };
    });
  }

  #some(log: number): Row[] {
    const start = this.#random.below(this.#rows(log).length);
    return this.#rows(log).slice(start, start + 1 + this.#random.below(this.#pick([3, 300])));
  }

  #rows(log: number): Row[] {
    return this.#logs.get(log) ?? [];
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#random.below(choices.length)] as T;
  }
}

function stored({ sequence, contentHash, wire }: StoredEntry): StoredEntry {
  return { sequence, contentHash, wire };
}

test.each([1, 2, 3, 4, 5, 6, 7, 8])("a file has what the model has, seed %d", (seed) => {
  const trial = new Trial(seed, seed % 2 === 0 ? 0 : 200);
  for (let step = 0; step < 80; step += 1) trial.step();
  trial.finish();
});
