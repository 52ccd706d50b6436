/**
 * Orders the best hits of a search with the operator's endpoint of the form `/rerank`, whose model reads the question together with
 * each passage.
 *
 * @module
 */

import { coversContext } from "../../../core/index-patterns.ts";
import { beginningOf } from "../documents/gist.ts";
import { BriefCalls, type BriefCallsParts } from "./brief-calls.ts";
import { EndpointError, type ModelEndpoint } from "./model-endpoint.ts";

export interface RerankerParts extends BriefCallsParts {
  readonly endpoint: Pick<ModelEndpoint, "rerank">;
  /** The contexts whose text may be sent. */
  readonly patterns: readonly string[];
}

/** The hits of a search that are reranked. A page token has one digit of base 36 for each. */
export const rerankedMax: number = 30;
const waitMs = 5000;
/** With its passage, a question must fit a model of 512 tokens. */
const questionLengthMax = 500;
/** Of the fusion by reciprocal ranks. The model's rank has the weight 1. */
const rankOffset = 5;
const ownRankWeight = 0.4;

export class Reranker {
  readonly #parts: RerankerParts;
  readonly #calls: BriefCalls;

  constructor(parts: RerankerParts) {
    this.#parts = parts;
    this.#calls = new BriefCalls(parts, waitMs);
  }

  covers(contextId: string): boolean {
    return coversContext(this.#parts.patterns, contextId);
  }

  /** Returns the positions of the passages in their new order. A hit without a passage keeps its place. Rejects only with the reason of `signal`. */
  async order(
    question: string,
    passages: readonly (string | undefined)[],
    signal: AbortSignal,
  ): Promise<number[] | EndpointError> {
    const sent = passages.flatMap((passage, at) => (passage === undefined ? [] : [at]));
    if (sent.length < 2) return [];
    const query = beginningOf(question, questionLengthMax);
    const documents = passages.filter((passage) => passage !== undefined);
    const scores = await this.#calls.ask(
      (ended) => this.#parts.endpoint.rerank(query, documents, ended),
      signal,
    );
    if (scores instanceof EndpointError) return scores;
    const fused = scores.map((score, own) => {
      const rank = scores.filter((other) => other > score).length;
      return { at: sent[own], score: 1 / (rankOffset + rank) + ownRankWeight / (rankOffset + own) };
    });
    fused.sort((a, b) => b.score - a.score);
    return passages.map((passage, at) => (passage === undefined ? at : (fused.shift()?.at ?? at)));
  }
}
