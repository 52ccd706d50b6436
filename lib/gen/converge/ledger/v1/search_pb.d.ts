import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Entry } from "../../context/v1/context_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/search.proto.
 */
export declare const file_converge_ledger_v1_search: GenFile;
/**
 * The entries that a call is about. Erased entries and erasure records are never among them.
 *
 * @generated from message converge.ledger.v1.Selection
 */
export type Selection = Message<"converge.ledger.v1.Selection"> & {
    /**
     * One context. Give this or prefix.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * The contexts whose ids begin with this, as far as the caller may read them. Both empty: all contexts.
     *
     * @generated from field: string prefix = 2;
     */
    prefix: string;
    /**
     * Plain text of up to 64 words. Any word may occur; a "quoted phrase" must. No text is a syntax error.
     *
     * @generated from field: string text = 3;
     */
    text: string;
    /**
     * All must match.
     *
     * @generated from field: repeated converge.ledger.v1.FieldFilter filters = 4;
     */
    filters: FieldFilter[];
    /**
     * Inclusive; 0 for no bound.
     *
     * @generated from field: uint64 since_ns = 5;
     */
    sinceNs: bigint;
    /**
     * Exclusive; 0 for no bound.
     *
     * @generated from field: uint64 until_ns = 6;
     */
    untilNs: bigint;
    /**
     * The field that has an entry's time, such as meta.time of imported entries. Empty for the time of the append.
     *
     * @generated from field: string time_field = 7;
     */
    timeField: string;
};
/**
 * Describes the message converge.ledger.v1.Selection.
 * Use `create(SelectionSchema)` to create a new message.
 */
export declare const SelectionSchema: GenMessage<Selection>;
/**
 * Matches an entry in which the field has one of the values, or passes the comparison.
 *
 * @generated from message converge.ledger.v1.FieldFilter
 */
export type FieldFilter = Message<"converge.ledger.v1.FieldFilter"> & {
    /**
     * key, by, cause, meta.NAME, json.PATH, span.NAME or step.NAME. A path has dots between names, and leaves out positions in
     * lists. All filters on step.NAME must hold for the same step of a conversation, and the bounds of time are then the step's.
     *
     * @generated from field: string field = 1;
     */
    field: string;
    /**
     * Strings as they are; numbers, true, false and null as JSON writes them.
     *
     * @generated from field: repeated string values = 2;
     */
    values: string[];
    /**
     * In place of values.
     *
     * @generated from field: converge.ledger.v1.Comparison comparison = 3;
     */
    comparison?: Comparison | undefined;
};
/**
 * Describes the message converge.ledger.v1.FieldFilter.
 * Use `create(FieldFilterSchema)` to create a new message.
 */
export declare const FieldFilterSchema: GenMessage<FieldFilter>;
/**
 * @generated from message converge.ledger.v1.Comparison
 */
export type Comparison = Message<"converge.ledger.v1.Comparison"> & {
    /**
     * "!=": the field has none of the values, or is missing. "<", "<=", ">", ">=": one of the field's values compares so with the
     * one value given. A number is compared exactly with numbers, also those in strings; other text with strings, by code points.
     * "!<", "!<=", "!>", "!>=": none of the field's values compares so.
     *
     * @generated from field: string operator = 1;
     */
    operator: string;
    /**
     * @generated from field: repeated string values = 2;
     */
    values: string[];
};
/**
 * Describes the message converge.ledger.v1.Comparison.
 * Use `create(ComparisonSchema)` to create a new message.
 */
export declare const ComparisonSchema: GenMessage<Comparison>;
/**
 * @generated from message converge.ledger.v1.SearchRequest
 */
