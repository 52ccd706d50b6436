import type { IndexStore } from "../../src/record/store/index-store.ts";
import { searchIndexName } from "../../src/indexes/search/index/word-index.ts";
import { createEngine } from "../../src/indexes/search/segments/engine.ts";
import { headerRow } from "../../src/indexes/search/segments/format.ts";
import { Header } from "../../src/indexes/search/segments/format/header.ts";
import { wordsOf } from "../../src/indexes/search/text/words.ts";
import { scrape } from "../support/scrape.ts";
import { until } from "../support/until.ts";

/** Returns the segments with rows, named by a manifest or not, that have the hash of a word under one of the seeds. */
export async function segmentsWithWord(
  store: Pick<IndexStore, "segments" | "read">,
  seeds: Iterable<number>,
  word: string,
): Promise<number[]> {
  const found: number[] = [];
  const engine = createEngine((name, rows) => store.read(name, rows));
  const scope = { contexts: [{ id: "", isPrefix: true }] };
  for (const id of await store.segments(searchIndexName)) {
    const [row] = await store.read(searchIndexName, [{ segment: id, number: headerRow }]);
    const entries = (row && Header.parse(row))?.entries ?? 0;
    const segments = [{ id, entries, bytes: 0, firstMs: 0, lastMs: 0 }];
    for (const seed of seeds) {
      const { frequencies } = await engine.statistics(
        { index: searchIndexName, seed, segments },
        scope,
        wordsOf(word),
      );
      if (frequencies.some((count) => count > 0)) found.push(id);
    }
  }
  return found;
}

/** A copy of the rows of an index. */
export interface StoredRows extends Pick<IndexStore, "segments" | "read"> {
  readonly all: readonly Buffer[];
}

/** Takes the columns segment, number and bytes. */
export function storedRows(table: readonly (readonly unknown[])[]): StoredRows {
  const rows = table.map(([segment, number, bytes]) => ({
    segment: Number(segment),
    number: Number(number),
    bytes: Buffer.from(bytes as Uint8Array),
  }));
  return {
    all: rows.map(({ bytes }) => bytes),
    segments: async () => [...new Set(rows.map(({ segment }) => segment))],
    read: async (_, addresses) =>
      addresses.map(
        ({ segment, number }) => rows.find((row) => row.segment === segment && row.number === number)?.bytes,
      ),
  };
}

/** Waits until the index of a server has no lag and so many entries. */
export function caughtUp(url: string, entries: number): Promise<{ readonly segments: number }> {
  return until(`the index has ${entries} entries`, async () => {
    const metrics = await scrape(url);
    const value = (name: string): number => metrics.value(`converge_ledger_search_index_${name}`);
    return value("lag_entries") === 0 && value("entries") === entries && { segments: value("segments") };
  });
}
