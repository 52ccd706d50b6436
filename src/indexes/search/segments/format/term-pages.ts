/**
 * The section of postings, ordered by the hash of the term, then by ordinal. A page is a list of runs of up to 64 postings of one term:
 *
 *     hash − the hash of the run before
 *     4 · first ordinal + 2 if more postings follow + 1 if a frequency follows; the frequency
 *     the number of further postings, their bytes, and for each: 2 · (gap − 1) + 1 if a frequency follows; the frequency
 *
 * A frequency of 0, for a word that the entry has only in instructions, is stored as a 1 that follows. Older servers take it for 1.
 * A 0 that follows stands for {@link absent}.
 *
 * A frequent term fills several pages, so a search in a few contexts reads one of them and decodes one run.
 *
 * @module
 */

import { firstIndexWhere } from "../../../../core/bisect.ts";
import type { Section } from "../format.ts";
import { VarintReader, VarintWriter } from "./varints.ts";

const runPostings = 64;
/** With its key, a row of this size fills one page of SQLite, or half a page of PostgreSQL. */
const pageBytesMax = 3990;
const runHeadBytesMax = 16;

export const lowestHash: number = -(2 ** 31);
/** The frequency of a term that a delta lacks and its base has; see `deltas.ts`. */
export const absent: number = -1;

/** A growing list of ordinals, each with the term's frequency in that entry. */
export class Postings {
  ordinals: Int32Array = new Int32Array(256);
  frequencies: Int32Array = new Int32Array(256);
  count: number = 0;

  reserve(more: number): void {
    if (this.count + more <= this.ordinals.length) return;
    const capacity = Math.max(this.count + more, 2 * this.ordinals.length);
    const { ordinals, frequencies } = this;
    this.ordinals = new Int32Array(capacity);
    this.ordinals.set(ordinals);
    this.frequencies = new Int32Array(capacity);
    this.frequencies.set(frequencies);
  }

  /** There must be room for it. */
  push(ordinal: number, frequency: number): void {
    this.ordinals[this.count] = ordinal;
    this.frequencies[this.count++] = frequency;
  }

  /** Adds the postings of `source` from index `start` to before `end`. */
  append(source: Postings, start: number = 0, end: number = source.count): void {
    this.reserve(end - start);
    for (let i = start; i < end; i += 1) this.push(source.ordinals[i] ?? 0, source.frequencies[i] ?? 0);
  }

  /** Gives the postings from index `start` on their new ordinals, and drops those whose new ordinal is negative. */
  renumber(start: number, newOrdinals: Int32Array): void {
    const { ordinals, frequencies, count } = this;
    let kept = start;
    for (let i = start; i < count; i += 1) {
      const ordinal = newOrdinals[ordinals[i] ?? 0] ?? -1;
      if (ordinal < 0) continue;
      ordinals[kept] = ordinal;
      frequencies[kept++] = frequencies[i] ?? 0;
    }
    this.count = kept;
  }
}

/** The first ordinal of a page, and its last hash. */
export interface PageOutline {
  readonly first: number;
  readonly lastHash: number;
}

export class TermPagesWriter {
  readonly #pages: Uint8Array[] = [];
  readonly #directory = new VarintWriter();
  readonly #page = new VarintWriter();
  readonly #body = new VarintWriter();
  #hash = lowestHash;
  #pageHash = lowestHash;

  constructor(readonly bytesMax: number = pageBytesMax) {}

  /** Terms come in the order of their hashes, and postings in the order of their ordinals. */
  add(hash: number, postings: Postings): void {
    for (let start = 0; start < postings.count; start += runPostings)
      this.#addRun(hash, postings, start, Math.min(postings.count, start + runPostings));
  }

  /** Adds the runs of one term as a page has them, from the end of the first one's hash. `first` is their first ordinal. */
  copyRuns(hash: number, first: number, page: Uint8Array, from: number, to: number): void {
    this.#beginRun(hash, first);
    this.#page.raw(page, from, to);
  }

  /** Adds a whole page as it is. The page before must have ended. */
  keepPage(page: Uint8Array, firstHash: number, { first, lastHash }: PageOutline): void {
    this.#listPage(firstHash, first);
    this.#hash = lastHash;
    this.#pages.push(page);
  }

