/**
 * Workers divide the contexts among themselves by the hashes of their ids. Each share has a consumer of its own.
 *
 * @module
 */
export interface ContextShare {
    /** From 0 to `count - 1`. */
    readonly index: number;
    readonly count: number;
}
/** Each share is a consumer, and a scope has room for those of two divisions at once. */
export declare const sharesMax = 50;
export declare const allContexts: ContextShare;
export declare function isShare({ index, count }: ContextShare): boolean;
/** The names of the shares of a consumer begin with it. */
export declare function sharesPrefix(name: string): string;
export declare function shareName(name: string, { index, count }: ContextShare): string;
/** The inverse of {@link shareName}. */
export declare function parseShareName(text: string): {
    readonly name: string;
    readonly share: ContextShare;
};
