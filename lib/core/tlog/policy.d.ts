/**
 * Whose signatures make a checkpoint count: logs, witnesses, and a quorum of those. [C2SP tlog-policy](https://c2sp.org/tlog-policy)
 *
 * @module
 */
import type { SingleHasher } from "../hasher.js";
import { type VerifierKey } from "./verifier-key.js";
export interface Witness {
    /** What the policy calls it. */
    readonly name: string;
    readonly key: VerifierKey;
    readonly url: string | undefined;
}
interface Group {
    readonly name: string;
    readonly threshold: number;
    /** Names of witnesses and of earlier groups. */
    readonly members: readonly string[];
}
export interface Policy {
    readonly logs: readonly VerifierKey[];
    readonly witnesses: readonly Witness[];
    readonly groups: readonly Group[];
    /** The name of a witness or a group, or `none`. */
    readonly quorum: string;
}
export declare const noWitnesses: Policy;
/** Throws POLICY_INVALID, which names the line. Unlike the specification it takes one key for several logs, as generations have. */
export declare function parsePolicy(received: string, hasher: SingleHasher): Policy;
/** Returns a policy for those who verify: addresses may hold secrets, and are left out. */
export declare function formatPolicy({ logs, witnesses, groups, quorum }: Policy, hasher: SingleHasher): string;
/** Tells if the cosignatures of the witnesses with these names are enough. */
export declare function meetsQuorum({ groups, quorum }: Policy, cosigned: readonly string[]): boolean;
/** Tells if two sets of witnesses without a common member can both meet the quorum. */
export declare function canBeMetTwice({ groups, quorum }: Policy): boolean;
export {};
