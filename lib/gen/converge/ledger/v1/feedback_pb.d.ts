import type { GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/feedback.proto.
 */
export declare const file_converge_ledger_v1_feedback: GenFile;
/**
 * Names a message by the entry that first stored it. AddFeedback also takes the application's id.
 *
 * @generated from message converge.ledger.v1.MessagePlace
 */
export type MessagePlace = Message<"converge.ledger.v1.MessagePlace"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * Among the conversation's messages of that entry, from 0. A request without it means the last.
     *
     * @generated from field: optional uint32 index = 3;
     */
    index?: number | undefined;
    /**
     * In place of the other fields: message_id of a ConversationMessage. Of several messages with that id it means the last one that is
     * not dropped.
     *
     * @generated from field: optional string message_id = 4;
     */
    messageId?: string | undefined;
};
/**
 * Describes the message converge.ledger.v1.MessagePlace.
 * Use `create(MessagePlaceSchema)` to create a new message.
 */
export declare const MessagePlaceSchema: GenMessage<MessagePlace>;
/**
 * It needs a thumb, a score, a label or a note.
 *
 * @generated from message converge.ledger.v1.AddFeedbackRequest
 */
export type AddFeedbackRequest = Message<"converge.ledger.v1.AddFeedbackRequest"> & {
    /**
     * Any context of the conversation.
     *
     * @generated from field: string conversation_id = 1;
     */
    conversationId: string;
    /**
     * The last answer, if neither this nor response_id is given.
     *
     * @generated from field: converge.ledger.v1.MessagePlace message = 2;
     */
    message?: MessagePlace | undefined;
    /**
     * The provider's id of an answer.
     *
     * @generated from field: string response_id = 3;
     */
    responseId: string;
    /**
     * up or down. It replaces the author's earlier thumb on that message, and none takes that back.
     *
     * @generated from field: string thumb = 4;
     */
    thumb: string;
    /**
     * @generated from field: optional double score = 5;
     */
    score?: number | undefined;
    /**
     * The name of the score or label, such as relevance.
     *
     * @generated from field: string name = 6;
     */
    name: string;
    /**
     * @generated from field: string label = 7;
     */
    label: string;
    /**
     * @generated from field: string note = 8;
     */
    note: string;
    /**
     * A repeated call with the same key adds nothing.
     *
     * @generated from field: string idempotency_key = 9;
     */
    idempotencyKey: string;
};
/**
 * Describes the message converge.ledger.v1.AddFeedbackRequest.
 * Use `create(AddFeedbackRequestSchema)` to create a new message.
 */
export declare const AddFeedbackRequestSchema: GenMessage<AddFeedbackRequest>;
/**
 * @generated from message converge.ledger.v1.AddFeedbackResponse
 */
export type AddFeedbackResponse = Message<"converge.ledger.v1.AddFeedbackResponse"> & {
    /**
     * @generated from field: converge.ledger.v1.Feedback feedback = 1;
     */
    feedback?: Feedback | undefined;
};
/**
 * Describes the message converge.ledger.v1.AddFeedbackResponse.
 * Use `create(AddFeedbackResponseSchema)` to create a new message.
 */
export declare const AddFeedbackResponseSchema: GenMessage<AddFeedbackResponse>;
/**
 * @generated from message converge.ledger.v1.ListFeedbackRequest
 */
export type ListFeedbackRequest = Message<"converge.ledger.v1.ListFeedbackRequest"> & {
    /**
     * Any context of the conversation.
     *
     * @generated from field: string conversation_id = 1;
     */
    conversationId: string;
};
/**
 * Describes the message converge.ledger.v1.ListFeedbackRequest.
 * Use `create(ListFeedbackRequestSchema)` to create a new message.
 */
export declare const ListFeedbackRequestSchema: GenMessage<ListFeedbackRequest>;
/**
 * @generated from message converge.ledger.v1.ListFeedbackResponse
 */
export type ListFeedbackResponse = Message<"converge.ledger.v1.ListFeedbackResponse"> & {
    /**
     * @generated from field: repeated converge.ledger.v1.Feedback feedback = 1;
     */
    feedback: Feedback[];
};
/**
 * Describes the message converge.ledger.v1.ListFeedbackResponse.
 * Use `create(ListFeedbackResponseSchema)` to create a new message.
 */
