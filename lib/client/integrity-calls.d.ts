import type { MessageInitShape } from "@bufbuild/protobuf";
import type { Client } from "@connectrpc/connect";
import type { GetCheckpointResponse, GetTreeHeadResponse, GetVerifierKeysResponse, IntegrityService, ProveConsistencyRequestSchema, ProveConsistencyResponse, ProveContextResponse, ProveCosignedResponse, ProveInclusionRequestSchema, ProveInclusionResponse, TreeProfile, VerifyContextResponse } from "../gen/converge/ledger/v1/integrity_pb.js";
import type { CallOptions, SendCall } from "./call.js";
/** The log of a context, or the node's log of logs. */
export type LogChoice = {
    readonly contextId: string;
} | {
    readonly nodeLog: true;
};
export type IntegrityCallOptions = CallOptions;
/** What to prove about an entry, beside its context. */
export type InclusionChoice = Pick<MessageInitShape<typeof ProveInclusionRequestSchema>, "sequence" | "treeSize" | "profile" | "checkpoint">;
/** Between which sizes to prove that a log only grew, and a checkpoint of it that the caller has. */
export type ConsistencyChoice = Pick<MessageInitShape<typeof ProveConsistencyRequestSchema>, "firstSize" | "secondSize" | "knownCheckpoint">;
/** Which root of a log. */
export interface TreeHeadChoice {
    /** The newest unless given. */
    readonly treeSize?: bigint;
    /** RFC 6962 unless given. */
    readonly profile?: TreeProfile;
}
/** Roots, proofs and signed checkpoints, as the server gives them: nothing here is verified. */
export interface IntegrityCalls {
    checkpoint(log: LogChoice, options?: IntegrityCallOptions): Promise<GetCheckpointResponse>;
    treeHead(log: LogChoice, head?: TreeHeadChoice, options?: IntegrityCallOptions): Promise<GetTreeHeadResponse>;
    proveInclusion(contextId: string, proof: InclusionChoice, options?: IntegrityCallOptions): Promise<ProveInclusionResponse>;
    proveConsistency(log: LogChoice, sizes: ConsistencyChoice, options?: IntegrityCallOptions): Promise<ProveConsistencyResponse>;
    /** Proves a context's newest size and root in the log of logs. */
    proveContext(contextId: string, options?: IntegrityCallOptions): Promise<ProveContextResponse>;
    /**
     * Proves an entry below the checkpoint that witnesses have cosigned last, or if `unwitnessed` below one of now. With
     * `cosignContext` the witnesses cosign the context's own checkpoint.
     */
    proveCosigned(contextId: string, proof: {
        readonly sequence: bigint;
        readonly unwitnessed?: boolean;
        readonly cosignContext?: boolean;
    }, options?: IntegrityCallOptions): Promise<ProveCosignedResponse>;
    /** Lets the server hash everything again: progress and damage, then the result. Not repeated by itself. */
    verifyContext(log: LogChoice, options?: IntegrityCallOptions): AsyncIterable<VerifyContextResponse>;
    verifierKeys(log: LogChoice, options?: IntegrityCallOptions): Promise<GetVerifierKeysResponse>;
}
/** Returns the calls of IntegrityService. */
export declare function integrityCalls(service: Client<typeof IntegrityService>, call: SendCall): IntegrityCalls;
