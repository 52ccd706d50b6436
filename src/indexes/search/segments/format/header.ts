/**
 * Row 0 of a segment: its own CRC-32, the format's version, the number of entries, and for each section the directory and the CRC-32
 * of every page. The pages of a small segment are in this row too.
 *
 * @module
 */

import { firstIndexWhere } from "../../../../core/bisect.ts";
import type { SegmentRow } from "../../../../record/store/index-store.ts";
import {
  deltasFormatVersion,
  headerRow,
  rowNumber,
  type Section,
  type SectionKind,
  sections,
  segmentFormatVersion,
} from "../format.ts";
import { ContextDirectory } from "./context-pages.ts";
import { Deltas } from "./deltas.ts";
import { EntryDirectory } from "./entry-pages.ts";
import { TermDirectory } from "./term-pages.ts";
import { VarintReader, VarintWriter } from "./varints.ts";
import { VectorDirectory } from "./vector-pages.ts";
import type { VectorKind } from "./vector-records.ts";

const checksumBytes = 4;
/** A segment whose pages have at most this many bytes is one row. */
const inlineBytesMax = 64 * 1024;

/** Returns all rows of a segment. `paged` has each section before `holes` at the position of its kind. */
export function rowsOf(
  entries: number,
  paged: readonly Section[],
  deltas: Deltas,
  holes: readonly number[] = [],
): SegmentRow[] {
  const hasDeltas = deltas.count > 0;
  const contents = [...paged];
  if (holes.length > 0 || hasDeltas) contents.push(sectionOfHoles(holes));
  if (hasDeltas) contents.push(deltas.toSection());
  const version = hasDeltas ? deltasFormatVersion : segmentFormatVersion;
  const pageBytes = contents.flatMap(({ pages }) => pages).reduce((sum, page) => sum + page.length, 0);
  const isInline = pageBytes <= inlineBytesMax;
  const rows: SegmentRow[] = [];
  const writer = new VarintWriter();
  writer.fixed(0, checksumBytes);
  for (const value of [version, entries, isInline ? 1 : 0]) writer.varint(value);
  for (const [kind, { pages, directory }] of contents.entries()) {
    writer.sized(directory);
    writer.varint(pages.length);
    for (const [page, bytes] of pages.entries()) {
      if (isInline) writer.sized(bytes);
      else {
        writer.fixed(Bun.hash.crc32(bytes), checksumBytes);
        rows.push({ number: rowNumber(kind as SectionKind, page), bytes });
      }
    }
  }
  const header = writer.take();
  viewOf(header).setUint32(0, Bun.hash.crc32(header.subarray(checksumBytes)), true);
  return [{ number: headerRow, bytes: header }, ...rows];
}

function sectionOfHoles(holes: readonly number[]): Section {
  const writer = new VarintWriter();
  for (const hole of holes) writer.varint(hole);
  return { pages: [], directory: writer.take() };
}

interface StoredSection {
  readonly directory: Uint8Array;
  readonly pageCount: number;
  /** Empty unless the segment is one row. */
  readonly inlinePages: readonly Uint8Array[];
  readonly checksumsStart: number;
}

export class Header {
  readonly entries: number;
  readonly contextDirectory: ContextDirectory;
  readonly entryDirectory: EntryDirectory;
  readonly termDirectory: TermDirectory;
  readonly vectorDirectories: Readonly<Record<VectorKind, VectorDirectory>>;
  /** The ascending ordinals of the entries that patches have taken out. */
  readonly holes: number[] = [];
  readonly deltas: Deltas;
  /** An estimate of the memory that this object holds. */
  readonly memoryBytes: number;
  readonly #sections: StoredSection[] = [];
  readonly #view: DataView;

  /** Returns undefined if the row is damaged, or has another version. */
  static parse(row: Uint8Array): Header | undefined {
    if (row.length <= checksumBytes) return undefined;
    if (viewOf(row).getUint32(0, true) !== Bun.hash.crc32(row.subarray(checksumBytes))) return undefined;
    const reader = new VarintReader(row);
    reader.at = checksumBytes;
    const version = reader.varint();
    return version === segmentFormatVersion || version === deltasFormatVersion
      ? new Header(reader)
      : undefined;
  }

  private constructor(reader: VarintReader) {
    this.#view = viewOf(reader.bytes);
    this.entries = reader.varint();
    const isInline = reader.varint() === 1;
    this.memoryBytes = reader.bytes.length + 2048;
    while (!reader.isDone) {
      const directory = reader.sized();
      const pageCount = reader.varint();
      const inlinePages = isInline ? Array.from({ length: pageCount }, () => reader.sized()) : [];
      this.#sections.push({ directory, pageCount, inlinePages, checksumsStart: reader.at });
      if (!isInline) reader.at += checksumBytes * pageCount;
      this.memoryBytes += 32 * pageCount;
    }
    this.contextDirectory = new ContextDirectory(this.directory(sections.contexts));
    this.entryDirectory = new EntryDirectory(this.directory(sections.entries));
    this.termDirectory = new TermDirectory(this.directory(sections.terms));
    this.vectorDirectories = {
      [sections.vectors]: new VectorDirectory(this.directory(sections.vectors)),
      [sections.signs]: new VectorDirectory(this.directory(sections.signs)),
    };
    for (const holes = new VarintReader(this.directory(sections.holes)); !holes.isDone;)
      this.holes.push(holes.varint());
    this.deltas = Deltas.parse(this.directory(sections.deltas));
    this.memoryBytes += 8 * this.holes.length + 16 * this.deltas.count;
  }

  holesBetween(from: number, to: number): number[] {
    const { holes } = this;
    const below = (ordinal: number): number =>
      firstIndexWhere(holes.length, (at) => (holes[at] ?? 0) >= ordinal);
    return holes.slice(below(from), below(to));
  }

  pageCount(kind: SectionKind): number {
    return this.#sections[kind]?.pageCount ?? 0;
  }

  inlinePage(kind: SectionKind, page: number): Uint8Array | undefined {
    return this.#sections[kind]?.inlinePages[page];
  }

  /** Returns true if `row` has the checksum of that page. */
  isSound(kind: SectionKind, page: number, row: Uint8Array): boolean {
    const start = (this.#sections[kind]?.checksumsStart ?? 0) + checksumBytes * page;
    return this.#view.getUint32(start, true) === Bun.hash.crc32(row);
  }

  directory(kind: SectionKind): Uint8Array {
    return this.#sections[kind]?.directory ?? new Uint8Array(0);
  }
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}