export declare const ListFeedbackResponseSchema: GenMessage<ListFeedbackResponse>;
/**
 * @generated from message converge.ledger.v1.Feedback
 */
export type Feedback = Message<"converge.ledger.v1.Feedback"> & {
    /**
     * The entry that stores it.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * Missing if it is about the whole conversation, or its message is not there.
     *
     * @generated from field: converge.ledger.v1.MessagePlace message = 3;
     */
    message?: MessagePlace | undefined;
    /**
     * As in AddFeedbackRequest.
     *
     * @generated from field: string thumb = 4;
     */
    thumb: string;
    /**
     * @generated from field: optional double score = 5;
     */
    score?: number | undefined;
    /**
     * @generated from field: string name = 6;
     */
    name: string;
    /**
     * @generated from field: string label = 7;
     */
    label: string;
    /**
     * @generated from field: string note = 8;
     */
    note: string;
    /**
     * Empty if it is not known.
     *
     * @generated from field: string author = 9;
     */
    author: string;
    /**
     * api, otel or langfuse.
     *
     * @generated from field: string source = 10;
     */
    source: string;
    /**
     * @generated from field: uint64 time_ns = 11;
     */
    timeNs: bigint;
    /**
     * The application's id of its message, if that has one.
     *
     * @generated from field: optional string message_id = 12;
     */
    messageId?: string | undefined;
};
/**
 * Describes the message converge.ledger.v1.Feedback.
 * Use `create(FeedbackSchema)` to create a new message.
 */
export declare const FeedbackSchema: GenMessage<Feedback>;
/**
 * The feedback of one conversation.
 *
 * @generated from message converge.ledger.v1.FeedbackSummary
 */
export type FeedbackSummary = Message<"converge.ledger.v1.FeedbackSummary"> & {
    /**
     * @generated from field: uint32 thumbs_up = 1;
     */
    thumbsUp: number;
    /**
     * @generated from field: uint32 thumbs_down = 2;
     */
    thumbsDown: number;
    /**
     * Without the explanations of scores.
     *
     * @generated from field: uint32 notes = 3;
     */
    notes: number;
    /**
     * With labels.
     *
     * @generated from field: uint32 scores = 4;
     */
    scores: number;
    /**
     * @generated from field: repeated converge.ledger.v1.ScoreRange ranges = 5;
     */
    ranges: ScoreRange[];
};
/**
 * Describes the message converge.ledger.v1.FeedbackSummary.
 * Use `create(FeedbackSummarySchema)` to create a new message.
 */
export declare const FeedbackSummarySchema: GenMessage<FeedbackSummary>;
/**
 * The scores of one name.
 *
 * @generated from message converge.ledger.v1.ScoreRange
 */
export type ScoreRange = Message<"converge.ledger.v1.ScoreRange"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * @generated from field: double lowest = 2;
     */
    lowest: number;
    /**
     * @generated from field: double highest = 3;
     */
    highest: number;
};
/**
 * Describes the message converge.ledger.v1.ScoreRange.
 * Use `create(ScoreRangeSchema)` to create a new message.
 */
export declare const ScoreRangeSchema: GenMessage<ScoreRange>;
/**
 * Thumbs, scores and notes on the messages of conversations.
 *
 * @generated from service converge.ledger.v1.FeedbackService
 */
export declare const FeedbackService: GenService<{
    /**
     * Appends feedback beside a conversation.
     *
     * @generated from rpc converge.ledger.v1.FeedbackService.AddFeedback
     */
    addFeedback: {
        methodKind: "unary";
        input: typeof AddFeedbackRequestSchema;
        output: typeof AddFeedbackResponseSchema;
    };
    /**
     * Lists the feedback of a conversation, the oldest first.
     *
     * @generated from rpc converge.ledger.v1.FeedbackService.ListFeedback
     */
    listFeedback: {
        methodKind: "unary";
        input: typeof ListFeedbackRequestSchema;
        output: typeof ListFeedbackResponseSchema;
    };
}>;
