import { sections } from "../format.ts";
import { runsOfPage } from "../format/vector-pages.ts";
import { valuesOffset } from "../format/vector-records.ts";
import type { Pace } from "../pace.ts";
import { leftOut, type MergeInput, PageStream } from "./merge-input.ts";
import { compareVectors, type PlacedVector, type SegmentWriter } from "./segment-writer.ts";

/** Walks the vectors of one input that the result keeps. */
class VectorCursor {
  /** The rest of one page, with new ordinals; the next vector is the last. Empty after `load` only at the end. */
  readonly waiting: PlacedVector[] = [];
  readonly #newOrdinals: Int32Array;
  readonly #pages: PageStream;

  constructor({ segment, newOrdinals }: MergeInput) {
    this.#newOrdinals = newOrdinals;
    this.#pages = new PageStream(segment, sections.vectors);
  }

  async load(): Promise<void> {
    while (this.waiting.length === 0) {
      const page = await this.#pages.next();
      if (page.length === 0) return;
      for (const { space, recordBytes, records } of runsOfPage(sections.vectors, page)) {
        const view = new DataView(records.buffer, records.byteOffset, records.length);
        const bytes = new Int8Array(records.buffer, records.byteOffset, records.length);
        for (let at = 0; at < records.length; at += recordBytes) {
          const ordinal = this.#newOrdinals[view.getInt32(at, true)] ?? leftOut;
          if (ordinal === leftOut) continue;
          this.waiting.push({ space, ordinal, values: bytes.subarray(at + valuesOffset, at + recordBytes) });
        }
      }
    }
    this.waiting.reverse();
  }
}

/** Writes the vectors of all inputs with the new ordinals. The entries of one input keep their order, so its vectors do too. */
export async function mergeVectors(
  inputs: readonly MergeInput[],
  writer: SegmentWriter,
  pace: Pace,
): Promise<void> {
  const cursors = inputs.map((input) => new VectorCursor(input));
  await Promise.all(cursors.map((cursor) => cursor.load()));
  for (
    let cursor = writeLoaded(cursors, writer);
    cursor !== undefined;
    cursor = writeLoaded(cursors, writer)
  ) {
    await cursor.load();
    if (pace.isDue) await pace.pause();
  }
}

/** Writes vectors until a cursor needs a page, and returns that cursor; undefined at the end. */
function writeLoaded(cursors: readonly VectorCursor[], writer: SegmentWriter): VectorCursor | undefined {
  for (;;) {
    let lowest: PlacedVector | undefined;
    let holder: VectorCursor | undefined;
    for (const cursor of cursors) {
      const next = cursor.waiting.at(-1);
      if (next === undefined || (lowest !== undefined && compareVectors(lowest, next) < 0)) continue;
      lowest = next;
      holder = cursor;
    }
    if (lowest === undefined || holder === undefined) return undefined;
    writer.addVector(lowest);
    holder.waiting.pop();
    if (holder.waiting.length === 0) return holder;
  }
}
