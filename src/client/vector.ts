import { Code, ConnectError } from "@connectrpc/connect";
import { quantized, type Vector, vectorBase64, vectorProblem } from "../core/vector.ts";

/** An embedding as a model returns it, or as signed bytes. At most 4,096 dimensions. */
export type Embedding = readonly number[] | Float32Array | Float64Array | Int8Array;

/** Returns the metadata that lets a search find an entry by its embedding. Throws INVALID_ARGUMENT. */
export function vectorMetadata(
  embedding: Embedding,
  model: string,
): { vector: string; "vector-model": string } {
  return { vector: vectorBase64(checkedVector(embedding, model)), "vector-model": model };
}

/** Throws INVALID_ARGUMENT. */
export function checkedVector(embedding: Embedding, model: string): Vector {
  const isList = Array.isArray(embedding) || ArrayBuffer.isView(embedding);
  if (!isList || !Array.from(embedding).every(Number.isFinite))
    throw new ConnectError(
      "the vector is no list of finite numbers; give one embedding",
      Code.InvalidArgument,
    );
  const vector = embedding instanceof Int8Array ? { model, values: embedding } : quantized(model, embedding);
  const problem = vectorProblem(vector);
  if (problem === undefined) return vector;
  throw new ConnectError(`${problem.message}; ${problem.remedy}`, Code.InvalidArgument);
}
