/**
 * The index of the operator's embeddings. It has its own manifest and position, so a failing endpoint never delays the index of words.
 *
 * @module
 */

import type { Vector } from "../../../core/vector.ts";
import type { BatchBuilder } from "../../derived/indexer.ts";
import type { IndexDefinition } from "../../derived/manifest.ts";
import { rethrowForClient } from "../../../record/ledger/store-failure.ts";
import { gistVersion } from "../documents/gist.ts";
import type { EntryIndex } from "../index-port.ts";
import type { IndexEngine } from "../index/engine-port.ts";
import type { StoreIndex } from "../index/store-index.ts";
import { wordsDefinition } from "../index/word-index.ts";
import type { EmbeddedEntry, EntryEmbedder } from "./entry-embedder.ts";
import type { ModelCheck } from "./model-check.ts";
import { EndpointError } from "./model-endpoint.ts";
import type { ProbedEndpoint } from "./probed-endpoint.ts";
import type { QuestionEmbedder } from "./question-embedder.ts";

/** The parts of a server that has an endpoint. */
export interface Embedders {
  readonly model: string;
  readonly endpoint: Pick<ProbedEndpoint, "fingerprint" | "isFingerprintRecent">;
  readonly entries: EntryEmbedder;
  readonly questions: QuestionEmbedder;
  readonly admits: ModelCheck["admits"];
}

export const embeddingIndexName = "embedding";

const gapTexts = {
  lag: "some entries have no embedding yet, and were searched by words alone",
  otherModel: "a node has another --embed-model or none, and its entries were searched by words alone",
  changedModel:
    "the stored embeddings are of another model than the endpoint has now, and their entries were searched by words alone",
} as const;

/** The index has field terms too, so it follows the version of the tokenizer. */
export function embeddingsDefinition(
  model: string,
  patterns: readonly string[],
  passagePrefix?: string,
): IndexDefinition {
  const prefix = passagePrefix === undefined ? "" : `, passage prefix ${JSON.stringify(passagePrefix)}`;
  const words = wordsDefinition(patterns);
  return { ...words, derivation: `${words.derivation}, gist ${gistVersion}, model ${model}${prefix}` };
}

/** Without embedders the index has no patterns, so its job reads no entries. */
export function embeddingsBuilder(
  engine: Pick<IndexEngine, "build">,
  embedders: Embedders | undefined,
): BatchBuilder<EmbeddedEntry> {
  return {
    get batchEntriesMax() {
      return embedders?.entries.batchEntriesMax ?? 1;
    },
    async prepare(entries, signal) {
      if (embedders === undefined) return [];
      const embedded = await embedders.entries.embed(entries, signal);
      if (embedded.length === 0 || (await embedders.admits(embedders.endpoint.fingerprint))) return embedded;
      throw new EndpointError("answers with another model than that of the stored embeddings");
    },
    retryAfterMs: (error) => (error instanceof EndpointError ? error.retryAfterMs : undefined),
    dropKept: () => embedders?.entries.dropReceived(),
    build: (seed, entries) => engine.build(seed, entries),
  };
}

/** Returns an index that passes each query to the index that it names. */
export function withEmbeddings(
  words: EntryIndex,
  embeddings: Pick<StoreIndex, "findStored">,
  embedders: Embedders | undefined,
): EntryIndex {
  return {
    statistics: (scope, terms, signal) => words.statistics(scope, terms, signal),
    histogram: (query, signal) => words.histogram(query, signal),
    locate: (query, signal) => words.locate(query, signal),
    locateApart: async (query, signal) => await words.locateApart?.(query, signal),
    async find(query, signal) {
      if (query.inEmbeddings !== true) return await words.find(query, signal);
      if (query.ranking.kind !== "vector" || query.ranking.vector.model !== embedders?.model)
        return { candidates: [], gaps: [gapTexts.otherModel] };
      if (!(await isOfStoredModel(embedders, query.ranking.vector, signal)))
        return { candidates: [], gaps: [gapTexts.changedModel] };
      const { candidates, lags } = await embeddings.findStored(query, signal);
      return { candidates, gaps: lags ? [gapTexts.lag] : [] };
    },
  };
}

/** In a cluster another node may have embedded the question, so this one may have to ask the endpoint itself. Rejects with LedgerError. */
async function isOfStoredModel(
  { endpoint, questions, admits }: Embedders,
  question: Vector,
  signal: AbortSignal,
): Promise<boolean> {
  const hasOtherLength = (): boolean =>
    (endpoint.fingerprint ?? question).values.length !== question.values.length;
  if (!endpoint.isFingerprintRecent || hasOtherLength()) await questions.probe(signal);
  return await Promise.try(() => !hasOtherLength() && admits(endpoint.fingerprint)).catch(rethrowForClient);
}
