/**
 * Embeddings as the ledger keeps them: one signed byte for each dimension. Only the direction counts.
 *
 * @module
 */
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
export declare function quantized(model: string, floats: ArrayLike<number>): Vector;
/** Returns undefined for a vector that can be compared with others. No other is indexed or finds anything. */
export declare function vectorProblem({ model, values }: Vector): VectorProblem | undefined;
export declare function vectorFromBytes(model: string, bytes: Uint8Array): Vector;
export declare function vectorBytes({ values }: Vector): Uint8Array;
export declare function vectorBase64(vector: Vector): string;
