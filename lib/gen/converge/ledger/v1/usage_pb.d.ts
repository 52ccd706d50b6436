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
    /**
     * Only the turns with these labels, as in ListConversationsRequest.
     *
     * @generated from field: repeated string labels = 8;
     */
    labels: string[];
    /**
     * The name of a label, such as release.
     *
     * @generated from field: string compare_by = 9;
     */
    compareBy: string;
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
    /**
     * By the label compare_by. Without that, by release if the period has two or more; otherwise it is missing.
     *
     * @generated from field: converge.ledger.v1.LabelComparison comparison = 14;
     */
    comparison?: LabelComparison | undefined;
    /**
     * Of the labels of the selected turns, the built-in ones first.
     *
     * @generated from field: repeated string label_names = 15;
     */
    labelNames: string[];
    /**
     * The period in intervals, the oldest first. Those without a step are included, except for years.
     *
     * @generated from field: repeated converge.ledger.v1.UsageInterval timeline = 16;
     */
    timeline: UsageInterval[];
    /**
     * hour, day, week, month or year: the finest that gives few intervals. Hours are for up to 3 days, and the others for up to 62.
     *
     * @generated from field: string timeline_unit = 17;
     */
    timelineUnit: string;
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
     * Missing if no call records its tokens.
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
    /**
     * @generated from field: converge.ledger.v1.Outcomes outcomes = 9;
     */
    outcomes?: Outcomes | undefined;
    /**
     * Of the calls without a price, those that have failed without reporting tokens or a cost. Providers seldom bill them.
     *
     * @generated from field: uint32 failed_calls_without_usage = 10;
     */
    failedCallsWithoutUsage: number;
    /**
     * The calls that have not failed, and report no tokens.
     *
     * @generated from field: uint32 calls_without_tokens = 11;
     */
    callsWithoutTokens: number;
    /**
     * Missing if no call was stopped before it reported tokens.
     *
     * @generated from field: converge.ledger.v1.StopAllowance stop_allowance = 12;
     */
    stopAllowance?: StopAllowance | undefined;
};
/**
 * Describes the message converge.ledger.v1.UsageTotals.
 * Use `create(UsageTotalsSchema)` to create a new message.
 */
export declare const UsageTotalsSchema: GenMessage<UsageTotals>;
/**
 * A generous guess at what the calls have used that were stopped before they reported tokens. It is a part of no sum.
 *
 * @generated from message converge.ledger.v1.StopAllowance
 */
export type StopAllowance = Message<"converge.ledger.v1.StopAllowance"> & {
    /**
     * Spend.stopped_calls, and the answers that were stopped before a call was recorded.
     *
     * @generated from field: uint32 stops = 1;
     */
    stops: number;
    /**
     * Those of them that UsageTotals.calls_without_tokens includes.
     *
     * @generated from field: uint32 calls_without_tokens = 2;
     */
    callsWithoutTokens: number;
    /**
     * @generated from field: uint64 tokens = 3;
     */
    tokens: bigint;
    /**
     * In US dollars. It lacks the stops of unpriced_models.
     *
     * @generated from field: double cost = 4;
     */
    cost: number;
    /**
     * Up to five models that were stopped, and have no price.
     *
     * @generated from field: repeated string unpriced_models = 5;
     */
    unpricedModels: string[];
};
/**
 * Describes the message converge.ledger.v1.StopAllowance.
 * Use `create(StopAllowanceSchema)` to create a new message.
 */
export declare const StopAllowanceSchema: GenMessage<StopAllowance>;
/**
 * How turns went. A turn begins with a person's message. Work that has no such message in the period is one turn too.
 *
 * @generated from message converge.ledger.v1.Outcomes
 */
export type Outcomes = Message<"converge.ledger.v1.Outcomes"> & {
    /**
     * @generated from field: uint32 turns = 1;
     */
    turns: number;
    /**
     * Those with a failure that is not routine.
     *
     * @generated from field: uint32 failed_turns = 2;
     */
    failedTurns: number;
    /**
     * They count at the time of the rated message.
     *
     * @generated from field: uint32 thumbs_up = 3;
     */
    thumbsUp: number;
    /**
     * @generated from field: uint32 thumbs_down = 4;
     */
    thumbsDown: number;
    /**
     * The answers whose finish is length, filtered, refused and empty.
     *
     * @generated from field: uint32 cut_answers = 5;
     */
    cutAnswers: number;
    /**
     * @generated from field: uint32 filtered_answers = 6;
     */
    filteredAnswers: number;
    /**
     * @generated from field: uint32 refused_answers = 7;
     */
    refusedAnswers: number;
    /**
     * @generated from field: uint32 empty_answers = 8;
     */
    emptyAnswers: number;
};
/**
 * Describes the message converge.ledger.v1.Outcomes.
 * Use `create(OutcomesSchema)` to create a new message.
 */
export declare const OutcomesSchema: GenMessage<Outcomes>;
/**
 * @generated from message converge.ledger.v1.UsageInterval
 */
