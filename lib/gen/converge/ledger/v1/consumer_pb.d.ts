import type { GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/consumer.proto.
 */
export declare const file_converge_ledger_v1_consumer: GenFile;
/**
 * @generated from message converge.ledger.v1.Consumer
 */
export type Consumer = Message<"converge.ledger.v1.Consumer"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * @generated from field: string prefix = 2;
     */
    prefix: string;
    /**
     * @generated from field: string key = 3;
     */
    key: string;
    /**
     * Empty for the beginning.
     *
     * @generated from field: string cursor = 4;
     */
    cursor: string;
    /**
     * Nanoseconds since the Unix epoch.
     *
     * @generated from field: uint64 saved_at_ns = 5;
     */
    savedAtNs: bigint;
    /**
     * Missing if the caller has neither operate nor read for all of the prefix, or if it cannot be measured now.
     *
     * @generated from field: converge.ledger.v1.ConsumerLag lag = 6;
     */
    lag?: ConsumerLag | undefined;
};
/**
 * Describes the message converge.ledger.v1.Consumer.
 * Use `create(ConsumerSchema)` to create a new message.
 */
export declare const ConsumerSchema: GenMessage<Consumer>;
/**
 * @generated from message converge.ledger.v1.ConsumerLag
 */
export type ConsumerLag = Message<"converge.ledger.v1.ConsumerLag"> & {
    /**
     * The entries that the next run of the worker gets.
     *
     * @generated from field: uint64 entries = 1;
     */
    entries: bigint;
    /**
     * True if the count ended at the bound of its work: there may be more.
     *
     * @generated from field: bool lower_bound = 2;
     */
    lowerBound: boolean;
    /**
     * The age of the first of these entries; 0 without any.
     *
     * @generated from field: double seconds = 3;
     */
    seconds: number;
    /**
     * The first of them as CONTEXT@SEQUENCE; empty without any, or without read for all of the prefix.
     *
     * @generated from field: string first = 4;
     */
    first: string;
};
/**
 * Describes the message converge.ledger.v1.ConsumerLag.
 * Use `create(ConsumerLagSchema)` to create a new message.
 */
export declare const ConsumerLagSchema: GenMessage<ConsumerLag>;
/**
 * @generated from message converge.ledger.v1.GetConsumerRequest
 */
export type GetConsumerRequest = Message<"converge.ledger.v1.GetConsumerRequest"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
};
/**
 * Describes the message converge.ledger.v1.GetConsumerRequest.
 * Use `create(GetConsumerRequestSchema)` to create a new message.
 */
export declare const GetConsumerRequestSchema: GenMessage<GetConsumerRequest>;
/**
 * @generated from message converge.ledger.v1.GetConsumerResponse
 */
export type GetConsumerResponse = Message<"converge.ledger.v1.GetConsumerResponse"> & {
    /**
     * @generated from field: converge.ledger.v1.Consumer consumer = 1;
     */
    consumer?: Consumer | undefined;
};
/**
 * Describes the message converge.ledger.v1.GetConsumerResponse.
 * Use `create(GetConsumerResponseSchema)` to create a new message.
 */
export declare const GetConsumerResponseSchema: GenMessage<GetConsumerResponse>;
/**
 * @generated from message converge.ledger.v1.SaveConsumerRequest
 */
export type SaveConsumerRequest = Message<"converge.ledger.v1.SaveConsumerRequest"> & {
    /**
     * Has the form of a context id.
     *
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * As in FollowContextsRequest.
     *
     * @generated from field: string prefix = 2;
     */
    prefix: string;
    /**
     * @generated from field: string key = 3;
     */
    key: string;
    /**
     * The cursor of an event of FollowContexts. Any of these makes the save a reset: "now" for the end of the ledger, empty for its
     * beginning, a time such as 2h or 2026-12-24T18:30, and CONTEXT@SEQUENCE of the first waiting entry, which is then passed.
     *
     * @generated from field: string cursor = 4;
     */
    cursor: string;
    /**
     * Makes the save of a cursor a reset, too. A reset holds until a worker has continued from it, or a save without previous follows.
     *
     * @generated from field: bool reset = 5;
     */
    reset: boolean;
    /**
     * From a worker that follows resets: the cursor that it has last read or saved, or was told to continue at. Such a save is no reset.
     * NOT_FOUND if the consumer was deleted since.
     *
     * @generated from field: optional string previous = 6;
     */
    previous?: string | undefined;
};
/**
 * Describes the message converge.ledger.v1.SaveConsumerRequest.
 * Use `create(SaveConsumerRequestSchema)` to create a new message.
 */
export declare const SaveConsumerRequestSchema: GenMessage<SaveConsumerRequest>;
/**
 * Both fields answer a save with previous.
 *
 * @generated from message converge.ledger.v1.SaveConsumerResponse
 */
