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
import { type DroppedOrdinals, scanPage } from "../format/term-scan.ts";
import { recordsOfPage } from "../format/vector-pages.ts";
import { ordinalBytes, type VectorKind } from "../format/vector-records.ts";
import type { Pace } from "../pace.ts";
import { leftOut, type MergeInput } from "./merge-input.ts";

/** Shared by all patches: no function here awaits while it uses them. */
const postings = new Postings();

/** Returns undefined if the segment is small, if half of it would be holes, if a delta would lose its base, or if a page would be empty. */
export async function patchSegment(
  { header, pages, newOrdinals: ordinals }: MergeInput,
  pace: Pace,
): Promise<SegmentPatch | undefined> {
  const holes: number[] = [];
  for (let at = ordinals.indexOf(leftOut); at >= 0; at = ordinals.indexOf(leftOut, at + 1)) holes.push(at);
  if (2 * holes.length > header.entries) return undefined;
  const deltas = header.deltas.filter((ordinal) => ordinals[ordinal] !== leftOut);
  if (deltas === undefined) return undefined;
  const termPages = pages[sections.terms] ?? [];
  // Earlier holes have no postings: their pages were stored together with the header that lists them.
  const earlier = new Set(header.holes);
  const added = holes.filter((hole) => !earlier.has(hole));
  const erased = { ordinals, from: added[0] ?? 0, to: (added.at(-1) ?? -1) + 1 };
  const terms = await termsWithout(termPages, header.termDirectory.firstHashes, erased, pace);
  if (terms.pages.length !== termPages.length) return undefined;
  const contents = pages.map((stored, kind) => {
    if (kind === sections.terms) return terms;
    const hasVectors = kind === sections.vectors || kind === sections.signs;
    return {
      pages: hasVectors ? stored.map((page) => vectorsWithout(kind, page, ordinals)) : stored,
      directory: header.directory(kind as SectionKind),
    };
  });
  const rows = rowsOf(header.entries, contents, deltas, holes);
  const before = pages.flat();
  const changed = rows.filter(
    ({ number, bytes }, at) => number === headerRow || isChanged(bytes, before[at - 1] ?? bytes),
  );
  return rows.length === 1 ? undefined : { rows: changed, holes: holes.length };
}

function isChanged(page: Uint8Array, before: Uint8Array): boolean {
  return page !== before && Buffer.compare(page, before) !== 0;
}

/** Every page keeps its other postings. One without a posting of the erased entries is the same object in the result. */
async function termsWithout(
  pages: readonly Uint8Array[],
  firstHashes: readonly number[],
  erased: DroppedOrdinals,
  pace: Pace,
): Promise<Section> {
  const writer = new TermPagesWriter(Infinity);
  for (const [at, page] of pages.entries()) {
    const firstHash = firstHashes[at] ?? 0;
    const found = scanPage(page, firstHash, erased);
    if (found.hashes.length === 0) writer.keepPage(page, firstHash, found);
    else patchPage(writer, page, firstHash, found.hashes, erased.ordinals);
    if (pace.isDue) await pace.pause();
  }
  return writer.finish();
}

/** Encodes the terms with the ascending `hashes` again, and copies the others. */
function patchPage(
  writer: TermPagesWriter,
  page: Uint8Array,
  firstHash: number,
  hashes: readonly number[],
  ordinals: Int32Array,
): void {
  const run = new RunCursor(page, firstHash);
  for (let hasRun = run.next(), patched = 0; hasRun;) {
    const { hash, first, afterHash } = run;
    if (hash === hashes[patched]) {
      patched += 1;
      for (postings.count = 0; hasRun && run.hash === hash; hasRun = run.next())
        run.read(postings, 0, ordinals.length);
      postings.renumber(0, ordinals);
      writer.add(hash, postings);
    } else {
      while (hasRun && run.hash === hash) hasRun = run.next();
      writer.copyRuns(hash, first, page, afterHash, run.start);
    }
  }
  writer.endPage();
}

function vectorsWithout(kind: VectorKind, page: Uint8Array, ordinals: Int32Array): Uint8Array {
  const erasedOn = (bytes: Uint8Array): Int8Array[] =>
    Array.from(recordsOfPage(kind, bytes)).flatMap((record) =>
      ordinals[record.ordinal] === leftOut ? [record.bytes] : [],
    );
  if (erasedOn(page).length === 0) return page;
  const copy = new Uint8Array(page);
  for (const bytes of erasedOn(copy)) bytes.fill(0, ordinalBytes);
  return copy;
}
