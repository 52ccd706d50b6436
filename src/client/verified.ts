/**
 * What the package exports as `converge-ledger/verified`: a client that verifies every response, and evidence files.
 *
 * @module
 */

export type { ProvenChain, VerifyChainOptions } from "./chain.ts";
export type { ProvenEvidence, VerifyEvidenceOptions } from "./evidence.ts";
export type { MadeChain, ProveChainOptions } from "./make-chain.ts";
export type { MadeEvidence } from "./make-evidence.ts";
export { proveChain, proveEntry, verifyChain, verifyEvidence } from "./proof-calls.ts";
export type { ProveOptions } from "./when-cosigned.ts";
export { createVerifiedClient, type VerifiedClient, type VerifiedClientOptions } from "./verified-client.ts";
export { VerificationError } from "./verification-error.ts";
export { loadPortableHasher } from "../hash/portable.ts";
