/**
 * Takes entries out of a segment without moving the others. Their ordinals become holes, their postings are removed and their vectors
 * zeroed, so only the pages that had them change.
 *
 * @module
 */

import type { SegmentPatch } from "../../../derived/segments.ts";
import { headerRow, type Section, type SectionKind, sections } from "../format.ts";
import { rowsOf } from "../format/header.ts";
import { Postings, RunCursor, TermPagesWriter } from "../format/term-pages.ts";
import { VarintWriter } from "../format/varints.ts";
import { recordsOfPage } from "../format/vector-pages.ts";
import { ordinalBytes, type VectorKind } from "../format/vector-records.ts";
import type { Pace } from "../pace.ts";
import { numbersBetween } from "../read/batches.ts";
import { leftOut, type MergeInput } from "./merge-input.ts";

/** Returns undefined if the segment is small, if half of it would be holes, or if a page would be empty. */
export async function patchSegment(
  { header, pages, newOrdinals: ordinals }: MergeInput,
  pace: Pace,
): Promise<SegmentPatch | undefined> {
  const holes = numbersBetween(0, header.entries).filter((ordinal) => ordinals[ordinal] === leftOut);
  if (2 * holes.length > header.entries) return undefined;
  const termPages = pages[sections.terms] ?? [];
  const terms = await termsWithout(termPages, header.termDirectory.firstHashes, ordinals, pace);
  if (terms.pages.length !== termPages.length) return undefined;
  const contents = pages.map((stored, kind) => {
    if (kind === sections.terms) return terms;
    const hasVectors = kind === sections.vectors || kind === sections.signs;
    return {
      pages: hasVectors ? stored.map((page) => vectorsWithout(kind, page, ordinals)) : stored,
      directory: header.directory(kind as SectionKind),
    };
  });
  const list = new VarintWriter();
  for (const hole of holes) list.varint(hole);
  const rows = rowsOf(header.entries, [...contents, { pages: [], directory: list.take() }]);
  const before = pages.flat();
  const changed = rows.filter(
    ({ number, bytes }, at) => number === headerRow || Buffer.compare(bytes, before[at - 1] ?? bytes) !== 0,
  );
  return rows.length === 1 ? undefined : { rows: changed, holes: holes.length };
}

/** Every page keeps its other postings, so one without a hole stays the same. */
async function termsWithout(
  pages: readonly Uint8Array[],
  firstHashes: readonly number[],
  ordinals: Int32Array,
  pace: Pace,
): Promise<Section> {
  const writer = new TermPagesWriter(Infinity);
  const postings = new Postings();
  for (const [at, page] of pages.entries()) {
    const run = new RunCursor(page, firstHashes[at] ?? 0);
    for (let hasRun = run.next(); hasRun; postings.count = 0) {
      const { hash } = run;
      for (; hasRun && run.hash === hash; hasRun = run.next()) run.read(postings, 0, ordinals.length);
      postings.renumber(0, ordinals);
      writer.add(hash, postings);
    }
    writer.endPage();
    if (pace.isDue) await pace.pause();
  }
  return writer.finish();
}

function vectorsWithout(kind: VectorKind, page: Uint8Array, ordinals: Int32Array): Uint8Array {
  const copy = new Uint8Array(page);
  for (const { ordinal, bytes } of recordsOfPage(kind, copy))
    if (ordinals[ordinal] === leftOut) bytes.fill(0, ordinalBytes);
  return copy;
}
