/**
 * What the package exports as `converge-ledger/verified`: a client that verifies every response, and evidence files.
 *
 * @module
 */

export { type ProvenChain, verifyChain, type VerifyChainOptions } from "./chain.ts";
export { type MadeChain, proveChain, type ProveChainOptions } from "./make-chain.ts";
export type { MadeEvidence } from "./make-evidence.ts";
export { proveEntry } from "./prove-entry.ts";
export type { ProveOptions } from "./when-cosigned.ts";
export { type ProvenEvidence, verifyEvidence, type VerifyEvidenceOptions } from "./evidence.ts";
export { createVerifiedClient, type VerifiedClient, type VerifiedClientOptions } from "./verified-client.ts";
export { VerificationError } from "./verification-error.ts";
export { loadPortableHasher } from "../hash/portable.ts";
