/**
 * A pointer leads from an entry to its row of `heap`. Little-endian: `u47` position (0: the entry is not there), one bit that says
 * whether it has a findable id, `i32` hash of its key, `i32` hash of that id.
 *
 * @module
 */

import { sealed, unsealed } from "../checksum.ts";
import { idHash, stretchEntries } from "../entries/frame.ts";
import { DamageError } from "../sqlite-failure.ts";

export const pointerBytes = 14;

const hasIdBit = 0x80;

/** The pointers of `count` entries from sequence `first` on, which begin at `bytes[at]`. */
export interface PointerSpan {
  readonly bytes: Uint8Array;
  readonly at: number;
  readonly first: number;
  readonly count: number;
}

/** The pointers that lead to one block. */
export interface Run {
  readonly position: number;
  readonly first: number;
  readonly idHashes: (number | undefined)[];
}

/** An entry whose pointer is damaged. */
export interface DamagedPointer {
  readonly log: number;
  readonly sequence: number;
}

/** Pointers do not match their checksum. */
export class PointerDamage extends DamageError implements DamagedPointer {
  constructor(
    readonly log: number,
    readonly sequence: number,
  ) {
    super(
      `the pointers of log ${log} near entry ${sequence} are malformed, and a server that can write rebuilds them`,
    );
  }
}

/** Returns the pointer whose damage is an error or its cause. */
export function damagedPointerOf(error: unknown): DamagedPointer | undefined {
  const damage = error instanceof Error && error.cause instanceof PointerDamage ? error.cause : error;
  return damage instanceof PointerDamage ? { log: damage.log, sequence: damage.sequence } : undefined;
}

/** Keys and ids share `finder`, so keys have another seed. */
export function keyHash(seed: number, key: Uint8Array): number {
  return idHash(~seed, key);
}

export function putPointer(
  bytes: Uint8Array,
  at: number,
  position: number,
  key: number,
  id: number | undefined,
): void {
  const high = Math.floor(position / 2 ** 32);
  putI32(bytes, at, position);
  bytes[at + 4] = high;
  bytes[at + 5] = (high >> 8) | (id === undefined ? 0 : hasIdBit);
  putI32(bytes, at + 6, key);
  putI32(bytes, at + 10, id ?? 0);
}

export function positionAt(bytes: Uint8Array, at: number): number {
  const high = (bytes[at + 4] as number) | (((bytes[at + 5] as number) & ~hasIdBit) << 8);
  return (i32(bytes, at) >>> 0) + high * 2 ** 32;
}

export function keyHashAt(bytes: Uint8Array, at: number): number {
  return i32(bytes, at + 6);
}

export function idHashAt(bytes: Uint8Array, at: number): number | undefined {
  return ((bytes[at + 5] as number) & hasIdBit) === 0 ? undefined : i32(bytes, at + 10);
}

/** Returns the hashes that `finder` lists for packed pointers. */
export function hashesOf(pointers: Uint8Array): Set<number> {
  const hashes = new Set<number>();
  for (let at = 0; at < pointers.length; at += pointerBytes) {
    if (positionAt(pointers, at) === 0) continue;
    hashes.add(keyHashAt(pointers, at));
    const id = idHashAt(pointers, at);
    if (id !== undefined) hashes.add(id);
  }
  return hashes;
}

/** Returns the blocks that ascending stretches point to. */
export function runsOf(stretches: ReadonlyMap<number, Uint8Array>): Run[] {
  const runs: Run[] = [];
  for (const [number, pointers] of stretches) {
    for (let index = 0; index < stretchEntries; index += 1) {
      const position = positionAt(pointers, pointerBytes * index);
      if (position === 0) continue;
      const first = stretchEntries * number + index + 1;
      if (runs.at(-1)?.position !== position) runs.push({ position, first, idHashes: [] });
      runs.at(-1)?.idHashes.push(idHashAt(pointers, pointerBytes * index));
    }
  }
  return runs;
}

/** Returns the number of the stretch that has an entry. */
export function stretchNumber(sequence: number): number {
  return Math.floor((sequence - 1) / stretchEntries);
}

/** Returns the stored form of packed pointers that end with entry `last`. */
export function sealPointers(pointers: Uint8Array, log: number, last: number): Uint8Array {
  return sealed(pointers, placeOf(log, last));
}

/** Returns the packed pointers of a stored value. Throws PointerDamage. */
export function unsealPointers(value: unknown, log: number, last: number): Uint8Array {
  const pointers = unsealed(value, placeOf(log, last));
  if (pointers === undefined || pointers.length % pointerBytes !== 0) throw new PointerDamage(log, last);
  return pointers;
}

/** Returns the number that the checksums of a log's values at sequence `last` start from. */
export function placeOf(log: number, last: number): number {
  return Math.imul(Math.imul(log, 0x9e3779b1) ^ last, 0x85ebca6b);
}

function i32(bytes: Uint8Array, at: number): number {
  return (
    (bytes[at] as number) |
    ((bytes[at + 1] as number) << 8) |
    ((bytes[at + 2] as number) << 16) |
    ((bytes[at + 3] as number) << 24)
  );
}

function putI32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >> 8;
  bytes[at + 2] = value >> 16;
  bytes[at + 3] = value >> 24;
}