export type SearchRequest = Message<"converge.ledger.v1.SearchRequest"> & {
    /**
     * @generated from field: converge.ledger.v1.Selection selection = 1;
     */
    selection?: Selection | undefined;
    /**
     * 1 to 100 hits; 0 means 10.
     *
     * @generated from field: uint32 limit = 2;
     */
    limit: number;
    /**
     * 0 to 5 entries on each side of every hit.
     *
     * @generated from field: uint32 around = 3;
     */
    around: number;
    /**
     * Only the newest entry of each key in a context.
     *
     * @generated from field: bool newest = 4;
     */
    newest: boolean;
    /**
     * Rank each entry by its own words alone. For contexts whose entries are unrelated, such as notes.
     *
     * @generated from field: bool without_neighbours = 5;
     */
    withoutNeighbours: boolean;
    /**
     * The next_page_token of a search with the same other fields.
     *
     * @generated from field: string page_token = 6;
     */
    pageToken: string;
    /**
     * The question's embedding: one signed byte for each of up to 4,096 dimensions. It finds entries that have the metadata vector,
     * of the same length, and the same vector-model. With text, both rankings are fused.
     *
     * @generated from field: bytes vector = 7;
     */
    vector: Uint8Array;
    /**
     * @generated from field: string vector_model = 8;
     */
    vectorModel: string;
    /**
     * Rank by words alone, and send nothing to the server's embedding and rerank endpoints.
     *
     * @generated from field: bool without_meaning = 9;
     */
    withoutMeaning: boolean;
    /**
     * Mark the hits that a correction has replaced. With text or a vector, the current version comes before such a hit, also if it
     * does not match the selection. With newest, every entry replaces the earlier ones of its key.
     *
     * @generated from field: bool current = 10;
     */
    current: boolean;
    /**
     * Only the entries of one conversation: its id, any of its contexts, or the last part of its id.
     *
     * @generated from field: string conversation = 11;
     */
    conversation: string;
    /**
     * Only the entries of the conversations that name this user.
     *
     * @generated from field: string user = 12;
     */
    user: string;
    /**
     * "conversation" for only the first hit of each. A context outside conversations has one hit too.
     *
     * @generated from field: string group_by = 13;
     */
    groupBy: string;
    /**
     * Only the selected contexts whose ids begin with one of these; empty means all.
     *
     * @generated from field: repeated string prefixes = 14;
     */
    prefixes: string[];
    /**
     * With text: the messages in which a user or an assistant says one of the words come before all other hits, whatever their scores.
     *
     * @generated from field: bool messages_first = 15;
     */
    messagesFirst: boolean;
};
/**
 * Describes the message converge.ledger.v1.SearchRequest.
 * Use `create(SearchRequestSchema)` to create a new message.
 */
export declare const SearchRequestSchema: GenMessage<SearchRequest>;
/**
 * @generated from message converge.ledger.v1.SearchResponse
 */
export type SearchResponse = Message<"converge.ledger.v1.SearchResponse"> & {
    /**
     * The best first; without text and vector, the newest first.
     *
     * @generated from field: repeated converge.ledger.v1.SearchHit hits = 1;
     */
    hits: SearchHit[];
    /**
     * Why entries were not searched. Empty if the answer is complete.
     *
     * @generated from field: repeated string gaps = 2;
     */
    gaps: string[];
    /**
     * Empty on the last page.
     *
     * @generated from field: string next_page_token = 3;
     */
    nextPageToken: string;
    /**
     * Repeats the request's.
     *
     * @generated from field: bool current = 4;
     */
    current: boolean;
    /**
     * Always true. Clients of 0.7.0 check it.
     *
     * @generated from field: bool names_conversations = 5;
     */
    namesConversations: boolean;
};
/**
 * Describes the message converge.ledger.v1.SearchResponse.
 * Use `create(SearchResponseSchema)` to create a new message.
 */
export declare const SearchResponseSchema: GenMessage<SearchResponse>;
/**
 * @generated from message converge.ledger.v1.SearchHit
 */
