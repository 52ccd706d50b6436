/**
 * Reads of the committed prefix: pages from the store, with a turn of the event loop between them.
 *
 * @module
 */

import { refused } from "../../core/reasons.ts";
import { type Cursor, encodeResumeToken, parseResumeToken, prefixOf } from "../../core/cursor.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Holder } from "../../core/shared-pool.ts";
import type { DamageList } from "../damage/damage-list.ts";
import { isWellFormed } from "../damage/verification-rows.ts";
import { Turns } from "../../system/tasks/turns.ts";
import { type Page, readAnswer } from "./answer-pages.ts";
import type { ContextState, ContextTable } from "./context-state.ts";
import { entryDamaged, entryMissing } from "./data-loss.ts";
import type { LedgerCore } from "./ledger-core.ts";
import type { ReadCache } from "./read-cache.ts";
import { fromStoreError, historyReplaced } from "./store-failure.ts";
import {
  type Head,
  isLastOfKey,
  oneEntry,
  type ReadRange,
  type Store,
  type StoredEntry,
} from "./store-port.ts";

type KnownDamage = Pick<DamageList, "isLoaded" | "load" | "first" | "last">;

export interface GetInput {
  readonly contextId: string;
  /** Empty means all. */
  readonly key: string;
  /** Exclusive. */
  readonly afterSequence: bigint;
  /** 0 means no limit. */
  readonly limit: number;
  /** 0 means never cut. */
  readonly maxBytes: number;
  /** Takes the place of `afterSequence` unless empty. */
  readonly resumeToken: Uint8Array;
  /** Exclusive; 0, as if it is not given, means no bound. */
  readonly beforeSequence?: bigint;
  /** True for the last entries of the range, the last one first. */
  readonly newestFirst?: boolean;
  /** True for a check of the server, which needs no resume token and is no reason to cache the context. */
  readonly isCheck?: boolean;
  /**
   * Counts the bytes of the answer, at the latest when a page of them was read. What it throws ends the call, or the part that
   * `maxBytes` allows; bytes that found no room are given back as a negative number.
   */
  readonly hold?: (bytes: number) => void;
  /** The caller whose turns and share of the server's pools it takes. */
  readonly holder?: Holder | undefined;
}

export interface GetResult {
  readonly entries: readonly StoredEntry[];
  readonly latestSequence: number;
  readonly more: boolean;
  /** After the last entry, or, if the newest come first, after the end of the range. */
  readonly resumeToken: Uint8Array;
  readonly newestFirst: boolean;
}

/** A read of so many entries, or of about so many bytes, waits for a turn. */
const largeRead = { entries: limits.readPageEntries, bytes: 64 * 1024 };

export class Reader {
  /** For the pages of long reads. */
  readonly turns: Turns;
  readonly #store: Store;
  readonly #contexts: ContextTable;
  readonly #damage: KnownDamage;
  readonly #cache: ReadCache;
  /** The start of the last entry's hash, once a cursor at the end was confirmed. Such cursors come again and again. */
  readonly #confirmedEnds = new WeakMap<Head, string>();

  constructor(
    parts: Pick<LedgerCore, "store" | "contexts" | "clock"> & { cache: ReadCache; damage: KnownDamage },
  ) {
    this.#cache = parts.cache;
    this.#store = parts.store;
    this.#contexts = parts.contexts;
    this.turns = new Turns(parts.clock);
    this.#damage = parts.damage;
  }

  /**
   * Returns the entries asked for. Throws RESOURCE_EXHAUSTED if they are over `answerBytesMax` and
   * `maxBytes` does not allow to cut; ABORTED if the resume token's entry was replaced.
   */
  async get(input: GetInput): Promise<GetResult> {
    try {
      const state = await this.#contexts.load(input.contextId);
      using _ = state.pin();
      await this.#cache.prepare(state, input.holder);
      return await uncut(state, async () => {
        const { beforeSequence = 0n, newestFirst = false } = input;
        const latestSequence = state.head?.latest ?? 0;
        const after =
          input.resumeToken.length === 0
            ? atMost(latestSequence, input.afterSequence)
            : await this.resolve(state, parseResumeToken(input.resumeToken, "resume_token"));
        const end = beforeSequence === 0n ? latestSequence : atMost(latestSequence, beforeSequence - 1n);
        const range = { after, through: Math.max(after, end) };
        const { head } = state;
        const { entries, more } = await this.#collect(state, input, range);
        if (input.isCheck === true) {
          this.#noteEnd(state, head, entries.at(-1));
          return { entries, latestSequence, more, resumeToken: input.resumeToken, newestFirst };
        }
        const last = newestFirst ? entryAt(entries[0], range.through) : entries.at(-1);
        const resumeToken =
          last === undefined
            ? await this.tokenAt(state, newestFirst ? range.through : after)
            : encodeResumeToken(last.sequence, last.contentHash);
        const reached = newestFirst || entries.length === 0 ? range.through : last?.sequence;
        if (reached === latestSequence || (input.key !== "" && !more)) this.#cache.nominate(state);
        return { entries, latestSequence, more, resumeToken, newestFirst };
      });
    } catch (error) {
      throw fromStoreError(error);
    }
  }

