import type { GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { RowsBehind } from "./conversations_pb.js";
import type { Spend } from "./prices_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/usage.proto.
 */
export declare const file_converge_ledger_v1_usage: GenFile;
/**
 * @generated from message converge.ledger.v1.GetUsageReportRequest
 */
export type GetUsageReportRequest = Message<"converge.ledger.v1.GetUsageReportRequest"> & {
    /**
     * These select as in ListConversationsRequest. An empty during means all time.
     *
     * @generated from field: string prefix = 1;
     */
    prefix: string;
    /**
     * @generated from field: string user = 2;
     */
    user: string;
    /**
     * @generated from field: string agent = 3;
     */
    agent: string;
    /**
     * @generated from field: string during = 4;
     */
    during: string;
    /**
     * @generated from field: string time_zone = 5;
     */
    timeZone: string;
    /**
     * next_page_token of the response before.
     *
     * @generated from field: string page_token = 6;
     */
    pageToken: string;
    /**
     * As in ListConversationsRequest.
     *
     * @generated from field: bool allow_stale = 7;
     */
    allowStale: boolean;
};
/**
 * Describes the message converge.ledger.v1.GetUsageReportRequest.
 * Use `create(GetUsageReportRequestSchema)` to create a new message.
 */
export declare const GetUsageReportRequestSchema: GenMessage<GetUsageReportRequest>;
/**
 * @generated from message converge.ledger.v1.GetUsageReportResponse
 */
export type GetUsageReportResponse = Message<"converge.ledger.v1.GetUsageReportResponse"> & {
    /**
     * In the last response only.
     *
     * @generated from field: converge.ledger.v1.UsageReport report = 1;
     */
    report?: UsageReport | undefined;
    /**
     * Set while the work goes on: ask again with it.
     *
     * @generated from field: string next_page_token = 2;
     */
    nextPageToken: string;
};
/**
 * Describes the message converge.ledger.v1.GetUsageReportResponse.
 * Use `create(GetUsageReportResponseSchema)` to create a new message.
 */
export declare const GetUsageReportResponseSchema: GenMessage<GetUsageReportResponse>;
/**
 * @generated from message converge.ledger.v1.UsageReport
 */
export type UsageReport = Message<"converge.ledger.v1.UsageReport"> & {
    /**
     * The period, which ends before until_ns; 0 means no bound.
     *
     * @generated from field: uint64 since_ns = 1;
     */
    sinceNs: bigint;
    /**
     * @generated from field: uint64 until_ns = 2;
     */
    untilNs: bigint;
    /**
     * @generated from field: converge.ledger.v1.UsageTotals totals = 3;
     */
    totals?: UsageTotals | undefined;
    /**
     * Of the period before; missing if the period has no beginning. A running day or month is compared with as much of the one before.
     *
     * @generated from field: converge.ledger.v1.UsageTotals previous = 4;
     */
    previous?: UsageTotals | undefined;
    /**
     * One for each day and model that has calls, the oldest first.
     *
     * @generated from field: repeated converge.ledger.v1.DayUsage days = 5;
     */
    days: DayUsage[];
    /**
     * The most frequent first, and routine ones last.
     *
     * @generated from field: repeated converge.ledger.v1.FailureGroup failures = 6;
     */
    failures: FailureGroup[];
    /**
     * The highest median duration first.
     *
     * @generated from field: repeated converge.ledger.v1.CallUsage tools = 7;
     */
    tools: CallUsage[];
    /**
     * @generated from field: repeated converge.ledger.v1.CallUsage models = 8;
     */
    models: CallUsage[];
    /**
     * The ten with the highest cost in the period.
     *
     * @generated from field: repeated converge.ledger.v1.Spender conversations = 9;
     */
    conversations: Spender[];
    /**
     * @generated from field: repeated converge.ledger.v1.Spender users = 10;
     */
    users: Spender[];
    /**
     * Why figures may be incomplete.
     *
     * @generated from field: repeated string gaps = 11;
     */
    gaps: string[];
    /**
     * Remarks that are no fault of the ledger: lists that were cut, rounded durations, and what senders have left out.
     *
     * @generated from field: repeated string notices = 12;
     */
    notices: string[];
    /**
     * @generated from field: converge.ledger.v1.RowsBehind behind = 13;
     */
    behind?: RowsBehind | undefined;
};
/**
 * Describes the message converge.ledger.v1.UsageReport.
 * Use `create(UsageReportSchema)` to create a new message.
 */
export declare const UsageReportSchema: GenMessage<UsageReport>;
/**
 * @generated from message converge.ledger.v1.UsageTotals
 */
export type UsageTotals = Message<"converge.ledger.v1.UsageTotals"> & {
    /**
     * @generated from field: uint32 conversations = 1;
     */
    conversations: number;
    /**
     * Those that have failed within the period.
     *
     * @generated from field: uint32 failed_conversations = 2;
     */
    failedConversations: number;
    /**
     * @generated from field: converge.ledger.v1.Spend spend = 3;
     */
    spend?: Spend | undefined;
    /**
     * Missing if no call tells its tokens.
     *
     * @generated from field: optional uint64 input_tokens = 4;
     */
    inputTokens?: bigint | undefined;
    /**
     * @generated from field: optional uint64 output_tokens = 5;
     */
    outputTokens?: bigint | undefined;
    /**
     * From a person's message to the end of the last model call of its turn.
     *
     * @generated from field: converge.ledger.v1.Durations time_to_answer = 6;
     */
    timeToAnswer?: Durations | undefined;
    /**
     * Their period, as in UsageReport.
     *
     * @generated from field: uint64 since_ns = 7;
     */
    sinceNs: bigint;
    /**
     * @generated from field: uint64 until_ns = 8;
     */
    untilNs: bigint;
};
/**
 * Describes the message converge.ledger.v1.UsageTotals.
 * Use `create(UsageTotalsSchema)` to create a new message.
 */
export declare const UsageTotalsSchema: GenMessage<UsageTotals>;
/**
 * Missing where no duration is known.
 *
 * @generated from message converge.ledger.v1.Durations
 */
export type Durations = Message<"converge.ledger.v1.Durations"> & {
    /**
     * @generated from field: uint32 measured = 1;
     */
    measured: number;
    /**
     * @generated from field: double median_ms = 2;
     */
    medianMs: number;
    /**
     * @generated from field: double p95_ms = 3;
     */
    p95Ms: number;
};
/**
 * Describes the message converge.ledger.v1.Durations.
 * Use `create(DurationsSchema)` to create a new message.
 */
export declare const DurationsSchema: GenMessage<Durations>;
/**
 * @generated from message converge.ledger.v1.DayUsage
 */
export type DayUsage = Message<"converge.ledger.v1.DayUsage"> & {
    /**
     * In the request's time zone, such as 2026-03-14.
     *
     * @generated from field: string day = 1;
     */
    day: string;
    /**
     * Empty if the calls name none.
     *
     * @generated from field: string model = 2;
     */
    model: string;
    /**
     * @generated from field: converge.ledger.v1.Spend spend = 3;
     */
    spend?: Spend | undefined;
    /**
     * @generated from field: optional uint64 tokens = 4;
     */
    tokens?: bigint | undefined;
};
/**
 * Describes the message converge.ledger.v1.DayUsage.
 * Use `create(DayUsageSchema)` to create a new message.
 */
export declare const DayUsageSchema: GenMessage<DayUsage>;
/**
 * @generated from message converge.ledger.v1.FailureGroup
 */
export type FailureGroup = Message<"converge.ledger.v1.FailureGroup"> & {
    /**
     * tool, model, retrieval or run.
     *
     * @generated from field: string kind = 1;
     */
    kind: string;
    /**
     * Of the tool or model.
     *
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * The error's beginning, without the ids in which its occurrences differ. ListConversationsRequest takes it as error.
     *
     * @generated from field: string error = 3;
     */
    error: string;
    /**
     * @generated from field: uint32 count = 4;
     */
    count: number;
    /**
     * @generated from field: uint64 first_seen_ns = 5;
     */
    firstSeenNs: bigint;
    /**
     * @generated from field: uint64 last_seen_ns = 6;
     */
    lastSeenNs: bigint;
    /**
     * True if all are a part of a coding agent's usual work, such as a failing test. They fail no conversation.
     *
     * @generated from field: bool routine = 7;
     */
    routine: boolean;
};
/**
 * Describes the message converge.ledger.v1.FailureGroup.
 * Use `create(FailureGroupSchema)` to create a new message.
 */
export declare const FailureGroupSchema: GenMessage<FailureGroup>;
/**
 * @generated from message converge.ledger.v1.CallUsage
 */
export type CallUsage = Message<"converge.ledger.v1.CallUsage"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * @generated from field: uint32 calls = 2;
     */
    calls: number;
    /**
     * @generated from field: uint32 failures = 3;
     */
    failures: number;
    /**
     * @generated from field: converge.ledger.v1.Durations durations = 4;
     */
    durations?: Durations | undefined;
    /**
     * Of a model.
     *
     * @generated from field: converge.ledger.v1.Spend spend = 5;
     */
    spend?: Spend | undefined;
    /**
     * @generated from field: optional uint64 tokens = 6;
     */
    tokens?: bigint | undefined;
    /**
     * The fields of Price, besides input and output, that the model's calls without a reported cost need. Then the tiers of
     * its calls without a price, such as @flex.
     *
     * @generated from field: repeated string needed_rates = 7;
     */
    neededRates: string[];
};
/**
 * Describes the message converge.ledger.v1.CallUsage.
 * Use `create(CallUsageSchema)` to create a new message.
 */
