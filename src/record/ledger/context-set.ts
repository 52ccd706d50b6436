/**
 * Reads the contexts that a plan is about to read, many at a time, and answers the plan's calls from memory. PostgreSQL then gets one
 * statement for all of them, and the file one read for each.
 *
 * Answers may be as old as the set, so whoever acts on them must check the sizes again. A context is described before its entries are read.
 *
 * @module
 */

import { encodeResumeToken } from "../../core/cursor.ts";
import { entryOf } from "../../core/erasure.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { shares } from "../../core/memory-shares.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import type { Holder } from "../../core/shared-pool.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import { fitting, totalAnswerBytes } from "./answer-pages.ts";
import { type ContextInfo, getDefaults, type GetRequest, type LedgerApi } from "./ledger-api.ts";
import type { GetResult } from "./reader.ts";
import type { StoredEntry } from "./store-port.ts";

export type ContextReader = Pick<LedgerApi, "describe" | "get" | "list" | "listRecent">;

/** So many contexts are asked for at once. */
export const contextsPerSet = 128;
/** Larger contexts are read page by page, when their turn comes. */
const contextBytesMax = 256 * 1024;
/** Id, hash and times of an entry, which the size of a context leaves out. */
const entryFrameBytes = 128;

interface Held {
  readonly bytes: number;
  /** All of the context; undefined if they could not be read in one piece. */
  readonly entries: Promise<readonly StoredEntry[] | undefined>;
}

export class ContextSet implements ContextReader {
  readonly #ledger: ContextReader;
  readonly #holder: Holder | undefined;
  readonly #signal: AbortSignal;
  /** Of all held entries. One set takes at most half of it. */
  readonly #bytesMax = shares.smallReadBytes / 2;
  /** The expected contexts in their order, and the place of each. */
  readonly #order: string[] = [];
  readonly #places = new Map<string, number>();
  readonly #described = new Map<string, Promise<ContextInfo>>();
  /** The contexts whose entries were asked for once. They are not held a second time. */
  readonly #fetched = new Set<string>();
  /** The answer of each context to a read after its last entry; undefined if it was not asked, or has failed. */
  readonly #ends = new Map<string, Promise<GetResult | undefined> | undefined>();
  /** The oldest first. */
  readonly #held = new Map<string, Held>();
  readonly #fetches = new SerialQueue();

  constructor(ledger: ContextReader, holder: Holder | undefined, signal: AbortSignal) {
    this.#ledger = ledger;
    this.#holder = holder;
    this.#signal = signal;
  }

  readonly list: ContextReader["list"] = (range) => this.#ledger.list(range);
  readonly listRecent: ContextReader["listRecent"] = (range) => this.#ledger.listRecent(range);

