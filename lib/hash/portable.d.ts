import type { Hasher } from "../core/hasher.js";
import { type MerkleCore } from "./merkle-core.js";
/** A hasher whose trees are those of the Merkle core. */
export type CoreHasher = Hasher & Pick<MerkleCore, "nodesHashed">;
/**
 * Loads SHA-256 for any runtime: in WebAssembly, or in JavaScript where compiling WebAssembly is forbidden, as in workerd and under a
 * strict Content-Security-Policy. Rejects if its digests are wrong here.
 */
export declare function loadPortableHasher(): Promise<Hasher>;
/** The Merkle core hashes short messages and trees, and hash-wasm long messages. */
export declare function loadWasmPair(): Promise<CoreHasher>;
