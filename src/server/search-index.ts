import { normalPatterns } from "../core/index-patterns.ts";
import type { EntryIndex } from "../indexes/search/index-port.ts";
import type { IndexEngine, ReadRows } from "../indexes/search/index/engine-port.ts";
import { startEngineWorker } from "../indexes/search/index/engine-worker.ts";
import { searchIndexName, wordsBuilder, wordsDefinition } from "../indexes/search/index/word-index.ts";
import { StoreIndex } from "../indexes/search/index/store-index.ts";
import { SqliteIndexes } from "../record/store/indexes/sqlite-indexes.ts";
import { derivedIndexFeature, type DerivedIndexFeature } from "./derived-indexes.ts";
import type { Foundation } from "./foundation.ts";

export interface SearchIndexFeature extends DerivedIndexFeature {
  /** Answers for this node's store. */
  readonly index: EntryIndex;
  /** Other indexes share it, and stop before this feature does. */
  readonly engine: IndexEngine;
}

/** The index of words. With `--index none` it still takes part in erasures, and its thread starts only if a call needs it. */
export function searchIndexFeature(server: Foundation): SearchIndexFeature {
  const indexStore = server.postgres?.indexes ?? new SqliteIndexes(server.storage.store);
  const readRows: ReadRows = (name, rows) => indexStore.read(name, rows);
  const engine = startEngineWorker(readRows);
  const background = server.readerThread.engineOn(readRows);
  const feature = derivedIndexFeature(server, {
    name: searchIndexName,
    definition: {
      ...wordsDefinition(normalPatterns(server.config.index)),
      generation: server.config.indexGeneration,
    },
    indexStore,
    engine,
    background,
    buildingReader: server.readerThread.reads,
    builder: wordsBuilder(engine, background),
    async close() {
      index.close();
      await engine.close();
    },
  });
  const index: StoreIndex = new StoreIndex(feature.derived, engine);
  return { ...feature, index, engine };
}
