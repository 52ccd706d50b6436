/**
 * Reads the entries of a chain in runs of adjacent ones, and keeps the hashes of each run for the proofs.
 *
 * @module
 */
import { type EntryReference } from "../core/causes.js";
import type { Entry, ErasedMark } from "../core/entry.js";
import type { Hash } from "../core/hasher.js";
import type { LedgerClient } from "./ledger-client.js";
import type { Run } from "./run-paths.js";
export interface ReadEntry extends Entry {
    readonly contextId: string;
    readonly contentHash: Hash;
    readonly run: Run;
}
export declare class ChainReader {
    #private;
    constructor(client: Pick<LedgerClient, "get">, signal: AbortSignal);
    /** Returns an entry that was read. */
    at(reference: EntryReference): ReadEntry | undefined;
    read(references: readonly EntryReference[]): Promise<void>;
    /** Returns the entry that records an erasure; undefined if the context has none. */
    erasureRecord({ contextId, sequence }: EntryReference, mark: ErasedMark): Promise<ReadEntry | undefined>;
}
/** Runs `work` on a few items at a time, and returns the results in order. */
export declare function inBatches<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]>;
