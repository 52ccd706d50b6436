/**
 * Embeds the text of a search.
 *
 * @module
 */

import { coversContext, overlapsPrefix } from "../../../core/index-patterns.ts";
import { limits } from "../../../core/limits.ts";
import type { Vector } from "../../../core/vector.ts";
import { beginningOf } from "../documents/gist.ts";
import type { ContextPart } from "../selection.ts";
import { BriefCalls, type BriefCallsParts } from "./brief-calls.ts";
import { EndpointError } from "./model-endpoint.ts";
import type { ProbedEndpoint } from "./probed-endpoint.ts";

export interface QuestionEmbedderParts extends BriefCallsParts {
  readonly endpoint: Pick<ProbedEndpoint, "embed">;
  /** The contexts that are embedded. */
  readonly patterns: readonly string[];
  /** The model's mark of a question, such as `query: `. */
  readonly prefix?: string | undefined;
}

export interface EmbeddedQuestion {
  /** Undefined if the search is by words alone. */
  readonly vector: Vector | undefined;
  readonly gaps: readonly string[];
}

export class QuestionEmbedder {
  readonly #parts: QuestionEmbedderParts;
  readonly #calls: BriefCalls;

  constructor(parts: QuestionEmbedderParts) {
    this.#parts = parts;
    this.#calls = new BriefCalls(parts, limits.embedQuestionTimeoutMs);
  }

  /** A question about contexts that are not embedded stays on this machine. Rejects only with the reason of `signal`. */
  async embed(
    text: string,
    contexts: readonly ContextPart[],
    signal: AbortSignal,
  ): Promise<EmbeddedQuestion> {
    const { patterns, prefix = "" } = this.#parts;
    const isEmbedded = ({ id, isPrefix }: ContextPart): boolean =>
      isPrefix ? overlapsPrefix(patterns, id) : coversContext(patterns, id);
    if (!contexts.some(isEmbedded)) return { vector: undefined, gaps: [] };
    return await this.#ask([prefix + beginningOf(text, limits.embedTextLengthMax)], signal);
  }

  /** Renews the endpoint's fingerprint, if that is possible in the time of a question. Rejects only with the reason of `signal`. */
  async probe(signal: AbortSignal): Promise<void> {
    await this.#ask([], signal);
  }

  async #ask(texts: readonly string[], signal: AbortSignal): Promise<EmbeddedQuestion> {
    const answer = await this.#calls.ask((ended) => this.#parts.endpoint.embed(texts, ended), signal);
    if (!(answer instanceof EndpointError)) return { vector: answer[0], gaps: [] };
    return { vector: undefined, gaps: [`the search was by words alone: ${answer.message}`] };
  }
}
