/**
 * The newest entries of one context, or of one of its keys, in memory.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";
import { contentHashFieldBytes } from "../../core/entry-wire.ts";
import { hashBytes } from "../../core/hasher.ts";
import { answerBytes, writeEntryField } from "./answer-pages.ts";
import { isLastOfKey, type ReadRange, type StoredEntry } from "./store-port.ts";

/** The objects of an entry, or of a run, beside their bytes. */
const overheadBytes = 400;

/** Has every entry of its key from `after` to the head. */
export class EntryRun {
  bytes = overheadBytes;
  /** Ascending. */
  #entries: StoredEntry[] = [];
  /** The most that readers have asked for. */
  #entriesMax: number;

  constructor(
    public after: number,
    readonly bytesMax: number,
    entriesMax: number = 0,
  ) {
    this.#entriesMax = entriesMax;
  }

  /** Returns what the store would, or undefined if a part of that is not here. */
  page({ after, through, entriesMax, bytesMax, newestFirst = false }: ReadRange): StoredEntry[] | undefined {
    const isCovered = after >= this.after;
    if (!isCovered && !newestFirst) return undefined;
    const from = this.#indexAfter(after);
    const to = this.#indexAfter(through);
    const page: StoredEntry[] = [];
    let bytes = 0;
    for (let step = 0; step < to - from; step += 1) {
      const entry = this.#entries[newestFirst ? to - 1 - step : from + step] as StoredEntry;
      bytes += entry.wire.length;
      if (page.push(entry) >= entriesMax || bytes >= bytesMax) return page;
    }
    return isCovered ? page : undefined;
  }

  /** Takes the older entries of a page from the store, if it reaches this run, as far as they fit. */
  prepend(range: ReadRange, page: readonly StoredEntry[]): void {
    const { after, through, entriesMax, newestFirst = false } = range;
    const last = isLastOfKey(page, range) ? undefined : page.at(-1)?.sequence;
    if ((newestFirst ? through : (last ?? through)) < this.after) return;
    this.#entriesMax = Math.max(this.#entriesMax, this.#entries.length + entriesMax);
    let start = newestFirst && last !== undefined ? last - 1 : after;
    const older: StoredEntry[] = [];
    for (const entry of newestFirst ? page : page.toReversed()) {
      if (entry.sequence > this.after) continue;
      if (this.bytes + keptBytes(entry) > this.bytesMax) {
        start = entry.sequence;
        break;
      }
      older.push(copyOf(entry));
      this.bytes += keptBytes(entry);
    }
    this.#entries = older.reverse().concat(this.#entries);
    this.after = Math.min(this.after, start);
  }

  /** Takes a new entry, and lets the oldest ones go. */
  append(entry: StoredEntry): void {
    this.#entries.push(keptBytes(entry) > this.bytesMax ? entry : copyOf(entry));
    this.bytes += keptBytes(entry);
    while (this.#entries.length > this.#entriesMax || this.bytes > this.bytesMax) {
      const oldest = this.#entries.shift() as StoredEntry;
      this.bytes -= keptBytes(oldest);
      this.after = oldest.sequence;
    }
  }

  #indexAfter(sequence: number): number {
    return firstIndexWhere(this.#entries.length, (index) => (this.#entries[index]?.sequence ?? 0) > sequence);
  }
}

function keptBytes({ wire }: StoredEntry): number {
  return wire.length + overheadBytes;
}

/** A view would keep its whole block in memory, with entries that are not counted. */
function copyOf(entry: StoredEntry): StoredEntry {
  const field = new Uint8Array(answerBytes(entry));
  const wireEnd = writeEntryField(field, 0, entry) - contentHashFieldBytes;
  const wire = field.subarray(wireEnd - entry.wire.length, wireEnd);
  return { sequence: entry.sequence, contentHash: field.subarray(-hashBytes), wire, field };
}
