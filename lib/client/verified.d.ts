/**
 * What the package exports as `converge-ledger/verified`: a client that verifies every response, and evidence files.
 *
 * @module
 */
export { type ProvenChain, verifyChain, type VerifyChainOptions } from "./chain.js";
export { type MadeChain, proveChain, type ProveChainOptions } from "./make-chain.js";
export type { MadeEvidence } from "./make-evidence.js";
export { proveEntry } from "./prove-entry.js";
export type { ProveOptions } from "./when-cosigned.js";
export { type ProvenEvidence, verifyEvidence, type VerifyEvidenceOptions } from "./evidence.js";
export { createVerifiedClient, type VerifiedClient, type VerifiedClientOptions } from "./verified-client.js";
export { VerificationError } from "./verification-error.js";
export { loadPortableHasher } from "../hash/portable.js";
