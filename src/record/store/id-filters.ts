/**
 * A small Bloom filter for each log in use, of all ids that were ever sent to it. Nearly every idempotency key is new,
 * and the filter says so without a read. The later ids of long logs share a large filter. Logs without a filter leave the answer to the file.
 *
 * @module
 */

import { tombstoneKey } from "../../core/erasure.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import type { Commit, NewRow } from "../ledger/store-port.ts";
import { idHash } from "./entries/frame.ts";
import type { IdHashes } from "./heap/log-pointers.ts";
import { shares } from "../../core/memory-shares.ts";

/** With two bits for an id, 0.6% of new ids pass a filter of 20, and 2% a full one. */
const wordsPerFilter = 16;
const idsPerFilter = 40;
/** Of the shared filter. When it is full, and 5% of new ids pass, it is emptied, and its logs have no filter any more. */
const sharedWordsPerSlot = 16;
const sharedIdsPerSlot = 61;

export class IdFilters {
  /** Log numbers are consecutive, so about this many logs have a filter. */
  readonly #slots = shares.logSlots;
  /** The log of each slot, plus 1. */
  readonly #owners = new Float64Array(this.#slots);
  readonly #words = new Int32Array(this.#slots * wordsPerFilter);
  readonly #seeds = new Int32Array(this.#slots);
  /** The sequence up to which each filter still lacks the ids in the file. */
  readonly #unread = new Float64Array(this.#slots);

  /** The ids of each slot, up to one more than its filter takes. */
  readonly #counts = new Uint8Array(this.#slots);
  readonly #shared = new Int32Array(this.#slots * sharedWordsPerSlot);
  readonly #sharedIdsMax: number;
  #sharedIds = 0;

  constructor(sharedIdsMax = shares.logSlots * sharedIdsPerSlot) {
    this.#sharedIdsMax = sharedIdsMax;
  }

  /** Takes a log that has no rows yet. */
  begin(log: number, seed = 0): void {
    const slot = log % this.#slots;
    this.#owners[slot] = log + 1;
    this.#counts[slot] = 0;
    this.#seeds[slot] = seed;
    this.#unread[slot] = 0;
    this.#words.fill(0, wordsPerFilter * slot, wordsPerFilter * (slot + 1));
  }

  /** Adds some of the ids in the file to a filter that lacks them, newest first. */
  fill(log: number, read: (through: number) => IdHashes | undefined): void {
    const stored = read(this.#has(log) ? (this.#unread[log % this.#slots] as number) : Infinity);
    if (stored === undefined) return this.forget(log);
    if (!this.#has(log)) this.begin(log, stored.seed);
    this.#unread[log % this.#slots] = stored.after;
    for (const hash of stored.hashes) this.#add(log, hash);
  }

  isComplete(log: number): boolean {
    return this.#has(log) && this.#unread[log % this.#slots] === 0;
  }

  /** Takes each commit when it has ended: a filter may have begun while it was written. Ids of one that fails do no harm. */
  note({ rows, also = [] }: Commit): void {
    for (const { log, key, findableId } of rows) {
      // A tombstone is found by an id that it does not have.
      if (key === tombstoneKey) this.forget(log);
      else if (findableId !== undefined && this.#has(log)) this.#add(log, this.#hashOf(log, findableId));
    }
    for (const write of also) if ("row" in write) this.forget((write.row as NewRow).log);
  }

  forget(log: number): void {
    if (this.#has(log)) this.#owners[log % this.#slots] = 0;
  }

  /** False only if the log has no entry with this id. */
  mayHave(log: number, id: string): boolean {
    if (!this.isComplete(log)) return true;
    const hash = this.#hashOf(log, id);
    if (this.#isSet(log, hash) && this.#isSet(log, hash >>> 16)) return true;
    if ((this.#counts[log % this.#slots] as number) <= idsPerFilter) return false;
    const bits = sharedBitsOf(hash);
    return ((this.#shared[this.#sharedWordOf(log, hash)] as number) & bits) === bits;
  }

  #has(log: number): boolean {
    return this.#owners[log % this.#slots] === log + 1;
  }

  #hashOf(log: number, id: string): number {
    return idHash(this.#seeds[log % this.#slots] as number, encodeUtf8(id));
  }

  #add(log: number, hash: number): void {
    const count = Math.min(idsPerFilter, this.#counts[log % this.#slots] as number) + 1;
    this.#counts[log % this.#slots] = count;
    if (count > idsPerFilter) return this.#addShared(log, hash);
    for (const bit of [hash, hash >>> 16]) {
      const word = this.#wordOf(log, bit);
      this.#words[word] = (this.#words[word] as number) | (1 << (bit & 31));
    }
  }

  #addShared(log: number, hash: number): void {
    const word = this.#sharedWordOf(log, hash);
    this.#shared[word] = (this.#shared[word] as number) | sharedBitsOf(hash);
    this.#sharedIds += 1;
    if (this.#sharedIds < this.#sharedIdsMax) return;
    this.#shared.fill(0);
    this.#sharedIds = 0;
    for (let slot = 0; slot < this.#slots; slot += 1)
      if ((this.#counts[slot] as number) > idsPerFilter) this.#owners[slot] = 0;
  }

  #isSet(log: number, bit: number): boolean {
    return ((this.#words[this.#wordOf(log, bit)] as number) & (1 << (bit & 31))) !== 0;
  }

  #wordOf(log: number, bit: number): number {
    return wordsPerFilter * (log % this.#slots) + ((bit >>> 5) % wordsPerFilter);
  }

  #sharedWordOf(log: number, hash: number): number {
    return (Math.imul(hash ^ Math.imul(log, 0x85ebca6b), 0x9e3779b1) >>> 11) % this.#shared.length;
  }
}

function sharedBitsOf(hash: number): number {
  return (1 << (hash & 31)) | (1 << ((hash >>> 5) & 31)) | (1 << ((hash >>> 10) & 31));
}
