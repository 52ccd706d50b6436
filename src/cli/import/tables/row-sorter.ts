/**
 * Puts the rows of each conversation in the order in which they were said. The rows wait in a temporary table of SQLite, which
 * moves to a file without a name once it outgrows a few megabytes.
 *
 * @module
 */

import { Database, type Statement } from "bun:sqlite";
import type { SourceRecord } from "../read/record.ts";
import type { DateOrder } from "../source-time.ts";

export interface RowKeys {
  readonly conversation: string;
  readonly role: string | undefined;
  /** In microseconds, for each way to read a date. */
  readonly times: Readonly<Record<DateOrder, number | undefined>>;
  /** The row's position in its conversation, or its id. */
  readonly number: number | undefined;
}

export interface SortOptions {
  readonly dateOrder: DateOrder;
  /** True if the numbers are positions. Ids that only ascend may just count the rows of the file. */
  readonly hasPositions: boolean;
  /** True for a log, whose order counts more than a few times that go backwards. */
  readonly prefersOwnOrder: boolean;
}

/** How often a row differs from the one before it. */
interface Steps {
  readonly later: number;
  readonly earlier: number;
  readonly higher: number;
  readonly lower: number;
  /** Rows that lack a number, or whose number contradicts their time. */
  readonly misnumbered: number;
}

export class RowSorter implements Disposable {
  readonly #database = new Database(":memory:");
  readonly #insertKeys: Statement;
  readonly #insertRecord: Statement;
  /** The number of each conversation, and its last times, which stand in for missing ones. */
  readonly #conversations = new Map<string, { id: number; dmy: number | null; mdy: number | null }>();
  #order = "place";

  constructor() {
    this.#database.run(`
      PRAGMA temp_store = FILE;
      CREATE TEMP TABLE keys (place INTEGER PRIMARY KEY, conversation, role, dmy, mdy, number);
      CREATE TEMP TABLE records (place INTEGER PRIMARY KEY, record);
      BEGIN`);
    this.#insertKeys = this.#database.query("INSERT INTO keys VALUES (NULL, ?, ?, ?, ?, ?)");
    this.#insertRecord = this.#database.query("INSERT INTO records VALUES (NULL, ?)");
  }

  add(record: SourceRecord, { conversation, role, times, number }: RowKeys): void {
    const last = this.#conversations.getOrInsert(conversation, {
      id: this.#conversations.size,
      dmy: null,
      mdy: null,
    });
    last.dmy = times.dmy ?? last.dmy;
    last.mdy = times.mdy ?? last.mdy;
    this.#insertKeys.run(last.id, role ?? null, last.dmy, last.mdy, number ?? null);
    this.#insertRecord.run(JSON.stringify(record));
  }

  /** Call it after the last row. Returns false if the rows stay as they are. */
  sort({ dateOrder: time, hasPositions, prefersOwnOrder }: SortOptions): boolean {
    const steps = this.#steps(time, "PARTITION BY conversation");
    const usesNumbers = steps.misnumbered === 0 && (hasPositions || steps.lower > 0);
    const forwards = steps.later + (usesNumbers ? steps.higher : 0);
    const backwards = steps.earlier + (usesNumbers ? steps.lower : 0);
    const isNewestFirst = forwards + backwards > 0 ? backwards > forwards : this.#descendsAsWhole(time);
    if (!isNewestFirst && backwards <= (prefersOwnOrder ? forwards / 3 : 0)) return false;
    const keys = `${time} NULLS ${isNewestFirst ? "LAST" : "FIRST"}${usesNumbers ? ", number" : ""}`;
    const [kept, reversed] = [`${keys}, place`, `${keys}, place DESC`];
    // A spreadsheet that sorts newest first leaves the rows of one time in their order, and an export reverses them too.
    const reversesTies = isNewestFirst && this.#oddTurns(reversed) <= this.#oddTurns(kept);
    if (backwards === 0 && !reversesTies) return false;
    this.#order = `conversation, ${reversesTies ? reversed : kept}`;
    return true;
  }

  /** Tells if the first row of the input is also the first in order. */
  keepsFirstRow(): boolean {
    return this.#number(`SELECT place FROM keys ORDER BY ${this.#order} LIMIT 1`) === 1;
  }

  *records(): Generator<SourceRecord, void> {
    const places = this.#database.query<{ place: number }, []>(
      `SELECT place FROM keys ORDER BY ${this.#order}`,
    );
    const read = this.#database.query<{ record: string }, [number]>(
      "SELECT record FROM records WHERE place = ?",
    );
    for (const { place } of places.iterate())
      for (const { record } of read.all(place)) yield JSON.parse(record) as SourceRecord;
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }

  #descendsAsWhole(time: DateOrder): boolean {
    const { later, earlier } = this.#steps(time, "");
    return earlier > 0 && later === 0;
  }

  #steps(time: DateOrder, partition: string): Steps {
    const query = this.#database.query(`
      SELECT total(wait > 0) AS later, total(wait < 0) AS earlier, total(rise > 0) AS higher, total(rise < 0) AS lower,
        total(number IS NULL OR wait * rise < 0) AS misnumbered
      FROM (SELECT number, ${time} - lag(${time}) OVER given AS wait, number - lag(number) OVER given AS rise
        FROM keys WINDOW given AS (${partition} ORDER BY place))`);
    return query.get() as Steps;
  }

  /** Counts the messages that follow one of their own role, and the conversations that begin with an answer. */
  #oddTurns(order: string): number {
    return this.#number(`
      SELECT total(role = previous)
      FROM (SELECT role, lag(role, 1, 'assistant') OVER (PARTITION BY conversation ORDER BY ${order}) AS previous
        FROM keys WHERE role IN ('user', 'assistant'))`);
  }

  #number(sql: string): number {
    return Number(this.#database.query(sql).values()[0]?.[0]);
  }
}
