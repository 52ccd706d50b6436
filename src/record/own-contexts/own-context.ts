/**
 * Writes and reads the contexts in which the server keeps records of its own (core/own-contexts.ts has their ids). Released versions
 * let clients append there, so a reader must check each entry before it takes the entry for a record.
 *
 * @module
 */

import { randomUUID } from "node:crypto";
import type { Entry } from "../../core/entry.ts";
import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import { decodeStored } from "../ledger/data-loss.ts";
import { getDefaults, type GetRequest, type LedgerApi } from "../ledger/ledger-api.ts";

export interface NewRecord {
  readonly key: string;
  /** Stored as JSON. */
  readonly value: unknown;
  readonly metadata?: Entry["metadata"];
  readonly author?: string;
  readonly idempotencyKey?: string;
}

/** Appends a record, and returns its sequence. Rejects with LedgerError. */
export async function appendOwnRecord(
  ledger: Pick<LedgerApi, "append">,
  contextId: string,
  { key, value, metadata = [], author, idempotencyKey = randomUUID() }: NewRecord,
): Promise<number> {
  const payload = encodeUtf8(JSON.stringify(value));
  // The idempotency key lets a cluster send the append again.
  const input = { key, payload, metadata, receivedLamport: 0n, idempotencyKey };
  return (await ledger.append(contextId, input, { minCopies: 0, author })).sequence;
}

export interface RecordPage {
  readonly entries: readonly Entry[];
  /** The size of the context, whatever the keys of its entries. */
  readonly latestSequence: number;
  /** The position after the page. */
  readonly resumeToken: Uint8Array;
}

export interface ReadOptions {
  /** Waits until the context has this many entries. */
  readonly minSequence?: number;
  /** True if a replica that is behind may answer. */
  readonly anyCopy?: boolean;
}

/** Yields the entries of `key` after the reader's position for that key: at least one page, which may be empty. */
export type PagesSince = (key: string) => AsyncIterable<RecordPage>;

/** Methods reject with LedgerError. */
export class OwnContextReader {
  readonly #ledger: Pick<LedgerApi, "get">;
  readonly #contextId: string;
  /** Resume tokens by key. */
  #positions: ReadonlyMap<string, Uint8Array> = new Map();

  constructor(ledger: Pick<LedgerApi, "get">, contextId: string) {
    this.#ledger = ledger;
    this.#contextId = contextId;
  }

  /** Returns a page with the newest entry of `key`, or of any key. */
  newest(key = "", options: ReadOptions = {}): Promise<RecordPage> {
    return this.#page({ ...requestOf(options), key, limit: 1, newestFirst: true });
  }

  /** Returns a page with at most `count` entries from the sequence `first` on. */
  range(first: number, count: number, options: ReadOptions = {}): Promise<RecordPage> {
    return this.#page({ ...requestOf(options), limit: count, afterSequence: BigInt(first - 1) });
  }

  /** Makes `readNew` continue these keys at the position after a page, and all others at the beginning. */
  seek(keys: readonly string[], position: Uint8Array): void {
    this.#positions = new Map(keys.map((key) => [key, position]));
  }

  /** Returns the entry at `sequence`; undefined if the context is shorter. */
  async at(sequence: number): Promise<Entry | undefined> {
    return (await this.range(sequence, 1)).entries[0];
  }

  /**
   * Lets `collect` read the entries that are new since the last call, and returns its result. The positions move only if `collect`
   * succeeds. If a fork or a restore has replaced the history, `collect` runs again with `isRestart`, and all keys start from the
   * beginning: a reader of related keys never sees the old records of one key without those of the others. Calls must not overlap.
   */
  async readNew<Result>(
    collect: (since: PagesSince, isRestart: boolean) => Promise<Result>,
    options: ReadOptions = {},
  ): Promise<Result> {
    const attempt = async (isRestart: boolean): Promise<Result> => {
      const positions = new Map(isRestart ? [] : this.#positions);
      const request = requestOf(options);
      const result = await collect((key) => this.#pagesSince(positions, { ...request, key }), isRestart);
      this.#positions = positions;
      return result;
    };
    try {
      return await attempt(false);
    } catch (error) {
      if (!isReplacedHistory(error)) throw error;
      return await attempt(true);
    }
  }

  async *#pagesSince(
    positions: Map<string, Uint8Array>,
    request: Pick<GetRequest, "key" | "minSequence" | "anyCopy">,
  ): AsyncGenerator<RecordPage> {
    for (let more = true; more;) {
      const resumeToken = positions.get(request.key) ?? new Uint8Array();
      const page = await this.#page({ ...request, resumeToken });
      positions.set(request.key, page.resumeToken);
      more = page.more;
      yield page;
    }
  }

  async #page(request: Partial<GetRequest>): Promise<RecordPage & { readonly more: boolean }> {
    const all = { ...getDefaults, contextId: this.#contextId, maxBytes: limits.readPageBytes };
    const page = await this.#ledger.get({ ...all, ...request });
    return { ...page, entries: page.entries.map((stored) => decodeStored(stored)) };
  }
}

function requestOf({
  minSequence = 0,
  anyCopy = false,
}: ReadOptions): Pick<GetRequest, "minSequence" | "anyCopy"> {
  return { minSequence: BigInt(minSequence), anyCopy };
}

export function isReplacedHistory(error: unknown): boolean {
  const reason = error instanceof LedgerError ? error.facts.reason : undefined;
  return reason === "HISTORY_REPLACED" || reason === "SEQUENCE_ABOVE_HEAD";
}
