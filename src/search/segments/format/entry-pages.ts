/**
 * The section of entries. A page has a record of equal size for each of 1,024 entries: context, length, sequence and time, each as
 * the difference from the page's lowest value, in as few bytes as the page needs. 48-bit hashes of the page's contexts follow, by
 * which a search finds neighbours in other segments without reading ids.
 *
 * @module
 */

import type { Section } from "../format.ts";
import { contextHash } from "./hashes.ts";
import { VarintReader, VarintWriter } from "./varints.ts";

/** `ordinal >> entryPageShift` is the page of an entry. */
export const entryPageShift: number = 10;
export const pageEntries: number = 1 << entryPageShift;

const contextHashBytes = 6;

export class EntryPagesWriter {
  readonly #pages: Uint8Array[] = [];
  readonly #directory = new VarintWriter();
  readonly #page = new VarintWriter();
  readonly #hashes = new VarintWriter();
  readonly #contexts: number[] = [];
  readonly #lengths: number[] = [];
  readonly #sequences: number[] = [];
  readonly #times: number[] = [];
  readonly #seed: number;
  #hash = 0;
  #check = 0;
  #isHashWritten = false;

  constructor(seed: number) {
    this.#seed = seed;
  }

  beginContext(id: Uint8Array, length: number): void {
    this.#hash = contextHash(this.#seed, id, length);
    this.#check = contextHash(~this.#seed, id, length);
    this.#isHashWritten = false;
  }

  add(sequence: number, timeMs: number, length: number): void {
    if (!this.#isHashWritten) {
      this.#hashes.fixed(this.#hash, 4);
      this.#hashes.fixed(this.#check, 2);
      this.#isHashWritten = true;
    }
    this.#contexts.push(this.#hashes.length / contextHashBytes - 1);
    this.#lengths.push(length);
    this.#sequences.push(sequence);
    this.#times.push(timeMs);
    if (this.#times.length === pageEntries) this.#endPage();
  }

  finish(): Section {
    if (this.#times.length > 0) this.#endPage();
    return { pages: this.#pages, directory: this.#directory.take() };
  }

  #endPage(): void {
    const page = this.#page;
    const count = this.#times.length;
    const columns = [this.#contexts, this.#lengths, this.#sequences, this.#times].map((values) => {
      const base = Math.min(...values);
      const span = Math.max(...values) - base;
      let width = 0;
      while (span >= 256 ** width) width += 1;
      return { values, base, width };
    });
    page.varint(count);
    for (const { base, width } of columns) {
      page.varint(base);
      page.varint(width);
    }
    for (let i = 0; i < count; i += 1)
      for (const { values, base, width } of columns) page.fixed((values[i] ?? 0) - base, width);
    page.drain(this.#hashes);
    this.#pages.push(page.take());

    this.#directory.varint(this.#lengths.reduce((sum, length) => sum + length, 0));
    this.#directory.varint(Math.min(...this.#times));
    this.#directory.varint(Math.max(...this.#times));
    for (const { values } of columns) values.length = 0;
    this.#isHashWritten = false;
  }
}

/** For each page, the sum of its entries' lengths, and their earliest and latest time. */
export class EntryDirectory {
  readonly lengths: number[] = [];
  readonly firstMs: number[] = [];
  readonly lastMs: number[] = [];

  constructor(bytes: Uint8Array) {
    for (const reader = new VarintReader(bytes); !reader.isDone;) {
      this.lengths.push(reader.varint());
      this.firstMs.push(reader.varint());
      this.lastMs.push(reader.varint());
    }
  }
}

/** One field of a page's records. */
class Column {
  readonly base: number;
  readonly width: number;
  readonly #offset: number;
  readonly #lowMask: number;
  readonly #highMask: number;

  constructor(reader: VarintReader, offset: number) {
    this.base = reader.varint();
    this.width = reader.varint();
    this.#offset = offset;
    this.#lowMask = this.width >= 4 ? -1 : (1 << (8 * this.width)) - 1;
    this.#highMask = this.width <= 4 ? 0 : (1 << (8 * this.width - 32)) - 1;
  }

  get end(): number {
    return this.#offset + this.width;
  }

  /** For a field below 2^31. Reading four bytes stays within the page, because hashes follow the records. */
  small(view: DataView, record: number): number {
    return (this.base + (view.getInt32(record + this.#offset, true) & this.#lowMask)) | 0;
  }

  large(view: DataView, record: number): number {
    const low = view.getInt32(record + this.#offset, true) & this.#lowMask;
    const value = this.base + (low < 0 ? low + 2 ** 32 : low);
    if (this.#highMask === 0) return value;
    return value + (view.getInt32(record + this.#offset + 4, true) & this.#highMask) * 2 ** 32;
  }
}

/** Reads records in place. Methods take the ordinal of an entry of this page. */
export class EntryPage {
  readonly #view: DataView;
  readonly #context: Column;
  readonly #length: Column;
  readonly #sequence: Column;
  readonly #time: Column;
  readonly #recordsStart: number;
  readonly #recordBytes: number;
  readonly #hashesStart: number;

  constructor(bytes: Uint8Array) {
    const reader = new VarintReader(bytes);
    const count = reader.varint();
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#context = new Column(reader, 0);
    this.#length = new Column(reader, this.#context.end);
    this.#sequence = new Column(reader, this.#length.end);
    this.#time = new Column(reader, this.#sequence.end);
    this.#recordsStart = reader.at;
    this.#recordBytes = this.#time.end;
    this.#hashesStart = reader.at + count * this.#recordBytes;
  }

  length(ordinal: number): number {
    return this.#length.small(this.#view, this.#record(ordinal));
  }

  sequence(ordinal: number): number {
    return this.#sequence.large(this.#view, this.#record(ordinal));
  }

  timeMs(ordinal: number): number {
    return this.#time.large(this.#view, this.#record(ordinal));
  }

  /** Returns 32 bits of the hash of the entry's context. */
  contextHash(ordinal: number): number {
    return this.#view.getInt32(this.#hashStart(ordinal), true);
  }

  /** Returns the other 16 bits. */
  contextCheck(ordinal: number): number {
    return this.#view.getUint16(this.#hashStart(ordinal) + 4, true);
  }

  #record(ordinal: number): number {
    return this.#recordsStart + (ordinal & (pageEntries - 1)) * this.#recordBytes;
  }

  #hashStart(ordinal: number): number {
    return this.#hashesStart + contextHashBytes * this.#context.small(this.#view, this.#record(ordinal));
  }
}
