/**
 * The two tree shapes of the ledger. They differ in how nodes are hashed and in what becomes of a
 * node without a sibling; everything else is one code.
 *
 * @module
 */
import { type Hash, type Hasher, type ProfileName, type SingleHasher } from "../../core/hasher.js";
type NodeHasher = Pick<Hasher, "parents">;
export interface TreeProfile {
    readonly name: ProfileName;
    /** Returns the hash of an inner node. */
    readonly node: (left: Hash, right: Hash, hasher: NodeHasher) => Hash;
    /** Returns what stands above the last node of a level if it has no sibling. */
    readonly odd: (last: Hash, hasher: NodeHasher) => Hash;
}
/** The log's tree. [RFC 6962, section 2.1](https://www.rfc-editor.org/rfc/rfc6962#section-2.1) */
export declare const rfc6962: TreeProfile;
/**
 * The tree of the first implementation: a node without a sibling is paired with itself, even a
 * single leaf. Trees of different sizes can have the same root, so a root counts only with its size.
 */
export declare const seed: TreeProfile;
export declare const profiles: Readonly<Record<ProfileName, TreeProfile>>;
/** Returns the root of a tree without leaves, in either profile. */
export declare function emptyRoot(hasher: SingleHasher): Hash;
export {};
