/**
 * The parameters of a search by meaning.
 *
 * @module
 */

import { plainBase64 } from "../../../../core/base64.ts";
import { quantized, type Vector, vectorBase64, vectorFromBytes } from "../../../../core/vector.ts";
import { flag, type Pair, type QueryParameter, type QueryValues, wrongParameter } from "./parameters.ts";

export const vectorParameters: readonly QueryParameter[] = [
  {
    name: "vector",
    isList: true,
    guesses: ["embedding"],
    description:
      "the question's embedding: base64 of one signed byte for each dimension, or a list of numbers",
  },
  {
    name: "vector-model",
    guesses: ["model", "vector_model", "vectorModel"],
    description: "the model that made `vector`, as the metadata `vector-model` of entries names it",
  },
  {
    name: "meaning",
    schema: flag,
    description: "false: rank by words alone, and send nothing to the server's embedding endpoint",
  },
];

const jsonNumber = /^-?\d+(?:\.\d+)?(?:e[-+]?\d+)?$/i;
const remedy =
  "give percent-encoded base64 of one signed byte for each dimension, or in POST a list of numbers";

/** Returns undefined if neither `vector` nor its model is given. Throws INVALID_ARGUMENT. */
export function readVector(query: QueryValues): Vector | undefined {
  const model = query.text("vector-model");
  const texts = query.pairs.filter(([name]) => name === "vector").map(([, value]) => value);
  if (texts.length === 0 && model === undefined) return undefined;
  if (texts.length > 1) return quantized(model ?? "", texts.map(floatOf));
  const [text = ""] = texts;
  const line = plainBase64(text);
  if (line === undefined) throw wrongParameter("vector", text, "is not base64", remedy);
  return vectorFromBytes(model ?? "", Uint8Array.fromBase64(line));
}

/** Returns the pairs with the vector in its short form, which fits an address. */
export function withShortVector(pairs: readonly Pair[], vector: Vector | undefined): readonly Pair[] {
  if (vector === undefined) return pairs;
  return [...pairs.filter(([name]) => name !== "vector"), ["vector", vectorBase64(vector)]];
}

function floatOf(text: string): number {
  if (jsonNumber.test(text) && Number.isFinite(Number(text))) return Number(text);
  throw wrongParameter("vector", text, "is not a number", remedy);
}
