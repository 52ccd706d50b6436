/**
 * The place of each key's newest entry in one context. It is a fold of the context, kept in memory, and catches up with each call.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";
import type { Entry } from "../../core/entry.ts";
import { type Erasure, recordedErasure } from "../../core/erasure.ts";
import { limits } from "../../core/limits.ts";
import { shares } from "../../core/memory-shares.ts";
import type { ContextInfo } from "../../record/ledger/ledger-api.ts";
import { type TypedValue, typedValues, valuesTest } from "../../indexes/search/documents/fields.ts";
import { mayBeSplit } from "../scan/joined-values.ts";
import { type Page, pageEntriesMax, type Unread } from "../scan/selection-reader.ts";
import type { Position } from "../scan/tokens.ts";
import type { FieldFilter } from "../../indexes/search/selection.ts";
import { newestVersion, type VersionSource } from "./versions.ts";

type Head = ContextInfo["head"];
/** A single number or string is kept bare, which is several times quicker. */
type KeptValues = readonly TypedValue[] | number | string;

/** Its `timeNs` is the time of the append, unless a loaded context has its times out of order. */
export interface KeyRow extends Position {
  readonly table: KeyTable;
  readonly key: string;
  timeNs: bigint;
  readonly appendedAtNs: bigint;
  /** At most, for a split value. */
  readonly payloadBytes: number;
  readonly hasEarlierVersion: boolean;
  /** The sequence of the entry that has replaced or erased it; Infinity while it is current. */
  endedAt: number;
  /** In the order of the table's `fields`, as far as calls have read them. */
  values: (KeptValues | undefined)[] | undefined;
  bytes: number;
}

const rowBytes = 330;
const valuesBytes = 80;
/** A table keeps no further values once it takes this part of the memory of all tables. */
const valuesShare = 0.9;
const fieldsMax = 16;
/** Longer values are read for each call. */
const valuesLengthMax = 300;
/** Parsing so few bytes in vain costs less than reading them again. */
const smallContextBytesMax = 4096;

/** All numbers on one side of a filter's only value have the same verdict, so they need not be written as text. */
export function keptTest(filter: FieldFilter): (kept: KeptValues) => boolean {
  const test = valuesTest(filter);
  const passes = (number: number): boolean => test([[String(number), "number"]]);
  const bound = filter.values.length === 1 ? Number(filter.values[0]) : NaN;
  const [below, above] = [passes(-Number.MAX_VALUE), passes(Number.MAX_VALUE)];
  const withoutValues = test([]);
  // Neighbours often have the same string.
  let [lastText, lastVerdict] = ["", test([["", "string"]])];
  return (kept) => {
    if (typeof kept === "number") return kept < bound ? below : kept > bound ? above : passes(kept);
    if (typeof kept !== "string") return kept.length === 0 ? withoutValues : test(kept);
    if (kept !== lastText) [lastText, lastVerdict] = [kept, test([[kept, "string"]])];
    return lastVerdict;
  };
}

function keptValuesOf(values: readonly TypedValue[]): KeptValues {
  const [text = "", type] = values.length === 1 ? (values[0] ?? []) : [];
  if (type === "number" && String(Number(text)) === text) return Number(text);
  return type === "string" ? text : values;
}

export class KeyTable {
  /** In the order of their sequences. Rows are only added to an array, so a call can keep it while the table moves on. */
  rows: KeyRow[] = [];
  /** The last entry that was folded. */
  through = 0;
  /** The filtered fields whose values are kept. */
  readonly fields: string[] = [];
  readonly #contextId: string;
  readonly #current = new Map<string, KeyRow>();
  readonly #count: (bytes: number) => boolean;
  #throughHash: Uint8Array | undefined;
  #timeNs = 0n;
  /** The head that it has caught up with. */
  #head = "";
  /** An estimate of the memory of its rows. */
  #bytes = 0;
  /** True if an erasure has made an older version current, which only a new fold puts in its place. */
  #isStale = false;

  /** `count` is told each change of the table's memory, and returns false if the server does not keep the table. */
  constructor(contextId: string, count: (bytes: number) => boolean = () => false) {
    this.#contextId = contextId;
    this.#count = count;
  }

