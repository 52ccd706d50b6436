/**
 * Embeddings as the ledger keeps them: one signed byte for each dimension. Only the direction counts.
 *
 * @module
 */

import { base64 } from "./base64.ts";
import { limits } from "./limits.ts";

export interface Vector {
  readonly model: string;
  readonly values: Int8Array;
}

export interface VectorProblem {
  readonly field: "vector" | "vector-model";
  readonly message: string;
  readonly remedy: string;
}

/** Scales the floats so that the largest magnitude is 127. A float that is not finite counts as 0. */
export function quantized(model: string, floats: ArrayLike<number>): Vector {
  const finite = Array.from(floats, (float) => (Number.isFinite(float) ? float : 0));
  const largest = finite.reduce((most, float) => Math.max(most, Math.abs(float)), 0);
  const scaled = largest === 0 ? finite : finite.map((float) => Math.round((float / largest) * 127));
  return { model, values: Int8Array.from(scaled) };
}

/** Returns undefined for a vector that can be compared with others. No other is indexed or finds anything. */
export function vectorProblem({ model, values }: Vector): VectorProblem | undefined {
  const most = limits.vectorDimensionsMax;
  if (values.length === 0 || values.length > most) {
    const message = `the vector has ${values.length} dimensions`;
    return { field: "vector", message, remedy: `give 1 to ${most}, as one signed byte each` };
  }
  if (values.every((value) => value === 0))
    return { field: "vector", message: "the vector has only zeros", remedy: "give the embedding of a text" };
  if (model !== "") return undefined;
  return { field: "vector-model", message: "the vector has no model", remedy: "name the model that made it" };
}

export function vectorFromBytes(model: string, bytes: Uint8Array): Vector {
  return { model, values: new Int8Array(bytes) };
}

export function vectorBytes({ values }: Vector): Uint8Array {
  return new Uint8Array(values);
}

export function vectorBase64(vector: Vector): string {
  return base64(vectorBytes(vector));
}
