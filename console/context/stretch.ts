/**
 * Reads a bounded part of a context, in either direction and past damaged entries.
 *
 * @module
 */

import { sizeOf } from "../../src/readers/entry-size.ts";
import { readFailure } from "../../src/client/failure.ts";
import type { PageRange } from "../../src/client/read-pages.ts";
import { SearchedText, spellingsOf } from "../../src/core/text-search.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";

export type Get = (range: PageRange) => AsyncIterable<Entry>;

export interface Range {
  /** Exclusive. */
  readonly after: bigint;
  readonly through: bigint;
}

/** All entries of a range that pass the filter, newest first, and the sequences that the server cannot read. */
export interface Stretch extends Range {
  readonly entries: readonly Entry[];
  readonly damaged: readonly bigint[];
}

export interface Filter {
  readonly key: string;
  /** Text in the key, metadata or payload, in any case. */
  readonly search: string;
}

export interface Bound {
  readonly entries: number;
  readonly bytes: number;
}

export type Direction = "older" | "newer";

export const windowBound: Bound = { entries: 200, bytes: 12 * 2 ** 20 };
const searchBound: Bound = { entries: 5000, bytes: 64 * 2 ** 20 };

export function textMatcher(search: string): (text: string) => boolean {
  // The page shows spaces that the stored JSON may not have.
  const pattern = new RegExp(
    spellingsOf(search)
      .map((text) => text.replaceAll(/[^\w]/g, "\\$&").replaceAll(/[:,]\\ /g, "$&?"))
      .join("|"),
  );
  return (text) => new SearchedText(text).matches(pattern);
}

export function matcher({ key, search }: Filter): (entry: Entry) => boolean {
  const hasText = textMatcher(search);
  const decoder = new TextDecoder();
  const textsOf = (entry: Entry): string[] => [
    entry.key,
    ...Object.entries(entry.metadata).flatMap((pair) => (pair[0].startsWith("converge-ledger/") ? [] : pair)),
    decoder.decode(entry.payload),
  ];
  return (entry) => (key === "" || entry.key === key) && (search === "" || textsOf(entry).some(hasText));
}

/** Yields up to `limit` entries of a range, and the sequence in place of a damaged one. */
export async function* walk(
  get: Get,
  { after, through }: Range,
  to: Direction,
  key: string,
  limit: number,
): AsyncGenerator<Entry | bigint, void> {
  const newestFirst = to === "older";
  const pass = (item: Entry | bigint): Entry | bigint => {
    if (newestFirst) through = sequenceOf(item) - 1n;
    else after = sequenceOf(item);
    limit -= 1;
    return item;
  };
  while (after < through && limit > 0) {
    try {
      for await (const entry of get({ after, before: through + 1n, newestFirst, key, limit }))
        yield pass(entry);
      return;
    } catch (error) {
      const { code, sequence = "0" } = readFailure(error);
      const lost = BigInt(sequence);
      if (code !== "DATA_LOSS" || lost <= after || lost > through) throw error;
      const nearer = newestFirst ? { after: lost, through } : { after, through: lost - 1n };
      for await (const item of walk(get, nearer, to, key, limit)) yield pass(item);
      if (limit > 0) yield pass(lost);
    }
  }
}

/** Without a copy, a single entry would keep the whole answer that it came in. */
export function copyOf(entry: Entry): Entry {
  const { payload, contentHash, erased } = entry;
  const copy = { ...entry, payload: payload.slice(), contentHash: contentHash.slice() };
  if (erased)
    copy.erased = { ...erased, checksum: erased.checksum.slice(), retryHash: erased.retryHash.slice() };
  return copy;
}

function sequenceOf(item: Entry | bigint): bigint {
  return typeof item === "bigint" ? item : item.sequence;
}

/** Reads from one end of a range until the bound is reached, or a search has done one step. */
export async function readStretch(
  get: Get,
  filter: Filter,
  { after, through }: Range,
  to: Direction,
  bound: Bound,
): Promise<Stretch> {
  const isSearch = filter.search !== "";
  const matches = matcher(filter);
  const toRead = { ...(isSearch ? searchBound : bound) };
  const entries: Entry[] = [];
  const damaged: bigint[] = [];
  let bytes = 0;
  for await (const item of walk(get, { after, through }, to, filter.key, toRead.entries)) {
    toRead.entries -= 1;
    if (typeof item === "bigint") damaged.push(item);
    else {
      const size = sizeOf(item);
      toRead.bytes -= size;
      if (matches(item)) {
        bytes += size;
        entries.push(isSearch ? copyOf(item) : item);
      }
    }
    const isFull = entries.length + damaged.length >= bound.entries || bytes >= bound.bytes;
    if (isFull || toRead.entries === 0 || toRead.bytes <= 0) {
      if (to === "older") after = sequenceOf(item) - 1n;
      else through = sequenceOf(item);
      break;
    }
  }
  return { after, through, entries: to === "older" ? entries : entries.reverse(), damaged };
}

/** Adds the adjacent stretch to a window, and drops what exceeds the bound at its other end. */
export function extended(window: Stretch, added: Stretch, to: Direction): Stretch {
  const [upper, lower] = to === "older" ? [window, added] : [added, window];
  const entries = [...upper.entries, ...lower.entries];
  let bytes = 0;
  const dropped = (to === "older" ? entries.toReversed() : entries).find(
    (entry, index) => (bytes += sizeOf(entry)) > windowBound.bytes || index === windowBound.entries,
  );
  const after = dropped && to === "newer" ? dropped.sequence : lower.after;
  const through = dropped && to === "older" ? dropped.sequence - 1n : upper.through;
  const stays = (item: Entry | bigint): boolean => sequenceOf(item) > after && sequenceOf(item) <= through;
  const damaged = [...window.damaged, ...added.damaged].filter(stays).slice(-windowBound.entries);
  return { after, through, entries: entries.filter(stays), damaged };
}
