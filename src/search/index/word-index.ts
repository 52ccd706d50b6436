/**
 * The index of words, as the job of derived indexes sees it.
 *
 * @module
 */

import type { LedgerEntry } from "../../derived/entry-reader.ts";
import type { BatchBuilder } from "../../derived/indexer.ts";
import type { IndexDefinition } from "../../derived/manifest.ts";
import { segmentFormatVersion } from "../segments/format.ts";
import { tokenizerVersion } from "../text/words.ts";
import type { IndexEngine } from "./engine-port.ts";

export const searchIndexName = "search";

export function wordsDefinition(patterns: readonly string[]): IndexDefinition {
  return { format: segmentFormatVersion, derivation: `tokenizer ${tokenizerVersion}`, patterns };
}

export function wordsBuilder(engine: Pick<IndexEngine, "build">): BatchBuilder<LedgerEntry> {
  return {
    batchEntriesMax: 4096,
    prepare: async (entries) => entries,
    build: (seed, entries) => engine.build(seed, entries),
  };
}
