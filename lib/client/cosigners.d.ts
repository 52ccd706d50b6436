import { type Policy } from "../core/tlog/policy.js";
import type { VerifierKey } from "../core/tlog/verifier-key.js";
/** A witness whose cosignature was verified. */
export interface Cosigner {
    /** What the policy calls it. */
    readonly name: string;
    readonly key: VerifierKey;
    /** When it cosigned, by its own clock. */
    readonly time: Date;
}
/** Returns who has cosigned a checkpoint. Rejects with LedgerError: SIGNATURE_INVALID, or QUORUM_NOT_MET. */
export declare function checkQuorum(checkpoint: string, policy: Policy): Promise<Cosigner[]>;