export type UsageInterval = Message<"converge.ledger.v1.UsageInterval"> & {
    /**
     * The beginning of its unit in the request's time zone: 2026-03-14T18:00+01:00, 2026-03-14 (of a week: its Monday), 2026-03 or 2026.
     *
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * Its part of the period, which ends before until_ns.
     *
     * @generated from field: uint64 since_ns = 2;
     */
    sinceNs: bigint;
    /**
     * @generated from field: uint64 until_ns = 3;
     */
    untilNs: bigint;
    /**
     * A turn counts where it has first failed, or else where it began.
     *
     * @generated from field: converge.ledger.v1.Outcomes outcomes = 4;
     */
    outcomes?: Outcomes | undefined;
    /**
     * @generated from field: converge.ledger.v1.Spend spend = 5;
     */
    spend?: Spend | undefined;
    /**
     * @generated from field: optional uint64 tokens = 6;
     */
    tokens?: bigint | undefined;
    /**
     * @generated from field: converge.ledger.v1.Durations time_to_answer = 7;
     */
    timeToAnswer?: Durations | undefined;
};
/**
 * Describes the message converge.ledger.v1.UsageInterval.
 * Use `create(UsageIntervalSchema)` to create a new message.
 */
export declare const UsageIntervalSchema: GenMessage<UsageInterval>;
/**
 * @generated from message converge.ledger.v1.LabelComparison
 */
export type LabelComparison = Message<"converge.ledger.v1.LabelComparison"> & {
    /**
     * The label's name.
     *
     * @generated from field: string label = 1;
     */
    label: string;
    /**
     * The newest first, and the turns without the label last.
     *
     * @generated from field: repeated converge.ledger.v1.LabelValueUsage values = 2;
     */
    values: LabelValueUsage[];
    /**
     * How to read it: how far back it looks, that turns count under several values, what is left out, or which labels exist.
     *
     * @generated from field: repeated string notices = 3;
     */
    notices: string[];
};
/**
 * Describes the message converge.ledger.v1.LabelComparison.
 * Use `create(LabelComparisonSchema)` to create a new message.
 */
export declare const LabelComparisonSchema: GenMessage<LabelComparison>;
/**
 * @generated from message converge.ledger.v1.LabelValueUsage
 */
export type LabelValueUsage = Message<"converge.ledger.v1.LabelValueUsage"> & {
    /**
     * Empty for the turns without the label.
     *
     * @generated from field: string value = 1;
     */
    value: string;
    /**
     * Within the period.
     *
     * @generated from field: uint64 first_seen_ns = 2;
     */
    firstSeenNs: bigint;
    /**
     * @generated from field: uint64 last_seen_ns = 3;
     */
    lastSeenNs: bigint;
    /**
     * True if the period before has the value too. The order of the values takes that period into account.
     *
     * @generated from field: bool seen_before = 4;
     */
    seenBefore: boolean;
    /**
     * @generated from field: uint32 conversations = 5;
     */
    conversations: number;
    /**
     * Those in which a turn with this value has failed.
     *
     * @generated from field: uint32 failed_conversations = 6;
     */
    failedConversations: number;
    /**
     * @generated from field: converge.ledger.v1.Outcomes outcomes = 7;
     */
    outcomes?: Outcomes | undefined;
    /**
     * @generated from field: converge.ledger.v1.Spend spend = 8;
     */
    spend?: Spend | undefined;
    /**
     * @generated from field: optional uint64 tokens = 9;
     */
    tokens?: bigint | undefined;
    /**
     * @generated from field: converge.ledger.v1.Durations time_to_answer = 10;
     */
    timeToAnswer?: Durations | undefined;
    /**
     * The number of errors that no earlier value had, in the period or the one before. Missing if there is no earlier value, and for
     * the turns without the label.
     *
     * @generated from field: optional uint32 new_failure_count = 11;
     */
    newFailureCount?: number | undefined;
    /**
     * The 100 most frequent of them, with their occurrences under this value.
     *
     * @generated from field: repeated converge.ledger.v1.FailureGroup new_failures = 12;
     */
    newFailures: FailureGroup[];
};
/**
 * Describes the message converge.ledger.v1.LabelValueUsage.
 * Use `create(LabelValueUsageSchema)` to create a new message.
 */
export declare const LabelValueUsageSchema: GenMessage<LabelValueUsage>;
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
    /**
     * Set if a model's calls have failed under one name and were answered under others: the figures of each exact name, by which
     * prices and the filter model go. They add up to this row.
     *
     * @generated from field: repeated converge.ledger.v1.ModelNameUsage parts = 8;
     */
    parts: ModelNameUsage[];
};
/**
 * Describes the message converge.ledger.v1.CallUsage.
 * Use `create(CallUsageSchema)` to create a new message.
 */
export declare const CallUsageSchema: GenMessage<CallUsage>;
/**
 * The calls of a model under one exact name. The fields are as in CallUsage.
 *
 * @generated from message converge.ledger.v1.ModelNameUsage
 */
export type ModelNameUsage = Message<"converge.ledger.v1.ModelNameUsage"> & {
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
     * @generated from field: converge.ledger.v1.Spend spend = 5;
     */
    spend?: Spend | undefined;
    /**
     * @generated from field: optional uint64 tokens = 6;
     */
    tokens?: bigint | undefined;
    /**
     * @generated from field: repeated string needed_rates = 7;
     */
    neededRates: string[];
};
/**
 * Describes the message converge.ledger.v1.ModelNameUsage.
 * Use `create(ModelNameUsageSchema)` to create a new message.
 */
export declare const ModelNameUsageSchema: GenMessage<ModelNameUsage>;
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
 * It reads only contexts that the caller may read.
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
