/**
 * The functions for evidence as the package exports them: the hasher is optional, and a payload has any form that `append` takes.
 *
 * @module
 */
import type { Hasher } from "../core/hasher.js";
import type { EntryReference } from "./causes.js";
import * as chain from "./chain.js";
import { type Payload } from "./entry.js";
import * as evidence from "./evidence.js";
import type { LedgerClient } from "./ledger-client.js";
import * as makeChain from "./make-chain.js";
import type { MadeEvidence } from "./make-evidence.js";
import type { ProveOptions } from "./when-cosigned.js";
type WithOptionalHasher<Options> = Omit<Options, "hasher"> & {
    readonly hasher?: Hasher | undefined;
};
type WithAnyPayload<Options> = Omit<Options, "payload"> & {
    /** The claimed payload of the entry. A JSON value is compared as `append` writes it. */
    readonly payload?: Payload | undefined;
};
/**
 * Returns the evidence of an entry, as `converge-ledger prove` writes it. On a server with witnesses it waits until they have cosigned
 * the entry. Rejects with VerificationError if `entry` has another hash than the stored entry.
 */
export declare function proveEntry(client: Pick<LedgerClient, "integrity">, entry: EntryReference, options?: WithOptionalHasher<ProveOptions>): Promise<MadeEvidence>;
/** Returns evidence of an entry and all its causes. A cause that cannot be proven is listed in `chain.unproven`. */
export declare function proveChain(client: Pick<LedgerClient, "why" | "get" | "integrity">, entry: EntryReference, options?: WithOptionalHasher<makeChain.ProveChainOptions>): Promise<makeChain.MadeChain>;
/** Returns the facts that evidence proves, without a server. Rejects with LedgerError if the evidence is not valid. */
export declare function verifyEvidence(text: string, options?: WithAnyPayload<WithOptionalHasher<evidence.VerifyEvidenceOptions>>): Promise<evidence.ProvenEvidence>;
/** Like {@link verifyEvidence}, for evidence of a chain. `payload` is compared with that of the chain's subject. */
export declare function verifyChain(text: string, options?: WithAnyPayload<WithOptionalHasher<chain.VerifyChainOptions>>): Promise<chain.ProvenChain>;
export {};
