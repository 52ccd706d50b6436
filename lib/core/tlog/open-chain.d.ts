/**
 * Checks the entries and links of a chain, given the verified state of each context.
 *
 * @module
 */
import { type Cause } from "../causes.js";
import type { EntryRecord } from "../entry.js";
import type { Hash, Hasher } from "../hasher.js";
import { type ChainFile, type UnprovenCause } from "./chain-file.js";
/** The signed state of a context, and the entry that its evidence is of. */
export interface ContextTree extends Cause {
    readonly size: number;
    readonly root: Hash;
}
export interface ChainEntry extends EntryRecord {
    readonly contentHash: Hash;
    readonly payload: Uint8Array;
    readonly causes: readonly Cause[];
}
/** A cause whose hash is at its place in the context, and that a later entry of the context records as erased. */
export interface ErasedCause extends Cause {
    readonly recordSequence: number;
    readonly erasedAtNs: bigint;
    readonly by: string;
    readonly reason: string;
}
export interface OpenedChain {
    /** The entry that the chain leads to. */
    readonly subject: ChainEntry;
    /** The subject, then its causes by their distance from it. */
    readonly entries: readonly ChainEntry[];
    readonly erased: readonly ErasedCause[];
    readonly unproven: readonly UnprovenCause[];
    /** True if no cause is unproven. */
    readonly complete: boolean;
}
/** Throws EVIDENCE_MISMATCH, RECORD_MALFORMED or CHAIN_TOO_LARGE. */
export declare function openChain(file: ChainFile, trees: readonly ContextTree[], hasher: Hasher): OpenedChain;
/** After a restore, entries with different hashes can have had the same place. */
export declare function linkOf(cause: Cause): string;
