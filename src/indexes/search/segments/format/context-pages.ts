/**
 * The section of context ids, in the order of their UTF-8 bytes. A page is a list of groups: the group's bytes, its number of
 * entries, then for each context the bytes shared with the id before, the remaining bytes, and its number of entries.
 *
 * @module
 */

import { firstIndexWhere } from "../../../../core/bisect.ts";
import { limits } from "../../../../core/limits.ts";
import type { Section } from "../format.ts";
import { VarintReader, VarintWriter } from "./varints.ts";

const groupContexts = 32;
const pageBytes = 8192;

/** Compares `length` bytes of `bytes`, from `start` on, with the first `keyLength` bytes of `key`. */
export function compareIds(
  bytes: Uint8Array,
  start: number,
  length: number,
  key: Uint8Array,
  keyLength: number,
): number {
  const shorter = Math.min(length, keyLength);
  for (let i = 0; i < shorter; i += 1) {
    const difference = (bytes[start + i] ?? 0) - (key[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return length - keyLength;
}

export class ContextPagesWriter {
  readonly #pages: Uint8Array[] = [];
  readonly #directory = new VarintWriter();
  readonly #page = new VarintWriter();
  readonly #group = new VarintWriter();
  readonly #previous = new Uint8Array(limits.contextIdBytesMax);
  #previousLength = 0;
  #groupContexts = 0;
  #groupStart = 0;
  #ordinal = 0;

  /** Begins the context whose id is the first `length` bytes of `id`. */
  begin(id: Uint8Array, length: number): void {
    if (this.#page.length === 0 && this.#groupContexts === 0) {
      this.#directory.varint(this.#ordinal);
      this.#directory.sized(id.subarray(0, length));
    }
    const sharedMax = Math.min(length, this.#previousLength);
    let shared = 0;
    while (shared < sharedMax && id[shared] === this.#previous[shared]) shared += 1;
    this.#group.varint(shared);
    this.#group.varint(length - shared);
    this.#group.raw(id, shared, length);
    for (let i = shared; i < length; i += 1) this.#previous[i] = id[i] ?? 0;
    this.#previousLength = length;
  }

  /** Ends the context before the entry with `ordinal`. */
  end(ordinal: number): void {
    this.#group.varint(ordinal - this.#ordinal);
    this.#ordinal = ordinal;
    this.#groupContexts += 1;
    if (this.#groupContexts < groupContexts) return;
    this.#endGroup();
    if (this.#page.length >= pageBytes) this.#pages.push(this.#page.take());
  }

  finish(): Section {
    if (this.#groupContexts > 0) this.#endGroup();
    if (this.#page.length > 0) this.#pages.push(this.#page.take());
    return { pages: this.#pages, directory: this.#directory.take() };
  }

  #endGroup(): void {
    this.#page.varint(this.#group.length);
    this.#page.varint(this.#ordinal - this.#groupStart);
    this.#page.drain(this.#group);
    this.#groupStart = this.#ordinal;
    this.#groupContexts = 0;
    this.#previousLength = 0;
  }
}

/** The first ordinal and the first id of each page. */
export class ContextDirectory {
  readonly firstOrdinals: number[] = [];
  readonly #firstIds: Uint8Array[] = [];

  constructor(bytes: Uint8Array) {
    for (const reader = new VarintReader(bytes); !reader.isDone;) {
      this.firstOrdinals.push(reader.varint());
      this.#firstIds.push(reader.sized());
    }
  }

  pageOfId(id: Uint8Array): number {
    const ids = this.#firstIds;
    return firstIndexWhere(ids.length - 1, (page) => Buffer.compare(ids[page + 1] ?? id, id) > 0);
  }

  pageOfOrdinal(ordinal: number): number {
    const ordinals = this.firstOrdinals;
    return firstIndexWhere(ordinals.length - 1, (page) => (ordinals[page + 1] ?? 0) > ordinal);
  }
}

/** Walks the contexts of a page. The current one has the id in the first `idLength` bytes of `id`, and the ordinals `from` to before `to`. */
export class ContextCursor {
  readonly id: Uint8Array = new Uint8Array(limits.contextIdBytesMax);
  idLength: number = 0;
  from: number = 0;
  to: number = 0;
  readonly #reader = new VarintReader(new Uint8Array(0));
  #groupEnd = 0;

  /** Moves before the first context of `page`. */
  open(page: Uint8Array, firstOrdinal: number): void {
    this.#reader.bytes = page;
    this.#moveToGroup(0, firstOrdinal);
  }

  /** Returns false at the end of the page; `from` and `to` are then the ordinal after it. */
  next(): boolean {
    const reader = this.#reader;
    this.from = this.to;
    if (reader.isDone) return false;
    if (reader.at === this.#groupEnd) {
      const groupBytes = reader.varint();
      reader.varint();
      this.#groupEnd = reader.at + groupBytes;
    }
    const shared = reader.varint();
    this.idLength = shared + reader.varint();
    for (let i = shared; i < this.idLength; i += 1) this.id[i] = reader.bytes[reader.at++] ?? 0;
    this.to += reader.varint();
    return true;
  }

  /** Moves from the start of the page to the first context whose id is not below `id`. Returns true if it is `id`. */
  seekId(id: Uint8Array): boolean {
    const { bytes } = this.#reader;
    this.#skipGroups((_, idStart, idLength) => compareIds(bytes, idStart, idLength, id, id.length) <= 0);
    return this.next() && this.advanceTo(id);
  }

  /** Like `seekId`, from the current context on. */
  advanceTo(id: Uint8Array): boolean {
    do {
      const order = compareIds(this.id, 0, this.idLength, id, id.length);
      if (order >= 0) return order === 0;
    } while (this.next());
    return false;
  }

  /** Moves from the start of the page to the context of the entry with `ordinal`. */
  seekOrdinal(ordinal: number): void {
    this.#skipGroups((firstOrdinal) => firstOrdinal <= ordinal);
    while (this.next()) if (this.to > ordinal) return;
  }

  /** Moves before the last group whose first context passes `holds`. */
  #skipGroups(holds: (firstOrdinal: number, idStart: number, idLength: number) => boolean): void {
    const reader = this.#reader;
    let chosenStart = 0;
    let chosenOrdinal = this.to;
    for (let ordinal = this.to; !reader.isDone;) {
      const start = reader.at;
      const groupBytes = reader.varint();
      const entries = reader.varint();
      const end = reader.at + groupBytes;
      reader.varint();
      const idLength = reader.varint();
      if (!holds(ordinal, reader.at, idLength)) break;
      chosenStart = start;
      chosenOrdinal = ordinal;
      ordinal += entries;
      reader.at = end;
    }
    this.#moveToGroup(chosenStart, chosenOrdinal);
  }

  #moveToGroup(start: number, ordinal: number): void {
    this.#reader.at = start;
    this.#groupEnd = start;
    this.from = ordinal;
    this.to = ordinal;
  }
}
