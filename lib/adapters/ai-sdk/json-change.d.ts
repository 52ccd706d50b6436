/**
 * The difference between two JSON values, as the live feed of a chat sends it. Its size follows the change, not the values.
 *
 * @module
 */
/** `[value]` replaces, `[]` removes, a text is appended, and an object changes members. An array's `length` is one of its members. */
export type JsonChange = readonly [unknown] | readonly [] | string | {
    readonly [key: string]: JsonChange;
};
/** Returns undefined if the values are equal. Members that are the same object in both are not read. */
export declare function changeOf(before: unknown, after: unknown): JsonChange | undefined;
/** Returns a new value, which shares its unchanged members with `before`. */
export declare function changed(before: unknown, change: JsonChange): unknown;
