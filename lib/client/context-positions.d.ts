/**
 * Where a reader is in each of many contexts, and one text for all of it.
 *
 * @module
 */
/** The last entry that a reader has: its cursor if that is known, else its number. */
export interface Position {
    readonly sequence: bigint;
    readonly token: Uint8Array | undefined;
}
/** The positions now, and what they were a while ago. */
export declare class ContextPositions {
    #private;
    constructor(positions?: ReadonlyMap<string, Position>);
    get all(): ReadonlyMap<string, Position>;
    /** Names the positions as they are now, for `at`. */
    get version(): number;
    set(contextId: string, position: Position): void;
    /** Returns the positions of an earlier version. Throws RangeError if that was too long ago. */
    at(version: number): ReadonlyMap<string, Position>;
}
/** What a cursor stands for. */
export interface ContextsCursor {
    readonly positions: ReadonlyMap<string, Position>;
    /** True if other contexts that exist are to begin with their newest entry. */
    readonly onlyNew: boolean;
}
/**
 * Returns a cursor as text. Ids are in order, each without what it shares with the one before: a byte for the format, one for
 * `onlyNew`, and for each context the bytes shared, the bytes that follow, and its position as a resume token whose hash is left
 * out if it is not known.
 */
export declare function formatContextsCursor({ positions, onlyNew }: ContextsCursor): string;
/** Tells if a text is a cursor that a server has made, of format 2: `record/ledger/order/order-cursor.ts`. */
export declare function isOrderCursor(text: string): boolean;
/** Returns what a cursor stands for. Throws TypeError for any other text. */
export declare function parseContextsCursor(text: string): ContextsCursor;
