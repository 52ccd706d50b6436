/**
 * The conditions under which two auditors cannot both accept contradicting histories of a context.
 *
 * @module
 */
import { type Policy } from "../core/tlog/policy.js";
import type { VerifierKey } from "../core/tlog/verifier-key.js";
/** Throws POLICY_INVALID if policy and keys would admit two histories, CONTEXT_NOT_COSIGNED if `origin` is no hashed origin. */
export declare function checkCosignedContext(origin: string, policy: Policy, keys: readonly VerifierKey[]): void;
