/**
 * The text of a checkpoint: which log, how many leaves, which root. [C2SP tlog-checkpoint](https://c2sp.org/tlog-checkpoint)
 *
 * @module
 */
import { type Hash, type Hasher } from "../hasher.js";
import { type SignatureToVerify } from "./signed-note.js";
import { type VerifierKey } from "./verifier-key.js";
export interface Checkpoint {
    readonly origin: string;
    /** Leaves in the tree. */
    readonly size: number;
    readonly root: Hash;
}
/** Returns the text that is signed. */
export declare function checkpointBody({ origin, size, root }: Checkpoint): string;
/** Throws INVALID_ARGUMENT unless `text` is exactly what {@link checkpointBody} writes: it has no extension lines. */
export declare function parseCheckpoint(text: string): Checkpoint;
/** Returns the checkpoint in a signed note, without looking at who signed. Throws INVALID_ARGUMENT. */
export declare function checkpointIn(note: string): Checkpoint;
/** Returns a whole number below 2^53 in decimal digits without leading zeros, undefined if `text` is anything else. */
export declare function parseDecimal(text: string): number | undefined;
interface CheckpointPair {
    /** Two signed notes, in any order. */
    readonly checkpoints: readonly [string, string];
    /** The consistency proof between their sizes; not needed if these are equal. */
    readonly hashes: readonly Hash[];
    readonly keys: readonly VerifierKey[];
    readonly hasher: Hasher;
}
/** It counts once every one of `signatures` is verified. */
export interface CheckedPair {
    /**
     * `same`: one state. `grown`: the second has all of the first. `fork`: two roots of one size, so the log has told two
     * histories, and the two signed checkpoints prove it to anybody. Never of two generations.
     */
    readonly kind: "same" | "grown" | "fork";
    /** The smaller, or the one given first. */
    readonly first: Checkpoint;
    readonly second: Checkpoint;
    /** Of both. At least one of each. */
    readonly signatures: readonly SignatureToVerify[];
    /** A sentence without a full stop. */
    readonly message: string;
}
interface PairMismatch {
    readonly kind: "mismatch";
    readonly part: "origin" | "key" | "proof";
    /** A sentence without a full stop that names both sides. */
    readonly message: string;
}
/**
 * Checks all of two saved checkpoints of one log, also of two of its generations, but their signatures, which it returns. A proof that fails shows only that
 * this proof is no good: ask for another. Throws INVALID_ARGUMENT if a note is malformed.
 */
export declare function checkCheckpointPair(pair: CheckpointPair): CheckedPair | PairMismatch;
export {};
