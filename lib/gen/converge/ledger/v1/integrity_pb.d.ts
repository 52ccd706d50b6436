import type { GenEnum, GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { InclusionProof } from "../../context/v1/context_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/integrity.proto.
 */
export declare const file_converge_ledger_v1_integrity: GenFile;
/**
 * @generated from message converge.ledger.v1.GetCheckpointRequest
 */
export type GetCheckpointRequest = Message<"converge.ledger.v1.GetCheckpointRequest"> & {
    /**
     * Leave empty if node_log is set.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * Return that of the log of logs.
     *
     * @generated from field: bool node_log = 2;
     */
    nodeLog: boolean;
};
/**
 * Describes the message converge.ledger.v1.GetCheckpointRequest.
 * Use `create(GetCheckpointRequestSchema)` to create a new message.
 */
export declare const GetCheckpointRequestSchema: GenMessage<GetCheckpointRequest>;
/**
 * @generated from message converge.ledger.v1.GetCheckpointResponse
 */
export type GetCheckpointResponse = Message<"converge.ledger.v1.GetCheckpointResponse"> & {
    /**
     * A signed note: origin, size, root, signatures. https://c2sp.org/tlog-checkpoint
     *
     * @generated from field: string checkpoint = 1;
     */
    checkpoint: string;
    /**
     * @generated from field: string origin = 2;
     */
    origin: string;
    /**
     * @generated from field: uint64 tree_size = 3;
     */
    treeSize: bigint;
    /**
     * @generated from field: bytes root = 4;
     */
    root: Uint8Array;
};
/**
 * Describes the message converge.ledger.v1.GetCheckpointResponse.
 * Use `create(GetCheckpointResponseSchema)` to create a new message.
 */
export declare const GetCheckpointResponseSchema: GenMessage<GetCheckpointResponse>;
/**
 * @generated from message converge.ledger.v1.GetTreeHeadRequest
 */
export type GetTreeHeadRequest = Message<"converge.ledger.v1.GetTreeHeadRequest"> & {
    /**
     * Leave empty if node_log is set.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: bool node_log = 2;
     */
    nodeLog: boolean;
    /**
     * At most the newest size, which is meant if it is not set.
     *
     * @generated from field: optional uint64 tree_size = 3;
     */
    treeSize?: bigint | undefined;
    /**
     * @generated from field: converge.ledger.v1.TreeProfile profile = 4;
     */
    profile: TreeProfile;
};
/**
 * Describes the message converge.ledger.v1.GetTreeHeadRequest.
 * Use `create(GetTreeHeadRequestSchema)` to create a new message.
 */
export declare const GetTreeHeadRequestSchema: GenMessage<GetTreeHeadRequest>;
/**
 * @generated from message converge.ledger.v1.GetTreeHeadResponse
 */
export type GetTreeHeadResponse = Message<"converge.ledger.v1.GetTreeHeadResponse"> & {
    /**
     * @generated from field: uint64 tree_size = 1;
     */
    treeSize: bigint;
    /**
     * @generated from field: bytes root = 2;
     */
    root: Uint8Array;
};
/**
 * Describes the message converge.ledger.v1.GetTreeHeadResponse.
 * Use `create(GetTreeHeadResponseSchema)` to create a new message.
 */
export declare const GetTreeHeadResponseSchema: GenMessage<GetTreeHeadResponse>;
/**
 * @generated from message converge.ledger.v1.ProveInclusionRequest
 */
export type ProveInclusionRequest = Message<"converge.ledger.v1.ProveInclusionRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * Of the entry: 1 to tree_size.
     *
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * The newest size if it is not set. Leave it out with checkpoint.
     *
     * @generated from field: optional uint64 tree_size = 3;
     */
    treeSize?: bigint | undefined;
    /**
     * @generated from field: converge.ledger.v1.TreeProfile profile = 4;
     */
    profile: TreeProfile;
    /**
     * Return a proof in the tree of a checkpoint, and everything else that evidence consists of. RFC 6962 only.
     *
     * @generated from field: bool checkpoint = 5;
     */
    checkpoint: boolean;
};
/**
 * Describes the message converge.ledger.v1.ProveInclusionRequest.
 * Use `create(ProveInclusionRequestSchema)` to create a new message.
 */
