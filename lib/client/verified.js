export { verifyChain } from "./chain.js";
export { proveChain } from "./make-chain.js";
export { proveEntry } from "./prove-entry.js";
export { verifyEvidence } from "./evidence.js";
export { createVerifiedClient } from "./verified-client.js";
export { VerificationError } from "./verification-error.js";
export { loadPortableHasher } from "../hash/portable.js";
