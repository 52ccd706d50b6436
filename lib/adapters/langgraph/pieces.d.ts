/**
 * A JSON list or object that grows at its end, as a few pieces that are lists or objects themselves. LangGraph hands over all
 * messages of a thread at every step; stored whole, they would take space by the square of their number.
 *
 * @module
 */
/** Bounds the entries that one value is read from. */
export declare const piecesMax = 8;
export interface Growth {
    /** How many of the earlier pieces the value begins with. */
    readonly kept: number;
    /** The piece that follows them, unless they are the whole value. */
    readonly added: string | undefined;
}
/** Compares a value with the pieces of an earlier one. A piece whose text is unknown counts as changed. */
export declare function growthOf(text: string, pieces: readonly (string | undefined)[]): Growth;
export declare function joinPieces(pieces: readonly string[]): string;