  /** Returns a table of these keys alone, which is not kept. */
  static async ofKeys(
    source: VersionSource,
    { contextId, head }: ContextInfo,
    keys: readonly string[],
  ): Promise<KeyTable> {
    const [table, versions] = [new KeyTable(contextId), [] as KeyRow[]];
    for (const key of keys) {
      const version = await newestVersion(source, contextId, key, head.latest + 1);
      if (version !== undefined) versions.push(table.#rowOf(version));
    }
    for (const row of versions.sort((a, b) => a.sequence - b.sequence)) table.#add(row, head);
    source.reader.slot.reading.hold(table.#bytes);
    return table;
  }

  /** Folds the entries up to `head`. Returns false if the table is stale. Several calls may run at once. */
  async catchUp(source: VersionSource, head: Head): Promise<boolean> {
    const state = `${head.latest} ${head.appendedAtNs} ${head.lamport} ${head.bytes}`;
    if (state === this.#head) return !this.#isStale;
    do {
      const unread = { after: this.through, afterHash: this.#throughHash, through: head.latest };
      const { entries } = await this.#read(source, unread);
      if (entries.length === 0) break;
      const bytesBefore = this.#bytes;
      for (const { entry, stored } of entries) {
        const erasure = recordedErasure(entry);
        const erased = erasure === undefined ? [] : await this.#erasedBy(source, erasure);
        if (entry.sequence <= this.through) continue;
        for (const row of erased) this.#end(row, entry.sequence);
        if (source.isVersion(entry)) this.#add(this.#rowOf(entry), head);
        [this.through, this.#throughHash] = [entry.sequence, Uint8Array.from(stored.contentHash)];
      }
      this.#compact();
      if (head.bytes <= smallContextBytesMax) this.#keepValuesOf(entries, source.fields);
      source.reader.slot.reading.hold(Math.max(0, this.#bytes - bytesBefore));
    } while (this.through < head.latest);
    this.#head = this.through === head.latest ? state : "";
    return !this.#isStale;
  }

  keepValues(row: KeyRow, entry: Entry, field: string): void {
    if (this.fields.length < fieldsMax && !this.fields.includes(field)) this.fields.push(field);
    const place = this.fields.indexOf(field);
    if (place === -1 || row.endedAt !== Infinity || row.values?.[place] !== undefined) return;
    const text = JSON.stringify(typedValues(entry, field));
    const bytes = valuesBytes + 2 * text.length;
    // Values are a help, and must not cost the table its place.
    if (text.length > valuesLengthMax || this.#bytes > valuesShare * shares.keyTablesBytes) return;
    if (!this.#grow(bytes)) return;
    row.bytes += bytes;
    // A copy, because a part of a string would keep the whole payload in memory.
    (row.values ??= [])[place] = keptValuesOf(JSON.parse(text) as TypedValue[]);
  }

  #keepValuesOf(entries: Page["entries"], fields: readonly string[]): void {
    for (const { entry } of entries) {
      const row = this.#current.get(entry.key);
      if (row?.sequence !== entry.sequence || mayBeSplit(entry)) continue;
      for (const field of fields) this.keepValues(row, entry, field);
    }
  }

  /** A damaged entry may be the newest of any key, so it throws. */
  async #read(source: VersionSource, range: Omit<Unread, "contextId">): Promise<Page> {
    const { reader } = source;
    await reader.slot.reading.pause();
    const page = await reader.read({ ...range, contextId: this.#contextId }, "", pageEntriesMax);
    if (page.damage !== undefined) throw page.damage;
    return page.entries.length === 0 && page.rest ? await this.#read(source, page.rest) : page;
  }

  /** Returns the current rows that a record erases, and notes if one of their keys has a version left. */
  async #erasedBy(source: VersionSource, { from, to, lastAtNs }: Erasure): Promise<KeyRow[]> {
    const after = (last: number): number =>
      firstIndexWhere(this.rows.length, (at) => (this.rows[at]?.sequence ?? 0) > last);
    const rows = this.rows.slice(after(from - 1), after(to)).filter(({ endedAt }) => endedAt === Infinity);
    if (rows.length === 0) return [];
    const { entries } = await this.#read(source, { after: to - 1, through: to });
    // A record of another history erases nothing.
    if (entries[0]?.entry.appendedAtNs !== lastAtNs) return [];
    for (const { key, hasEarlierVersion } of rows)
      if (
        hasEarlierVersion &&
        from > 1 &&
        !this.#isStale &&
        (await newestVersion(source, this.#contextId, key, from))
      )
        this.#isStale = true;
    return rows;
  }

  #rowOf(entry: Entry): KeyRow {
    const { key, sequence, appendedAtNs } = entry;
    return {
      table: this,
      contextId: this.#contextId,
      sequence,
      timeNs: appendedAtNs,
      key,
      appendedAtNs,
      payloadBytes: mayBeSplit(entry) ? limits.scanValueBytesMax : entry.payload.length,
      hasEarlierVersion: this.#current.has(key),
      endedAt: Infinity,
      values: undefined,
      bytes: rowBytes + 2 * key.length,
    };
  }

  /** The merge by time needs times that never fall, and end at the head's. */
  #add(row: KeyRow, head: Head): void {
    if (row.timeNs < this.#timeNs) row.timeNs = this.#timeNs;
    if (row.timeNs > head.appendedAtNs) row.timeNs = head.appendedAtNs;
    this.#timeNs = row.timeNs;
    this.#end(this.#current.get(row.key), row.sequence);
    this.#current.set(row.key, row);
    this.rows.push(row);
    this.#grow(row.bytes);
  }

  #end(row: KeyRow | undefined, sequence: number): void {
    if (row === undefined) return;
    [row.endedAt, row.values] = [sequence, undefined];
    this.#current.delete(row.key);
  }

  #compact(): void {
    if (this.rows.length <= 2 * this.#current.size) return;
    this.rows = this.rows.filter(({ endedAt }) => endedAt === Infinity);
    this.#grow(this.rows.reduce((bytes, row) => bytes + row.bytes, -this.#bytes));
  }

  #grow(bytes: number): boolean {
    this.#bytes += bytes;
    return this.#count(bytes);
  }
}