  endPage(): void {
    if (this.#page.length > 0) this.#pages.push(this.#page.take());
  }

  finish(): Section {
    this.endPage();
    return { pages: this.#pages, directory: this.#directory.take() };
  }

  #addRun(hash: number, { ordinals, frequencies }: Postings, start: number, end: number): void {
    const page = this.#page;
    const first = ordinals[start] ?? 0;
    for (let i = start + 1; i < end; i += 1)
      writePosting(this.#body, (ordinals[i] ?? 0) - (ordinals[i - 1] ?? 0) - 1, frequencies[i] ?? 0);
    if (page.length + runHeadBytesMax + this.#body.length > this.bytesMax) this.endPage();
    this.#beginRun(hash, first);
    const hasMore = end - start > 1;
    writePosting(page, 2 * first + (hasMore ? 1 : 0), frequencies[start] ?? 0);
    if (hasMore) {
      page.varint32(end - start - 1);
      page.varint32(this.#body.length);
      page.drain(this.#body);
    }
  }

  #beginRun(hash: number, first: number): void {
    if (this.#page.length === 0) this.#listPage(hash, first);
    this.#page.varint32((hash - this.#hash) | 0);
    this.#hash = hash;
  }

  #listPage(hash: number, first: number): void {
    this.#directory.varint32(hash - this.#pageHash);
    this.#directory.varint32(hash === this.#hash ? first : 0);
    this.#pageHash = hash;
    this.#hash = hash;
  }
}

function writePosting(writer: VarintWriter, value: number, frequency: number): void {
  writer.varint32(2 * value + (frequency === 1 ? 0 : 1));
  if (frequency !== 1) writer.varint32(frequency > 1 ? frequency : frequency - absent);
}

function readFrequency(reader: VarintReader): number {
  const stored = reader.varint32();
  return stored > 1 ? stored : stored + absent;
}

/** The hash and the ordinal at which each page begins. The ordinal is 0 if the term begins on that page. */
export class TermDirectory {
  readonly firstHashes: number[] = [];
  readonly #firstOrdinals: number[] = [];

  constructor(bytes: Uint8Array) {
    const reader = new VarintReader(bytes);
    for (let hash = lowestHash; !reader.isDone;) {
      hash = (hash + reader.varint32()) | 0;
      this.firstHashes.push(hash);
      this.#firstOrdinals.push(reader.varint32());
    }
  }

  /** Returns the only page that can have this posting. */
  pageOf(hash: number, ordinal: number): number {
    return firstIndexWhere(this.firstHashes.length - 1, (page) => {
      const nextHash = this.firstHashes[page + 1] ?? 0;
      return nextHash > hash || (nextHash === hash && (this.#firstOrdinals[page + 1] ?? 0) > ordinal);
    });
  }
}

/** Walks the runs of a page, or of a part of it. */
export class RunCursor {
  hash: number;
  /** The first ordinal of the current run. */
  first: number = 0;
  count: number = 0;
  /** The offset of the current run. */
  start: number = 0;
  /** The offset of what follows the current run's hash. */
  afterHash: number = 0;
  /** The offset of the run that `next` reads. */
  end: number = 0;
  #firstFrequency = 0;
  readonly #reader: VarintReader;

  constructor(bytes: Uint8Array, firstHash: number) {
    this.#reader = new VarintReader(bytes);
    this.hash = firstHash;
  }

  next(): boolean {
    const reader = this.#reader;
    this.start = this.end;
    reader.at = this.end;
    if (reader.isDone) return false;
    this.hash = (this.hash + reader.varint32()) | 0;
    this.afterHash = reader.at;
    const head = reader.varint32();
    this.first = head >> 2;
    this.#firstFrequency = (head & 1) === 0 ? 1 : readFrequency(reader);
    const hasMore = (head & 2) !== 0;
    this.count = hasMore ? reader.varint32() + 1 : 1;
    const bodyBytes = hasMore ? reader.varint32() : 0;
    this.end = reader.at + bodyBytes;
    return true;
  }

  /** Appends the current run's postings from ordinal `from` to before `to`. Call it at most once for a run. */
  read(target: Postings, from: number, to: number): void {
    target.reserve(this.count);
    const { ordinals, frequencies } = target;
    const reader = this.#reader;
    const { bytes } = reader;
    let { at } = reader;
    let { count } = target;
    let ordinal = this.first;
    let frequency = this.#firstFrequency;
    for (let left = this.count - 1; ordinal < to; left -= 1) {
      if (ordinal >= from) {
        ordinals[count] = ordinal;
        frequencies[count++] = frequency;
      }
      if (left === 0) break;
      let head = bytes[at++] ?? 0;
      frequency = 1;
      // Most postings are one byte, without a frequency.
      if ((head & 0x81) !== 0) {
        reader.at = at - 1;
        head = reader.varint32();
        if ((head & 1) !== 0) frequency = readFrequency(reader);
        at = reader.at;
      }
      ordinal += (head >> 1) + 1;
    }
    target.count = count;
  }
}

const noRuns = new Uint8Array(0);

/** Returns a copy of the runs that a page has for one term. */
export function runsOfTerm(page: Uint8Array, firstHash: number, hash: number): Uint8Array {
  const cursor = new RunCursor(page, firstHash);
  let start = 0;
  while (cursor.next() && cursor.hash <= hash) if (cursor.hash < hash) start = cursor.end;
  return start === cursor.start ? noRuns : new Uint8Array(page.subarray(start, cursor.start));
}

/** Returns postings as the runs of one term. */
export function runsOf(postings: Postings): Uint8Array {
  const writer = new TermPagesWriter(Infinity);
  writer.add(0, postings);
  return writer.finish().pages[0] ?? noRuns;
}

/** Appends the postings from ordinal `from` to before `to` in the runs of one term. */
export function readPostings(runs: Uint8Array, from: number, to: number, target: Postings): void {
  const cursor = new RunCursor(runs, 0);
  let start = 0;
  while (cursor.next() && cursor.first <= from) start = cursor.start;
  cursor.end = start;
  while (cursor.next() && cursor.first < to) cursor.read(target, from, to);
}

/** Returns a copy of those runs of one term that may have a posting from ordinal `from` to before `to`. */
export function runsBetween(runs: Uint8Array, from: number, to: number): Uint8Array {
  const cursor = new RunCursor(runs, 0);
  let start = 0;
  while (cursor.next() && cursor.first < to) if (cursor.first <= from) start = cursor.start;
  return runs.slice(start, cursor.start);
}

export function countPostings(runs: Uint8Array): number {
  let count = 0;
  for (const cursor = new RunCursor(runs, 0); cursor.next();) count += cursor.count;
  return count;
}
