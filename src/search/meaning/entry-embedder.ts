/**
 * Gives the entries of a batch their embeddings. An input that the endpoint refuses is left out, and blocks no other.
 *
 * @module
 */

import { decodeEntry } from "../../core/entry-wire.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import type { Vector } from "../../core/vector.ts";
import type { LedgerEntry } from "../../derived/entry-reader.ts";
import { timeSlices } from "../../derived/time-slices.ts";
import { beginningOf, gistOf } from "../documents/gist.ts";
import { type EmbeddingEndpoint, EndpointError } from "./embedding-endpoint.ts";

export interface EmbeddedEntry extends LedgerEntry {
  readonly vector: Vector;
}

export interface EntryEmbedderParts {
  readonly endpoint: Pick<EmbeddingEndpoint, "embed">;
  readonly clock: Clock;
}

/** A refused text is tried again at this length, which fits a model with 512 tokens in most scripts. */
const shortLength = 256;
/** An endpoint that refuses this text refuses all. */
const probeText = "test";

export class EntryEmbedder {
  /** Entries that were left out because the endpoint refused their text. */
  refusedEntries = 0;
  readonly #parts: EntryEmbedderParts;

  constructor(parts: EntryEmbedderParts) {
    this.#parts = parts;
  }

  /** Leaves out entries without text. Rejects with EndpointError, or with the reason of `signal`. */
  async embed(entries: readonly LedgerEntry[], signal: AbortSignal): Promise<readonly EmbeddedEntry[]> {
    const byText = await this.#byText(entries);
    const texts = [...byText.keys()];
    const vectors: (Vector | undefined)[] = [];
    for (let at = 0; at < texts.length; at += limits.embedInputsMax)
      vectors.push(...(await this.#vectorsOf(texts.slice(at, at + limits.embedInputsMax), signal)));
    return [...byText.values()].flatMap((group, at) => {
      const vector = vectors[at];
      if (vector !== undefined) return group.map((entry) => ({ ...entry, vector }));
      this.refusedEntries += group.length;
      return [];
    });
  }

  async #byText(entries: readonly LedgerEntry[]): Promise<Map<string, LedgerEntry[]>> {
    const pause = timeSlices(this.#parts.clock);
    const byText = new Map<string, LedgerEntry[]>();
    for (const entry of entries) {
      const text = textOf(entry);
      if (text !== "") byText.getOrInsertComputed(text, () => []).push(entry);
      await pause();
    }
    return byText;
  }

  /** Halves a refused request until the refused inputs are alone. */
  async #vectorsOf(texts: readonly string[], signal: AbortSignal): Promise<(Vector | undefined)[]> {
    try {
      return await this.#request(texts, signal);
    } catch (error) {
      if (!(error instanceof EndpointError && error.mayBeOfInput)) throw error;
    }
    if (texts.length === 1) return await this.#retryAlone(texts[0] ?? "", signal);
    const half = Math.ceil(texts.length / 2);
    const first = await this.#vectorsOf(texts.slice(0, half), signal);
    return [...first, ...(await this.#vectorsOf(texts.slice(half), signal))];
  }

  /** The probe comes before the retry for an outage that has ended, and after it for one that has begun. */
  async #retryAlone(text: string, signal: AbortSignal): Promise<(Vector | undefined)[]> {
    await this.#request([probeText], signal);
    try {
      return await this.#request([beginningOf(text, shortLength)], signal);
    } catch (error) {
      if (!(error instanceof EndpointError && error.mayBeOfInput)) throw error;
    }
    await this.#request([probeText], signal);
    return [undefined];
  }

  #request(texts: readonly string[], signal: AbortSignal): Promise<Vector[]> {
    return this.#parts.endpoint.embed(texts, limits.embedEntriesTimeoutMs, signal);
  }
}

/** A damaged entry that cannot be decoded has no text. */
function textOf({ wire }: LedgerEntry): string {
  try {
    return gistOf(decodeEntry(wire), limits.embedTextLengthMax);
  } catch {
    return "";
  }
}
