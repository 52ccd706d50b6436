/**
 * The WebAssembly Merkle core: many hashes in one call, through buffers of a fixed size.
 *
 * @module
 */
import { type Hasher } from "../core/hasher.js";
/** What the core does of a {@link Hasher}: long messages and streams belong to others. */
export interface MerkleCore extends Omit<Hasher, "stream"> {
    /** What `sha256`, and each message of `sha256Many`, may have at most. */
    readonly messageBytesMax: number;
    /** Returns how many tree nodes this instance has hashed. */
    readonly nodesHashed: () => number;
}
type CoreBuild = "simd" | "scalar";
/** Loads the core. Rejects if the runtime has no WebAssembly, or its policy forbids it. */
export declare function loadMerkleCore(build?: CoreBuild): Promise<MerkleCore>;
/** As {@link loadMerkleCore}, for callers that cannot wait. Browsers may refuse it on their main thread. */
export declare function loadMerkleCoreSync(build?: CoreBuild): MerkleCore;
export {};
