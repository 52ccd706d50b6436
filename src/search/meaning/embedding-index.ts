/**
 * The index of the operator's embeddings. It has its own manifest and position, so a failing endpoint never delays the index of words.
 *
 * @module
 */

import type { BatchBuilder } from "../../derived/indexer.ts";
import type { IndexDefinition } from "../../derived/manifest.ts";
import { gistVersion } from "../documents/gist.ts";
import type { EntryIndex } from "../index-port.ts";
import type { IndexEngine } from "../index/engine-port.ts";
import type { StoreIndex } from "../index/store-index.ts";
import { wordsDefinition } from "../index/word-index.ts";
import type { EmbeddedEntry, EntryEmbedder } from "./entry-embedder.ts";

export const embeddingIndexName = "embedding";

const gapTexts = {
  lag: "some entries have no embedding yet, and were searched by words alone",
  otherModel: "a node has another --embed-model or none, and its entries were searched by words alone",
} as const;

/** The index has field terms too, so it follows the version of the tokenizer. */
export function embeddingsDefinition(model: string, patterns: readonly string[]): IndexDefinition {
  const words = wordsDefinition(patterns);
  return { ...words, derivation: `${words.derivation}, gist ${gistVersion}, model ${model}` };
}

/** Without an embedder the index has no patterns, so its job reads no entries. */
export function embeddingsBuilder(
  engine: Pick<IndexEngine, "build">,
  embedder: EntryEmbedder | undefined,
): BatchBuilder<EmbeddedEntry> {
  return {
    batchEntriesMax: 128,
    prepare: async (entries, signal) => (await embedder?.embed(entries, signal)) ?? [],
    build: (seed, entries) => engine.build(seed, entries),
  };
}

/** Returns an index that passes each query to the index that it names. `model` is undefined on a server without an endpoint. */
export function withEmbeddings(
  words: EntryIndex,
  embeddings: Pick<StoreIndex, "findStored">,
  model: string | undefined,
): EntryIndex {
  return {
    statistics: (scope, terms, signal) => words.statistics(scope, terms, signal),
    histogram: (query, signal) => words.histogram(query, signal),
    async find(query, signal) {
      if (query.inEmbeddings !== true) return await words.find(query, signal);
      if (query.ranking.kind !== "vector" || query.ranking.vector.model !== model)
        return { candidates: [], gaps: [gapTexts.otherModel] };
      const { candidates, lags } = await embeddings.findStored(query, signal);
      return { candidates, gaps: lags ? [gapTexts.lag] : [] };
    },
  };
}
