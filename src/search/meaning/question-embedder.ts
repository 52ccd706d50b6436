/**
 * Embeds the text of a search. A search never fails because of the endpoint, and waits for it only briefly.
 *
 * @module
 */

import { coversContext, overlapsPrefix } from "../../core/index-patterns.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import type { Vector } from "../../core/vector.ts";
import { beginningOf } from "../documents/gist.ts";
import type { ContextPart } from "../selection.ts";
import { type EmbeddingEndpoint, EndpointError } from "./embedding-endpoint.ts";

export interface QuestionEmbedderParts {
  readonly endpoint: Pick<EmbeddingEndpoint, "embed">;
  /** The contexts that are embedded. */
  readonly patterns: readonly string[];
  readonly clock: Pick<Clock, "monotonicMs">;
}

export interface EmbeddedQuestion {
  /** Undefined if the search is by words alone. */
  readonly vector: Vector | undefined;
  readonly gaps: readonly string[];
}

/** After a failure, searches do not wait for the endpoint for so long. */
const restMs = 5000;

export class QuestionEmbedder {
  readonly #parts: QuestionEmbedderParts;
  #outage: { readonly error: EndpointError; readonly untilMs: number } | undefined;

  constructor(parts: QuestionEmbedderParts) {
    this.#parts = parts;
  }

  /** A question about contexts that are not embedded stays on this machine. Rejects only with the reason of `signal`. */
  async embed(
    text: string,
    contexts: readonly ContextPart[],
    signal: AbortSignal,
  ): Promise<EmbeddedQuestion> {
    const { endpoint, patterns, clock } = this.#parts;
    const isEmbedded = ({ id, isPrefix }: ContextPart): boolean =>
      isPrefix ? overlapsPrefix(patterns, id) : coversContext(patterns, id);
    if (!contexts.some(isEmbedded)) return { vector: undefined, gaps: [] };
    if (this.#outage !== undefined && clock.monotonicMs() < this.#outage.untilMs)
      return failed(this.#outage.error);
    try {
      const input = beginningOf(text, limits.embedTextLengthMax);
      const [vector] = await endpoint.embed([input], limits.embedQuestionTimeoutMs, signal);
      return { vector, gaps: [] };
    } catch (error) {
      if (!(error instanceof EndpointError)) throw error;
      if (!error.mayBeOfInput) this.#outage = { error, untilMs: clock.monotonicMs() + restMs };
      return failed(error);
    }
  }
}

function failed({ message }: EndpointError): EmbeddedQuestion {
  return { vector: undefined, gaps: [`the search was by words alone: ${message}`] };
}
