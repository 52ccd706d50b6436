/**
 * Gives the entries of a batch their embeddings. An input that the endpoint refuses is left out, and blocks no other. A batch
 * of short entries fills one request, so each answer is stored before the next request can fail.
 *
 * @module
 */

import { decodeEntry } from "../../../core/entry-wire.ts";
import type { Hasher } from "../../../core/hasher.ts";
import { hex } from "../../../core/hex.ts";
import { limits } from "../../../core/limits.ts";
import type { Clock } from "../../../core/ports.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { Vector } from "../../../core/vector.ts";
import type { LedgerEntry } from "../../derived/entry-reader.ts";
import { timeSlices } from "../../derived/time-slices.ts";
import { beginningOf, gistOf, piecesMax, piecesOf, piecesLengthMax } from "../documents/gist.ts";
import { EndpointError, isInputError } from "./model-endpoint.ts";
import { isSameModel, type ProbedEndpoint } from "./probed-endpoint.ts";
import { RequestSize } from "./request-size.ts";

export interface EmbeddedEntry extends LedgerEntry {
  readonly vector: Vector;
  readonly laterVectors: readonly Vector[];
}

export interface EntryEmbedderParts {
  readonly endpoint: Pick<ProbedEndpoint, "embed" | "fingerprint">;
  /** The model's mark of a passage, such as `passage: `. */
  readonly prefix?: string | undefined;
  readonly clock: Clock;
  readonly hasher: Pick<Hasher, "sha256">;
}

interface Received {
  /** Undefined for a refused text. */
  readonly vector: Vector | undefined;
  readonly fingerprint: Vector | undefined;
}

/** A refused text is tried again at this length, which fits a model with 512 tokens in most scripts. */
const shortLength = 256;
/** After so many rate limits in a row the quota has been renewed, so a single text may be larger than all of it. */
const rateLimitsBeforeProbe = { withWait: 3, withoutWait: 7 } as const;
const receivedMax = limits.embedInputsMax * piecesMax;

export class EntryEmbedder {
  /** Entries that were left out because the endpoint refused their text. */
  refusedEntries = 0;
  readonly #parts: EntryEmbedderParts;
  readonly #size = new RequestSize();
  /** The newest answers by the hashes of their texts, for a batch that fails halfway or cannot be stored. */
  readonly #received = new Map<string, Received>();
  #rateLimitsAlone = 0;
  #isSuspect = false;
  #exceedsQuota = false;

  constructor(parts: EntryEmbedderParts) {
    this.#parts = parts;
  }

  get batchEntriesMax(): number {
    return this.#size.entries;
  }

  /**
   * Leaves out entries without text. All vectors are of the model that has answered last. Rejects with EndpointError, or with the
   * reason of `signal`.
   */
  async embed(entries: readonly LedgerEntry[], signal: AbortSignal): Promise<readonly EmbeddedEntry[]> {
    const pieces = await this.#piecesOf(entries);
    const texts = [...new Set(pieces.flat())];
    for (const key of [...this.#received.keys()].slice(0, -receivedMax)) this.#received.delete(key);
    const missingTexts = (): string[] => texts.filter((text) => this.#receivedFor(text) === undefined);
    // Without a request, nothing would show that the model of the kept answers has gone.
    if (texts.length > 0 && missingTexts().length === 0) await this.#request([], signal);
    for (const missing = missingTexts(); missing.length > 0;)
      await this.#receive(missing.splice(0, this.#size.entries), signal);
    this.#size.accepted();
    return entries.flatMap((entry, at) => {
      const answers = (pieces[at] ?? []).map((text) => this.#receivedFor(text));
      if (answers.includes(undefined)) throw new EndpointError("has changed its model during a batch");
      const [vector, ...laterVectors] = answers.flatMap((answer) => answer?.vector ?? []);
      if (vector !== undefined) return { ...entry, vector, laterVectors };
      if (answers.length > 0) this.refusedEntries += 1;
      return [];
    });
  }

  dropReceived(): void {
    this.#received.clear();
  }

  async #piecesOf(entries: readonly LedgerEntry[]): Promise<string[][]> {
    const pause = timeSlices(this.#parts.clock);
    const pieces: string[][] = [];
    for (const { wire } of entries) {
      // A damaged entry that cannot be decoded has no text.
      pieces.push(piecesOf(unlessThrown(() => gistOf(decodeEntry(wire), piecesLengthMax)) ?? ""));
      await pause();
    }
    return pieces;
  }

  /** Halves a refused request until the refused inputs are alone. */
  async #receive(texts: readonly string[], signal: AbortSignal): Promise<void> {
    const [first = ""] = texts;
    try {
      const vectors = await (texts.length === 1
        ? this.#requestAlone(first, signal)
        : this.#request(texts, signal));
      return this.#keep(texts, vectors);
    } catch (error) {
      if (isRateLimit(error)) this.#size.rateLimited(texts.length, error.retryAfterMs !== undefined);
      if (!isInputError(error)) throw error;
    }
    if (texts.length === 1) return this.#keep(texts, await this.#retryShortened(first, signal));
    this.#size.refused(texts.length);
    const half = Math.ceil(texts.length / 2);
    await this.#receive(texts.slice(0, half), signal);
    await this.#receive(texts.slice(half), signal);
  }

  /** A text that meets the rate limit again and again, even right after the probe has passed, is shortened in the next attempt. */
  async #requestAlone(text: string, signal: AbortSignal): Promise<Vector[]> {
    if (this.#isSuspect && !this.#exceedsQuota) await this.#request([], signal);
    try {
      return await this.#request([this.#exceedsQuota ? beginningOf(text, shortLength) : text], signal);
    } catch (error) {
      if (isRateLimit(error)) {
        this.#rateLimitsAlone += 1;
        this.#exceedsQuota = this.#isSuspect;
        this.#isSuspect ||=
          this.#rateLimitsAlone >=
          rateLimitsBeforeProbe[error.retryAfterMs === undefined ? "withoutWait" : "withWait"];
      }
      throw error;
    }
  }

  /** An endpoint that refuses the probe refuses all. It comes before the retry for an outage that has ended, and after it for one that has begun. */
  async #retryShortened(text: string, signal: AbortSignal): Promise<Vector[]> {
    await this.#request([], signal);
    try {
      return await this.#request([beginningOf(text, shortLength)], signal);
    } catch (error) {
      if (!isInputError(error)) throw error;
    }
    return await this.#request([], signal);
  }

  #request(texts: readonly string[], signal: AbortSignal): Promise<Vector[]> {
    const { endpoint, prefix = "" } = this.#parts;
    const inputs = texts.map((text) => prefix + text);
    return endpoint.embed(inputs, signal);
  }

  #keep(texts: readonly string[], vectors: readonly Vector[]): void {
    const { fingerprint } = this.#parts.endpoint;
    for (const [at, text] of texts.entries())
      this.#received.set(this.#keyOf(text), { vector: vectors[at], fingerprint });
    this.#rateLimitsAlone = 0;
    this.#isSuspect = false;
    this.#exceedsQuota = false;
  }

  #receivedFor(text: string): Received | undefined {
    const received = this.#received.get(this.#keyOf(text));
    return isSameModel(received?.fingerprint, this.#parts.endpoint.fingerprint) ? received : undefined;
  }

  #keyOf(text: string): string {
    return hex(this.#parts.hasher.sha256(encodeUtf8(text)));
  }
}

function isRateLimit(error: unknown): error is EndpointError {
  return error instanceof EndpointError && error.failure === "rate-limit";
}
