/**
 * Embeddings as the index keeps them: one signed byte for each dimension. Only the direction counts. PURE.
 *
 * @module
 */

import { plainBase64 } from "../../core/base64.ts";
import type { Entry } from "../../core/entry.ts";

export interface Vector {
  readonly model: string;
  readonly values: Int8Array;
}

export const dimensionsMax = 4096;

/** Scales the floats so that the largest magnitude is 127. A float that is not finite counts as 0. */
export function quantized(model: string, floats: ArrayLike<number>): Vector {
  const finite = Array.from(floats, (float) => (Number.isFinite(float) ? float : 0));
  const largest = finite.reduce((most, float) => Math.max(most, Math.abs(float)), 0);
  const scaled = largest === 0 ? finite : finite.map((float) => Math.round((float / largest) * 127));
  return { model, values: Int8Array.from(scaled) };
}

/** Returns the vector in the metadata `vector` and `vector-model`; undefined if either is missing or malformed. */
export function vectorOf(entry: Entry): Vector | undefined {
  const text = entry.metadata.find(([name]) => name === "vector")?.[1];
  const model = entry.metadata.find(([name]) => name === "vector-model")?.[1];
  const line = text === undefined ? undefined : plainBase64(text);
  if (line === undefined || model === undefined) return undefined;
  const bytes = Uint8Array.fromBase64(line);
  const vector = { model, values: new Int8Array(bytes.buffer, bytes.byteOffset, bytes.length) };
  return isComparable(vector) ? vector : undefined;
}

/** True for a vector with a model, at most `dimensionsMax` dimensions, and a direction. No other is indexed or finds anything. */
export function isComparable({ model, values }: Vector): boolean {
  return model !== "" && values.length <= dimensionsMax && values.some((value) => value !== 0);
}
