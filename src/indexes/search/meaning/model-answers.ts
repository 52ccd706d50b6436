import { limits } from "../../../core/limits.ts";
import { jsonIfValid } from "../../../core/unless-thrown.ts";
import { quantized, type Vector } from "../../../core/vector.ts";
import { isJsonObject } from "../../../core/json-values.ts";

/** Returns the vectors of an answer of `/v1/embeddings` in the order of the inputs; undefined unless it has one for each of `count`. */
export function parseEmbeddings(text: string, model: string, count: number): Vector[] | undefined {
  const embeddings = membersOf(text, "data", "embedding", count);
  return embeddings?.every(isFloats) ? embeddings.map((floats) => quantized(model, floats)) : undefined;
}

/** Returns the scores of an answer of `/rerank` likewise. */
export function parseScores(text: string, count: number): number[] | undefined {
  const scores = membersOf(text, "results", "relevance_score", count);
  return scores?.every((score) => typeof score === "number") ? scores : undefined;
}

/** Returns one member of each item of a list, by the items' `index`. */
function membersOf(text: string, list: string, member: string, count: number): unknown[] | undefined {
  const answer = jsonIfValid(text);
  const items = isJsonObject(answer) ? answer[list] : undefined;
  if (!Array.isArray(items) || items.length !== count || !items.every(isJsonObject)) return undefined;
  const byIndex = new Map(items.map((item, at) => [item["index"] ?? at, item[member]]));
  return items.map((_, index) => byIndex.get(index));
}

function isFloats(value: unknown): value is readonly number[] {
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.length <= limits.vectorDimensionsMax &&
    value.every(Number.isFinite)
  );
}