export type SearchHit = Message<"converge.ledger.v1.SearchHit"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: converge.ledger.v1.FoundEntry found = 2;
     */
    found?: FoundEntry | undefined;
    /**
     * @generated from field: double score = 3;
     */
    score: number;
    /**
     * In the order of their sequences.
     *
     * @generated from field: repeated converge.ledger.v1.FoundEntry before = 4;
     */
    before: FoundEntry[];
    /**
     * @generated from field: repeated converge.ledger.v1.FoundEntry after = 5;
     */
    after: FoundEntry[];
    /**
     * If the selection names a field step.NAME: up to 8 selected steps of the entry.
     *
     * @generated from field: repeated converge.ledger.v1.StepFields steps = 6;
     */
    steps: StepFields[];
    /**
     * With current: the current version of a replaced entry, as CONTEXT@SEQUENCE.
     *
     * @generated from field: string replaced_by = 7;
     */
    replacedBy: string;
    /**
     * True if that version only withdraws the entry.
     *
     * @generated from field: bool retired = 8;
     */
    retired: boolean;
    /**
     * The id that the list of conversations shows. Empty for an entry outside conversations, or if the search could not tell.
     *
     * @generated from field: string conversation = 9;
     */
    conversation: string;
    /**
     * With group_by: the conversation's title, or else its first question.
     *
     * @generated from field: string title = 10;
     */
    title: string;
    /**
     * With group_by: the conversation's user.
     *
     * @generated from field: string user = 11;
     */
    user: string;
};
/**
 * Describes the message converge.ledger.v1.SearchHit.
 * Use `create(SearchHitSchema)` to create a new message.
 */
export declare const SearchHitSchema: GenMessage<SearchHit>;
/**
 * A user's message, a model call, or a tool call with its result.
 *
 * @generated from message converge.ledger.v1.StepFields
 */
export type StepFields = Message<"converge.ledger.v1.StepFields"> & {
    /**
     * By name, such as step.kind.
     *
     * @generated from field: map<string, string> fields = 1;
     */
    fields: {
        [key: string]: string;
    };
};
/**
 * Describes the message converge.ledger.v1.StepFields.
 * Use `create(StepFieldsSchema)` to create a new message.
 */
export declare const StepFieldsSchema: GenMessage<StepFields>;
/**
 * @generated from message converge.ledger.v1.FoundEntry
 */
export type FoundEntry = Message<"converge.ledger.v1.FoundEntry"> & {
    /**
     * @generated from field: converge.context.v1.Entry entry = 1;
     */
    entry?: Entry | undefined;
    /**
     * Decoded text of the entry: around the words that matched, or from its beginning.
     *
     * @generated from field: string excerpt = 2;
     */
    excerpt: string;
    /**
     * True if payload and metadata are left out because of their size. Get returns them.
     *
     * @generated from field: bool shortened = 3;
     */
    shortened: boolean;
};
/**
 * Describes the message converge.ledger.v1.FoundEntry.
 * Use `create(FoundEntrySchema)` to create a new message.
 */
export declare const FoundEntrySchema: GenMessage<FoundEntry>;
/**
 * @generated from message converge.ledger.v1.ScanEntriesRequest
 */
export type ScanEntriesRequest = Message<"converge.ledger.v1.ScanEntriesRequest"> & {
    /**
     * @generated from field: converge.ledger.v1.Selection selection = 1;
     */
    selection?: Selection | undefined;
    /**
     * Send split values as they are stored, part by part. Otherwise parts are left out, and a value of up to 16 MiB is the
     * payload of the entry that lists its parts. content_hash is that of the stored entry.
     *
     * @generated from field: bool keep_parts = 2;
     */
    keepParts: boolean;
    /**
     * Name damaged entries and nodes that do not answer in gaps, in place of failing.
     *
     * @generated from field: bool allow_gaps = 3;
     */
    allowGaps: boolean;
    /**
     * The resume_token of the last response to a call with the same other fields.
     *
     * @generated from field: string resume_token = 4;
     */
    resumeToken: string;
};
/**
 * Describes the message converge.ledger.v1.ScanEntriesRequest.
 * Use `create(ScanEntriesRequestSchema)` to create a new message.
 */
export declare const ScanEntriesRequestSchema: GenMessage<ScanEntriesRequest>;
/**
 * A response may have no entries: one comes about every second.
 *
 * @generated from message converge.ledger.v1.ScanEntriesResponse
 */
export type ScanEntriesResponse = Message<"converge.ledger.v1.ScanEntriesResponse"> & {
    /**
     * @generated from field: repeated converge.ledger.v1.ScannedEntry entries = 1;
     */
    entries: ScannedEntry[];
    /**
     * @generated from field: repeated string gaps = 2;
     */
    gaps: string[];
    /**
     * Continues after these entries, on any server of the ledger.
     *
     * @generated from field: string resume_token = 3;
     */
    resumeToken: string;
};
/**
 * Describes the message converge.ledger.v1.ScanEntriesResponse.
 * Use `create(ScanEntriesResponseSchema)` to create a new message.
 */
