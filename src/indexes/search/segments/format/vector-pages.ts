/**
 * The pages of the sections of vectors and of signs. Records are ordered by space, then ordinal. A page has a run for each of its
 * spaces: the space as a double, the number of records in 32 bits, and the records. All numbers are little-endian.
 *
 * @module
 */

import { type Section, sections } from "../format.ts";
import { VarintReader, VarintWriter } from "./varints.ts";
import {
  ordinalBytes,
  recordBytesOf,
  sumOfSquares,
  valuesOffset,
  type VectorKind,
  writeSigns,
} from "./vector-records.ts";

/** wasm/vectors.ts takes a page in one call. */
export const vectorPageBytes: number = 16 * 1024;
const spaceBytes = 8;
const runHeadBytes = spaceBytes + 4;

export class VectorPagesWriter {
  readonly #kind: VectorKind;
  readonly #pages: Uint8Array[] = [];
  readonly #directory = new VarintWriter();
  readonly #page = new Uint8Array(vectorPageBytes);
  readonly #view = new DataView(this.#page.buffer);
  #length = 0;
  #countAt = 0;
  /** Of the last record. */
  #space = 0;
  #ordinal = 0;
  /** The last space in the directory, which has differences. */
  #listedSpace = 0;

  constructor(kind: VectorKind) {
    this.#kind = kind;
  }

  /** Calls come in the order of space, then ordinal. */
  add(space: number, ordinal: number, values: Int8Array): void {
    const at = this.#reserve(space, ordinal);
    this.#view.setInt32(at, ordinal, true);
    if (this.#kind === sections.signs) writeSigns(values, this.#page, at + ordinalBytes);
    else {
      this.#view.setInt32(at + ordinalBytes, sumOfSquares(values), true);
      this.#page.set(values, at + valuesOffset);
    }
  }

  finish(): Section {
    if (this.#length > 0) this.#endPage();
    return { pages: this.#pages, directory: this.#directory.take() };
  }

  /** Returns the offset of a further record. */
  #reserve(space: number, ordinal: number): number {
    const recordBytes = recordBytesOf(this.#kind, space);
    if (this.#length + runHeadBytes + recordBytes > vectorPageBytes) this.#endPage();
    if (this.#length === 0) this.#list(space, ordinal);
    if (this.#length === 0 || space !== this.#space) {
      this.#view.setFloat64(this.#length, space, true);
      this.#countAt = this.#length + spaceBytes;
      this.#length += runHeadBytes;
    }
    this.#view.setInt32(this.#countAt, this.#view.getInt32(this.#countAt, true) + 1, true);
    this.#space = space;
    this.#ordinal = ordinal;
    this.#length += recordBytes;
    return this.#length - recordBytes;
  }

  #endPage(): void {
    this.#list(this.#space, this.#ordinal);
    this.#pages.push(this.#page.slice(0, this.#length));
    this.#page.fill(0);
    this.#length = 0;
  }

  #list(space: number, ordinal: number): void {
    this.#directory.varint(space - this.#listedSpace);
    this.#directory.varint(ordinal);
    this.#listedSpace = space;
  }
}

/** The records of one space on one page. */
export interface VectorRun {
  readonly space: number;
  readonly count: number;
  readonly recordBytes: number;
  readonly records: Uint8Array;
}

export function runsOfPage(kind: VectorKind, page: Uint8Array): VectorRun[] {
  const view = new DataView(page.buffer, page.byteOffset, page.length);
  const runs: VectorRun[] = [];
  for (let at = 0; at < page.length;) {
    const space = view.getFloat64(at, true);
    const count = view.getInt32(at + spaceBytes, true);
    const recordBytes = recordBytesOf(kind, space);
    const start = at + runHeadBytes;
    at = start + count * recordBytes;
    runs.push({ space, count, recordBytes, records: page.subarray(start, at) });
  }
  return runs;
}

/** Returns each record of a page as a view. */
export function recordsOfPage(
  kind: VectorKind,
  page: Uint8Array,
): { readonly space: number; readonly ordinal: number; readonly bytes: Int8Array }[] {
  const view = new DataView(page.buffer);
  return runsOfPage(kind, page).flatMap(({ space, count, recordBytes, records }) =>
    Array.from({ length: count }, (_, record) => {
      const at = records.byteOffset + record * recordBytes;
      return { space, ordinal: view.getInt32(at, true), bytes: new Int8Array(page.buffer, at, recordBytes) };
    }),
  );
}

/** A page whose records of one space have ordinals from `from` to before `to`. */
export interface PageSpan {
  readonly page: number;
  readonly from: number;
  readonly to: number;
}

/** The space and ordinal of the first and the last record of each page. */
export class VectorDirectory {
  readonly #spaces: number[] = [];
  readonly #ordinals: number[] = [];

  constructor(bytes: Uint8Array) {
    for (const reader = new VarintReader(bytes); !reader.isDone;) {
      this.#spaces.push((this.#spaces.at(-1) ?? 0) + reader.varint());
      this.#ordinals.push(reader.varint());
    }
  }

  /** Returns the pages that may have records of `space` with ordinals from `from` to before `to`, cut to that range. */
  spans(space: number, from: number, to: number): PageSpan[] {
    const spans: PageSpan[] = [];
    for (let at = 0; at < this.#spaces.length; at += 2) {
      const firstSpace = this.#spaces[at] ?? 0;
      const lastSpace = this.#spaces[at + 1] ?? 0;
      if (space < firstSpace || space > lastSpace) continue;
      const start = space === firstSpace ? Math.max(from, this.#ordinals[at] ?? 0) : from;
      const end = space === lastSpace ? Math.min(to, (this.#ordinals[at + 1] ?? 0) + 1) : to;
      if (start < end) spans.push({ page: at / 2, from: start, to: end });
    }
    return spans;
  }
}
