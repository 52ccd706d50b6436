import type { GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/attributes.proto.
 */
export declare const file_converge_ledger_v1_attributes: GenFile;
/**
 * @generated from message converge.ledger.v1.AttributeName
 */
export type AttributeName = Message<"converge.ledger.v1.AttributeName"> & {
    /**
     * user, conversation, question, answer, model, prompt, completion, input_tokens, output_tokens, cached_tokens, cache_write_tokens,
     * reasoning_tokens, tokens, cost, tool, tool_arguments or tool_result.
     *
     * @generated from field: string fact = 1;
     */
    fact: string;
    /**
     * It may go on with a path into the attribute's JSON. That of a conversation may combine several, as A+B.
     *
     * @generated from field: string attribute = 2;
     */
    attribute: string;
};
/**
 * Describes the message converge.ledger.v1.AttributeName.
 * Use `create(AttributeNameSchema)` to create a new message.
 */
export declare const AttributeNameSchema: GenMessage<AttributeName>;
/**
 * @generated from message converge.ledger.v1.ServiceAttributes
 */
export type ServiceAttributes = Message<"converge.ledger.v1.ServiceAttributes"> & {
    /**
     * Its service.name.
     *
     * @generated from field: string service = 1;
     */
    service: string;
    /**
     * The prefix under which its traces are stored, such as otel/; empty means any.
     *
     * @generated from field: string prefix = 2;
     */
    prefix: string;
    /**
     * @generated from field: repeated converge.ledger.v1.AttributeName names = 3;
     */
    names: AttributeName[];
    /**
     * Oldest first. Traces before the first are grouped by the built-in attributes.
     *
     * @generated from field: repeated converge.ledger.v1.TraceGrouping groupings = 4;
     */
    groupings: TraceGrouping[];
    /**
     * True if stored traces may be in other conversations than the names give.
     *
     * @generated from field: bool needs_regrouping = 5;
     */
    needsRegrouping: boolean;
};
/**
 * Describes the message converge.ledger.v1.ServiceAttributes.
 * Use `create(ServiceAttributesSchema)` to create a new message.
 */
export declare const ServiceAttributesSchema: GenMessage<ServiceAttributes>;
/**
 * Applies to the traces that were stored from its time until that of the next.
 *
 * @generated from message converge.ledger.v1.TraceGrouping
 */
export type TraceGrouping = Message<"converge.ledger.v1.TraceGrouping"> & {
    /**
     * @generated from field: uint64 since_ns = 1;
     */
    sinceNs: bigint;
    /**
     * The attribute of the conversation; empty for the built-in ones.
     *
     * @generated from field: string attribute = 2;
     */
    attribute: string;
};
/**
 * Describes the message converge.ledger.v1.TraceGrouping.
 * Use `create(TraceGroupingSchema)` to create a new message.
 */
export declare const TraceGroupingSchema: GenMessage<TraceGrouping>;
/**
 * @generated from message converge.ledger.v1.ListAttributesRequest
 */
export type ListAttributesRequest = Message<"converge.ledger.v1.ListAttributesRequest"> & {
    /**
     * Only the names that reading this context may need, or any other trace with its prefix; empty means all.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
};
/**
 * Describes the message converge.ledger.v1.ListAttributesRequest.
 * Use `create(ListAttributesRequestSchema)` to create a new message.
 */
export declare const ListAttributesRequestSchema: GenMessage<ListAttributesRequest>;
/**
 * @generated from message converge.ledger.v1.ListAttributesResponse
 */
export type ListAttributesResponse = Message<"converge.ledger.v1.ListAttributesResponse"> & {
    /**
     * @generated from field: repeated converge.ledger.v1.ServiceAttributes services = 1;
     */
    services: ServiceAttributes[];
};
/**
 * Describes the message converge.ledger.v1.ListAttributesResponse.
 * Use `create(ListAttributesResponseSchema)` to create a new message.
 */
export declare const ListAttributesResponseSchema: GenMessage<ListAttributesResponse>;
/**
 * @generated from message converge.ledger.v1.SetAttributesRequest
 */
export type SetAttributesRequest = Message<"converge.ledger.v1.SetAttributesRequest"> & {
    /**
     * @generated from field: string service = 1;
     */
    service: string;
    /**
     * @generated from field: string prefix = 2;
     */
    prefix: string;
    /**
     * @generated from field: repeated converge.ledger.v1.AttributeName names = 3;
     */
    names: AttributeName[];
    /**
     * Changes nothing, and returns a preview.
     *
     * @generated from field: bool dry_run = 4;
     */
    dryRun: boolean;
};
/**
 * Describes the message converge.ledger.v1.SetAttributesRequest.
 * Use `create(SetAttributesRequestSchema)` to create a new message.
 */
export declare const SetAttributesRequestSchema: GenMessage<SetAttributesRequest>;
/**
 * @generated from message converge.ledger.v1.SetAttributesResponse
 */
export type SetAttributesResponse = Message<"converge.ledger.v1.SetAttributesResponse"> & {
    /**
     * After the change.
     *
     * @generated from field: converge.ledger.v1.ServiceAttributes service = 1;
     */
    service?: ServiceAttributes | undefined;
    /**
     * @generated from field: converge.ledger.v1.AttributePreview preview = 2;
     */
    preview?: AttributePreview | undefined;
};
/**
 * Describes the message converge.ledger.v1.SetAttributesResponse.
 * Use `create(SetAttributesResponseSchema)` to create a new message.
 */
export declare const SetAttributesResponseSchema: GenMessage<SetAttributesResponse>;
/**
 * @generated from message converge.ledger.v1.RemoveAttributesRequest
 */
export type RemoveAttributesRequest = Message<"converge.ledger.v1.RemoveAttributesRequest"> & {
    /**
     * @generated from field: string service = 1;
     */
    service: string;
    /**
     * @generated from field: string prefix = 2;
     */
    prefix: string;
    /**
     * Empty means all.
     *
     * @generated from field: repeated string facts = 3;
     */
    facts: string[];
    /**
     * @generated from field: bool dry_run = 4;
     */
    dryRun: boolean;
};
/**
 * Describes the message converge.ledger.v1.RemoveAttributesRequest.
 * Use `create(RemoveAttributesRequestSchema)` to create a new message.
 */
export declare const RemoveAttributesRequestSchema: GenMessage<RemoveAttributesRequest>;
/**
 * @generated from message converge.ledger.v1.RemoveAttributesResponse
 */
export type RemoveAttributesResponse = Message<"converge.ledger.v1.RemoveAttributesResponse"> & {
    /**
     * @generated from field: converge.ledger.v1.ServiceAttributes service = 1;
     */
    service?: ServiceAttributes | undefined;
    /**
     * @generated from field: repeated converge.ledger.v1.AttributeName removed = 2;
     */
    removed: AttributeName[];
    /**
     * @generated from field: converge.ledger.v1.AttributePreview preview = 3;
     */
    preview?: AttributePreview | undefined;
};
/**
 * Describes the message converge.ledger.v1.RemoveAttributesResponse.
 * Use `create(RemoveAttributesResponseSchema)` to create a new message.
 */
export declare const RemoveAttributesResponseSchema: GenMessage<RemoveAttributesResponse>;
/**
 * The effect of a change on the service's newest traces, as far as the caller may read them.
 *
 * @generated from message converge.ledger.v1.AttributePreview
 */
export type AttributePreview = Message<"converge.ledger.v1.AttributePreview"> & {
    /**
     * @generated from field: uint32 traces = 1;
     */
    traces: number;
    /**
     * For each name that the change sets.
     *
     * @generated from field: repeated converge.ledger.v1.AttributeMatch matches = 2;
     */
    matches: AttributeMatch[];
    /**
     * @generated from field: converge.ledger.v1.SampleReading before = 3;
     */
    before?: SampleReading | undefined;
    /**
     * Once the traces are regrouped.
     *
     * @generated from field: converge.ledger.v1.SampleReading after = 4;
     */
    after?: SampleReading | undefined;
};
/**
 * Describes the message converge.ledger.v1.AttributePreview.
 * Use `create(AttributePreviewSchema)` to create a new message.
 */
export declare const AttributePreviewSchema: GenMessage<AttributePreview>;
/**
 * @generated from message converge.ledger.v1.AttributeMatch
 */
export type AttributeMatch = Message<"converge.ledger.v1.AttributeMatch"> & {
    /**
     * @generated from field: string fact = 1;
     */
    fact: string;
    /**
     * @generated from field: string attribute = 2;
     */
    attribute: string;
    /**
     * The spans and log records that have it.
     *
     * @generated from field: uint32 records = 3;
     */
    records: number;
    /**
     * The beginning of the newest value.
     *
     * @generated from field: string example = 4;
     */
    example: string;
};
/**
 * Describes the message converge.ledger.v1.AttributeMatch.
 * Use `create(AttributeMatchSchema)` to create a new message.
 */
export declare const AttributeMatchSchema: GenMessage<AttributeMatch>;
/**
 * @generated from message converge.ledger.v1.SampleReading
 */
export type SampleReading = Message<"converge.ledger.v1.SampleReading"> & {
    /**
     * @generated from field: uint32 conversations = 1;
     */
    conversations: number;
    /**
     * @generated from field: uint32 users = 2;
     */
    users: number;
    /**
     * @generated from field: uint32 questions = 3;
     */
    questions: number;
    /**
     * @generated from field: uint32 answers = 4;
     */
    answers: number;
    /**
     * @generated from field: uint32 model_calls = 5;
     */
    modelCalls: number;
    /**
     * @generated from field: uint32 tool_calls = 6;
     */
    toolCalls: number;
    /**
     * @generated from field: uint64 tokens = 7;
     */
    tokens: bigint;
};
/**
 * Describes the message converge.ledger.v1.SampleReading.
 * Use `create(SampleReadingSchema)` to create a new message.
 */
export declare const SampleReadingSchema: GenMessage<SampleReading>;
/**
 * @generated from message converge.ledger.v1.RegroupTracesRequest
 */
export type RegroupTracesRequest = Message<"converge.ledger.v1.RegroupTracesRequest"> & {
    /**
     * @generated from field: string service = 1;
     */
    service: string;
    /**
     * @generated from field: string prefix = 2;
     */
    prefix: string;
    /**
     * Only counts.
     *
     * @generated from field: bool dry_run = 3;
     */
    dryRun: boolean;
    /**
     * @generated from field: string page_token = 4;
     */
    pageToken: string;
};
/**
 * Describes the message converge.ledger.v1.RegroupTracesRequest.
 * Use `create(RegroupTracesRequestSchema)` to create a new message.
 */
export declare const RegroupTracesRequestSchema: GenMessage<RegroupTracesRequest>;
/**
 * @generated from message converge.ledger.v1.RegroupTracesResponse
 */
export type RegroupTracesResponse = Message<"converge.ledger.v1.RegroupTracesResponse"> & {
    /**
     * The traces of this page.
     *
     * @generated from field: uint32 traces = 1;
     */
    traces: number;
    /**
     * Those of them in which the service names no conversation. Each is listed alone.
     *
     * @generated from field: uint32 unnamed = 2;
     */
    unnamed: number;
    /**
     * The pointers from conversations to traces that were appended.
     *
     * @generated from field: uint32 pointers = 3;
     */
    pointers: number;
    /**
     * Traces that could not be read.
     *
     * @generated from field: repeated string gaps = 4;
     */
    gaps: string[];
    /**
     * Empty on the last page.
     *
     * @generated from field: string next_page_token = 5;
     */
    nextPageToken: string;
};
/**
 * Describes the message converge.ledger.v1.RegroupTracesResponse.
 * Use `create(RegroupTracesResponseSchema)` to create a new message.
 */
export declare const RegroupTracesResponseSchema: GenMessage<RegroupTracesResponse>;
/**
 * @generated from message converge.ledger.v1.SealAttributesRequest
 */
export type SealAttributesRequest = Message<"converge.ledger.v1.SealAttributesRequest"> & {
    /**
     * As ListAttributes has returned them.
     *
     * @generated from field: repeated converge.ledger.v1.ServiceAttributes services = 1;
     */
    services: ServiceAttributes[];
    /**
     * Those of the file, in its order. The seal fits no other file.
     *
     * @generated from field: repeated string context_ids = 2;
     */
    contextIds: string[];
};
/**
 * Describes the message converge.ledger.v1.SealAttributesRequest.
 * Use `create(SealAttributesRequestSchema)` to create a new message.
 */
export declare const SealAttributesRequestSchema: GenMessage<SealAttributesRequest>;
/**
 * @generated from message converge.ledger.v1.SealAttributesResponse
 */
export type SealAttributesResponse = Message<"converge.ledger.v1.SealAttributesResponse"> & {
    /**
     * A signed note, like the seal of an extract.
     *
     * @generated from field: string seal = 1;
     */
    seal: string;
    /**
     * @generated from field: repeated string verifier_keys = 2;
     */
    verifierKeys: string[];
};
/**
 * Describes the message converge.ledger.v1.SealAttributesResponse.
 * Use `create(SealAttributesResponseSchema)` to create a new message.
 */
export declare const SealAttributesResponseSchema: GenMessage<SealAttributesResponse>;
/**
 * Names that would supply what a sender lacks. They are guessed, and nothing is read with them until they are set.
 *
 * @generated from message converge.ledger.v1.AttributeProposal
 */
export type AttributeProposal = Message<"converge.ledger.v1.AttributeProposal"> & {
    /**
     * These three as in SetAttributesRequest.
     *
     * @generated from field: string service = 1;
     */
    service: string;
    /**
     * @generated from field: string prefix = 2;
     */
    prefix: string;
    /**
     * @generated from field: repeated converge.ledger.v1.AttributeName names = 3;
     */
    names: AttributeName[];
    /**
     * The same for a POSIX shell.
     *
     * @generated from field: string command = 4;
     */
    command: string;
};
/**
 * Describes the message converge.ledger.v1.AttributeProposal.
 * Use `create(AttributeProposalSchema)` to create a new message.
 */
export declare const AttributeProposalSchema: GenMessage<AttributeProposal>;
/**
 * Own names come before the built-in ones, and apply to stored spans too. Calls need the scope operate.
 *
 * @generated from service converge.ledger.v1.AttributeService
 */
export declare const AttributeService: GenService<{
    /**
     * With a context_id, it needs only the scope to read that context.
     *
     * @generated from rpc converge.ledger.v1.AttributeService.ListAttributes
     */
    listAttributes: {
        methodKind: "unary";
        input: typeof ListAttributesRequestSchema;
        output: typeof ListAttributesResponseSchema;
    };
    /**
     * Keeps the service's names for other facts.
     *
     * @generated from rpc converge.ledger.v1.AttributeService.SetAttributes
     */
    setAttributes: {
        methodKind: "unary";
        input: typeof SetAttributesRequestSchema;
        output: typeof SetAttributesResponseSchema;
    };
    /**
     * Stored traces keep their conversations.
     *
     * @generated from rpc converge.ledger.v1.AttributeService.RemoveAttributes
     */
    removeAttributes: {
        methodKind: "unary";
        input: typeof RemoveAttributesRequestSchema;
        output: typeof RemoveAttributesResponseSchema;
    };
    /**
     * Moves stored traces to the conversations that today's names give. It only appends. The traces move with the last page.
     *
     * @generated from rpc converge.ledger.v1.AttributeService.RegroupTraces
     */
    regroupTraces: {
        methodKind: "unary";
        input: typeof RegroupTracesRequestSchema;
        output: typeof RegroupTracesResponseSchema;
    };
    /**
     * Signs names for the evidence of a conversation, if they are the current ones. Any caller may ask.
     *
     * @generated from rpc converge.ledger.v1.AttributeService.SealAttributes
     */
    sealAttributes: {
        methodKind: "unary";
        input: typeof SealAttributesRequestSchema;
        output: typeof SealAttributesResponseSchema;
    };
}>;
