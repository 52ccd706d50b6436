import { headerRow, rowNumber, sections } from "../../../src/indexes/search/segments/format.ts";
import { Header } from "../../../src/indexes/search/segments/format/header.ts";
import { RunCursor } from "../../../src/indexes/search/segments/format/term-pages.ts";

/** Returns the hashes that the rows of a segment have, whatever their postings say. */
export function storedHashes(rows: ReadonlyMap<number, Uint8Array> | undefined): Set<number> {
  const header = Header.parse(rows?.get(headerRow) ?? new Uint8Array(0));
  const hashes = new Set<number>();
  for (const [page, firstHash] of header?.termDirectory.firstHashes.entries() ?? []) {
    const bytes = header?.inlinePage(sections.terms, page) ?? rows?.get(rowNumber(sections.terms, page));
    for (const run = new RunCursor(bytes ?? new Uint8Array(0), firstHash); run.next();) hashes.add(run.hash);
  }
  return hashes;
}
