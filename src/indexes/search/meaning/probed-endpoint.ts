/**
 * Tells which model has answered. A name does not, so each request also has a fixed text, the probe. Its embedding is the model's
 * fingerprint.
 *
 * @module
 */

import type { Clock } from "../../../core/ports.ts";
import type { Vector } from "../../../core/vector.ts";
import { isInputError, type ModelEndpoint } from "./model-endpoint.ts";

/** Manifests have its embedding: with another text, all entries would be embedded again. */
export const probeText = "Which model is this?";

/** Hardware and batching move an embedding a little. Those of two models are hardly similar at all. */
const sameModelSimilarity = 0.9;
/** Padding to the longest text of a request can move an embedding this far. The probe alone decides then. */
const doubtfulSimilarity = 0.3;
const recentMs = 10_000;
/** An endpoint that has taken a text only without the probe gets them apart for so long. It may have had a passing fault. */
const apartMs = 600_000;

export class ProbedEndpoint {
  readonly #endpoint: Pick<ModelEndpoint, "embed">;
  readonly #clock: Pick<Clock, "monotonicMs">;
  #fingerprint: Vector | undefined;
  #probedMs = -Infinity;
  #apartUntilMs = -Infinity;

  constructor(endpoint: Pick<ModelEndpoint, "embed">, clock: Pick<Clock, "monotonicMs">) {
    this.#endpoint = endpoint;
    this.#clock = clock;
  }

  /** Of the model that has answered last; undefined before the first answer. */
  get fingerprint(): Vector | undefined {
    return this.#fingerprint;
  }

  get isFingerprintRecent(): boolean {
    return this.#clock.monotonicMs() - this.#probedMs < recentMs;
  }

  /** As `ModelEndpoint.embed`. Without texts it sends the probe alone. */
  async embed(texts: readonly string[], signal: AbortSignal): Promise<Vector[]> {
    const isApart = texts.length === 1 && this.#clock.monotonicMs() < this.#apartUntilMs;
    try {
      if (!isApart) return await this.#embedWithProbe(texts, signal);
    } catch (error) {
      if (texts.length !== 1 || !isInputError(error)) throw error;
    }
    // The endpoint may take one input at a time.
    if (!this.isFingerprintRecent) await this.#embedWithProbe([], signal);
    const vectors = await this.#endpoint.embed(texts, signal);
    if (!isApart) this.#apartUntilMs = this.#clock.monotonicMs() + apartMs;
    return vectors;
  }

  async #embedWithProbe(texts: readonly string[], signal: AbortSignal): Promise<Vector[]> {
    const vectors = await this.#endpoint.embed([...texts, probeText], signal);
    const fingerprint = vectors.pop();
    const similarity = similarityOf(fingerprint, this.#fingerprint);
    if (texts.length > 0 && similarity >= doubtfulSimilarity && similarity < sameModelSimilarity) {
      await this.#embedWithProbe([], signal);
      return vectors;
    }
    this.#fingerprint = fingerprint;
    this.#probedMs = this.#clock.monotonicMs();
    return vectors;
  }
}

/** Compares two fingerprints. An unknown one differs from none. */
export function isSameModel(one: Vector | undefined, other: Vector | undefined): boolean {
  return similarityOf(one, other) >= sameModelSimilarity;
}

function similarityOf(one: Vector | undefined, other: Vector | undefined): number {
  if (one === undefined || other === undefined) return 1;
  const [a, b] = [one.values, other.values];
  if (a.length !== b.length) return 0;
  const [aSquared, bSquared] = [dot(a, a), dot(b, b)];
  if (aSquared === 0 || bSquared === 0) return aSquared === bSquared ? 1 : 0;
  return dot(a, b) / Math.sqrt(aSquared * bSquared);
}

function dot(a: Int8Array, b: Int8Array): number {
  return a.reduce((sum, value, at) => sum + value * (b[at] ?? 0), 0);
}