export declare const ScanEntriesResponseSchema: GenMessage<ScanEntriesResponse>;
/**
 * @generated from message converge.ledger.v1.ScannedEntry
 */
export type ScannedEntry = Message<"converge.ledger.v1.ScannedEntry"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: converge.context.v1.Entry entry = 2;
     */
    entry?: Entry | undefined;
    /**
     * If the selection names a field step.NAME: the selected steps that the entry brings.
     *
     * @generated from field: repeated converge.ledger.v1.StepFields steps = 3;
     */
    steps: StepFields[];
};
/**
 * Describes the message converge.ledger.v1.ScannedEntry.
 * Use `create(ScannedEntrySchema)` to create a new message.
 */
export declare const ScannedEntrySchema: GenMessage<ScannedEntry>;
/**
 * With a field step.NAME anywhere in the request, steps are counted in place of entries.
 *
 * @generated from message converge.ledger.v1.CountEntriesRequest
 */
export type CountEntriesRequest = Message<"converge.ledger.v1.CountEntriesRequest"> & {
    /**
     * @generated from field: converge.ledger.v1.Selection selection = 1;
     */
    selection?: Selection | undefined;
    /**
     * Up to 4 of: minute, hour, day, week, month, context, context:N for the first N segments of its id, and any field.
     *
     * @generated from field: repeated string group_by = 2;
     */
    groupBy: string[];
    /**
     * Up to 8 fields to add up.
     *
     * @generated from field: repeated string sums = 3;
     */
    sums: string[];
    /**
     * Of the groups by time, such as Europe/Berlin or +05:30. Empty means UTC.
     *
     * @generated from field: string time_zone = 4;
     */
    timeZone: string;
    /**
     * Name damaged entries and nodes that do not answer in gaps, in place of failing.
     *
     * @generated from field: bool allow_gaps = 5;
     */
    allowGaps: boolean;
    /**
     * The next_page_token of a call with the same other fields.
     *
     * @generated from field: string page_token = 6;
     */
    pageToken: string;
    /**
     * Up to 8 fields whose median is wanted. With this or a later field, the server adds the parts up: see added_up.
     *
     * @generated from field: repeated string medians = 7;
     */
    medians: string[];
    /**
     * Up to 8 fields whose 95th percentile is wanted.
     *
     * @generated from field: repeated string p95s = 8;
     */
    p95s: string[];
    /**
     * Only so many groups, those with the highest values of sort. At most 10,000.
     *
     * @generated from field: uint32 top = 9;
     */
    top: number;
    /**
     * Orders the groups, the highest first: count, a field, sum(FIELD), median(FIELD) or p95(FIELD).
     * With top, empty means the first sum, or else the count.
     *
     * @generated from field: string sort = 10;
     */
    sort: string;
};
/**
 * Describes the message converge.ledger.v1.CountEntriesRequest.
 * Use `create(CountEntriesRequestSchema)` to create a new message.
 */
export declare const CountEntriesRequestSchema: GenMessage<CountEntriesRequest>;
/**
 * @generated from message converge.ledger.v1.CountEntriesResponse
 */
export type CountEntriesResponse = Message<"converge.ledger.v1.CountEntriesResponse"> & {
    /**
     * Each entry counts once here, also one that is in several groups because its field is in a list.
     *
     * @generated from field: converge.ledger.v1.Totals totals = 1;
     */
    totals?: Totals | undefined;
    /**
     * In the order of their values, or that of top and sort.
     *
     * @generated from field: repeated converge.ledger.v1.CountGroup groups = 2;
     */
    groups: CountGroup[];
    /**
     * @generated from field: repeated string gaps = 3;
     */
    gaps: string[];
    /**
     * Set if the answer was cut: call again with it, and add the answers up.
     *
     * @generated from field: string next_page_token = 4;
     */
    nextPageToken: string;
    /**
     * Why a count of steps may differ from what happened, with the remedy: for example, a sender has cut or encrypted its calls.
     *
     * @generated from field: repeated string notices = 5;
     */
    notices: string[];
    /**
     * True for a request with medians, p95s, top or sort: the last answer has the whole result, and earlier ones have nothing.
     *
     * @generated from field: bool added_up = 6;
     */
    addedUp: boolean;
};
/**
 * Describes the message converge.ledger.v1.CountEntriesResponse.
 * Use `create(CountEntriesResponseSchema)` to create a new message.
 */