export declare const ProveInclusionRequestSchema: GenMessage<ProveInclusionRequest>;
/**
 * @generated from message converge.ledger.v1.ProveInclusionResponse
 */
export type ProveInclusionResponse = Message<"converge.ledger.v1.ProveInclusionResponse"> & {
    /**
     * @generated from field: converge.context.v1.InclusionProof proof = 1;
     */
    proof?: InclusionProof | undefined;
    /**
     * The leaf of the entry: its content_hash, or its leaf in the seed profile.
     *
     * @generated from field: bytes leaf_hash = 2;
     */
    leafHash: Uint8Array;
    /**
     * If the request set checkpoint: the bytes that, after a 0x00, hash to leaf_hash.
     *
     * @generated from field: bytes record = 3;
     */
    record: Uint8Array;
    /**
     * If the request set checkpoint.
     *
     * @generated from field: string checkpoint = 4;
     */
    checkpoint: string;
};
/**
 * Describes the message converge.ledger.v1.ProveInclusionResponse.
 * Use `create(ProveInclusionResponseSchema)` to create a new message.
 */
export declare const ProveInclusionResponseSchema: GenMessage<ProveInclusionResponse>;
/**
 * @generated from message converge.ledger.v1.ProveConsistencyRequest
 */
export type ProveConsistencyRequest = Message<"converge.ledger.v1.ProveConsistencyRequest"> & {
    /**
     * Leave empty if node_log is set.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: bool node_log = 2;
     */
    nodeLog: boolean;
    /**
     * @generated from field: uint64 first_size = 3;
     */
    firstSize: bigint;
    /**
     * The newest size if it is not set.
     *
     * @generated from field: optional uint64 second_size = 4;
     */
    secondSize?: bigint | undefined;
    /**
     * A signed checkpoint of the log that the client has: DATA_LOSS if this node signed it, but has another history now.
     *
     * @generated from field: string known_checkpoint = 5;
     */
    knownCheckpoint: string;
};
/**
 * Describes the message converge.ledger.v1.ProveConsistencyRequest.
 * Use `create(ProveConsistencyRequestSchema)` to create a new message.
 */
export declare const ProveConsistencyRequestSchema: GenMessage<ProveConsistencyRequest>;
/**
 * @generated from message converge.ledger.v1.ProveConsistencyResponse
 */
export type ProveConsistencyResponse = Message<"converge.ledger.v1.ProveConsistencyResponse"> & {
    /**
     * @generated from field: uint64 first_size = 1;
     */
    firstSize: bigint;
    /**
     * @generated from field: bytes first_root = 2;
     */
    firstRoot: Uint8Array;
    /**
     * @generated from field: uint64 second_size = 3;
     */
    secondSize: bigint;
    /**
     * @generated from field: bytes second_root = 4;
     */
    secondRoot: Uint8Array;
    /**
     * @generated from field: repeated bytes hashes = 5;
     */
    hashes: Uint8Array[];
};
/**
 * Describes the message converge.ledger.v1.ProveConsistencyResponse.
 * Use `create(ProveConsistencyResponseSchema)` to create a new message.
 */
export declare const ProveConsistencyResponseSchema: GenMessage<ProveConsistencyResponse>;
/**
 * @generated from message converge.ledger.v1.ProveContextRequest
 */
export type ProveContextRequest = Message<"converge.ledger.v1.ProveContextRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
};
/**
 * Describes the message converge.ledger.v1.ProveContextRequest.
 * Use `create(ProveContextRequestSchema)` to create a new message.
 */
export declare const ProveContextRequestSchema: GenMessage<ProveContextRequest>;
/**
 * @generated from message converge.ledger.v1.ProveContextResponse
 */