export type SaveConsumerResponse = Message<"converge.ledger.v1.SaveConsumerResponse"> & {
    /**
     * The worker is to continue at this cursor: after a reset, or where its share begins.
     *
     * @generated from field: optional string continue_at = 1;
     */
    continueAt?: string | undefined;
    /**
     * True if another worker has saved under the name since.
     *
     * @generated from field: bool has_other_worker = 2;
     */
    hasOtherWorker: boolean;
};
/**
 * Describes the message converge.ledger.v1.SaveConsumerResponse.
 * Use `create(SaveConsumerResponseSchema)` to create a new message.
 */
export declare const SaveConsumerResponseSchema: GenMessage<SaveConsumerResponse>;
/**
 * @generated from message converge.ledger.v1.ListConsumersRequest
 */
export type ListConsumersRequest = Message<"converge.ledger.v1.ListConsumersRequest"> & {
    /**
     * Exclusive: the last name of the page before.
     *
     * @generated from field: string start_after = 1;
     */
    startAfter: string;
    /**
     * At most 100, which is also the default.
     *
     * @generated from field: uint32 limit = 2;
     */
    limit: number;
};
/**
 * Describes the message converge.ledger.v1.ListConsumersRequest.
 * Use `create(ListConsumersRequestSchema)` to create a new message.
 */
export declare const ListConsumersRequestSchema: GenMessage<ListConsumersRequest>;
/**
 * @generated from message converge.ledger.v1.ListConsumersResponse
 */
export type ListConsumersResponse = Message<"converge.ledger.v1.ListConsumersResponse"> & {
    /**
     * @generated from field: repeated converge.ledger.v1.Consumer consumers = 1;
     */
    consumers: Consumer[];
    /**
     * @generated from field: bool more = 2;
     */
    more: boolean;
};
/**
 * Describes the message converge.ledger.v1.ListConsumersResponse.
 * Use `create(ListConsumersResponseSchema)` to create a new message.
 */
export declare const ListConsumersResponseSchema: GenMessage<ListConsumersResponse>;
/**
 * @generated from message converge.ledger.v1.DeleteConsumerRequest
 */
export type DeleteConsumerRequest = Message<"converge.ledger.v1.DeleteConsumerRequest"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
};
/**
 * Describes the message converge.ledger.v1.DeleteConsumerRequest.
 * Use `create(DeleteConsumerRequestSchema)` to create a new message.
 */
export declare const DeleteConsumerRequestSchema: GenMessage<DeleteConsumerRequest>;
/**
 * @generated from message converge.ledger.v1.DeleteConsumerResponse
 */
export type DeleteConsumerResponse = Message<"converge.ledger.v1.DeleteConsumerResponse"> & {
    /**
     * False if there was no such consumer.
     *
     * @generated from field: bool deleted = 1;
     */
    deleted: boolean;
};
/**
 * Describes the message converge.ledger.v1.DeleteConsumerResponse.
 * Use `create(DeleteConsumerResponseSchema)` to create a new message.
 */
export declare const DeleteConsumerResponseSchema: GenMessage<DeleteConsumerResponse>;
/**
 * A worker reads its cursor, calls LedgerService/FollowContexts with it, and saves a newer one from time to time. There are no leases:
 * the last save wins. Scopes cover the name of a consumer as they cover a context id. Errors are as described for
 * converge.context.v1.ContextService.
 *
 * Workers that divide the contexts of NAME each have a consumer NAME/share-INDEX-of-COUNT. A save or a deletion of NAME applies to all.
 *
 * @generated from service converge.ledger.v1.ConsumerService
 */
export declare const ConsumerService: GenService<{
    /**
     * Needs append for the name. NOT_FOUND if there is no such consumer.
     *
     * @generated from rpc converge.ledger.v1.ConsumerService.GetConsumer
     */
    getConsumer: {
        methodKind: "unary";
        input: typeof GetConsumerRequestSchema;
        output: typeof GetConsumerResponseSchema;
    };
    /**
     * Stores a position, and creates the consumer if necessary. Needs append for the name, and read for all of the prefix.
     * FAILED_PRECONDITION if the consumer has another prefix or key.
     *
     * @generated from rpc converge.ledger.v1.ConsumerService.SaveConsumer
     */
    saveConsumer: {
        methodKind: "unary";
        input: typeof SaveConsumerRequestSchema;
        output: typeof SaveConsumerResponseSchema;
    };
    /**
     * Lists the consumers whose names the caller may read or append to, or all with operate, in the byte order of their names.
     *
     * @generated from rpc converge.ledger.v1.ConsumerService.ListConsumers
     */
    listConsumers: {
        methodKind: "unary";
        input: typeof ListConsumersRequestSchema;
        output: typeof ListConsumersResponseSchema;
    };
    /**
     * Needs append for the name.
     *
     * @generated from rpc converge.ledger.v1.ConsumerService.DeleteConsumer
     */
    deleteConsumer: {
        methodKind: "unary";
        input: typeof DeleteConsumerRequestSchema;
        output: typeof DeleteConsumerResponseSchema;
    };
}>;
