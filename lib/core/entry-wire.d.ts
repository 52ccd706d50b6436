/**
 * The protobuf encoding of converge.context.v1.Entry, fields 1 to 7, and 9 of an erased entry. It is what the store keeps and
 * what every answer copies; content_hash (field 8) lives in a column of its own and is appended by
 * {@link writeContentHashField}. Byte-identical to what protobuf-es writes, but for the place of field 9.
 * [Protocol buffers encoding](https://protobuf.dev/programming-guides/encoding/)
 *
 * @module
 */
import type { Entry, ErasedMark } from "./entry.js";
/** Bytes that {@link writeContentHashField} takes: tag, length, 32 bytes. */
export declare const contentHashFieldBytes = 34;
/** Field numbers and wire types of an entry, and of the two parts of a metadata pair. */
export declare const entryTag: {
    readonly id: 10;
    readonly key: 18;
    readonly payload: 26;
    readonly sequence: 32;
    readonly appendedAtNs: 40;
    readonly metadata: 50;
    readonly lamport: 56;
    readonly erased: 74;
    readonly metadataName: 10;
    readonly metadataValue: 18;
};
/** Returns fields 1 to 7 of an entry in a fresh array. */
export declare function encodeEntry(entry: Entry): Uint8Array;
/** Returns the encoding of an erased entry, which ends with the bytes of its checksum. */
export declare function encodeErased({ sequence, appendedAtNs, lamport }: Pick<Entry, "sequence" | "appendedAtNs" | "lamport">, mark: ErasedMark): Uint8Array;
/** Writes field 8 at `offset` and returns the offset after it. */
export declare function writeContentHashField(target: Uint8Array, offset: number, contentHash: Uint8Array): number;
/**
 * Reads what {@link encodeEntry} wrote. Throws RangeError or TypeError if the bytes are damaged;
 * the payload is a view into `bytes`.
 */
export declare function decodeEntry(bytes: Uint8Array): Entry;
/** Returns how many bytes the varint of a safe integer takes. */
export declare function varintSize(value: number): number;
/** Returns how many bytes the varint of a value below 2^64 takes. */
export declare function varint64Size(value: bigint): number;
/** Returns how many bytes the varint of `high` · 2^32 + `low` takes. */
export declare function varintHalvesSize(high: number, low: number): number;
/** Writes the varint of a safe integer and returns the offset after it. */
export declare function writeVarint(target: Uint8Array, offset: number, value: number): number;
/** Writes the varint of a value below 2^64 and returns the offset after it. */
export declare function writeVarint64(target: Uint8Array, offset: number, value: bigint): number;
/** Writes the varint of `high` · 2^32 + `low` and returns the offset after it. */
export declare function writeVarintHalves(target: Uint8Array, offset: number, high: number, low: number): number;
