/**
 * Erasure as it is stored. An *erasure record* is an entry that says which earlier entries of its context are erased. Each of them
 * becomes a *tombstone*: a row with the same sequence, times and content hash, and without id, key, payload and metadata.
 *
 * @module
 */
import { type Entry, type ErasedMark } from "./entry.js";
import type { Hasher } from "./hasher.js";
/** The key of erasure records. Clients may use it too, so it does not make an entry one. */
export declare const erasureKey = "converge-ledger/erasure";
/** The key under which tombstones are stored. Of other entries only loaded ones can have it. */
export declare const tombstoneKey = "";
/** Returns what an entry that was found by `id` is found by once it is erased, so that a retry does not append it again. */
export declare function erasedId(id: string, hasher: Pick<Hasher, "sha256">): string;
/** Makes an entry an erasure record: `<erasedAtNs> <lastAtNs>`. Clients cannot append it. */
export declare const erasesMetadataName = "converge-ledger/erases";
/** What an erasure record says. */
export interface Erasure {
    /** Both inclusive. Erasure records among them stay. */
    readonly from: number;
    readonly to: number;
    /** The time of entry `to`. In a history that has another entry there, the record erases nothing. */
    readonly lastAtNs: bigint;
    /** True if the context is to be taken off lists. */
    readonly isWhole: boolean;
    readonly erasedAtNs: bigint;
    readonly by: string;
    readonly reason: string;
}
export interface RecordedErasure extends Erasure {
    /** Of the record. */
    readonly sequence: number;
}
/** The `by` of erasures that a retention rule has made. */
export declare const retentionAuthor = "retention";
/** Tells an erasure that somebody has asked for from one by age. */
export declare function isRequested({ by }: Pick<Erasure, "by">): boolean;
type Contents = Pick<Entry, "key" | "payload" | "metadata">;
/** Returns the contents of the entry that records an erasure. */
export declare function erasureRecord({ from, to, lastAtNs, isWhole, erasedAtNs, by, reason }: Erasure): Contents;
/** Returns what an entry records; undefined if it is no erasure record. */
export declare function recordedErasure(entry: Contents & {
    readonly sequence: number;
}): RecordedErasure | undefined;
export declare function isSequence(value: unknown): value is number;
export declare function isText(value: unknown): value is string;
/** Tells if an erasure is the one that the tombstone at `sequence` speaks of. */
export declare function accountsFor(erasure: Erasure | undefined, sequence: number, mark: ErasedMark): boolean;
/** Returns who erased an entry, when and why, as JSON for people has it. */
export declare function readableMark({ erasedAtNs, by, reason, recordSequence }: ErasedMark): ReadableMark;
export interface ReadableMark {
    readonly time: string;
    readonly by: string;
    readonly reason: string;
    /** The sequence of the erasure record. */
    readonly record: number;
}
/** An entry as it is stored. */
interface Row {
    readonly sequence: number;
    readonly contentHash: Uint8Array;
    readonly wire: Uint8Array;
}
/** Returns the entry of a row; undefined if it is too damaged for that. */
export declare function entryOf({ wire }: Pick<Row, "wire">): Entry | undefined;
/** Returns what a stored entry records; undefined if it is no erasure record. Its hash is not checked. */
export declare function erasureIn(row: Pick<Row, "wire">): RecordedErasure | undefined;
/** Tells a tombstone by its first byte: every other entry begins with its id. */
export declare function isTombstone({ wire }: Pick<Row, "wire">): boolean;
/** Returns what takes the place of a row, also of a damaged one; undefined for tombstones and erasure records, which stay. */
export declare function tombstone(row: Row, erasure: RecordedErasure, hasher: Pick<Hasher, "sha256">): (Row & {
    readonly findableId: string | undefined;
    readonly freedBytes: number;
}) | undefined;
/** Returns the row of an erased entry. */
export declare function tombstoneAt(stamp: Pick<Entry, "sequence" | "appendedAtNs" | "lamport">, contentHash: Uint8Array, { erasedAtNs, by, reason, sequence: record }: RecordedErasure, hasher: Pick<Hasher, "sha256">, retryHash?: Uint8Array): Row;
/** Tells if a tombstone and its content hash are as they were written. The hash cannot be computed any more. */
export declare function hasChecksum(row: Omit<Row, "sequence">, hasher: Pick<Hasher, "sha256">): boolean;
/** Returns the id that an entry is stored under; empty for a tombstone that no retry looks for. */
export declare function storedId({ id, erased }: Entry): string;
export {};
