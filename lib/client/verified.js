export { proveChain, proveEntry, verifyChain, verifyEvidence } from "./proof-calls.js";
export { createVerifiedClient } from "./verified-client.js";
export { VerificationError } from "./verification-error.js";
export { loadPortableHasher } from "../hash/portable.js";
