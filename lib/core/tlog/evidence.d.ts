/**
 * Evidence: one file that shows, with a public key and no server, that an entry is in a context, or a context's size and
 * root in the log of logs. [C2SP tlog-proof](https://c2sp.org/tlog-proof)
 *
 * @module
 */
import { type EntryRecord } from "../entry.js";
import { type Hash, type Hasher } from "../hasher.js";
import { type Checkpoint } from "./checkpoint.js";
import { type HeadRecord } from "./records.js";
import { type MatchedSignatures } from "./signed-note.js";
import type { VerifierKey } from "./verifier-key.js";
/** What an evidence file holds. Nothing of it is trusted before its signatures are verified. */
export interface EvidenceFile {
    /** The bytes that, after a 0x00, hash to the leaf: an entry record, or a head record. Or those of `two-steps.ts`. */
    readonly record: Uint8Array;
    /** Of the leaf. */
    readonly index: number;
    /** From the leaf's sibling upwards. */
    readonly hashes: readonly Hash[];
    /** A signed note. */
    readonly checkpoint: string;
}
export declare function formatEvidence({ record, index, hashes, checkpoint }: EvidenceFile): string;
/**
 * Throws INVALID_ARGUMENT unless `received` is exactly what {@link formatEvidence} writes, but for what {@link asWritten} undoes.
 * Decode a file with `decodeTextFile`: other decoders replace bytes.
 */
export declare function parseEvidence(received: string): EvidenceFile;
export interface EvidenceOptions {
    /** Of all keys that are trusted; those of other logs do no harm. */
    readonly keys: readonly VerifierKey[];
    /** What the entry's payload is claimed to be, if anything. */
    readonly payload?: Uint8Array | undefined;
    readonly hasher: Hasher;
}
/** Parts of evidence that can contradict each other or what was given. */
export type EvidencePart = "record" | "origin" | "index" | "path" | "key" | "payload" | "timestamp";
export interface EvidenceMismatch {
    readonly kind: "mismatch";
    readonly part: EvidencePart;
    /** A sentence without a full stop that names both sides. */
    readonly message: string;
}
/** Evidence in which everything fits. It counts once every one of `signatures` is verified. */
export interface OpenedEvidence extends MatchedSignatures {
    readonly kind: "match";
    readonly checkpoint: Checkpoint;
    readonly index: number;
    /** Of the context. */
    readonly generation: number;
    readonly subject: EvidenceSubject;
}
/** What the leaf says. */
export type EvidenceSubject = {
    readonly kind: "entry";
    readonly record: EntryRecord;
} | {
    readonly kind: "context";
    readonly record: HeadRecord;
};
/** Checks all of an evidence file but its signatures, which it returns; says of the first contradiction where it is. */
export declare function openEvidence(file: EvidenceFile, options: EvidenceOptions): OpenedEvidence | EvidenceMismatch;
/** Returns SHA-256(0x00 ‖ record). [RFC 6962, section 2.1](https://www.rfc-editor.org/rfc/rfc6962#section-2.1) */
export declare function leafHash(record: Uint8Array, hasher: Hasher): Hash;
/** Returns 0x00 ‖ record. */
export declare function asLeafInput(record: Uint8Array): Uint8Array;
export declare function payloadFault({ kind, record }: EvidenceSubject, payload: Uint8Array, hasher: Hasher): string | undefined;
export declare function mismatch(part: EvidencePart, message: string): EvidenceMismatch;
