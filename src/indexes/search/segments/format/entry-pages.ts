/**
 * The section of entries. A page has a record of equal size for each of 1,024 entries: context, length, sequence and time, each as
 * the difference from the page's lowest value, in as few bits as the page needs. 48-bit hashes of the page's contexts follow, by
 * which a search finds neighbours in other segments without reading ids. Records and hashes are little-endian 32-bit elements.
 *
 * @module
 */

import type { Section } from "../format.ts";
import { contextHash } from "./hashes.ts";
import { VarintReader, VarintWriter } from "./varints.ts";

/** `ordinal >> entryPageShift` is the page of an entry. */
export const entryPageShift: number = 10;
export const pageEntries: number = 1 << entryPageShift;

/** A wider field is read and written in two parts. */
const lowBits = 30;
const lowLimit = 1 << lowBits;

export class EntryPagesWriter {
  readonly #pages: Uint8Array[] = [];
  readonly #directory = new VarintWriter();
  readonly #page = new VarintWriter();
  readonly #hashes: number[] = [];
  readonly #checks: number[] = [];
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
      this.#hashes.push(this.#hash);
      this.#checks.push(this.#check);
      this.#isHashWritten = true;
    }
    this.#contexts.push(this.#hashes.length - 1);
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
    const columns = [this.#contexts, this.#lengths, this.#sequences, this.#times];
    page.varint(this.#times.length);
    page.varint(this.#hashes.length);
    writeRecords(page, columns);
    for (const hash of this.#hashes) page.fixed(hash, 4);
    for (const check of this.#checks) page.fixed(check, 2);
    align(page);
    this.#pages.push(page.take());

    this.#directory.varint(this.#lengths.reduce((sum, length) => sum + length, 0));
    this.#directory.varint(Math.min(...this.#times));
    this.#directory.varint(Math.max(...this.#times));
    for (const values of [...columns, this.#hashes, this.#checks]) values.length = 0;
    this.#isHashWritten = false;
  }
}

/** Writes the lowest value and the bits of each column, then the records. */
function writeRecords(page: VarintWriter, columns: readonly (readonly number[])[]): void {
  const layouts = columns.map((values) => {
    const base = Math.min(...values);
    const span = Math.max(...values) - base;
    let bits = 0;
    while (span >= 2 ** bits) bits += 1;
    page.varint(base);
    page.varint(bits);
    return { values, base, bits };
  });
  align(page);
  const recordBits = layouts.reduce((sum, { bits }) => sum + bits, 0);
  const elements = new Int32Array(((columns[0]?.length ?? 0) * recordBits + 31) >> 5);
  let offset = 0;
  for (const { values, base, bits } of layouts) {
    for (let i = 0; i < values.length; i += 1) {
      const value = (values[i] ?? 0) - base;
      setBits(elements, i * recordBits + offset, value & (lowLimit - 1));
      if (bits > lowBits) setBits(elements, i * recordBits + offset + lowBits, Math.floor(value / lowLimit));
    }
    offset += bits;
  }
  for (const element of elements) page.fixed(element, 4);
}

function align(page: VarintWriter): void {
  page.fixed(0, -page.length & 3);
}

function setBits(elements: Int32Array, bit: number, value: number): void {
  const at = bit >> 5;
  const rest = (value >>> 1) >>> (31 - (bit & 31));
  if (value !== 0) elements[at] = (elements[at] ?? 0) | (value << bit);
  if (rest !== 0) elements[at + 1] = rest | (elements[at + 1] ?? 0);
}

/** Returns the 32 bits from `bit` on. Hashes follow the records, so both elements exist. A DataView is ten times slower. */
function bitsAt(elements: Int32Array, bit: number): number {
  const at = bit >> 5;
  const shift = bit & 31;
  return ((elements[at] ?? 0) >>> shift) | (((elements[at + 1] ?? 0) << 1) << (31 - shift));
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
  /** The offset of the next field, in bits. */
  readonly end: number;
  readonly #base: number;
  readonly lowBase: number;
  readonly offset: number;
  readonly lowMask: number;
  readonly #highMask: number;

  constructor(reader: VarintReader, offset: number) {
    this.#base = reader.varint();
    this.lowBase = this.#base | 0;
    const bits = reader.varint();
    this.offset = offset;
    this.end = offset + bits;
    this.lowMask = (1 << Math.min(bits, lowBits)) - 1;
    this.#highMask = (1 << Math.max(0, bits - lowBits)) - 1;
  }

  /** Returns the value modulo 2^30, without floating point. */
  low(elements: Int32Array, record: number): number {
    return (this.lowBase + (bitsAt(elements, record + this.offset) & this.lowMask)) & (lowLimit - 1);
  }

  value(elements: Int32Array, record: number): number {
    const value = this.#base + (bitsAt(elements, record + this.offset) & this.lowMask);
    if (this.#highMask === 0) return value;
    return value + (bitsAt(elements, record + this.offset + lowBits) & this.#highMask) * lowLimit;
  }
}

/** Reads records in place. Methods take the ordinal of an entry of this page. */
export class EntryPage {
  readonly #elements: Int32Array;
  readonly #context: Column;
  readonly #length: Column;
  readonly #sequence: Column;
  readonly #time: Column;
  readonly #recordBits: number;
  readonly #hashesStart: number;
  readonly #checksStart: number;

  /** Keeps a copy of `bytes`, which need not be aligned. */
  constructor(bytes: Uint8Array) {
    const reader = new VarintReader(bytes);
    const count = reader.varint();
    const contexts = reader.varint();
    this.#context = new Column(reader, 0);
    this.#length = new Column(reader, this.#context.end);
    this.#sequence = new Column(reader, this.#length.end);
    this.#time = new Column(reader, this.#sequence.end);
    this.#elements = new Int32Array(new Uint8Array(bytes.subarray((reader.at + 3) & ~3)).buffer);
    this.#recordBits = this.#time.end;
    this.#hashesStart = (count * this.#recordBits + 31) >> 5;
    this.#checksStart = this.#hashesStart + contexts;
  }

  length(ordinal: number): number {
    return this.#length.low(this.#elements, this.#record(ordinal));
  }

  sequence(ordinal: number): number {
    return this.#sequence.value(this.#elements, this.#record(ordinal));
  }

  timeMs(ordinal: number): number {
    return this.#time.value(this.#elements, this.#record(ordinal));
  }

  /**
   * Sets `positions[i]` for the entry `ordinals[i]`, from index `from` to before `to`. A position is 32 bits of the hash of the entry's
   * context plus its sequence, and only its lower 30 bits count.
   */
  readPositions(ordinals: Int32Array, from: number, to: number, positions: Int32Array): void {
    const elements = this.#elements;
    const recordBits = this.#recordBits;
    const hashesStart = this.#hashesStart;
    const contextMask = this.#context.lowMask;
    const { offset, lowMask, lowBase } = this.#sequence;
    for (let i = from; i < to; i += 1) {
      const record = Math.imul((ordinals[i] ?? 0) & (pageEntries - 1), recordBits);
      const hash = elements[hashesStart + (bitsAt(elements, record) & contextMask)] ?? 0;
      positions[i] = (((hash + lowBase) | 0) + (bitsAt(elements, record + offset) & lowMask)) | 0;
    }
  }

  /** Returns the 48-bit hash of the entry's context. */
  contextHash(ordinal: number): number {
    const context = this.#context.low(this.#elements, this.#record(ordinal));
    const check =
      ((this.#elements[this.#checksStart + (context >> 1)] ?? 0) >> (16 * (context & 1))) & 0xffff;
    return (this.#elements[this.#hashesStart + context] ?? 0) * 65_536 + check;
  }

  #record(ordinal: number): number {
    return (ordinal & (pageEntries - 1)) * this.#recordBits;
  }
}
