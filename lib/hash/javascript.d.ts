/**
 * SHA-256 in plain JavaScript, for runtimes that forbid compiling WebAssembly. WebCrypto cannot serve there, because its digests are
 * asynchronous and take no pieces. [FIPS 180-4](https://doi.org/10.6028/NIST.FIPS.180-4)
 *
 * @module
 */
import { type Hasher } from "../core/hasher.js";
export declare function createJavaScriptHasher(): Hasher;
