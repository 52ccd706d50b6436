/**
 * Reads the entries that name others as causes.
 *
 * @module
 */

import type { LedgerEntry, SearchHit, SearchOptions } from "../../client/index.ts";
import { type Cause, causesOf, referenceText } from "../../core/causes.ts";
import { correctedCauses, isRetirement } from "../../core/corrections.ts";
import { hex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { refOf } from "./refs.ts";
import type { Call } from "./tool.ts";

/** An entry with its links, and without most of its payload. */
export interface LinkedEntry {
  /** The hash and the ref: after a fork, another entry can have the same ref. */
  readonly id: string;
  readonly ref: string;
  readonly context: string;
  readonly sequence: bigint;
  readonly key: string;
  readonly beginning: Uint8Array;
  readonly payloadBytes: number;
  /** The ids of the causes that the entry replaces or retires. */
  readonly corrected: readonly string[];
  readonly isRetirement: boolean;
  /** The ids of its other causes in the same context. */
  readonly answered: readonly string[];
}

export interface Effect {
  readonly linked: LinkedEntry;
  readonly hit: SearchHit;
}

export interface EffectQuery extends Pick<SearchOptions, "around"> {
  /** Returns the filters for the effects of some causes. */
  readonly filters: (causes: readonly LinkedEntry[]) => SearchOptions["where"];
  /** False once the older effects of a cause are not needed. */
  readonly isOpen: (cause: LinkedEntry) => boolean;
}

type Scope = Pick<SearchOptions, "context" | "prefix">;

export const beginningBytes = 1000;
/** A filter may have a value for each cause, and one more. */
const batchSize = limits.filterValuesMax - 1;
const pagesMax = 10;
export const cutText = "an entry has too many corrections or effects to follow, and may have a later version";

export class EffectReader {
  /** Why effects may be missing. */
  readonly gaps = new Set<string>();
  readonly #call: Call;
  readonly #scope: Scope;
  #largeBytes = 0;

  /** `scope` has the contexts of the question. */
  constructor(call: Call, scope: Scope) {
    this.#call = call;
    this.#scope = scope;
  }

  /** Yields effects from all contexts that the caller may read, the newest first. An effect can come more than once. */
  async *effectsOf(causes: readonly LinkedEntry[], query: EffectQuery): AsyncGenerator<Effect> {
    const { context = "", prefix = "" } = this.#scope;
    for (let at = 0; at < causes.length; at += batchSize) {
      const batch = causes.slice(at, at + batchSize);
      const gaps = yield* this.#search(batch, query, {});
      // A question about all contexts has these gaps itself.
      if (gaps.length === 0 || context + prefix === "") continue;
      for (const gap of gaps) this.gaps.add(`corrections may be missing: ${gap}`);
      // A context that is not indexed is read only by a search that names it.
      yield* this.#search(batch, query, this.#scope);
    }
  }

  /** Returns the gaps of the search. */
  async *#search(
    causes: readonly LinkedEntry[],
    { filters, isOpen, around }: EffectQuery,
    scope: Scope,
  ): AsyncGenerator<Effect, string[]> {
    const { client, signal } = this.#call;
    const gaps: string[] = [];
    let pageToken = "";
    for (let page = 0; page < pagesMax; page += 1) {
      const open = causes.filter(isOpen);
      if (open.length === 0) return gaps;
      const where = { ...filters(open), cause: open.map(({ ref }) => ref) };
      const limit = limits.searchHitsMax;
      const result = await client.search({ ...scope, where, around, limit, pageToken, signal });
      gaps.push(...result.gaps);
      for (const hit of result.hits) yield { hit, linked: linkedEntry(await this.#wholeEntry(hit)) };
      pageToken = result.nextPageToken;
      if (pageToken === "") return gaps;
    }
    if (causes.some(isOpen)) this.gaps.add(cutText);
    return gaps;
  }

  /** A shortened hit lacks the metadata, which has its links. */
  async #wholeEntry({ context, entry, shortened }: SearchHit): Promise<LedgerEntry> {
    if (!shortened) return entry;
    if (this.#largeBytes >= limits.searchReadBytesMax) {
      this.gaps.add(cutText);
      return entry;
    }
    const { client, signal } = this.#call;
    const [whole = entry] = await client.last(context, { before: entry.sequence + 1n, limit: 1, signal });
    this.#largeBytes += whole.payload.length;
    return whole;
  }
}

export function linkedEntry(entry: LedgerEntry): LinkedEntry {
  const { context, sequence, key, payload, contentHash } = entry;
  const stored = { metadata: Object.entries(entry.metadata) };
  const corrected = correctedCauses(stored).map(idOf);
  const inContext = causesOf(stored).filter(({ contextId }) => contextId === context);
  return {
    id: idOf({ contextId: context, sequence: Number(sequence), contentHash }),
    ref: refOf(context, sequence),
    context,
    sequence,
    key,
    // One byte more shows whether the last character is whole.
    beginning: Uint8Array.from(payload.subarray(0, beginningBytes + 1)),
    payloadBytes: payload.length,
    corrected,
    isRetirement: isRetirement(stored),
    answered: inContext.map(idOf).filter((id) => !corrected.includes(id)),
  };
}

function idOf(cause: Cause): string {
  return `${hex(cause.contentHash)} ${referenceText(cause)}`;
}
