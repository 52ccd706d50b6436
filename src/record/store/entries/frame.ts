/**
 * The frame of a block says where its entries are, and by what they are found. Little-endian; a text is `u16 length` and UTF-8.
 *
 * - `u32` CRC-32 of the frame with zeros here, which starts from the block's last sequence
 * - for each entry `u16` length of its wire (unused if it is alone), and `u8`: the number of its key, plus an {@link idPlace}
 * - texts in the order of the entries: the key, if the block has several and this one is new; then the id, if it is here
 *
 * @module
 */

import { hashBytes } from "../../../core/hasher.ts";
import { sameBytes } from "../../../core/same-bytes.ts";
import { checkSeal, checksumBytes, type Soundness } from "../checksum.ts";
import { DamageError } from "../sqlite-failure.ts";

/** A row of the table `block`, or of `heap` with plain wires. */
export interface Block {
  readonly log: number;
  /** Of the first entry. */
  readonly sequence: number;
  readonly count: number;
  /** Null if the entries have different keys. */
  readonly key: Uint8Array | null;
  readonly frame: Uint8Array;
  readonly hashes: Uint8Array;
  readonly wires: Uint8Array;
}

export const blockEntriesMax = 64;
/** Sequences that share a row of `block_key`. */
export const stretchEntries = 64;
export const slotBytes = 3;
/** An id in the wire is its first field: a tag, one byte of length, the text. */
export const idPlace = { none: 0, wire: 64, frame: 128 } as const;

export function lastOf({ sequence, count }: Pick<Block, "sequence" | "count">): number {
  return sequence + count - 1;
}

export function stretchOf(last: number): number {
  return Math.floor(last / stretchEntries);
}

/** Checks a stored frame. One flipped bit is corrected in memory, so that it does not cost all entries of the block. */
export function checkFrame(frame: unknown, last: number, count: number): Soundness {
  if (!(frame instanceof Uint8Array) || !(count >= 1 && count <= blockEntriesMax)) return "damaged";
  return frame.length < checksumBytes + slotBytes * count ? "damaged" : checkSeal(frame, last);
}

export function damagedBlock(last: number, count: number): DamageError {
  return new DamageError(`the block of entries ${last - count + 1} to ${last} is malformed`);
}

/** Steps through the entries of a block without allocating for each. */
export class FrameCursor {
  index = -1;
  keyNumber = 0;
  wireStart = 0;
  wireEnd = 0;
  /** The array that has the entry's findable id, if there is one. */
  idIn: Uint8Array | undefined;
  idStart = 0;
  idEnd = 0;
  readonly #block: Block;
  /** Where the frame has the keys met so far. */
  readonly #keysAt: number[] = [];
  #textAt: number;

  constructor(block: Block) {
    this.#block = block;
    this.#textAt = checksumBytes + slotBytes * block.count;
  }

  /** For a block from the file, whose columns may hold anything. Throws DamageError. */
  static checked(block: Block): FrameCursor {
    const { count, key, frame, hashes, wires } = block;
    const isBytes = hashes instanceof Uint8Array && wires instanceof Uint8Array;
    const isFramed = isBytes && checkFrame(frame, lastOf(block), count) !== "damaged";
    if (!isFramed || !(key === null || key instanceof Uint8Array) || !addsUp(block))
      throw damagedBlock(lastOf(block), count);
    return new FrameCursor(block);
  }

  /** Moves to the next entry; false after the last. */
  next(): boolean {
    const { count, key, frame, wires } = this.#block;
    if (this.index + 1 === count) return false;
    this.index += 1;
    const slot = checksumBytes + slotBytes * this.index;
    const flags = frame[slot + 2] ?? 0;
    this.wireStart = this.wireEnd;
    this.wireEnd += count === 1 ? wires.length : u16(frame, slot);
    this.keyNumber = flags % blockEntriesMax;
    if (key === null && this.keyNumber === this.#keysAt.length) {
      this.#keysAt.push(this.#textAt);
      this.#skipText();
    }
    if (flags >= idPlace.frame) {
      this.idIn = frame;
      this.idStart = this.#textAt + 2;
      this.idEnd = this.#skipText();
    } else if (flags >= idPlace.wire) {
      this.idIn = wires;
      this.idStart = this.wireStart + 2;
      this.idEnd = Math.min(this.wireEnd, this.idStart + (wires[this.wireStart + 1] ?? 0));
    } else this.idIn = undefined;
    return true;
  }

  get sequence(): number {
    return this.#block.sequence + this.index;
  }

  key(number = this.keyNumber): Uint8Array {
    const { key, frame } = this.#block;
    if (key !== null) return key;
    const at = this.#keysAt[number] ?? frame.length;
    return frame.subarray(at + 2, at + 2 + u16(frame, at));
  }

  /** Returns the keys met so far. */
  keys(): Uint8Array[] {
    return this.#block.key === null ? this.#keysAt.map((_, number) => this.key(number)) : [this.#block.key];
  }

  hasKey(wanted: Uint8Array): boolean {
    const { key, frame } = this.#block;
    if (key !== null) return sameBytes(key, wanted);
    const at = this.#keysAt[this.keyNumber] ?? frame.length;
    if (u16(frame, at) !== wanted.length) return false;
    // Keys often begin alike.
    for (let i = wanted.length - 1; i >= 0; i -= 1) if (frame[at + 2 + i] !== wanted[i]) return false;
    return true;
  }

  id(): Uint8Array | undefined {
    return this.idIn?.subarray(this.idStart, this.idEnd);
  }

  /** A copy unless the entry is alone, like `wire`: a view would keep the whole block in memory. */
  contentHash(): Uint8Array {
    const { count, hashes } = this.#block;
    return count === 1 ? hashes : hashes.slice(hashBytes * this.index, hashBytes * (this.index + 1));
  }

  wire(): Uint8Array {
    const { count, wires } = this.#block;
    return count === 1 ? wires : wires.slice(this.wireStart, this.wireEnd);
  }

  #skipText(): number {
    this.#textAt += 2 + u16(this.#block.frame, this.#textAt);
    return this.#textAt;
  }
}

/** Returns what an id is listed under in `block_id`. The seed is secret, so that clients cannot choose ids that collide. */
export function idHash(seed: number, bytes: Uint8Array, start = 0, end = bytes.length): number {
  let hash = seed | 0;
  for (let at = start; at < end; at += 1) {
    hash = Math.imul(hash ^ (bytes[at] ?? 0), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return hash;
}

function addsUp({ count, frame, hashes, wires }: Block): boolean {
  // A lone entry has no bounds to get wrong: its content hash decides.
  if (count === 1 && hashes.length < 2 * hashBytes) return true;
  let bytes = 0;
  for (let index = 0; index < count; index += 1) bytes += u16(frame, checksumBytes + slotBytes * index);
  return bytes === wires.length && hashes.length === hashBytes * count;
}

function u16(bytes: Uint8Array, at: number): number {
  return (bytes[at] ?? 0) | ((bytes[at + 1] ?? 0) << 8);
}
