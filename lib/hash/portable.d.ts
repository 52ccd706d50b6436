import type { Hasher } from "../core/hasher.js";
/**
 * Loads SHA-256 for any runtime: in WebAssembly, or in JavaScript where compiling WebAssembly is forbidden, as in workerd and under a
 * strict Content-Security-Policy. Rejects if its digests are wrong here.
 */
export declare function loadPortableHasher(): Promise<Hasher>;