export type ProveContextResponse = Message<"converge.ledger.v1.ProveContextResponse"> & {
    /**
     * The newest leaf of the context.
     *
     * @generated from field: uint64 generation = 1;
     */
    generation: bigint;
    /**
     * @generated from field: uint64 tree_size = 2;
     */
    treeSize: bigint;
    /**
     * @generated from field: bytes root = 3;
     */
    root: Uint8Array;
    /**
     * The bytes that, after a 0x00, hash to the leaf of the log of logs.
     *
     * @generated from field: bytes record = 4;
     */
    record: Uint8Array;
    /**
     * In the log of logs.
     *
     * @generated from field: converge.context.v1.InclusionProof proof = 5;
     */
    proof?: InclusionProof | undefined;
    /**
     * Of the log of logs, for the size of the proof.
     *
     * @generated from field: string checkpoint = 6;
     */
    checkpoint: string;
};
/**
 * Describes the message converge.ledger.v1.ProveContextResponse.
 * Use `create(ProveContextResponseSchema)` to create a new message.
 */
export declare const ProveContextResponseSchema: GenMessage<ProveContextResponse>;
/**
 * @generated from message converge.ledger.v1.ProveCosignedRequest
 */
export type ProveCosignedRequest = Message<"converge.ledger.v1.ProveCosignedRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * Use a checkpoint of now, which the node alone has signed. Works without witnesses too.
     *
     * @generated from field: bool unwitnessed = 3;
     */
    unwitnessed: boolean;
    /**
     * Have the witnesses cosign the context's own checkpoint now, and prove the entry below that in one step. Not with unwitnessed.
     * RESOURCE_EXHAUSTED with COSIGNINGS_TOO_MANY if too many such calls wait.
     *
     * @generated from field: bool cosign_context = 4;
     */
    cosignContext: boolean;
};
/**
 * Describes the message converge.ledger.v1.ProveCosignedRequest.
 * Use `create(ProveCosignedRequestSchema)` to create a new message.
 */
export declare const ProveCosignedRequestSchema: GenMessage<ProveCosignedRequest>;
/**
 * @generated from message converge.ledger.v1.ProveCosignedResponse
 */
export type ProveCosignedResponse = Message<"converge.ledger.v1.ProveCosignedResponse"> & {
    /**
     * The text of a .tlog-proof file.
     *
     * @generated from field: string evidence = 1;
     */
    evidence: string;
    /**
     * What the evidence meets, with the keys of the log of logs. https://c2sp.org/tlog-policy
     *
     * @generated from field: string policy = 2;
     */
    policy: string;
};
/**
 * Describes the message converge.ledger.v1.ProveCosignedResponse.
 * Use `create(ProveCosignedResponseSchema)` to create a new message.
 */
export declare const ProveCosignedResponseSchema: GenMessage<ProveCosignedResponse>;
/**
 * @generated from message converge.ledger.v1.VerifyContextRequest
 */
export type VerifyContextRequest = Message<"converge.ledger.v1.VerifyContextRequest"> & {
    /**
     * Leave empty if node_log is set.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: bool node_log = 2;
     */
    nodeLog: boolean;
};
/**
 * Describes the message converge.ledger.v1.VerifyContextRequest.
 * Use `create(VerifyContextRequestSchema)` to create a new message.
 */
export declare const VerifyContextRequestSchema: GenMessage<VerifyContextRequest>;
/**
 * @generated from message converge.ledger.v1.VerifyContextResponse
 */
