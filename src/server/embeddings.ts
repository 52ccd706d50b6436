/**
 * Search by meaning with the operator's endpoints: the index of embeddings, the reranker, their keys and the metrics.
 *
 * @module
 */

import { normalPatterns } from "../core/index-patterns.ts";
import { by, metricLines } from "../system/exposition.ts";
import type { EntryIndex } from "../indexes/search/index-port.ts";
import { StoreIndex } from "../indexes/search/index/store-index.ts";
import {
  type Embedders,
  embeddingIndexName,
  embeddingsBuilder,
  embeddingsDefinition,
  withEmbeddings,
} from "../indexes/search/meaning/embedding-index.ts";
import { EntryEmbedder } from "../indexes/search/meaning/entry-embedder.ts";
import { ModelCheck } from "../indexes/search/meaning/model-check.ts";
import { ModelEndpoint } from "../indexes/search/meaning/model-endpoint.ts";
import { ProbedEndpoint } from "../indexes/search/meaning/probed-endpoint.ts";
import { QuestionEmbedder } from "../indexes/search/meaning/question-embedder.ts";
import { Reranker } from "../indexes/search/meaning/reranker.ts";
import { derivedIndexFeature } from "./derived-indexes.ts";
import type { Feature } from "../api/feature.ts";
import type { Foundation } from "./foundation.ts";
import { fileProblem, readSettingFile } from "./rule-file.ts";
import type { SearchIndexFeature } from "./search-index.ts";

export interface EmbeddingsFeature extends Feature {
  /** Answers for this node's store, by words and by embeddings. */
  readonly index: EntryIndex;
  /** Undefined without an endpoint. */
  readonly questions: QuestionEmbedder | undefined;
}

/** Without `--embed` it keeps the embeddings of other servers and earlier runs, and takes part in erasures. Throws ConfigError. */
export function embeddingsFeature(server: Foundation, words: SearchIndexFeature): EmbeddingsFeature {
  const { config, clock, hasher, draining } = server;
  const { engine, derived } = words;
  const patterns = normalPatterns(config.embed);
  const endpoint = endpointOf(server, "embed");
  const probed = endpoint && new ProbedEndpoint(endpoint, clock);
  const embedders: Embedders | undefined = probed && {
    model: config.embedModel ?? "",
    endpoint: probed,
    entries: new EntryEmbedder({ endpoint: probed, prefix: config.embedPassagePrefix, clock, hasher }),
    questions: new QuestionEmbedder({
      endpoint: probed,
      patterns,
      prefix: config.embedQueryPrefix,
      clock,
      stopping: draining,
    }),
    admits: (fingerprint) => modelCheck.admits(fingerprint),
  };
  const feature = derivedIndexFeature(server, {
    name: embeddingIndexName,
    definition: embeddingsDefinition(embedders?.model ?? "", patterns, config.embedPassagePrefix),
    onlyKeeps: config.embed.length === 0,
    indexStore: derived.parts.indexStore,
    engine,
    background: derived.parts.background,
    builder: embeddingsBuilder(engine, embedders),
  });
  const modelCheck = new ModelCheck(feature.derived, engine);
  const index = withEmbeddings(words.index, new StoreIndex(feature.derived, engine), embedders);
  if (endpoint === undefined || probed === undefined || embedders === undefined)
    return { ...feature, index, questions: undefined, metrics: () => "", amendCheck: (check) => check };
  const checkStoredModel = async (): Promise<void> => {
    const { usable } = await feature.derived.snapshot();
    if (usable === undefined || usable.segments.length === 0) return;
    await probed.embed([], draining);
    await modelCheck.admits(probed.fingerprint);
  };
  return {
    ...feature,
    index,
    questions: embedders.questions,
    started() {
      // The next search or batch checks again, and reports a failure.
      checkStoredModel().catch(() => {});
      return feature.started?.();
    },
    metrics: () => (feature.metrics?.() ?? "") + endpointLines(endpoint, embedders.entries),
  };
}

export function endpointLines(
  { requests }: Pick<ModelEndpoint, "requests">,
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

/** Returns undefined without `--rerank`. Throws ConfigError. */
export function rerankerOf(server: Foundation): Reranker | undefined {
  const [endpoint, patterns] = [endpointOf(server, "rerank"), normalPatterns(server.config.rerank)];
  return endpoint && new Reranker({ endpoint, patterns, clock: server.clock, stopping: server.draining });
}

function endpointOf(
  { config, clock, renewals }: Foundation,
  name: "embed" | "rerank",
): ModelEndpoint | undefined {
  const [url, model, path] = [config[`${name}Url`], config[`${name}Model`], config[`${name}KeyFile`]];
  if (url === undefined || model === undefined || normalPatterns(config[name]).length === 0) return undefined;
  let key: string | undefined;
  if (path !== undefined) {
    const renew = (): void => {
      key = readKey(name, path);
    };
    renewals.follow({ name: `${name}-key-file`, paths: [path], renew });
    renew();
  }
  const dimensions = name === "embed" ? config.embedDimensions : undefined;
  const keyHeader = config[`${name}KeyHeader`];
  return new ModelEndpoint({ url, model, dimensions, key: () => key, keyHeader, clock });
}

function readKey(name: string, path: string): string {
  const file = { field: `${name}KeyFile`, flag: `--${name}-key-file`, path };
  const key = readSettingFile(file).trim();
  if (/^[!-~]+$/.test(key)) return key;
  throw fileProblem(file, "does not hold one key", "write only the key, in ASCII and without spaces");
}