export declare const CallUsageSchema: GenMessage<CallUsage>;
/**
 * @generated from message converge.ledger.v1.Spender
 */
export type Spender = Message<"converge.ledger.v1.Spender"> & {
    /**
     * Of the conversation or the user.
     *
     * @generated from field: string id = 1;
     */
    id: string;
    /**
     * Of a conversation: its title or first question, and its user, unless it has the turns of several.
     *
     * @generated from field: string title = 2;
     */
    title: string;
    /**
     * @generated from field: string user = 3;
     */
    user: string;
    /**
     * Of a user.
     *
     * @generated from field: uint32 conversations = 4;
     */
    conversations: number;
    /**
     * @generated from field: converge.ledger.v1.Spend spend = 5;
     */
    spend?: Spend | undefined;
    /**
     * @generated from field: optional uint64 tokens = 6;
     */
    tokens?: bigint | undefined;
};
/**
 * Describes the message converge.ledger.v1.Spender.
 * Use `create(SpenderSchema)` to create a new message.
 */
export declare const SpenderSchema: GenMessage<Spender>;
/**
 * It reads only contexts that the caller may read. Servers up to version 0.4.0 return UNIMPLEMENTED.
 *
 * @generated from service converge.ledger.v1.UsageService
 */
export declare const UsageService: GenService<{
    /**
     * Sums up the steps whose own time is in a period. The copies of a step in forks and traces count once.
     *
     * @generated from rpc converge.ledger.v1.UsageService.GetUsageReport
     */
    getUsageReport: {
        methodKind: "unary";
        input: typeof GetUsageReportRequestSchema;
        output: typeof GetUsageReportResponseSchema;
    };
}>;
