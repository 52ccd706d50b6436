import { type Vector } from "../core/vector.js";
/** An embedding as a model returns it, or as signed bytes. At most 4,096 dimensions. */
export type Embedding = readonly number[] | Float32Array | Float64Array | Int8Array;
/** Returns the metadata that lets a search find an entry by its embedding. Throws INVALID_ARGUMENT. */
export declare function vectorMetadata(embedding: Embedding, model: string): {
    vector: string;
    "vector-model": string;
};
/** Throws INVALID_ARGUMENT. */
export declare function checkedVector(embedding: Embedding, model: string): Vector;
