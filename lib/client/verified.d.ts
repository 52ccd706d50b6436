/**
 * What the package exports as `converge-ledger/verified`: a client that verifies every response, and evidence files.
 *
 * @module
 */
export type { ProvenChain, VerifyChainOptions } from "./chain.js";
export type { ProvenEvidence, VerifyEvidenceOptions } from "./evidence.js";
export type { MadeChain, ProveChainOptions } from "./make-chain.js";
export type { MadeEvidence } from "./make-evidence.js";
export { proveChain, proveEntry, verifyChain, verifyEvidence } from "./proof-calls.js";
export type { ProveOptions } from "./when-cosigned.js";
export { createVerifiedClient, type VerifiedClient, type VerifiedClientOptions } from "./verified-client.js";
export { VerificationError } from "./verification-error.js";
export { loadPortableHasher } from "../hash/portable.js";