export type VerifyContextResponse = Message<"converge.ledger.v1.VerifyContextResponse"> & {
    /**
     * @generated from oneof converge.ledger.v1.VerifyContextResponse.step
     */
    step: {
        /**
         * @generated from field: converge.ledger.v1.VerifyProgress progress = 1;
         */
        value: VerifyProgress;
        case: "progress";
    } | {
        /**
         * @generated from field: converge.ledger.v1.VerifyDamage damage = 2;
         */
        value: VerifyDamage;
        case: "damage";
    } | {
        /**
         * The last message.
         *
         * @generated from field: converge.ledger.v1.VerifyResult result = 3;
         */
        value: VerifyResult;
        case: "result";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message converge.ledger.v1.VerifyContextResponse.
 * Use `create(VerifyContextResponseSchema)` to create a new message.
 */
export declare const VerifyContextResponseSchema: GenMessage<VerifyContextResponse>;
/**
 * @generated from message converge.ledger.v1.VerifyProgress
 */
export type VerifyProgress = Message<"converge.ledger.v1.VerifyProgress"> & {
    /**
     * @generated from field: uint64 verified = 1;
     */
    verified: bigint;
    /**
     * @generated from field: uint64 total = 2;
     */
    total: bigint;
};
/**
 * Describes the message converge.ledger.v1.VerifyProgress.
 * Use `create(VerifyProgressSchema)` to create a new message.
 */
export declare const VerifyProgressSchema: GenMessage<VerifyProgress>;
/**
 * Something that is no longer what was appended.
 *
 * @generated from message converge.ledger.v1.VerifyDamage
 */
export type VerifyDamage = Message<"converge.ledger.v1.VerifyDamage"> & {
    /**
     * The entry, or 0 if it is the tree above the entries.
     *
     * @generated from field: uint64 sequence = 1;
     */
    sequence: bigint;
    /**
     * What does not match, for people.
     *
     * @generated from field: string detail = 2;
     */
    detail: string;
};
/**
 * Describes the message converge.ledger.v1.VerifyDamage.
 * Use `create(VerifyDamageSchema)` to create a new message.
 */
export declare const VerifyDamageSchema: GenMessage<VerifyDamage>;
/**
 * @generated from message converge.ledger.v1.VerifyResult
 */
export type VerifyResult = Message<"converge.ledger.v1.VerifyResult"> & {
    /**
     * @generated from field: uint64 tree_size = 1;
     */
    treeSize: bigint;
    /**
     * Computed from the entries that were read.
     *
     * @generated from field: bytes root = 2;
     */
    root: Uint8Array;
    /**
     * How many damaged entries and tree nodes were found. 0 means that everything is as it was appended.
     *
     * @generated from field: uint64 damaged = 3;
     */
    damaged: bigint;
};
/**
 * Describes the message converge.ledger.v1.VerifyResult.
 * Use `create(VerifyResultSchema)` to create a new message.
 */
export declare const VerifyResultSchema: GenMessage<VerifyResult>;
/**
 * @generated from message converge.ledger.v1.GetVerifierKeysRequest
 */
export type GetVerifierKeysRequest = Message<"converge.ledger.v1.GetVerifierKeysRequest"> & {
    /**
     * Leave empty if node_log is set.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: bool node_log = 2;
     */
    nodeLog: boolean;
};
/**
 * Describes the message converge.ledger.v1.GetVerifierKeysRequest.
 * Use `create(GetVerifierKeysRequestSchema)` to create a new message.
 */
export declare const GetVerifierKeysRequestSchema: GenMessage<GetVerifierKeysRequest>;
/**
 * @generated from message converge.ledger.v1.GetVerifierKeysResponse
 */
export type GetVerifierKeysResponse = Message<"converge.ledger.v1.GetVerifierKeysResponse"> & {
    /**
     * @generated from field: string origin = 1;
     */
    origin: string;
    /**
     * Every key that ever signed, newest first, as signed-note verifier keys. https://c2sp.org/signed-note
     *
     * @generated from field: repeated string verifier_keys = 2;
     */
    verifierKeys: string[];
};
/**
 * Describes the message converge.ledger.v1.GetVerifierKeysResponse.
 * Use `create(GetVerifierKeysResponseSchema)` to create a new message.
 */
export declare const GetVerifierKeysResponseSchema: GenMessage<GetVerifierKeysResponse>;
/**
 * The shape of a tree.
 *
 * @generated from enum converge.ledger.v1.TreeProfile
 */
export declare enum TreeProfile {
    /**
     * The same as TREE_PROFILE_RFC6962.
     *
     * @generated from enum value: TREE_PROFILE_UNSPECIFIED = 0;
     */
    UNSPECIFIED = 0,
    /**
     * @generated from enum value: TREE_PROFILE_RFC6962 = 1;
     */
    RFC6962 = 1,
    /**
     * That of the first implementation: other leaves, other nodes, and a node without a sibling is paired with itself. Computed
     * from all entries on demand. Its roots count only together with their size.
     *
     * @generated from enum value: TREE_PROFILE_SEED = 2;
     */
    SEED = 2
}
/**
 * Describes the enum converge.ledger.v1.TreeProfile.
 */
export declare const TreeProfileSchema: GenEnum<TreeProfile>;
/**
 * Every context is a log: an RFC 6962 Merkle tree whose leaves are the content hashes of its entries. Each node has
 * one more log, the log of logs, with a leaf for each new size of a context, so that one checkpoint covers them all.
 *
 * Errors are as described for converge.context.v1.ContextService. For sizes and indexes that a log does not
 * have the calls return OUT_OF_RANGE, which names the newest.
 *
 * @generated from service converge.ledger.v1.IntegrityService
 */
export declare const IntegrityService: GenService<{
    /**
     * Signs the newest state of a log: a C2SP tlog-checkpoint. The size and root are on disk before they are signed.
     *
     * @generated from rpc converge.ledger.v1.IntegrityService.GetCheckpoint
     */
    getCheckpoint: {
        methodKind: "unary";
        input: typeof GetCheckpointRequestSchema;
        output: typeof GetCheckpointResponseSchema;
    };
    /**
     * Returns the root of a log at its newest or any past size.
     *
     * @generated from rpc converge.ledger.v1.IntegrityService.GetTreeHead
     */
    getTreeHead: {
        methodKind: "unary";
        input: typeof GetTreeHeadRequestSchema;
        output: typeof GetTreeHeadResponseSchema;
    };
    /**
     * Proves that an entry is in a context.
     *
     * @generated from rpc converge.ledger.v1.IntegrityService.ProveInclusion
     */
    proveInclusion: {
        methodKind: "unary";
        input: typeof ProveInclusionRequestSchema;
        output: typeof ProveInclusionResponseSchema;
    };
    /**
     * Proves that a log only grew from one size to another. RFC 6962, section 2.1.2.
     *
     * @generated from rpc converge.ledger.v1.IntegrityService.ProveConsistency
     */
    proveConsistency: {
        methodKind: "unary";
        input: typeof ProveConsistencyRequestSchema;
        output: typeof ProveConsistencyResponseSchema;
    };
    /**
     * Proves that a size and root of a context are in the log of logs. NOT_FOUND if the context has no entries.
     *
     * @generated from rpc converge.ledger.v1.IntegrityService.ProveContext
     */
    proveContext: {
        methodKind: "unary";
        input: typeof ProveContextRequestSchema;
        output: typeof ProveContextResponseSchema;
    };
    /**
     * Proves an entry in two steps: in its context, and that in the checkpoint of the log of logs that witnesses have cosigned.
     * FAILED_PRECONDITION with NOT_COSIGNED_YET until their next round, QUORUM_NOT_MET if that has failed, WITNESSES_OFF if there are none.
     *
     * @generated from rpc converge.ledger.v1.IntegrityService.ProveCosigned
     */
    proveCosigned: {
        methodKind: "unary";
        input: typeof ProveCosignedRequestSchema;
        output: typeof ProveCosignedResponseSchema;
    };
    /**
     * Hashes everything that is stored of a context again and compares: streams progress and damage, then the result.
     *
     * @generated from rpc converge.ledger.v1.IntegrityService.VerifyContext
     */
    verifyContext: {
        methodKind: "server_streaming";
        input: typeof VerifyContextRequestSchema;
        output: typeof VerifyContextResponseSchema;
    };
    /**
     * Returns the keys that checkpoints of a log are signed with.
     *
     * @generated from rpc converge.ledger.v1.IntegrityService.GetVerifierKeys
     */
    getVerifierKeys: {
        methodKind: "unary";
        input: typeof GetVerifierKeysRequestSchema;
        output: typeof GetVerifierKeysResponseSchema;
    };
}>;
