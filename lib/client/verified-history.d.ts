/**
 * What a client knows of a context without trusting anybody: the frontier of its tree, grown entry by entry from
 * contents that were hashed here.
 *
 * @module
 */
import { type Frontier, type Hash, type Hasher } from "../core/hasher.js";
import type { Entry, InclusionProof } from "../gen/converge/context/v1/context_pb.js";
export declare class VerifiedHistory {
    #private;
    /** `frontier` is one that was verified before; none for a history from its first entry on. */
    constructor(contextId: string, hasher: Hasher, frontier?: Frontier);
    /** How many entries were verified, and what it takes to go on after them. */
    get frontier(): Frontier;
    get root(): Hash;
    /** Takes the next entry. Throws VerificationError, having taken nothing; for an erased one too, unless its erasure `isProven`. */
    add(entry: Entry, root?: Uint8Array, isProven?: boolean): void;
    /** Takes the hashes of entries that are not sent. Throws VerificationError, having taken nothing. */
    skip(hashes: Uint8Array, through: bigint, root: Uint8Array): void;
    /** Forgets what was taken since the history had this frontier. */
    rewind(frontier: Frontier): void;
    /** Throws VerificationError unless `frontier` is the one that was verified here. */
    match(frontier: Frontier): void;
}
/** Returns the content hash of an entry, computed from its fields. Throws VerificationError if it came with another. */
export declare function verifiedHash(contextId: string, entry: Entry, hasher: Hasher): Hash;
/** Returns the tree that ends with an entry, whose hash is `leaf`. Throws VerificationError unless `proof` shows that. */
export declare function provenTree({ sequence }: Entry, leaf: Hash, proof: InclusionProof | undefined, hasher: Hasher): {
    readonly size: number;
    readonly root: Hash;
};
/** Returns a frontier as the server sends it. Throws VerificationError if it is none. */
export declare function receivedFrontier(message: {
    size: bigint;
    subtrees: readonly Uint8Array[];
}): Frontier;
