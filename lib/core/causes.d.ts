/**
 * The causes of an entry: earlier entries that its author has named. They are stored as one pair of reserved metadata, with a
 * line `HASH CONTEXT@SEQUENCE` for each.
 *
 * @module
 */
import { type Metadata } from "./entry.js";
/** The place of an entry, written `context@sequence`. */
export interface EntryReference {
    readonly contextId: string;
    readonly sequence: number;
}
/** A cause as an append names it. */
export interface NamedCause extends EntryReference {
    /** If it is given, the entry must have this hash. */
    readonly contentHash?: Uint8Array | undefined;
}
/** A cause as it is stored. */
export interface Cause extends EntryReference {
    readonly contentHash: Uint8Array;
}
export declare function referenceText({ contextId, sequence }: EntryReference): string;
/** Reads `context@sequence`; undefined if the text is anything else. The id may have `@` in it. */
export declare function parseReference(text: string): EntryReference | undefined;
/** Returns the value of the metadata `converge-ledger/causes`. */
export declare function causesText(causes: readonly Cause[]): string;
/** Reads the value of the metadata `converge-ledger/causes`. Lines of any other form, which a loaded snapshot can have, name no cause. */
export declare function parseCauses(text: string | undefined): Cause[];
export declare function causesOf({ metadata }: {
    readonly metadata: Metadata;
}): Cause[];
