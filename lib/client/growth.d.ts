import type { Hash, Hasher } from "../core/hasher.js";
import { type Checkpoint } from "../core/tlog/checkpoint.js";
import { type VerifierKey } from "../core/tlog/verifier-key.js";
export interface VerifyGrowthOptions {
    /** Verifier keys of those who are trusted to sign. */
    readonly keys: readonly string[];
    /** Returns the hashes of a consistency proof; asked only if the sizes differ and everything else fits. */
    readonly proof: (log: {
        readonly origin: string;
        readonly from: number;
        readonly to: number;
    }) => Promise<readonly Hash[]>;
    readonly hasher: Hasher;
}
/** Two states of one log, maybe in two generations, of which the second has all of the first. */
export interface ProvenGrowth {
    readonly older: Checkpoint;
    readonly newer: Checkpoint;
    readonly signers: readonly VerifierKey[];
}
/** Returns the size and root of a signed checkpoint without looking at who signed. Throws LedgerError. */
export declare function readCheckpoint(text: string): Checkpoint;
/**
 * Returns what two saved checkpoints of one log prove together. Rejects with LedgerError: CHECKPOINTS_FORK if the log
 * signed two histories, CHECKPOINTS_MISMATCH with `origin`, `key`, `order` or `proof` as its field, SIGNATURE_INVALID, or
 * what a malformed checkpoint or key gives.
 */
export declare function verifyGrowth(olderText: string, newerText: string, { keys, proof, hasher }: VerifyGrowthOptions): Promise<ProvenGrowth>;
