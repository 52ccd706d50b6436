/**
 * Search by meaning with the operator's endpoint: the index of embeddings, its key and its metrics.
 *
 * @module
 */

import { normalPatterns } from "../core/index-patterns.ts";
import { by, metricLines } from "../rpc/exposition.ts";
import type { EntryIndex } from "../search/index-port.ts";
import { StoreIndex } from "../search/index/store-index.ts";
import { EmbeddingEndpoint } from "../search/meaning/embedding-endpoint.ts";
import {
  embeddingIndexName,
  embeddingsBuilder,
  embeddingsDefinition,
  withEmbeddings,
} from "../search/meaning/embedding-index.ts";
import { EntryEmbedder } from "../search/meaning/entry-embedder.ts";
import { QuestionEmbedder } from "../search/meaning/question-embedder.ts";
import { derivedIndexFeature } from "./derived-indexes.ts";
import type { Feature } from "./feature.ts";
import type { Foundation } from "./foundation.ts";
import { fileProblem, readSettingFile } from "./rule-file.ts";
import type { SearchIndexFeature } from "./search-index.ts";

export interface EmbeddingsFeature extends Feature {
  /** Answers for this node's store, by words and by embeddings. */
  readonly index: EntryIndex;
  /** Undefined without an endpoint. */
  readonly questions: QuestionEmbedder | undefined;
}

/** Without an endpoint it deletes the embeddings of an earlier run, and takes part in erasures until then. Throws ConfigError. */
export function embeddingsFeature(server: Foundation, words: SearchIndexFeature): EmbeddingsFeature {
  const { config, clock } = server;
  const { engine, derived } = words;
  const patterns = normalPatterns(config.embed);
  const endpoint = patterns.length === 0 ? undefined : endpointOf(server);
  const model = endpoint && config.embedModel;
  const entries = endpoint && new EntryEmbedder({ endpoint, clock });
  const feature = derivedIndexFeature(server, {
    name: embeddingIndexName,
    definition: embeddingsDefinition(model ?? "", patterns),
    indexStore: derived.parts.indexStore,
    engine,
    builder: embeddingsBuilder(engine, entries),
  });
  const index = withEmbeddings(words.index, new StoreIndex(feature.derived, engine), model);
  if (endpoint === undefined || entries === undefined)
    return { ...feature, index, questions: undefined, metrics: () => "", amendCheck: (check) => check };
  return {
    ...feature,
    index,
    questions: new QuestionEmbedder({ endpoint, patterns, clock }),
    metrics: () => (feature.metrics?.() ?? "") + endpointLines(endpoint, entries),
  };
}

export function endpointLines(
  { requests }: Pick<EmbeddingEndpoint, "requests">,
  { refusedEntries }: Pick<EntryEmbedder, "refusedEntries">,
): string {
  return metricLines({
    embedding_requests_total: [
      "Requests to the embedding endpoint.",
      by("outcome", Object.entries(requests)),
    ],
    embedding_refused_entries_total: [
      "Entries whose text the embedding endpoint has refused.",
      refusedEntries,
    ],
  });
}

function endpointOf({ config, clock, renewals }: Foundation): EmbeddingEndpoint | undefined {
  const { embedUrl: url, embedModel: model, embedKeyFile: path } = config;
  if (url === undefined || model === undefined) return undefined;
  let key: string | undefined;
  if (path !== undefined) {
    const renew = (): void => {
      key = readKey(path);
    };
    renewals.follow({ name: "embed-key-file", paths: [path], renew });
    renew();
  }
  return new EmbeddingEndpoint({ url, model, key: () => key, clock });
}

function readKey(path: string): string {
  const file = { field: "embedKeyFile", flag: "--embed-key-file", path };
  const key = readSettingFile(file).trim();
  if (/^[!-~]+$/.test(key)) return key;
  throw fileProblem(file, "does not hold one key", "write only the key, in ASCII and without spaces");
}
