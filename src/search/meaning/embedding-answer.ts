import { limits } from "../../core/limits.ts";
import { quantized, type Vector } from "../../core/vector.ts";
import { isJsonObject } from "../documents/payload.ts";

/** Returns the vectors of an answer of `/v1/embeddings` in the order of the inputs; undefined unless it has one for each of `count`. */
export function parseEmbeddings(text: string, model: string, count: number): Vector[] | undefined {
  const items = dataOf(text);
  if (items?.length !== count) return undefined;
  const byIndex = new Map(items.map((item, at) => [isJsonObject(item) ? (item["index"] ?? at) : at, item]));
  const vectors: Vector[] = [];
  for (let index = 0; index < count; index += 1) {
    const item = byIndex.get(index);
    const floats = isJsonObject(item) ? item["embedding"] : undefined;
    if (!isFloats(floats)) return undefined;
    vectors.push(quantized(model, floats));
  }
  return vectors;
}

function dataOf(text: string): readonly unknown[] | undefined {
  try {
    const answer: unknown = JSON.parse(text);
    return isJsonObject(answer) && Array.isArray(answer["data"]) ? answer["data"] : undefined;
  } catch {
    return undefined;
  }
}

function isFloats(value: unknown): value is readonly number[] {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.length <= limits.vectorDimensionsMax &&
    value.every(Number.isFinite)
  );
}