  /** Takes contexts in the order in which they will probably be read. It reads nothing yet. */
  expect(contextIds: Iterable<string>): void {
    for (const contextId of contextIds)
      if (!this.#places.has(contextId)) this.#places.set(contextId, this.#order.push(contextId) - 1);
  }

  /** Leaves further calls about these contexts to the ledger, until they are expected again. */
  forget(contextIds: Iterable<string>): void {
    for (const contextId of contextIds)
      for (const known of [this.#places, this.#described, this.#fetched, this.#ends, this.#held])
        known.delete(contextId);
  }

  describe(contextId: string): Promise<ContextInfo> {
    if (!this.#described.has(contextId)) this.#describeAll(this.#setFrom(contextId));
    return this.#described.get(contextId) ?? this.#ledger.describe(contextId);
  }

  async get(request: GetRequest, signal?: AbortSignal): Promise<GetResult> {
    const isKnown = this.#places.has(request.contextId);
    const needsOnlyEnd = isEndCheck(request) && !this.#held.has(request.contextId);
    const answer = isKnown
      ? await (needsOnlyEnd ? this.#fromEnd(request) : this.#fromEntries(request))
      : undefined;
    return answer ?? (await this.#ledger.get(request, signal));
  }

  async #fromEntries(request: GetRequest): Promise<GetResult | undefined> {
    const { contextId } = request;
    if (!this.#fetched.has(contextId)) await this.#fetches.run(() => this.#fetchEntries(contextId));
    const entries = await this.#held.get(contextId)?.entries;
    return entries && answerFrom(entries, request);
  }

  async #fromEnd({ contextId, resumeToken }: GetRequest): Promise<GetResult | undefined> {
    if (!this.#ends.has(contextId)) await this.#fetches.run(() => this.#fetchEnds(contextId));
    const end = await this.#ends.get(contextId);
    return end && sameBytes(end.resumeToken, resumeToken) ? end : undefined;
  }

  #setFrom(contextId: string): string[] {
    const place = this.#places.get(contextId);
    if (place === undefined) return [];
    return this.#order
      .slice(place, place + contextsPerSet)
      .filter((each, at) => this.#places.get(each) === place + at);
  }

  #describeAll(contextIds: readonly string[]): void {
    for (const contextId of contextIds.filter((each) => !this.#described.has(each))) {
      const described = this.#ledger.describe(contextId);
      // A later call must not meet a failure that has passed.
      described.catch((error: unknown) => {
        if (!(error instanceof LedgerError && error.code === "NOT_FOUND")) this.forget([contextId]);
      });
      this.#described.set(contextId, described);
    }
  }

  /** Returns the next contexts that are not `done` and fit into one set, each with its bytes. These are undefined for a large one. */
  async #nextSet(
    first: string,
    done: { has(contextId: string): boolean },
  ): Promise<Map<string, number | undefined>> {
    const contextIds = done.has(first) ? [] : this.#setFrom(first).filter((each) => !done.has(each));
    this.#describeAll(contextIds);
    const sizes = await Promise.all(
      contextIds.map((each) => this.describe(each).then(bytesOf, () => Infinity)),
    );
    const set = new Map<string, number | undefined>();
    let room = this.#bytesMax / 2;
    for (const [at, contextId] of contextIds.entries()) {
      const bytes = sizes[at] ?? Infinity;
      const isSmall = bytes <= Math.min(contextBytesMax, this.#bytesMax / 2);
      if (isSmall && (room -= bytes) < 0) break;
      set.set(contextId, isSmall ? bytes : undefined);
    }
    return set;
  }

  async #fetchEntries(first: string): Promise<void> {
    for (const [contextId, bytes] of await this.#nextSet(first, this.#fetched)) {
      this.#fetched.add(contextId);
      if (bytes !== undefined) this.#held.set(contextId, { bytes, entries: this.#entriesOf(contextId) });
    }
    this.#dropOldest();
  }

  async #fetchEnds(first: string): Promise<void> {
    const afterAll = { ...getDefaults, afterSequence: BigInt(Number.MAX_SAFE_INTEGER), holder: this.#holder };
    const endOf = (contextId: string): Promise<GetResult | undefined> =>
      this.#ledger.get({ ...afterAll, contextId }, this.#signal).catch(() => undefined);
    for (const [contextId, bytes] of await this.#nextSet(first, this.#ends))
      this.#ends.set(contextId, bytes === undefined ? undefined : endOf(contextId));
  }

  #dropOldest(): void {
    let excess = this.#held.values().reduce((sum, { bytes }) => sum + bytes, -this.#bytesMax);
    for (const [contextId, { bytes }] of this.#held) {
      if (excess <= 0) return;
      this.#held.delete(contextId);
      excess -= bytes;
    }
  }

  async #entriesOf(contextId: string): Promise<readonly StoredEntry[] | undefined> {
    const range = { contextId, limit: limits.readPageEntries, maxBytes: contextBytesMax };
    const request = { ...getDefaults, ...range, isCheck: true, holder: this.#holder };
    // The caller's own read meets the failure, if that lies in its range.
    const page = await this.#ledger.get(request, this.#signal).catch(() => undefined);
    const isWhole = page?.entries.length === page?.latestSequence;
    return isWhole && page?.entries.every((stored) => entryOf(stored) !== undefined)
      ? page.entries
      : undefined;
  }
}

/** True for a read of no entries, which only confirms its resume token. */
function isEndCheck({ isCheck, beforeSequence, resumeToken, minSequence, newestFirst }: GetRequest): boolean {
  return (
    isCheck === true &&
    beforeSequence === 1n &&
    resumeToken.length > 0 &&
    minSequence === 0n &&
    newestFirst !== true
  );
}

function bytesOf({ head }: ContextInfo): number {
  return head.latest > limits.readPageEntries ? Infinity : head.bytes + head.latest * entryFrameBytes;
}

/** Answers as the ledger does. Returns undefined for a request that only the ledger can answer, or refuse. */
export function answerFrom(all: readonly StoredEntry[], request: GetRequest): GetResult | undefined {
  const { key, limit, maxBytes, resumeToken, beforeSequence = 0n, newestFirst = false } = request;
  const latestSequence = all.length;
  const tokenAt = (sequence: number): Uint8Array =>
    encodeResumeToken(sequence, all[sequence - 1]?.contentHash);
  const after =
    resumeToken.length === 0
      ? Math.min(latestSequence, Number(request.afterSequence))
      : all.findLast(({ sequence }) => sameBytes(tokenAt(sequence), resumeToken))?.sequence;
  const lacksEntry = request.minSequence > latestSequence || (request.knownSequence ?? 0) > latestSequence;
  if (after === undefined || lacksEntry) return undefined;
  const end = beforeSequence === 0n ? latestSequence : Math.min(latestSequence, Number(beforeSequence) - 1);
  const through = Math.max(after, end);
  const inRange = all.slice(after, through).filter((stored) => key === "" || entryOf(stored)?.key === key);
  const wanted = (newestFirst ? inRange.reverse() : inRange).slice(0, limit || undefined);
  const entries = maxBytes === 0 ? wanted : fitting(wanted, maxBytes, true);
  request.hold?.(totalAnswerBytes(entries));
  const reached = newestFirst ? through : (entries.at(-1)?.sequence ?? after);
  return {
    entries,
    latestSequence,
    more: entries.length < wanted.length,
    resumeToken: request.isCheck === true ? resumeToken : tokenAt(reached),
    newestFirst,
  };
}
