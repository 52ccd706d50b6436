/**
 * The entries of one answer, read page by page: never more than there is room for, and what would be too large is refused
 * before it is read.
 *
 * @module
 */

import {
  contentHashFieldBytes,
  varintSize,
  writeContentHashField,
  writeVarint,
} from "../../core/entry-wire.ts";
import { asError, LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { ReadRange, StoredEntry } from "./store-port.ts";

type Range = Omit<ReadRange, "log">;

export interface Page {
  readonly entries: StoredEntry[];
  /** True if it is known that nothing follows in the range. */
  readonly isLast: boolean;
}

export interface AnswerPages {
  /** Resolves when the next page may be read. */
  readonly turn: () => Promise<void>;
  /** Reads a page; it is empty only if nothing follows. */
  readonly page: (range: Range) => Promise<Page>;
  /** Likewise, but what is in `wire` does not matter, only its length. */
  readonly lengths: (range: Range) => Promise<readonly StoredEntry[]>;
  readonly tooLarge: () => LedgerError;
}

/** What an answer is to have. */
export interface AnswerTerms {
  readonly after: number;
  readonly through: number;
  readonly key: string | undefined;
  readonly entriesMax: number;
  /** 0 if the answer must be whole. */
  readonly maxBytes: number;
  /** True if the first page waits for a turn too. */
  readonly isLong: boolean;
  readonly newestFirst: boolean;
  readonly hold: ((bytes: number) => void) | undefined;
}

/** Rows whose lengths are read between two turns of the event loop. */
const lengthsPageEntries = 4096;

/**
 * Reads the entries of an answer. One that must be whole has its room before its second page is read; any other ends where
 * there is no more, and before damage. Throws what `hold` throws if there is room for nothing.
 */
export async function readAnswer(
  pages: AnswerPages,
  terms: AnswerTerms,
): Promise<{ readonly entries: StoredEntry[]; readonly more: boolean }> {
  const { key, entriesMax, maxBytes, isLong, newestFirst, hold } = terms;
  const isWhole = maxBytes === 0;
  const bytesMax = isWhole ? limits.answerBytesMax : Math.min(maxBytes, limits.answerBytesMax);
  const entries: StoredEntry[] = [];
  let bytes = 0;
  let held = 0;
  let { after, through } = terms;
  let needsTurn = isLong;
  while (after < through && entries.length < entriesMax) {
    const isFirst = entries.length === 0;
    if (needsTurn) await pages.turn();
    let read: Page;
    try {
      read = await pages.page({
        after,
        through,
        key,
        newestFirst,
        bytesMax: limits.readPageBytes,
        entriesMax: Math.min(limits.readPageEntries, entriesMax - entries.length),
      });
    } catch (error) {
      // Who asked for a part gets the part before the damage; the next call is told of it.
      if (!isWhole && !isFirst && isDataLoss(error)) return { entries, more: true };
      throw error;
    }
    const page = read.entries;
    if (page.length === 0) break;
    const taken = fitting(page, bytesMax - bytes, isFirst && !isWhole);
    bytes += totalAnswerBytes(taken);
    if (bytes > held) {
      const refusal = takeRoom(hold, bytes - held);
      if (refusal !== undefined && (isWhole || isFirst)) throw refusal;
      if (refusal !== undefined) return { entries, more: true };
      held = bytes;
    }
    for (const entry of taken) entries.push(entry);
    ({ after, through } = behind(entries.at(-1), { after, through, newestFirst }));
    if (taken.length < page.length && isWhole) throw pages.tooLarge();
    if (taken.length < page.length) return { entries, more: true };
    if (read.isLast) break;
    needsTurn = isFull(page);
    if (isWhole && isFirst && needsTurn) {
      const left = { ...terms, after, through, entriesMax: entriesMax - entries.length };
      const rest = await restBytes(pages, left, bytesMax - bytes);
      hold?.(rest);
      held += rest;
    }
  }
  return { entries, more: false };
}

/** Returns what is left of a range when its entries up to `last` were read. */
function behind(
  last: StoredEntry | undefined,
  { after, through, newestFirst }: Pick<AnswerTerms, "after" | "through" | "newestFirst">,
): { after: number; through: number } {
  if (last === undefined) return { after, through };
  return newestFirst ? { after, through: last.sequence - 1 } : { after: last.sequence, through };
}

/** Bytes one entry takes in an answer. */
export function answerBytes(entry: StoredEntry): number {
  const body = entry.wire.length + contentHashFieldBytes;
  return 1 + varintSize(body) + body;
}

/** Writes an entry as an answer has it, and returns its end. */
export function writeEntryField(target: Uint8Array, offset: number, entry: StoredEntry): number {
  target[offset] = 0x0a;
  const at = writeVarint(target, offset + 1, entry.wire.length + contentHashFieldBytes);
  target.set(entry.wire, at);
  return writeContentHashField(target, at + entry.wire.length, entry.contentHash);
}

/** Counts bytes. Where there is no room for them they are given back, and what was thrown is returned. */
function takeRoom(hold: AnswerTerms["hold"], bytes: number): Error | undefined {
  try {
    hold?.(bytes);
    return undefined;
  } catch (refusal) {
    hold?.(-bytes);
    return asError(refusal);
  }
}

function isDataLoss(error: unknown): boolean {
  return error instanceof LedgerError && error.code === "DATA_LOSS";
}

/** Tells if more may follow a page. */
function isFull(page: readonly StoredEntry[]): boolean {
  return page.length >= limits.readPageEntries || totalAnswerBytes(page) >= limits.readPageBytes;
}

/** Returns the first entries that take at most `bytesMax`; one at least if `isNeverEmpty`. */
export function fitting(
  page: readonly StoredEntry[],
  bytesMax: number,
  isNeverEmpty: boolean,
): readonly StoredEntry[] {
  let bytes = 0;
  const end = page.findIndex((entry, index) => {
    bytes += answerBytes(entry);
    return bytes > bytesMax && !(isNeverEmpty && index === 0);
  });
  return end === -1 ? page : page.slice(0, end);
}

/** Returns the bytes of all entries that are still to come. Throws as soon as they are over `bytesMax`. */
async function restBytes(pages: AnswerPages, terms: AnswerTerms, bytesMax: number): Promise<number> {
  const { key, entriesMax, newestFirst } = terms;
  let { after, through } = terms;
  let bytes = 0;
  let count = 0;
  while (after < through && count < entriesMax) {
    if (count > 0) await pages.turn();
    const page = await pages.lengths({
      after,
      through,
      key,
      newestFirst,
      lengthsOnly: true,
      entriesMax: Math.min(lengthsPageEntries, entriesMax - count),
      bytesMax: limits.answerBytesMax,
    });
    bytes += totalAnswerBytes(page);
    if (bytes > bytesMax) throw pages.tooLarge();
    if (page.length === 0) break;
    count += page.length;
    ({ after, through } = behind(page.at(-1), { after, through, newestFirst }));
  }
  return bytes;
}

export function totalAnswerBytes(entries: readonly StoredEntry[]): number {
  let bytes = 0;
  for (const entry of entries) bytes += answerBytes(entry);
  return bytes;
}
