/** A 32-byte SHA-256 digest. */
export type Hash = Uint8Array;
export declare const hashBytes = 32;
/** SHA-256 (FIPS 180-4) of one message. Not reentrant. */
export interface SingleHasher {
    /** Returns the digest of `bytes` in a fresh array. */
    sha256(bytes: Uint8Array): Hash;
    /** Begins a digest over bytes that come in pieces. */
    stream(): HashStream;
}
/** The shape of a tree: see `merkle/tree-profile.ts`. */
export type ProfileName = "rfc6962" | "seed";
/** The right edge of a tree: the roots of the perfect subtrees that cover its leaves. */
export interface Frontier {
    /** Leaves so far. Its 1-bits say which subtrees there are. */
    readonly size: number;
    /** One root per 1-bit of `size`, packed, largest subtree first. */
    readonly subtrees: Uint8Array;
}
/**
 * SHA-256 as the core needs it: one message, many, and the nodes of trees. Hashes that belong together are
 * packed, 32 bytes each. Implementations are in `src/hash`; `merkle/batch-hashing.ts` makes one of a
 * SingleHasher. Results are fresh arrays; inputs of any length are taken, in bounded memory beside the result.
 */
export interface Hasher extends SingleHasher {
    /** Returns the packed digests of `messages`, in their order. It is for leaves, which the Merkle core hashes four at a time. */
    sha256Many(messages: readonly Uint8Array[]): Uint8Array;
    /**
     * Returns the packed parents of the packed nodes of one level. A last node without a sibling has no
     * parent here: what becomes of it is the business of the tree's edge.
     */
    parents(level: Uint8Array, profile: ProfileName): Uint8Array;
    /**
     * Returns all complete nodes above packed `leaves`, level by level: their parents, the parents of those,
     * and so on, until a level has less than two nodes.
     */
    pyramid(leaves: Uint8Array, profile: ProfileName): Uint8Array;
    /** Returns the frontier after packed `leaves` more. Cost: one node per leaf. */
    extend(frontier: Frontier, leaves: Uint8Array, profile: ProfileName): Frontier;
}
/** One digest in progress. Memory does not grow with the input. */
export interface HashStream {
    update(bytes: Uint8Array): void;
    /** Ends the stream; neither method may be called afterwards. */
    digest(): Hash;
}
/** Returns hashes side by side in one array. */
export declare function packHashes(hashes: readonly Hash[]): Uint8Array;
/** Returns a copy of one of the hashes that stand side by side. Unlike a view, it does not keep the others in memory. */
export declare function copyOfHash(packed: Uint8Array, index: number): Hash;
/** Returns views of the hashes that stand side by side. */
export declare function unpackHashes(packed: Uint8Array): Hash[];
