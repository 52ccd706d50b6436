/**
 * Makes evidence files, for `proveEntry`, the command `prove` and the MCP tool of that name.
 *
 * @module
 */
import type { Hasher } from "../core/hasher.js";
import type { ProveInclusionResponse } from "../gen/converge/ledger/v1/integrity_pb.js";
import { type ProvenEvidence } from "./evidence.js";
import type { LogChoice } from "./integrity-calls.js";
import type { LedgerClient } from "./ledger-client.js";
export interface Source<Part extends keyof LedgerClient = "integrity"> {
    readonly client: Pick<LedgerClient, Part>;
    readonly signal: AbortSignal;
}
export interface MadeEvidence {
    readonly text: string;
    readonly proven: ProvenEvidence;
    /** The verifier keys that the server names. */
    readonly keys: readonly string[];
}
export interface EntryName {
    readonly contextId: string;
    readonly sequence: bigint;
}
/** Returns the name of an entry; of the newest unless one is asked for. */
export declare function entryName({ client, signal }: Source<"describe">, contextId: string, asked: bigint | undefined): Promise<EntryName>;
/** Returns evidence in two steps, or with `cosignContext` in one, verified with the policy that the server names. */
export declare function cosignedEvidence({ client, signal }: Source, hasher: Hasher, { contextId, ...proof }: EntryName & {
    readonly unwitnessed?: boolean;
    readonly cosignContext?: boolean;
}): Promise<MadeEvidence & {
    readonly policy: string;
}>;
/** Tells if {@link cosignedEvidence} has failed because the node has no witnesses. */
export declare function lacksWitnesses(error: unknown): boolean;
/** Returns verified evidence of an entry that the node alone has signed. */
export declare function entryEvidence(source: Source, hasher: Hasher, entry: EntryName): Promise<MadeEvidence>;
/** Makes an evidence file of an answer and verifies it with the keys that the server names. */
export declare function evidenceOf({ client, signal }: Source, hasher: Hasher, log: LogChoice, { proof, record, checkpoint }: Pick<ProveInclusionResponse, "proof" | "record" | "checkpoint">): Promise<MadeEvidence>;
