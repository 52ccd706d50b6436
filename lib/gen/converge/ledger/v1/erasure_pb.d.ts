import type { GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/erasure.proto.
 */
export declare const file_converge_ledger_v1_erasure: GenFile;
/**
 * @generated from message converge.ledger.v1.EraseRequest
 */
export type EraseRequest = Message<"converge.ledger.v1.EraseRequest"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * The first entry to erase; 1 unless set.
     *
     * @generated from field: optional uint64 from_sequence = 2;
     */
    fromSequence?: bigint | undefined;
    /**
     * The last entry to erase; the newest unless set.
     *
     * @generated from field: optional uint64 to_sequence = 3;
     */
    toSequence?: bigint | undefined;
    /**
     * Erase all entries, and take the context off lists until it gets a new one. Set either this or a sequence.
     *
     * @generated from field: bool whole = 4;
     */
    whole: boolean;
    /**
     * At most 256 bytes. Every reader sees it, and it cannot be erased.
     *
     * @generated from field: string reason = 5;
     */
    reason: string;
    /**
     * At most 128 bytes. A retry with the same key does not erase entries that were appended since the first attempt.
     *
     * @generated from field: string idempotency_key = 6;
     */
    idempotencyKey: string;
};
/**
 * Describes the message converge.ledger.v1.EraseRequest.
 * Use `create(EraseRequestSchema)` to create a new message.
 */
export declare const EraseRequestSchema: GenMessage<EraseRequest>;
/**
 * @generated from message converge.ledger.v1.EraseResponse
 */
export type EraseResponse = Message<"converge.ledger.v1.EraseResponse"> & {
    /**
     * Both inclusive.
     *
     * @generated from field: uint64 from_sequence = 1;
     */
    fromSequence: bigint;
    /**
     * @generated from field: uint64 to_sequence = 2;
     */
    toSequence: bigint;
    /**
     * The entry that records the erasure.
     *
     * @generated from field: uint64 record_sequence = 3;
     */
    recordSequence: bigint;
    /**
     * True if it was recorded before this call; nothing was appended.
     *
     * @generated from field: bool duplicate = 4;
     */
    duplicate: boolean;
    /**
     * Nodes that may still have the contents. They erase as soon as they can; a call with these two sequences tells if they have.
     *
     * @generated from field: repeated converge.ledger.v1.PendingNode pending = 5;
     */
    pending: PendingNode[];
    /**
     * Places in the storage where the erased bytes can stay until the operator acts, though no call returns them. Empty for a data
     * directory, whose files are wiped; never empty on PostgreSQL.
     *
     * @generated from field: repeated converge.ledger.v1.Remnant remnants = 6;
     */
    remnants: Remnant[];
};
/**
 * Describes the message converge.ledger.v1.EraseResponse.
 * Use `create(EraseResponseSchema)` to create a new message.
 */
export declare const EraseResponseSchema: GenMessage<EraseResponse>;
/**
 * @generated from message converge.ledger.v1.Remnant
 */
export type Remnant = Message<"converge.ledger.v1.Remnant"> & {
    /**
     * @generated from field: string place = 1;
     */
    place: string;
    /**
     * How the bytes are removed from there.
     *
     * @generated from field: string remedy = 2;
     */
    remedy: string;
};
/**
 * Describes the message converge.ledger.v1.Remnant.
 * Use `create(RemnantSchema)` to create a new message.
 */
export declare const RemnantSchema: GenMessage<Remnant>;
/**
 * @generated from message converge.ledger.v1.PendingNode
 */
export type PendingNode = Message<"converge.ledger.v1.PendingNode"> & {
    /**
     * Its name; empty for a server that is not in a cluster.
     *
     * @generated from field: string node = 1;
     */
    node: string;
    /**
     * @generated from field: string why = 2;
     */
    why: string;
};
/**
 * Describes the message converge.ledger.v1.PendingNode.
 * Use `create(PendingNodeSchema)` to create a new message.
 */
export declare const PendingNodeSchema: GenMessage<PendingNode>;
/**
 * @generated from message converge.ledger.v1.CompactRequest
 */
export type CompactRequest = Message<"converge.ledger.v1.CompactRequest"> & {};
/**
 * Describes the message converge.ledger.v1.CompactRequest.
 * Use `create(CompactRequestSchema)` to create a new message.
 */
export declare const CompactRequestSchema: GenMessage<CompactRequest>;
/**
 * @generated from message converge.ledger.v1.CompactResponse
 */
export type CompactResponse = Message<"converge.ledger.v1.CompactResponse"> & {
    /**
     * @generated from field: uint64 bytes_before = 1;
     */
    bytesBefore: bigint;
    /**
     * @generated from field: uint64 bytes_after = 2;
     */
    bytesAfter: bigint;
};
/**
 * Describes the message converge.ledger.v1.CompactResponse.
 * Use `create(CompactResponseSchema)` to create a new message.
 */
export declare const CompactResponseSchema: GenMessage<CompactResponse>;
/**
 * Errors are as described for converge.context.v1.ContextService.
 *
 * @generated from service converge.ledger.v1.ErasureService
 */
export declare const ErasureService: GenService<{
    /**
     * Destroys id, key, payload and metadata of entries; sequences, times and hashes stay. It first appends an entry with the key
     * "converge-ledger/erasure" that records who erased what and why. From then on the erasure is certain, even if the call fails.
     *
     * @generated from rpc converge.ledger.v1.ErasureService.Erase
     */
    erase: {
        methodKind: "unary";
        input: typeof EraseRequestSchema;
        output: typeof EraseResponseSchema;
    };
    /**
     * Gives free space in the storage of this server back to the disk. Appends wait meanwhile. On PostgreSQL it also removes erased
     * bytes from the files of the table, and reads and appends of all servers wait.
     *
     * @generated from rpc converge.ledger.v1.ErasureService.Compact
     */
    compact: {
        methodKind: "unary";
        input: typeof CompactRequestSchema;
        output: typeof CompactResponseSchema;
    };
}>;
