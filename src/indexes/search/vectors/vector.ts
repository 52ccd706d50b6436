/**
 * The vectors that callers give their entries. PURE.
 *
 * @module
 */

import { plainBase64 } from "../../../core/base64.ts";
import type { Entry } from "../../../core/entry.ts";
import { type Vector, vectorFromBytes, vectorProblem } from "../../../core/vector.ts";

/** Returns the vector in the metadata `vector` and `vector-model`; undefined if either is missing or malformed. */
export function vectorOf(entry: Entry): Vector | undefined {
  const text = entry.metadata.find(([name]) => name === "vector")?.[1];
  const model = entry.metadata.find(([name]) => name === "vector-model")?.[1];
  const line = text === undefined ? undefined : plainBase64(text);
  if (line === undefined || model === undefined) return undefined;
  const vector = vectorFromBytes(model, Uint8Array.fromBase64(line));
  return isComparable(vector) ? vector : undefined;
}

/** True for a vector with a model, at most `vectorDimensionsMax` dimensions, and a direction. No other is indexed or finds anything. */
export function isComparable(vector: Vector): boolean {
  return vectorProblem(vector) === undefined;
}
