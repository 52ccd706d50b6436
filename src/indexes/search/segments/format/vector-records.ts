/**
 * The records of the sections of vectors and of signs. Each begins with its entry's ordinal in 32 bits. In the section of vectors the
 * sum of the squares of the values follows, in 32 bits, and then the values. In the section of signs a bit for each value follows.
 *
 * @module
 */

import type { Vector } from "../../../../core/vector.ts";
import { sections } from "../format.ts";
import { termHash } from "./hashes.ts";

export type VectorKind = typeof sections.vectors | typeof sections.signs;

export const ordinalBytes: number = 4;
export const valuesOffset: number = 8;
const dimensionsLimit = 8192;
/** The signs of a shorter vector say too little about its direction. */
const signDimensionsMin = 256;

/** Vectors can be compared if they have the same space: 40 bits of a hash of the model's name, then the number of dimensions. */
export function spaceOf(seed: number, { model, values }: Vector): number {
  const hash = (termHash(seed, model) >>> 0) * 256 + (termHash(~seed, model) & 255);
  return hash * dimensionsLimit + values.length;
}

export function dimensionsOf(space: number): number {
  return space % dimensionsLimit;
}

export function hasSigns(space: number): boolean {
  return dimensionsOf(space) >= signDimensionsMin;
}

export function recordBytesOf(kind: VectorKind, space: number): number {
  const dimensions = dimensionsOf(space);
  return kind === sections.vectors
    ? valuesOffset + dimensions
    : ordinalBytes + 8 * Math.ceil(dimensions / 64);
}

export function sumOfSquares(values: Int8Array): number {
  let sum = 0;
  for (let i = 0; i < values.length; i += 1) sum += Math.imul(values[i] ?? 0, values[i] ?? 0);
  return sum;
}

/** Sets the bit of each positive value in `target`, which has zeros from `offset` on. */
export function writeSigns(values: Int8Array, target: Uint8Array, offset: number): void {
  for (let i = 0; i < values.length; i += 1) {
    const at = offset + (i >> 3);
    target[at] = (target[at] ?? 0) | (((0 - (values[i] ?? 0)) >>> 31) << (i & 7));
  }
}
