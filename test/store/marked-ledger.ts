/**
 * Entries of mixed sizes whose keys, ids and payloads can be found in files.
 *
 * @module
 */

import { Database } from "bun:sqlite";
import { join } from "node:path";
import type { Commit, ErasureStep, NewRow } from "../../src/record/ledger/store-port.ts";
import { migrate, migrations } from "../../src/record/store/migrations.ts";
import { queryOnce } from "../../src/record/store/sqlite-failure.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { fileContents } from "../support/file-contents.ts";
import { sampleHead, sampleRow, sampleTombstone } from "./sample-rows.ts";
import { FileReaders } from "../../src/record/store/file-readers.ts";

const logs = [1, 2, 3, 4, 5, 6, 7];

export class MarkedLedger {
  /** The rows that are not erased, by their mark. */
  readonly live = new Map<string, NewRow>();
  readonly erased: NewRow[] = [];
  readonly #random: SeededRandom;
  readonly #latest = new Map<number, number>();

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
  }

  /** Returns the next commit, whose contexts are interleaved. */
  append(count: number): Commit {
    const before = new Map(this.#latest);
    const rows = Array.from({ length: count }, () => this.#next());
    const heads = [...this.#latest].map(([log, latest]) => {
      const was = before.get(log);
      return {
        contextId: `c${log}`,
        from: was === undefined ? undefined : sampleHead(log, was),
        to: sampleHead(log, latest),
      };
    });
    return { rows, heads };
  }

  /** Returns the steps that erase a share of what is left. */
  erase(share: number): ErasureStep[] {
    const chosen = [...this.live].filter(() => this.#random.chance(share));
    for (const [mark, row] of chosen) {
      this.live.delete(mark);
      this.erased.push(row);
    }
    return logs.map((log) => ({
      log,
      tombstones: chosen.flatMap(([, row]) =>
        row.log === log ? [sampleTombstone(log, row.sequence, row.findableId)] : [],
      ),
    }));
  }

  /** Writes a file as programs before erasure did: with five steps, and with logs that were discarded without `secure_delete`. */
  writeReleased(directory: string, count: number): void {
    using db = new Database(join(directory, "ledger.db"));
    db.run("PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; PRAGMA secure_delete = OFF");
    migrate(db, "", migrations.slice(0, 5));
    using insert = db.prepare("INSERT INTO entry VALUES (?, ?, CAST(? AS BLOB), CAST(? AS BLOB), ?, ?)");
    const write = db.transaction((rows: readonly NewRow[], shift: number) => {
      for (const { log, sequence, findableId = null, key, contentHash, wire } of rows)
        insert.run(log + shift, sequence, findableId, key, contentHash, wire);
    });
    for (let round = 0; round < 10; round += 1) {
      const { rows } = this.append(count / 10);
      for (const shift of [0, 100]) write(rows, shift);
      db.run("DELETE FROM entry WHERE log > 100");
    }
    for (const [log, latest] of this.#latest)
      db.run("INSERT INTO context VALUES (CAST(? AS BLOB), ?, ?, 0, 0, 0, 0, 0)", [`c${log}`, log, latest]);
    db.run("UPDATE totals SET next_log = 200");
  }

  /** Returns the marks of erased entries that a file has. */
  tracesIn(bytes: Uint8Array): string[] {
    const marks = new Set(
      Buffer.from(bytes)
        .toString("latin1")
        .match(/<mark \d \d{5}>/g),
    );
    return [...marks].filter((mark) => !this.live.has(mark));
  }

  /** Those of all files of a directory, also in compressed blocks. Takes the POSIX locks of this process off them. */
  traces(directory: string): string[] {
    return [...fileContents(directory).values()].flatMap((bytes) => this.tracesIn(bytes));
  }

  /** Returns what SQLite finds wrong, and the marks of entries that are not as they were written. */
  faults(db: Database): unknown[] {
    return [
      ...queryOnce(db, "PRAGMA integrity_check")
        .flat()
        .filter((text) => text !== "ok"),
      ...this.lost(db),
    ];
  }

  lost(db: Database): string[] {
    const file = new FileReaders(db);
    return [...this.live].flatMap(([mark, { log, sequence, key, wire }]) => {
      try {
        file.heap?.catchUp();
        const [found] = file.entries.read({
          log,
          key,
          after: sequence - 1,
          through: sequence,
          entriesMax: 1,
          bytesMax: 1,
        });
        return found !== undefined && Buffer.compare(found.wire, wire) === 0 ? [] : [mark];
      } catch {
        return [mark];
      }
    });
  }

  #next(): NewRow {
    const random = this.#random;
    const log = 1 + random.below(logs.length);
    const sequence = (this.#latest.get(log) ?? 0) + 1;
    this.#latest.set(log, sequence);
    const mark = `<mark ${log} ${String(sequence).padStart(5, "0")}>`;
    const text = (most: number): string =>
      `${random.below(1000)}${mark.repeat(1 + random.below(most) / mark.length)}`;
    const row = {
      ...sampleRow(log, sequence, {
        key: text(random.chance(0.01) ? 1500 : 60),
        ...(random.chance(0.5) ? { id: text(60) } : {}),
      }),
      wire: Buffer.alloc(20 + random.below(random.chance(0.03) ? 15_000 : 300), mark.padEnd(60)),
    };
    this.live.set(mark, row);
    return row;
  }
}
