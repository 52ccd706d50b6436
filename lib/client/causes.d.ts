/**
 * The forms in which a program names an entry, as a cause or for `why`.
 *
 * @module
 */
import { type NamedCause } from "../core/causes.js";
/** An entry, a receipt, or the place of an entry. With a hash, the stored entry must have that hash. */
export type EntryPlace = ({
    readonly context: string;
} | {
    readonly contextId: string;
}) & {
    readonly sequence: number | bigint;
    readonly contentHash?: Uint8Array | undefined;
    /** In hexadecimal. */
    readonly hash?: string | undefined;
};
/** `"context@5"`, an entry, a receipt, or an object with an entry: a hit, the answer of `append`, an item of a watch or consumer. */
export type EntryReference = string | EntryPlace | {
    readonly entry: EntryPlace;
};
/** A cause as it is sent. An empty hash is not compared. */
export interface CauseMessage {
    readonly contextId: string;
    readonly sequence: bigint;
    readonly contentHash: Uint8Array;
}
/** Throws TypeError for a value that names no entry. `name` is the argument's name in the message. */
export declare function readReference(reference: EntryReference, name: string): NamedCause;
/** Returns the causes of all lists, each once. Throws TypeError for a wrong value, and LedgerError for too many. */
export declare function causeMessages(...lists: (readonly EntryReference[] | undefined)[]): CauseMessage[];
