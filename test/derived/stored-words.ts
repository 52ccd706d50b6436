import type { IndexStore } from "../../src/derived/index-store.ts";
import { searchIndexName } from "../../src/search/index/word-index.ts";
import { createEngine } from "../../src/search/segments/engine.ts";
import { headerRow } from "../../src/search/segments/format.ts";
import { Header } from "../../src/search/segments/format/header.ts";
import { wordsOf } from "../../src/search/text/words.ts";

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
      const { frequencies } = await engine.statistics({ index: searchIndexName, seed, segments }, scope, wordsOf(word));
      if (frequencies.some((count) => count > 0)) found.push(id);
    }
  }
  return found;
}