export declare const CountEntriesResponseSchema: GenMessage<CountEntriesResponse>;
/**
 * @generated from message converge.ledger.v1.CountGroup
 */
export type CountGroup = Message<"converge.ledger.v1.CountGroup"> & {
    /**
     * One for each name of group_by.
     *
     * @generated from field: repeated converge.ledger.v1.GroupValue values = 1;
     */
    values: GroupValue[];
    /**
     * @generated from field: converge.ledger.v1.Totals totals = 2;
     */
    totals?: Totals | undefined;
};
/**
 * Describes the message converge.ledger.v1.CountGroup.
 * Use `create(CountGroupSchema)` to create a new message.
 */
export declare const CountGroupSchema: GenMessage<CountGroup>;
/**
 * @generated from message converge.ledger.v1.GroupValue
 */
export type GroupValue = Message<"converge.ledger.v1.GroupValue"> & {
    /**
     * Not set for entries without the field.
     *
     * @generated from field: optional string text = 1;
     */
    text?: string | undefined;
};
/**
 * Describes the message converge.ledger.v1.GroupValue.
 * Use `create(GroupValueSchema)` to create a new message.
 */
export declare const GroupValueSchema: GenMessage<GroupValue>;
/**
 * @generated from message converge.ledger.v1.Totals
 */
export type Totals = Message<"converge.ledger.v1.Totals"> & {
    /**
     * @generated from field: uint64 count = 1;
     */
    count: bigint;
    /**
     * One for each field of sums.
     *
     * @generated from field: repeated converge.ledger.v1.FieldSum sums = 2;
     */
    sums: FieldSum[];
    /**
     * One for each field of the request's medians, in the last answer.
     *
     * @generated from field: repeated converge.ledger.v1.Percentile medians = 3;
     */
    medians: Percentile[];
    /**
     * @generated from field: repeated converge.ledger.v1.Percentile p95s = 4;
     */
    p95s: Percentile[];
    /**
     * The part of their size by which the numbers of the percentiles may have been rounded; 0 if none was.
     *
     * @generated from field: double percentile_error = 5;
     */
    percentileError: number;
};
/**
 * Describes the message converge.ledger.v1.Totals.
 * Use `create(TotalsSchema)` to create a new message.
 */
export declare const TotalsSchema: GenMessage<Totals>;
/**
 * @generated from message converge.ledger.v1.Percentile
 */
export type Percentile = Message<"converge.ledger.v1.Percentile"> & {
    /**
     * Interpolated like SQL's percentile_cont. Not set if the field has no number.
     *
     * @generated from field: optional double value = 1;
     */
    value?: number | undefined;
};
/**
 * Describes the message converge.ledger.v1.Percentile.
 * Use `create(PercentileSchema)` to create a new message.
 */
export declare const PercentileSchema: GenMessage<Percentile>;
/**
 * @generated from message converge.ledger.v1.FieldSum
 */
export type FieldSum = Message<"converge.ledger.v1.FieldSum"> & {
    /**
     * An exact decimal number.
     *
     * @generated from field: string sum = 1;
     */
    sum: string;
    /**
     * The numbers that were added, strings of digits included.
     *
     * @generated from field: uint64 values = 2;
     */
    values: bigint;
    /**
     * The values that are no numbers.
     *
     * @generated from field: uint64 skipped = 3;
     */
    skipped: bigint;
};
/**
 * Describes the message converge.ledger.v1.FieldSum.
 * Use `create(FieldSumSchema)` to create a new message.
 */
export declare const FieldSumSchema: GenMessage<FieldSum>;