  /**
   * Reads one page of the context's log as it is now, also while a load replaces the log, in either direction. It ends before an
   * entry that is damaged or missing; throws DATA_LOSS if it would begin with one. With a key too: nobody knows the key of a
   * damaged entry.
   * Throws ABORTED HISTORY_REPLACED if part of the range was taken out of the context.
   */
  async page(state: ContextState, range: Omit<ReadRange, "log">): Promise<StoredEntry[]> {
    return (await this.#page(state, range)).entries;
  }

  async #page(state: ContextState, range: Omit<ReadRange, "log">, cache?: ReadCache): Promise<Page> {
    if (!this.#damage.isLoaded) await this.#damage.load();
    for (;;) {
      const log = state.head?.log;
      const { cuts } = state;
      // Whoever asks for more than there is began before something was taken out.
      if (range.through > (state.head?.latest ?? 0)) throw historyReplaced(state.head?.latest ?? 0);
      if (log === undefined) return { entries: [], isLast: true };
      const damaged = this.#firstDamaged(log, range);
      const intact = { log, ...range, ...(damaged !== undefined && upTo(damaged, range.newestFirst)) };
      if (damaged !== undefined && intact.after >= intact.through) throw entryDamaged(damaged);
      const entries = await (cache?.read(state, intact) ?? this.#store.read(intact));
      if (state.cuts !== cuts) await this.#contexts.refresh(state);
      // The rows of a replaced log are deleted only after the head has moved.
      if (state.head?.log !== log || state.cuts !== cuts) continue;
      const page = range.key === undefined ? consecutive(entries, intact) : wellFormed(entries);
      if (page.length === 0 && damaged !== undefined) throw entryDamaged(damaged);
      const isCut = damaged !== undefined || page.length < entries.length;
      return { entries: page, isLast: !isCut && isLastOfKey(page, intact) };
    }
  }

  /** As `page`, in a turn of `holder` if the page may be large. */
  pageInTurn(state: ContextState, range: Omit<ReadRange, "log">, holder?: Holder): Promise<StoredEntry[]> {
    const read = (): Promise<StoredEntry[]> => this.page(state, range);
    return mayBeLarge(state, range) ? this.turns.run(holder, read) : read();
  }

  /** Returns the resume token after the entry at `sequence`, or after nothing if it is 0. Throws DATA_LOSS if its hash is lost. */
  async tokenAt(state: ContextState, sequence: number): Promise<Uint8Array> {
    return encodeResumeToken(sequence, sequence === 0 ? undefined : await this.#hashAt(state, sequence));
  }

  /**
   * Returns the sequence of a cursor that the context's history contains. Throws ABORTED HISTORY_REPLACED if it names an
   * entry that is not in there, with the last sequence that is known to be common; OUT_OF_RANGE if it names none and is above
   * the head, or if only the home of the context can tell.
   */
  resolve(state: ContextState, cursor: Cursor): Promise<number> {
    return uncut(state, () => this.#resolve(state, cursor));
  }

  async #resolve(state: ContextState, cursor: Cursor): Promise<number> {
    const latest = state.head?.latest ?? 0;
    const { sequence, hashPrefix } = cursor;
    if (sequence === "latest") return latest;
    if (sequence > latest) {
      if (hashPrefix === undefined) throw aboveHead(cursor, latest);
      const common = await this.#contexts.sharing?.commonWith(state, sequence, hashPrefix);
      if (common === undefined && (await this.#mayCome(state, sequence, hashPrefix)))
        throw notHereYet(sequence, latest);
      throw historyReplaced(common ?? 0, sequence);
    }
    if (sequence > 0 && hashPrefix !== undefined && !(await this.#holds(state, sequence, hashPrefix)))
      throw historyReplaced(
        (await this.#contexts.sharing?.commonWith(state, sequence, hashPrefix)) ?? 0,
        sequence,
      );
    return sequence;
  }

  /** Tells if an entry above the head can be one that is committed and not seen in this node's copy yet. */
  async #mayCome(
    { local, shared }: ContextState,
    sequence: number,
    hashPrefix: Uint8Array,
  ): Promise<boolean> {
    if (shared === undefined) return false;
    // Who gives entries their place has every one on its disk that was ever acknowledged.
    if (!shared.isWritable) return true;
    if (local === undefined || sequence > local.latest) return false;
    const [entry] = await this.#store.read(oneEntry(local.log, sequence));
    return entry === undefined || beginsWith(entry.contentHash, hashPrefix);
  }

  /** Spares the next cursor at the end the reading of an entry that was just read. `head` is from before that read. */
  #noteEnd(state: ContextState, head: Head | undefined, entry: StoredEntry | undefined): void {
    if (head === undefined || head !== state.head || entry?.sequence !== head.latest) return;
    this.#confirmedEnds.set(head, prefixOf(entry.contentHash).toBase64());
  }

  /** Throws DATA_LOSS if the entry is damaged and what is left of it does not tell. */
  async #holds(state: ContextState, sequence: number, hashPrefix: Uint8Array): Promise<boolean> {
    const end = state.head?.latest === sequence ? state.head : undefined;
    if (end !== undefined && this.#confirmedEnds.get(end) === hashPrefix.toBase64()) return true;
    const contentHash = await this.#hashAt(state, sequence);
    const isHeld = beginsWith(contentHash, hashPrefix);
    if (isHeld && end !== undefined && end === state.head)
      this.#confirmedEnds.set(end, hashPrefix.toBase64());
    if (!isHeld && this.#isDamaged(state, sequence)) throw entryDamaged(sequence);
    return isHeld;
  }

  /**
   * Returns the hash stored for an entry that the context has. Whoever has the entry can go on behind it, so it does not
   * matter here if the rest of it is damaged. Throws DATA_LOSS if the hash is lost too.
   */
  async #hashAt(state: ContextState, sequence: number): Promise<Uint8Array> {
    for (;;) {
      const log = state.head?.log;
      const { cuts } = state;
      if (log === undefined || sequence > (state.head?.latest ?? 0))
        throw historyReplaced(state.head?.latest ?? 0);
      let entry: StoredEntry | undefined;
      try {
        [entry] = await this.#cache.read(state, oneEntry(log, sequence));
      } catch (cause) {
        throw this.#isDamaged(state, sequence) ? entryDamaged(sequence, { cause }) : cause;
      }
      if (state.cuts !== cuts) await this.#contexts.refresh(state);
      if (state.head?.log !== log || state.cuts !== cuts) continue;
      if (entry === undefined) throw entryMissing(sequence);
      if (!isWellFormed(entry)) throw entryDamaged(sequence);
      return entry.contentHash;
    }
  }

  /** Returns the damaged entry that a read of a range meets first. */
  #firstDamaged(log: number, { after, through, newestFirst }: Omit<ReadRange, "log">): number | undefined {
    return newestFirst === true
      ? this.#damage.last(log, after, through)
      : this.#damage.first(log, after, through);
  }

  #isDamaged({ head }: ContextState, sequence: number): boolean {
    return head !== undefined && this.#damage.first(head.log, sequence - 1, sequence) !== undefined;
  }

  async #collect(
    state: ContextState,
    { key, limit, maxBytes, newestFirst = false, hold, holder }: GetInput,
    { after, through }: { readonly after: number; readonly through: number },
  ): ReturnType<typeof readAnswer> {
    const { head, local } = state;
    const isAll = after === 0 && through === head?.latest && key === "" && limit === 0 && maxBytes === 0;
    if (isAll && head === local && head.bytes > limits.answerBytesMax) {
      const erased = (await this.#store.erased([head.log])).get(head.log)?.bytes ?? 0;
      if (head.bytes - erased > limits.answerBytesMax) throw answerTooLarge(state.id);
    }
    const pages = {
      turn: () => this.turns.next(holder),
      page: (range: Omit<ReadRange, "log">) => this.#page(state, range, this.#cache),
      lengths: async (range: Omit<ReadRange, "log">) =>
        state.head === undefined ? [] : await this.#store.read({ log: state.head.log, ...range }),
      tooLarge: () => answerTooLarge(state.id),
    };
    const entriesMax = limit === 0 ? Number.POSITIVE_INFINITY : limit;
    return await readAnswer(pages, {
      after,
      through,
      maxBytes,
      newestFirst,
      hold,
      key: key === "" ? undefined : key,
      entriesMax,
      isLong: mayBeLarge(state, { after, through, entriesMax }),
    });
  }
}

/** Judges by the mean size of the context's entries. */
export function mayBeLarge(
  { head }: ContextState,
  { after, through, entriesMax }: Pick<ReadRange, "after" | "through" | "entriesMax">,
): boolean {
  const count = Math.min(through - after, entriesMax);
  return count >= largeRead.entries || (count * (head?.bytes ?? 0)) / (head?.latest ?? 1) >= largeRead.bytes;
}

function atMost(max: number, sequence: bigint): number {
  return sequence < BigInt(max) ? Number(sequence) : max;
}

function entryAt(entry: StoredEntry | undefined, sequence: number): StoredEntry | undefined {
  return entry?.sequence === sequence ? entry : undefined;
}

/** Returns where a read ends that must not reach an entry. */
function upTo(sequence: number, newestFirst = false): Partial<ReadRange> {
  return newestFirst ? { after: sequence } : { through: sequence - 1 };
}

/** Runs `work`, once more for each time that entries were taken out of the context meanwhile. */
async function uncut<T>(state: ContextState, work: () => Promise<T>): Promise<T> {
  for (;;) {
    const { cuts } = state;
    try {
      const result = await work();
      if (state.cuts === cuts) return result;
    } catch (error) {
      if (state.cuts === cuts) throw error;
    }
  }
}

/** Returns the rows up to where one is missing or not well-formed. Throws DATA_LOSS if that is the first. */
function consecutive(
  entries: StoredEntry[],
  { after, through, newestFirst = false }: Pick<ReadRange, "after" | "through" | "newestFirst">,
): StoredEntry[] {
  const expected = (index: number): number => (newestFirst ? through - index : after + 1 + index);
  if (through > after && entries[0]?.sequence !== expected(0)) throw entryMissing(expected(0));
  const gap = entries.findIndex(({ sequence }, index) => sequence !== expected(index));
  return wellFormed(gap === -1 ? entries : entries.slice(0, gap));
}

/** Returns the rows up to one that is not well-formed. Throws DATA_LOSS if that is the first. */
function wellFormed(entries: StoredEntry[]): StoredEntry[] {
  const bad = entries.findIndex((entry) => !isWellFormed(entry));
  if (bad === 0) throw entryDamaged(entries[0]?.sequence ?? 0);
  return bad === -1 ? entries : entries.slice(0, bad);
}

function beginsWith(hash: Uint8Array, prefix: Uint8Array): boolean {
  return prefix.every((byte, i) => byte === hash[i]);
}

/**
 * Returns OUT_OF_RANGE for a bare sequence beyond the newest entry. Whoever had entries up to there had them of another
 * history, of which nothing is known to stand.
 */
function aboveHead({ beyond, sequence }: Cursor, latest: number): LedgerError {
  const value = beyond ?? sequence;
  return refused("SEQUENCE_ABOVE_HEAD", `sequence ${value} is above the context's newest, ${latest}`, {
    field: "from_sequence",
    value,
    limit: latest,
    sequence: 0,
    remedy: "begin again from 0, or use 18446744073709551615 for new entries only",
  });
}

/** Returns OUT_OF_RANGE for the cursor of an entry that this copy of the context does not have, and its home may have. */
function notHereYet(sequence: number, latest: number): LedgerError {
  const text = `sequence ${sequence} is above ${latest}, the newest that this copy of the context has`;
  return refused("SEQUENCE_ABOVE_HEAD", text, {
    field: "resume_token",
    value: sequence,
    limit: latest,
    remedy: "try again with the same resume_token, without read set to READ_ANY",
  });
}

export function answerTooLarge(contextId: string): LedgerError {
  return refused(
    "ANSWER_TOO_LARGE",
    `the answer for context ${quote(contextId)} is over ${limits.answerBytesMax} bytes`,
    { field: "limit", limit: limits.answerBytesMax },
  );
}
