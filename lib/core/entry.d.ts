/**
 * The entry, and the canonical record whose hash covers every field of it.
 *
 * @module
 */
import { ByteWriter } from "./byte-writer.js";
import type { Hash, Hasher } from "./hasher.js";
/** Name and value pairs in ascending order of the UTF-8 bytes of their names, each name once. */
export type Metadata = readonly (readonly [name: string, value: string])[];
export interface Entry {
    readonly id: string;
    readonly key: string;
    readonly payload: Uint8Array;
    /** 1, 2, 3, without gaps. */
    readonly sequence: number;
    readonly appendedAtNs: bigint;
    readonly metadata: Metadata;
    readonly lamport: bigint;
    /** Set if it was erased: id, key, payload and metadata are empty then. */
    readonly erased?: ErasedMark | undefined;
}
/** What an erased entry has in place of its contents: converge.context.v1.Erased. */
export interface ErasedMark {
    readonly erasedAtNs: bigint;
    readonly by: string;
    readonly reason: string;
    readonly recordSequence: bigint;
    readonly retryHash: Uint8Array;
    readonly checksum: Uint8Array;
}
/** What a record holds: the entry with its payload replaced by its size and hash. */
export interface EntryRecord extends Omit<Entry, "payload"> {
    readonly contextId: string;
    readonly payloadBytes: number;
    readonly payloadHash: Hash;
}
export declare const recordHeader: Uint8Array<ArrayBufferLike>;
/** Returns the pairs in the order a record needs. Compares code points, which is the order of UTF-8 bytes. */
export declare function sortMetadata(pairs: Iterable<readonly [string, string]>): Metadata;
/** Appends the canonical record of an entry to `writer`. */
export declare function writeRecord(writer: ByteWriter, contextId: string, entry: Entry, payloadHash: Hash): void;
export declare function recordOf(contextId: string, entry: Entry, hasher: Hasher): Uint8Array;
/** Returns 0x00 ‖ record: what is hashed of an entry. Whoever has several gives them to `sha256Many` together. */
export declare function leafInput(contextId: string, entry: Entry, hasher: Hasher): Uint8Array;
/**
 * Returns SHA-256(0x00 ‖ record): the entry's hash and its leaf hash.
 * [RFC 6962, section 2.1](https://www.rfc-editor.org/rfc/rfc6962#section-2.1)
 */
export declare function contentHash(contextId: string, entry: Entry, hasher: Hasher): Hash;
/** Compares two well-formed texts as their UTF-8 bytes would be compared. */
export declare function compareCodePoints(a: string, b: string): number;
/** Returns what an entry counts with in sizes and quotas: payload, key, metadata names and values. */
export declare function entryBytes(entry: Pick<Entry, "key" | "payload" | "metadata">): number;
/** Names that begin like this are the ledger's own: clients cannot use them. */
export declare const reservedMetadataPrefix = "converge-ledger/";
/** Random text that keeps the contents of an erased entry from being guessed, where its id is not random. */
export declare const saltMetadataName = "converge-ledger/salt";
/** Who appended an entry, if the call had a credential. */
export declare const authorMetadataName = "converge-ledger/by";
/** The entries that led to an entry; see `causes.ts`. */
export declare const causesMetadataName = "converge-ledger/causes";
/** What an entry was before it lost its place in a fork: its sequence, time, Lamport time and hash. */
export declare const movedMetadataName = "converge-ledger/moved";
/**
 * Returns the metadata of an entry that is appended again because its place was lost. What it was when it was acknowledged
 * first is never overwritten.
 */
export declare function movedMetadata(entry: Entry, contentHash: Uint8Array): Metadata;
/** Returns the metadata that a client gave an entry. */
export declare function clientMetadata(metadata: Metadata): Metadata;
/** Returns the metadata that people are shown. Salt matters only to programs that compute hashes. */
export declare function withoutSalt(metadata: Metadata): Metadata;
