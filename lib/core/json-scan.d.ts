/**
 * Checks and measures JSON without building its values. JSON.parse has no limits, and takes up to 40 bytes of memory for each
 * byte of text.
 * [JSON](https://www.rfc-editor.org/rfc/rfc8259)
 *
 * @module
 */
/** Where a value ends, and how many values it is made of, itself included. */
export interface JsonExtent {
    readonly end: number;
    readonly values: number;
}
/** Measures a text that is one value. Throws SyntaxError, or RangeError if it is nested more than `depthMax` levels deep. */
export declare function scanJson(text: string, depthMax: number): JsonExtent;
/** Yields the names and the JSON of the values of a text that is one object. Throws as {@link scanJson} does for each value. */
export declare function membersOf(text: string, depthMax: number): Generator<readonly [string, string], void>;
/** Returns the end of the string, number, true, false or null at `start`. Throws SyntaxError. */
export declare function scalarEnd(text: string, start: number): number;
/** Returns the position of the first character from `start` on that is not white space. */
export declare function skipBlanks(text: string, start: number): number;
