import type { GenFile, GenMessage, GenService } from "@bufbuild/protobuf/codegenv2";
import type { AttributeProposal } from "./attributes_pb.js";
import type { Feedback, FeedbackSummary, MessagePlace } from "./feedback_pb.js";
import type { CostTerm, InputChanges, InputDocument, InputHistory, InputParameter, InputTool, MissingInput } from "./inputs_pb.js";
import type { Spend } from "./prices_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file converge/ledger/v1/conversations.proto.
 */
export declare const file_converge_ledger_v1_conversations: GenFile;
/**
 * @generated from message converge.ledger.v1.ListConversationsRequest
 */
export type ListConversationsRequest = Message<"converge.ledger.v1.ListConversationsRequest"> & {
    /**
     * Only conversations whose ids begin with these bytes.
     *
     * @generated from field: string prefix = 1;
     */
    prefix: string;
    /**
     * Only those of this user; empty means all. The summary of a conversation of several users then has the numbers of this user's
     * turns, and if unrelated users share its id, also this user and only their words.
     *
     * @generated from field: string user = 2;
     */
    user: string;
    /**
     * Only those of this source, as in ConversationSummary; empty means all.
     *
     * @generated from field: string source = 3;
     */
    source: string;
    /**
     * Only those whose updated_at_ns is at least since_ns and less than until_ns; 0 means no bound.
     *
     * @generated from field: uint64 since_ns = 4;
     */
    sinceNs: bigint;
    /**
     * @generated from field: uint64 until_ns = 5;
     */
    untilNs: bigint;
    /**
     * Only those that have failed, as in ConversationSummary. With during, the failure must be within it.
     *
     * @generated from field: bool failed = 6;
     */
    failed: boolean;
    /**
     * At most this many, up to 1,000; 0 means 20.
     *
     * @generated from field: uint32 limit = 7;
     */
    limit: number;
    /**
     * next_page_token of the page before; empty for the first page.
     *
     * @generated from field: string page_token = 8;
     */
    pageToken: string;
    /**
     * List in the byte order of ids. By time, a conversation that grows between two pages moves to a page that was already read.
     *
     * @generated from field: bool by_id = 9;
     */
    byId: boolean;
    /**
     * Only those in which something was said or failed in this period: 7d, 1w, today, yesterday, 2026-03, 2026-03-14, or A..B, which
     * ends before B and may lack one end. Later pages keep the period of the first.
     *
     * @generated from field: string during = 10;
     */
    during: string;
    /**
     * Of the days and times in during, such as Europe/Berlin or +05:30; empty means UTC.
     *
     * @generated from field: string time_zone = 11;
     */
    timeZone: string;
    /**
     * Only those with waits_for.
     *
     * @generated from field: bool waiting = 12;
     */
    waiting: boolean;
    /**
     * The highest first: changed (updated_at_ns), time (ended_at_ns), duration, tokens or cost; empty means changed. Not with by_id.
     *
     * @generated from field: string sort = 13;
     */
    sort: string;
    /**
     * List a chat that is stored and traced once, and name its other ids in twins. Otherwise each id is listed by itself.
     *
     * @generated from field: bool join_twins = 14;
     */
    joinTwins: boolean;
    /**
     * Only those of this application, service or named agent, as CountConversationsResponse names it.
     *
     * @generated from field: string agent = 15;
     */
    agent: string;
    /**
     * Only those with a step, within during, that has this tool, this model and this error of a FailureGroup; empty means any,
     * and a dash none.
     *
     * @generated from field: string tool = 16;
     */
    tool: string;
    /**
     * @generated from field: string model = 17;
     */
    model: string;
    /**
     * @generated from field: string error = 18;
     */
    error: string;
    /**
     * Only those with such feedback: flagged, any, up, down, note, or a test of a score such as relevance<0.5.
     *
     * @generated from field: string feedback = 19;
     */
    feedback: string;
    /**
     * Only those with a message, a note or a title that has all these words and quoted phrases. Each has a match.
     *
     * @generated from field: string text = 20;
     */
    text: string;
    /**
     * Only those in which a coding agent's editing tools have changed one of these files. A relative path is the end of a path.
     *
     * @generated from field: repeated string changed_files = 21;
     */
    changedFiles: string[];
    /**
     * Only those whose ids also begin with one of these; empty means all.
     *
     * @generated from field: repeated string prefixes = 22;
     */
    prefixes: string[];
    /**
     * For polls: do not wait for running chats to be read, but accept rows that are a few seconds old. The response then has behind.
     * Erased text is never returned.
     *
     * @generated from field: bool allow_stale = 23;
     */
    allowStale: boolean;
    /**
     * Only those with a turn that has all these labels, each as NAME=VALUE; NAME= means a turn without that label. failed, thumbs,
     * notes, tool, model, error and finish then apply to these turns.
     *
     * @generated from field: repeated string labels = 24;
     */
    labels: string[];
    /**
     * Only those with an answer, within during, that has ended so: length, filtered, refused or empty.
     *
     * @generated from field: string finish = 25;
     */
    finish: string;
    /**
     * For a search box: the words of text may be unfinished, and spread over the title and the messages. The conversations are read one
     * by one, so give a prefix or a user.
     *
     * @generated from field: bool as_typed = 26;
     */
    asTyped: boolean;
    /**
     * The kind of the step that tool, model and error describe, as in FailureGroup. model must then be the exact name.
     *
     * @generated from field: string step_kind = 27;
     */
    stepKind: string;
    /**
     * Only those of this Sender: its prefix, followed by its service if it has one. A dash stands for the empty prefix.
     *
     * @generated from field: string sender = 28;
     */
    sender: string;
    /**
     * Sets running in the summaries.
     *
     * @generated from field: bool mark_running = 29;
     */
    markRunning: boolean;
};
/**
 * Describes the message converge.ledger.v1.ListConversationsRequest.
 * Use `create(ListConversationsRequestSchema)` to create a new message.
 */
export declare const ListConversationsRequestSchema: GenMessage<ListConversationsRequest>;
/**
 * @generated from message converge.ledger.v1.CountConversationsRequest
 */
export type CountConversationsRequest = Message<"converge.ledger.v1.CountConversationsRequest"> & {
    /**
     * Its filters apply, except failed, waiting, feedback and as_typed.
     *
     * @generated from field: converge.ledger.v1.ListConversationsRequest list = 1;
     */
    list?: ListConversationsRequest | undefined;
    /**
     * True: the work does not grow with the ledger, and large numbers are lower bounds. Otherwise counting ends after 20 seconds.
     *
     * @generated from field: bool quick = 2;
     */
    quick: boolean;
    /**
     * True: nothing is counted, and agents and labels come from all conversations of the period, up to 1,000 values each.
     *
     * @generated from field: bool choices_only = 3;
     */
    choicesOnly: boolean;
};
/**
 * Describes the message converge.ledger.v1.CountConversationsRequest.
 * Use `create(CountConversationsRequestSchema)` to create a new message.
 */
export declare const CountConversationsRequestSchema: GenMessage<CountConversationsRequest>;
/**
 * @generated from message converge.ledger.v1.CountConversationsResponse
 */
export type CountConversationsResponse = Message<"converge.ledger.v1.CountConversationsResponse"> & {
    /**
     * @generated from field: converge.ledger.v1.Tally all = 1;
     */
    all?: Tally | undefined;
    /**
     * @generated from field: converge.ledger.v1.Tally failed = 2;
     */
    failed?: Tally | undefined;
    /**
     * @generated from field: converge.ledger.v1.Tally waiting = 3;
     */
    waiting?: Tally | undefined;
    /**
     * @generated from field: converge.ledger.v1.Tally flagged = 4;
     */
    flagged?: Tally | undefined;
    /**
     * With text: the matching entries that belong to no conversation.
     *
     * @generated from field: converge.ledger.v1.Tally other_entries = 5;
     */
    otherEntries?: Tally | undefined;
    /**
     * Values for the filter agent, the most frequent first. Of many conversations, the newest are looked at.
     *
     * @generated from field: repeated string agents = 6;
     */
    agents: string[];
    /**
     * As in ListConversationsResponse.
     *
     * @generated from field: repeated string gaps = 7;
     */
    gaps: string[];
    /**
     * @generated from field: converge.ledger.v1.RowsBehind behind = 8;
     */
    behind?: RowsBehind | undefined;
    /**
     * Names and values for the filter labels, the built-in names first. Of many conversations, the newest and the newest failed ones
     * are looked at. Only the prefix, user and period of the list apply.
     *
     * @generated from field: repeated converge.ledger.v1.LabelValues labels = 9;
     */
    labels: LabelValues[];
};
/**
 * Describes the message converge.ledger.v1.CountConversationsResponse.
 * Use `create(CountConversationsResponseSchema)` to create a new message.
 */
export declare const CountConversationsResponseSchema: GenMessage<CountConversationsResponse>;
/**
 * @generated from message converge.ledger.v1.LabelValues
 */
export type LabelValues = Message<"converge.ledger.v1.LabelValues"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * The most frequent first.
     *
     * @generated from field: repeated string values = 2;
     */
    values: string[];
    /**
     * True if values were left out.
     *
     * @generated from field: bool has_more = 3;
     */
    hasMore: boolean;
};
/**
 * Describes the message converge.ledger.v1.LabelValues.
 * Use `create(LabelValuesSchema)` to create a new message.
 */
export declare const LabelValuesSchema: GenMessage<LabelValues>;
/**
 * The stored rows that an answer has used, or lacks, although they are not up to date. It is missing from an exact answer.
 *
 * @generated from message converge.ledger.v1.RowsBehind
 */
export type RowsBehind = Message<"converge.ledger.v1.RowsBehind"> & {
    /**
     * The contexts whose latest entries the answer may lack.
     *
     * @generated from field: uint32 changed = 1;
     */
    changed: number;
    /**
     * The conversations that an earlier version of the server has read, and that wait to be read again: those of the whole ledger, or
     * for a caller who may not read all, those that the answer has met.
     *
     * @generated from field: uint32 outdated = 2;
     */
    outdated: number;
    /**
     * A sentence for people, until the upgrade has ended. Conversations that only this version finds may be lacking even if outdated is 0.
     *
     * @generated from field: string notice = 3;
     */
    notice: string;
};
/**
 * Describes the message converge.ledger.v1.RowsBehind.
 * Use `create(RowsBehindSchema)` to create a new message.
 */
export declare const RowsBehindSchema: GenMessage<RowsBehind>;
/**
 * @generated from message converge.ledger.v1.Tally
 */
export type Tally = Message<"converge.ledger.v1.Tally"> & {
    /**
     * @generated from field: uint32 count = 1;
     */
    count: number;
    /**
     * True if there may be more.
     *
     * @generated from field: bool at_least = 2;
     */
    atLeast: boolean;
};
/**
 * Describes the message converge.ledger.v1.Tally.
 * Use `create(TallySchema)` to create a new message.
 */
export declare const TallySchema: GenMessage<Tally>;
/**
 * The message of a conversation that has the words of a search. For its title: the main context, sequence 0 and the role title.
 *
 * @generated from message converge.ledger.v1.ConversationMatch
 */
export type ConversationMatch = Message<"converge.ledger.v1.ConversationMatch"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * As in ConversationMessage; empty if it is not known.
     *
     * @generated from field: string role = 3;
     */
    role: string;
    /**
     * The matching sentence.
     *
     * @generated from field: string excerpt = 4;
     */
    excerpt: string;
};
/**
 * Describes the message converge.ledger.v1.ConversationMatch.
 * Use `create(ConversationMatchSchema)` to create a new message.
 */
export declare const ConversationMatchSchema: GenMessage<ConversationMatch>;
/**
 * @generated from message converge.ledger.v1.ListConversationsResponse
 */
export type ListConversationsResponse = Message<"converge.ledger.v1.ListConversationsResponse"> & {
    /**
     * The work for one page is bounded, so a page before the last may be short or empty.
     *
     * @generated from field: repeated converge.ledger.v1.ConversationSummary conversations = 1;
     */
    conversations: ConversationSummary[];
    /**
     * Empty on the last page.
     *
     * @generated from field: string next_page_token = 2;
     */
    nextPageToken: string;
    /**
     * Why conversations may be lacking: a node did not answer, or a context could not be read far enough to apply the filters.
     *
     * @generated from field: repeated string gaps = 3;
     */
    gaps: string[];
    /**
     * The number of contexts that were looked at for this page.
     *
     * @generated from field: uint32 examined = 4;
     */
    examined: number;
    /**
     * 2. Clients of version 0.7.0 tell by it that the server applies all fields of the request.
     *
     * @generated from field: uint32 revision = 5;
     */
    revision: number;
    /**
     * @generated from field: converge.ledger.v1.RowsBehind behind = 6;
     */
    behind?: RowsBehind | undefined;
};
/**
 * Describes the message converge.ledger.v1.ListConversationsResponse.
 * Use `create(ListConversationsResponseSchema)` to create a new message.
 */
export declare const ListConversationsResponseSchema: GenMessage<ListConversationsResponse>;
/**
 * @generated from message converge.ledger.v1.ConversationSummary
 */
export type ConversationSummary = Message<"converge.ledger.v1.ConversationSummary"> & {
    /**
     * The id of its main context.
     *
     * @generated from field: string id = 1;
     */
    id: string;
    /**
     * langgraph, openai-agents, claude, pydantic-ai, adk, ai-sdk, codex, gemini, plain or otel.
     *
     * @generated from field: string source = 2;
     */
    source: string;
    /**
     * Empty if the source names none.
     *
     * @generated from field: string user = 3;
     */
    user: string;
    /**
     * The beginning of the user's first message.
     *
     * @generated from field: string first_question = 4;
     */
    firstQuestion: string;
    /**
     * The number of the user's messages. Work without any is one turn.
     *
     * @generated from field: uint32 turns = 5;
     */
    turns: number;
    /**
     * @generated from field: uint32 tool_calls = 6;
     */
    toolCalls: number;
    /**
     * Failed tool calls, model calls, retrievals and runs.
     *
     * @generated from field: uint32 failures = 7;
     */
    failures: number;
    /**
     * @generated from field: uint64 input_tokens = 8;
     */
    inputTokens: bigint;
    /**
     * @generated from field: uint64 output_tokens = 9;
     */
    outputTokens: bigint;
    /**
     * Only as the source reports it.
     *
     * @generated from field: optional double cost = 10;
     */
    cost?: number | undefined;
    /**
     * The time of its first message; 0 if it has none.
     *
     * @generated from field: uint64 started_at_ns = 11;
     */
    startedAtNs: bigint;
    /**
     * The time of the newest entry of any of its contexts.
     *
     * @generated from field: uint64 updated_at_ns = 12;
     */
    updatedAtNs: bigint;
    /**
     * @generated from field: uint32 erased_entries = 13;
     */
    erasedEntries: number;
    /**
     * Why the other fields may be incomplete, with the remedy: entries cannot be read, or the sender has cut them. Usually empty.
     *
     * @generated from field: string problem = 14;
     */
    problem: string;
    /**
     * The one of SetTitle, or else the name that its source has for it; empty if it has neither.
     *
     * @generated from field: string title = 15;
     */
    title: string;
    /**
     * True if it has a failure, other than a tool's error in the usual work of a coding agent.
     *
     * @generated from field: bool failed = 16;
     */
    failed: boolean;
    /**
     * The parts of input_tokens that were read from the provider's cache, and written to it.
     *
     * @generated from field: uint64 cached_tokens = 17;
     */
    cachedTokens: bigint;
    /**
     * @generated from field: uint64 cache_write_tokens = 18;
     */
    cacheWriteTokens: bigint;
    /**
     * A part of output_tokens.
     *
     * @generated from field: uint64 reasoning_tokens = 19;
     */
    reasoningTokens: bigint;
    /**
     * The other ids of a chat that is stored and traced.
     *
     * @generated from field: repeated string twins = 20;
     */
    twins: string[];
    /**
     * The time of its last message or failure so far, in whole milliseconds; 0 if it has none.
     *
     * @generated from field: uint64 ended_at_ns = 21;
     */
    endedAtNs: bigint;
    /**
     * From its first to its last message, with the pauses between turns.
     *
     * @generated from field: optional double duration_ms = 22;
     */
    durationMs?: number | undefined;
    /**
     * The beginning of the last answer to the user.
     *
     * @generated from field: string last_answer = 23;
     */
    lastAnswer: string;
    /**
     * If it has failed: the beginning of the last error, after the name of the tool.
     *
     * @generated from field: string last_error = 24;
     */
    lastError: string;
    /**
     * Its open approvals and interrupts, such as "approval of refund"; empty if it does not wait for a person.
     *
     * @generated from field: string waits_for = 25;
     */
    waitsFor: string;
    /**
     * Unlike cost, it includes estimates.
     *
     * @generated from field: converge.ledger.v1.Spend spend = 26;
     */
    spend?: Spend | undefined;
    /**
     * Missing if it has none.
     *
     * @generated from field: converge.ledger.v1.FeedbackSummary feedback = 27;
     */
    feedback?: FeedbackSummary | undefined;
    /**
     * In a list with text.
     *
     * @generated from field: converge.ledger.v1.ConversationMatch match = 28;
     */
    match?: ConversationMatch | undefined;
    /**
     * In a list with changed_files: the first path that matches.
     *
     * @generated from field: optional string changed_file = 29;
     */
    changedFile?: string | undefined;
    /**
     * The folder in which a coding agent was started, with forward slashes. For a worktree within a repository, the repository.
     *
     * @generated from field: optional string project = 30;
     */
    project?: string | undefined;
    /**
     * In a list with mark_running: true if its last message is recent, and an answer is due or is being streamed.
     *
     * @generated from field: optional bool running = 31;
     */
    running?: boolean | undefined;
};
/**
 * Describes the message converge.ledger.v1.ConversationSummary.
 * Use `create(ConversationSummarySchema)` to create a new message.
 */
export declare const ConversationSummarySchema: GenMessage<ConversationSummary>;
/**
 * @generated from message converge.ledger.v1.ReadConversationRequest
 */
export type ReadConversationRequest = Message<"converge.ledger.v1.ReadConversationRequest"> & {
    /**
     * Any context of the conversation, such as one of its traces. A chat that is stored and traced is read whole by either id.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * For the console only: asks for `view` in place of members, messages and feedback.
     *
     * @generated from field: converge.ledger.v1.ViewRequest view = 2;
     */
    view?: ViewRequest | undefined;
    /**
     * For the prune of LangGraph's checkpointer: asks for `step_record` alone.
     *
     * @generated from field: bool step_record = 3;
     */
    stepRecord: boolean;
};
/**
 * Describes the message converge.ledger.v1.ReadConversationRequest.
 * Use `create(ReadConversationRequestSchema)` to create a new message.
 */
export declare const ReadConversationRequestSchema: GenMessage<ReadConversationRequest>;
/**
 * @generated from message converge.ledger.v1.ReadConversationResponse
 */
export type ReadConversationResponse = Message<"converge.ledger.v1.ReadConversationResponse"> & {
    /**
     * In the first response only, like members.
     *
     * @generated from field: converge.ledger.v1.ConversationSummary summary = 1;
     */
    summary?: ConversationSummary | undefined;
    /**
     * The main context is the first.
     *
     * @generated from field: repeated converge.ledger.v1.ConversationMember members = 2;
     */
    members: ConversationMember[];
    /**
     * The next messages, in order.
     *
     * @generated from field: repeated converge.ledger.v1.ConversationMessage messages = 3;
     */
    messages: ConversationMessage[];
    /**
     * The feedback that is about no single message. In the first response only.
     *
     * @generated from field: repeated converge.ledger.v1.Feedback general_feedback = 4;
     */
    generalFeedback: Feedback[];
    /**
     * Only if the request has a view. The summary is then missing if the conversation cannot be read whole.
     *
     * @generated from field: converge.ledger.v1.ViewChanges view = 5;
     */
    view?: ViewChanges | undefined;
    /**
     * The next lines of the record of a LangGraph thread's steps. Any other context has none.
     *
     * @generated from field: string step_record = 6;
     */
    stepRecord: string;
};
/**
 * Describes the message converge.ledger.v1.ReadConversationResponse.
 * Use `create(ReadConversationResponseSchema)` to create a new message.
 */
export declare const ReadConversationResponseSchema: GenMessage<ReadConversationResponse>;
/**
 * @generated from message converge.ledger.v1.ReadInputsRequest
 */
export type ReadInputsRequest = Message<"converge.ledger.v1.ReadInputsRequest"> & {
    /**
     * Any context of the conversation, such as that of the answer.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * The last answer, if neither this nor flagged_in is given.
     *
     * @generated from field: converge.ledger.v1.MessagePlace message = 2;
     */
    message?: MessagePlace | undefined;
    /**
     * Asks for the answers that are flagged in this list: those with its feedback, by default a thumb down or a note, and those that
     * its failed, error or finish ask for. Its labels and user narrow them. These inputs have no changes and no history.
     *
     * @generated from field: converge.ledger.v1.ListConversationsRequest flagged_in = 3;
     */
    flaggedIn?: ListConversationsRequest | undefined;
};
/**
 * Describes the message converge.ledger.v1.ReadInputsRequest.
 * Use `create(ReadInputsRequestSchema)` to create a new message.
 */
export declare const ReadInputsRequestSchema: GenMessage<ReadInputsRequest>;
/**
 * @generated from message converge.ledger.v1.ReadInputsResponse
 */
export type ReadInputsResponse = Message<"converge.ledger.v1.ReadInputsResponse"> & {
    /**
     * @generated from field: converge.ledger.v1.ModelInput input = 1;
     */
    input?: ModelInput | undefined;
};
/**
 * Describes the message converge.ledger.v1.ReadInputsResponse.
 * Use `create(ReadInputsResponseSchema)` to create a new message.
 */
export declare const ReadInputsResponseSchema: GenMessage<ReadInputsResponse>;
/**
 * What a model was given for one answer.
 *
 * @generated from message converge.ledger.v1.ModelInput
 */
export type ModelInput = Message<"converge.ledger.v1.ModelInput"> & {
    /**
     * @generated from field: string conversation_id = 1;
     */
    conversationId: string;
    /**
     * With its finish, tier, tokens, spend and feedback.
     *
     * @generated from field: converge.ledger.v1.ConversationMessage answer = 2;
     */
    answer?: ConversationMessage | undefined;
    /**
     * Of its turn, each as NAME=VALUE.
     *
     * @generated from field: repeated string labels = 3;
     */
    labels: string[];
    /**
     * Set if the messages of the request are not stored. The other fields then have what is known.
     *
     * @generated from field: converge.ledger.v1.MissingInput missing = 4;
     */
    missing?: MissingInput | undefined;
    /**
     * The entry that records the call: its span, or a stored request.
     *
     * @generated from field: converge.ledger.v1.MessagePlace record = 5;
     */
    record?: MessagePlace | undefined;
    /**
     * The model that was asked for, or else the one that has answered.
     *
     * @generated from field: string model = 6;
     */
    model: string;
    /**
     * @generated from field: repeated converge.ledger.v1.InputParameter parameters = 7;
     */
    parameters: InputParameter[];
    /**
     * The system messages at the beginning of the request.
     *
     * @generated from field: string instructions = 8;
     */
    instructions: string;
    /**
     * The other messages of the request, in order. A tool's result is a part of its own.
     *
     * @generated from field: repeated converge.ledger.v1.InputMessage messages = 9;
     */
    messages: InputMessage[];
    /**
     * Those that were retrieved in its turn before the call.
     *
     * @generated from field: repeated converge.ledger.v1.InputDocument documents = 10;
     */
    documents: InputDocument[];
    /**
     * @generated from field: repeated converge.ledger.v1.InputTool tools = 11;
     */
    tools: InputTool[];
    /**
     * False if the record does not say which tools were offered, or whether any were.
     *
     * @generated from field: bool tools_known = 12;
     */
    toolsKnown: boolean;
    /**
     * Empty unless the cost is estimated.
     *
     * @generated from field: repeated converge.ledger.v1.CostTerm cost_terms = 13;
     */
    costTerms: CostTerm[];
    /**
     * Missing for an agent's first call.
     *
     * @generated from field: converge.ledger.v1.InputChanges changes = 14;
     */
    changes?: InputChanges | undefined;
    /**
     * Missing if the request is, and for a subagent or a side call.
     *
     * @generated from field: converge.ledger.v1.InputHistory history = 15;
     */
    history?: InputHistory | undefined;
    /**
     * Why the input may be incomplete, with the remedy.
     *
     * @generated from field: repeated string caveats = 16;
     */
    caveats: string[];
    /**
     * With flagged_in, why it was selected: down, note, up, score, failed, length, filtered, refused or empty.
     *
     * @generated from field: repeated string flags = 17;
     */
    flags: string[];
    /**
     * With the flag failed: the beginning of the error, which may be that of a tool or of the run.
     *
     * @generated from field: string error = 18;
     */
    error: string;
    /**
     * The JSON of model, messages, tools and parameters in the form of OpenAI's Chat Completions, as recorded if the record has that
     * form. Empty if the request is missing, and from servers of version 0.7.0.
     *
     * @generated from field: string request = 19;
     */
    request: string;
    /**
     * What the record has, and request lacks.
     *
     * @generated from field: repeated string request_caveats = 20;
     */
    requestCaveats: string[];
};
/**
 * Describes the message converge.ledger.v1.ModelInput.
 * Use `create(ModelInputSchema)` to create a new message.
 */
export declare const ModelInputSchema: GenMessage<ModelInput>;
/**
 * @generated from message converge.ledger.v1.InputMessage
 */
export type InputMessage = Message<"converge.ledger.v1.InputMessage"> & {
    /**
     * system, user, assistant, tool, or another role as the request has it.
     *
     * @generated from field: string role = 1;
     */
    role: string;
    /**
     * @generated from field: repeated converge.ledger.v1.MessagePart parts = 2;
     */
    parts: MessagePart[];
};
/**
 * Describes the message converge.ledger.v1.InputMessage.
 * Use `create(InputMessageSchema)` to create a new message.
 */
export declare const InputMessageSchema: GenMessage<InputMessage>;
/**
 * @generated from message converge.ledger.v1.SetTitleRequest
 */
export type SetTitleRequest = Message<"converge.ledger.v1.SetTitleRequest"> & {
    /**
     * Any context of the conversation.
     *
     * @generated from field: string conversation_id = 1;
     */
    conversationId: string;
    /**
     * At most 200 characters. Each run of white space becomes one space. Empty returns to the title of the source.
     *
     * @generated from field: string title = 2;
     */
    title: string;
    /**
     * A repeated call with the same key changes nothing.
     *
     * @generated from field: string idempotency_key = 3;
     */
    idempotencyKey: string;
};
/**
 * Describes the message converge.ledger.v1.SetTitleRequest.
 * Use `create(SetTitleRequestSchema)` to create a new message.
 */
export declare const SetTitleRequestSchema: GenMessage<SetTitleRequest>;
/**
 * @generated from message converge.ledger.v1.SetTitleResponse
 */
export type SetTitleResponse = Message<"converge.ledger.v1.SetTitleResponse"> & {
    /**
     * The id of its main context.
     *
     * @generated from field: string conversation_id = 1;
     */
    conversationId: string;
    /**
     * As in ConversationSummary.
     *
     * @generated from field: string title = 2;
     */
    title: string;
};
/**
 * Describes the message converge.ledger.v1.SetTitleResponse.
 * Use `create(SetTitleResponseSchema)` to create a new message.
 */
export declare const SetTitleResponseSchema: GenMessage<SetTitleResponse>;
/**
 * @generated from message converge.ledger.v1.ListHalvesRequest
 */
export type ListHalvesRequest = Message<"converge.ledger.v1.ListHalvesRequest"> & {
    /**
     * Any context of the stored chat or of its traces.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
};
/**
 * Describes the message converge.ledger.v1.ListHalvesRequest.
 * Use `create(ListHalvesRequestSchema)` to create a new message.
 */
export declare const ListHalvesRequestSchema: GenMessage<ListHalvesRequest>;
/**
 * @generated from message converge.ledger.v1.ListHalvesResponse
 */
export type ListHalvesResponse = Message<"converge.ledger.v1.ListHalvesResponse"> & {
    /**
     * The stored chat, and then its traced conversations. Empty for a conversation that is only stored or only traced.
     *
     * @generated from field: repeated converge.ledger.v1.ConversationHalf halves = 1;
     */
    halves: ConversationHalf[];
    /**
     * Why the list may be incomplete: a node did not answer.
     *
     * @generated from field: repeated string gaps = 2;
     */
    gaps: string[];
};
/**
 * Describes the message converge.ledger.v1.ListHalvesResponse.
 * Use `create(ListHalvesResponseSchema)` to create a new message.
 */
export declare const ListHalvesResponseSchema: GenMessage<ListHalvesResponse>;
/**
 * @generated from message converge.ledger.v1.ConversationHalf
 */
export type ConversationHalf = Message<"converge.ledger.v1.ConversationHalf"> & {
    /**
     * The id of its main context.
     *
     * @generated from field: string id = 1;
     */
    id: string;
    /**
     * As in ConversationSummary.
     *
     * @generated from field: string source = 2;
     */
    source: string;
    /**
     * Of a traced conversation: the trace that agrees most with the stored chat. An erasure takes it last, so that it can be repeated.
     *
     * @generated from field: string matching_trace = 3;
     */
    matchingTrace: string;
};
/**
 * Describes the message converge.ledger.v1.ConversationHalf.
 * Use `create(ConversationHalfSchema)` to create a new message.
 */
export declare const ConversationHalfSchema: GenMessage<ConversationHalf>;
/**
 * @generated from message converge.ledger.v1.SealExtractRequest
 */
export type SealExtractRequest = Message<"converge.ledger.v1.SealExtractRequest"> & {
    /**
     * The main context of the conversation.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * The last signed entry of each context of the conversation, also of the main one. Later entries are not read.
     *
     * @generated from field: repeated converge.ledger.v1.ExtractEntry last_entries = 2;
     */
    lastEntries: ExtractEntry[];
    /**
     * Entries to withhold even if the page needs them. A message that no other entry has becomes a marked gap.
     *
     * @generated from field: repeated converge.ledger.v1.ExtractEntry withhold = 3;
     */
    withhold: ExtractEntry[];
    /**
     * Show and disclose the earlier wordings of rewritten messages, and in an extract the removed and abandoned messages.
     *
     * @generated from field: bool with_earlier_wordings = 4;
     */
    withEarlierWordings: boolean;
    /**
     * Seal the reading of a complete file, which withholds no entry. Servers of version 0.7.0 ignore it, and seal an extract.
     *
     * @generated from field: bool complete = 5;
     */
    complete: boolean;
};
/**
 * Describes the message converge.ledger.v1.SealExtractRequest.
 * Use `create(SealExtractRequestSchema)` to create a new message.
 */
export declare const SealExtractRequestSchema: GenMessage<SealExtractRequest>;
/**
 * @generated from message converge.ledger.v1.ExtractEntry
 */
export type ExtractEntry = Message<"converge.ledger.v1.ExtractEntry"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
};
/**
 * Describes the message converge.ledger.v1.ExtractEntry.
 * Use `create(ExtractEntrySchema)` to create a new message.
 */
export declare const ExtractEntrySchema: GenMessage<ExtractEntry>;
/**
 * @generated from message converge.ledger.v1.SealExtractResponse
 */
export type SealExtractResponse = Message<"converge.ledger.v1.SealExtractResponse"> & {
    /**
     * The next part of the reading's text, which lists the messages and the withheld entries.
     *
     * @generated from field: string reading = 1;
     */
    reading: string;
    /**
     * In the last response only: a signed note with the SHA-256 of the whole reading.
     *
     * @generated from field: string seal = 2;
     */
    seal: string;
    /**
     * With the seal: the keys of the node that has signed it.
     *
     * @generated from field: repeated string verifier_keys = 3;
     */
    verifierKeys: string[];
    /**
     * With the seal: true if the server has kept private entries out of the extract. Servers of version 0.7.0 do not.
     *
     * @generated from field: bool withholds_private = 4;
     */
    withholdsPrivate: boolean;
};
/**
 * Describes the message converge.ledger.v1.SealExtractResponse.
 * Use `create(SealExtractResponseSchema)` to create a new message.
 */
export declare const SealExtractResponseSchema: GenMessage<SealExtractResponse>;
/**
 * A context that belongs to a conversation.
 *
 * @generated from message converge.ledger.v1.ConversationMember
 */
export type ConversationMember = Message<"converge.ledger.v1.ConversationMember"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * main, subagent, history, run, trace, service, or traced (the main context of a stored chat's traces).
     *
     * @generated from field: string role = 2;
     */
    role: string;
    /**
     * The last sequence that was read.
     *
     * @generated from field: uint64 size = 3;
     */
    size: bigint;
    /**
     * Of a trace: the other conversations that its records name.
     *
     * @generated from field: repeated string shared_with = 4;
     */
    sharedWith: string[];
};
/**
 * Describes the message converge.ledger.v1.ConversationMember.
 * Use `create(ConversationMemberSchema)` to create a new message.
 */
export declare const ConversationMemberSchema: GenMessage<ConversationMember>;
/**
 * @generated from message converge.ledger.v1.ConversationMessage
 */
export type ConversationMessage = Message<"converge.ledger.v1.ConversationMessage"> & {
    /**
     * The entry that first stored it.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * user (a person), assistant, system, tool, summary, task, prompt, notice, retrieval, or another role as the source wrote it.
     *
     * @generated from field: string role = 3;
     */
    role: string;
    /**
     * @generated from field: repeated converge.ledger.v1.MessagePart parts = 4;
     */
    parts: MessagePart[];
    /**
     * @generated from field: uint64 time_ns = 5;
     */
    timeNs: bigint;
    /**
     * @generated from field: string model = 6;
     */
    model: string;
    /**
     * The subgraph, subagent or side call; empty in the main conversation.
     *
     * @generated from field: string agent = 7;
     */
    agent: string;
    /**
     * removed or branch, if the framework's history no longer has the message.
     *
     * @generated from field: string dropped = 8;
     */
    dropped: string;
    /**
     * @generated from field: uint64 input_tokens = 9;
     */
    inputTokens: bigint;
    /**
     * @generated from field: uint64 output_tokens = 10;
     */
    outputTokens: bigint;
    /**
     * As in ConversationSummary.
     *
     * @generated from field: uint64 cached_tokens = 11;
     */
    cachedTokens: bigint;
    /**
     * @generated from field: uint64 cache_write_tokens = 12;
     */
    cacheWriteTokens: bigint;
    /**
     * @generated from field: uint64 reasoning_tokens = 13;
     */
    reasoningTokens: bigint;
    /**
     * Of the call of a model, a retrieval or a tool, if the source records it.
     *
     * @generated from field: optional double duration_ms = 14;
     */
    durationMs?: number | undefined;
    /**
     * True for a call that the application makes beside the chat, such as a rewriter or a guardrail.
     *
     * @generated from field: bool side_call = 15;
     */
    sideCall: boolean;
    /**
     * If the application has rewritten the message, or a result in it: the wordings that it replaced, oldest first.
     *
     * @generated from field: repeated converge.ledger.v1.EarlierWording earlier = 16;
     */
    earlier: EarlierWording[];
    /**
     * Of its call of a model.
     *
     * @generated from field: converge.ledger.v1.Spend spend = 17;
     */
    spend?: Spend | undefined;
    /**
     * As in MessagePlace.
     *
     * @generated from field: uint32 index = 18;
     */
    index: number;
    /**
     * @generated from field: repeated converge.ledger.v1.Feedback feedback = 19;
     */
    feedback: Feedback[];
    /**
     * Why its call of a model ended: stop, tool_calls, length, filtered, refused, empty, error or other. Not set if the source does not record it.
     *
     * @generated from field: string finish = 21;
     */
    finish: string;
    /**
     * The tier or mode that served that call, such as priority, flex, batch or fast. Empty for the standard one.
     *
     * @generated from field: string tier = 22;
     */
    tier: string;
    /**
     * Set if only the input of a later call has the message. turn: it stands there as a part of the chat. example: it is made up.
     *
     * @generated from field: string from_history = 23;
     */
    fromHistory: string;
    /**
     * Those of its turn, such as release=1.5, sorted.
     *
     * @generated from field: repeated string labels = 24;
     */
    labels: string[];
    /**
     * The id by which the application knows it, if the source has one. The steps of one answer may share it, and so may edits.
     *
     * @generated from field: optional string message_id = 25;
     */
    messageId?: string | undefined;
    /**
     * Set if the price of its call depends on more than the fields above.
     *
     * @generated from field: converge.ledger.v1.Billing billing = 26;
     */
    billing?: Billing | undefined;
};
/**
 * Describes the message converge.ledger.v1.ConversationMessage.
 * Use `create(ConversationMessageSchema)` to create a new message.
 */
export declare const ConversationMessageSchema: GenMessage<ConversationMessage>;
/**
 * @generated from message converge.ledger.v1.Billing
 */
export type Billing = Message<"converge.ledger.v1.Billing"> & {
    /**
     * The service that bills the call, such as aws or ollama. Empty if the model's name tells it.
     *
     * @generated from field: string provider = 1;
     */
    provider: string;
    /**
     * The rarer counts that have prices of their own and are not 0, such as audioInput or webSearches.
     *
     * @generated from field: map<string, double> counts = 2;
     */
    counts: {
        [key: string]: number;
    };
};
/**
 * Describes the message converge.ledger.v1.Billing.
 * Use `create(BillingSchema)` to create a new message.
 */
export declare const BillingSchema: GenMessage<Billing>;
/**
 * @generated from message converge.ledger.v1.EarlierWording
 */
export type EarlierWording = Message<"converge.ledger.v1.EarlierWording"> & {
    /**
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * @generated from field: repeated converge.ledger.v1.MessagePart parts = 3;
     */
    parts: MessagePart[];
};
/**
 * Describes the message converge.ledger.v1.EarlierWording.
 * Use `create(EarlierWordingSchema)` to create a new message.
 */
export declare const EarlierWordingSchema: GenMessage<EarlierWording>;
/**
 * @generated from message converge.ledger.v1.MessagePart
 */
export type MessagePart = Message<"converge.ledger.v1.MessagePart"> & {
    /**
     * text, reasoning, call, result (one without a call), file, data, notice, or gap (entries that are erased or withheld).
     *
     * @generated from field: string kind = 1;
     */
    kind: string;
    /**
     * Of a call its arguments, of a result or data its value: a string's contents, or else JSON as it was written. Of a file its
     * address, which may be a data: URL.
     *
     * @generated from field: string text = 2;
     */
    text: string;
    /**
     * Of the tool or the file, or the label of data.
     *
     * @generated from field: string name = 3;
     */
    name: string;
    /**
     * @generated from field: string call_id = 4;
     */
    callId: string;
    /**
     * Of a result, a notice, or a call whose result is an error.
     *
     * @generated from field: bool failed = 5;
     */
    failed: boolean;
    /**
     * Of a call that has been answered.
     *
     * @generated from field: converge.ledger.v1.ToolResult result = 6;
     */
    result?: ToolResult | undefined;
    /**
     * Of a call or its result: a person or a rule refused the call, so the tool did not run.
     *
     * @generated from field: bool rejected = 7;
     */
    rejected: boolean;
};
/**
 * Describes the message converge.ledger.v1.MessagePart.
 * Use `create(MessagePartSchema)` to create a new message.
 */
export declare const MessagePartSchema: GenMessage<MessagePart>;
/**
 * @generated from message converge.ledger.v1.ToolResult
 */
export type ToolResult = Message<"converge.ledger.v1.ToolResult"> & {
    /**
     * The entry that first stored it.
     *
     * @generated from field: string context_id = 1;
     */
    contextId: string;
    /**
     * @generated from field: uint64 sequence = 2;
     */
    sequence: bigint;
    /**
     * @generated from field: string text = 3;
     */
    text: string;
    /**
     * Of the tool's run, if the source records it.
     *
     * @generated from field: optional double duration_ms = 4;
     */
    durationMs?: number | undefined;
};
/**
 * Describes the message converge.ledger.v1.ToolResult.
 * Use `create(ToolResultSchema)` to create a new message.
 */
export declare const ToolResultSchema: GenMessage<ToolResult>;
/**
 * @generated from message converge.ledger.v1.ListSendersRequest
 */
export type ListSendersRequest = Message<"converge.ledger.v1.ListSendersRequest"> & {
    /**
     * Only contexts whose ids begin with these bytes, and the traces that they point to.
     *
     * @generated from field: string prefix = 1;
     */
    prefix: string;
    /**
     * Only contexts that have changed at this time or later; 0 means no bound.
     *
     * @generated from field: uint64 since_ns = 2;
     */
    sinceNs: bigint;
};
/**
 * Describes the message converge.ledger.v1.ListSendersRequest.
 * Use `create(ListSendersRequestSchema)` to create a new message.
 */
export declare const ListSendersRequestSchema: GenMessage<ListSendersRequest>;
/**
 * @generated from message converge.ledger.v1.ListSendersResponse
 */
export type ListSendersResponse = Message<"converge.ledger.v1.ListSendersResponse"> & {
    /**
     * The last seen first.
     *
     * @generated from field: repeated converge.ledger.v1.Sender senders = 1;
     */
    senders: Sender[];
    /**
     * True if some contexts were not read.
     *
     * @generated from field: bool sampled = 2;
     */
    sampled: boolean;
    /**
     * The number of contexts from which the sample was drawn. Of many traces, only some are counted.
     *
     * @generated from field: uint32 contexts = 3;
     */
    contexts: number;
    /**
     * Why senders or facts may be lacking: a node did not answer, a context could not be read, or a limit was reached.
     *
     * @generated from field: repeated string gaps = 4;
     */
    gaps: string[];
};
/**
 * Describes the message converge.ledger.v1.ListSendersResponse.
 * Use `create(ListSendersResponseSchema)` to create a new message.
 */
export declare const ListSendersResponseSchema: GenMessage<ListSendersResponse>;
/**
 * A traced service, or a format below a prefix.
 *
 * @generated from message converge.ledger.v1.Sender
 */
export type Sender = Message<"converge.ledger.v1.Sender"> & {
    /**
     * As in ConversationSummary; empty for contexts of no known format.
     *
     * @generated from field: string source = 1;
     */
    source: string;
    /**
     * The beginning of the ids of its contexts.
     *
     * @generated from field: string prefix = 2;
     */
    prefix: string;
    /**
     * The service.name of traces and logs; empty for other sources.
     *
     * @generated from field: string service = 3;
     */
    service: string;
    /**
     * @generated from field: repeated converge.ledger.v1.Instrumentation instrumentations = 4;
     */
    instrumentations: Instrumentation[];
    /**
     * The time at which the newest of its entries that were read was stored.
     *
     * @generated from field: uint64 last_seen_ns = 5;
     */
    lastSeenNs: bigint;
    /**
     * @generated from field: uint32 conversations = 6;
     */
    conversations: number;
    /**
     * Its contexts and traces that belong to no conversation.
     *
     * @generated from field: uint32 others = 7;
     */
    others: number;
    /**
     * True if it may have more than was read and counted.
     *
     * @generated from field: bool sampled = 8;
     */
    sampled: boolean;
    /**
     * What its conversations lack. If it has none: why the others are no conversations.
     *
     * @generated from field: repeated converge.ledger.v1.SenderLack lacks = 9;
     */
    lacks: SenderLack[];
    /**
     * Of a traced service with lacks: the first attributes that no dialect and no own name explains.
     *
     * @generated from field: repeated string attributes = 10;
     */
    attributes: string[];
    /**
     * Missing if none of them seems to supply a fact.
     *
     * @generated from field: converge.ledger.v1.AttributeProposal proposal = 11;
     */
    proposal?: AttributeProposal | undefined;
};
/**
 * Describes the message converge.ledger.v1.Sender.
 * Use `create(SenderSchema)` to create a new message.
 */
export declare const SenderSchema: GenMessage<Sender>;
/**
 * An instrumentation scope of OpenTelemetry.
 *
 * @generated from message converge.ledger.v1.Instrumentation
 */
export type Instrumentation = Message<"converge.ledger.v1.Instrumentation"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * @generated from field: string version = 2;
     */
    version: string;
};
/**
 * Describes the message converge.ledger.v1.Instrumentation.
 * Use `create(InstrumentationSchema)` to create a new message.
 */
export declare const InstrumentationSchema: GenMessage<Instrumentation>;
/**
 * @generated from message converge.ledger.v1.SenderLack
 */
export type SenderLack = Message<"converge.ledger.v1.SenderLack"> & {
    /**
     * text, user, conversation-id, tokens, cache, model, format, messages, access, cut, encrypted, missing, shared or
     * unrelated.
     *
     * @generated from field: string kind = 1;
     */
    kind: string;
    /**
     * The number of conversations, or else of other contexts, that have this lack. For `unrelated`, the number of traces.
     *
     * @generated from field: uint32 count = 2;
     */
    count: number;
    /**
     * @generated from field: string cause = 3;
     */
    cause: string;
    /**
     * @generated from field: string remedy = 4;
     */
    remedy: string;
    /**
     * The id of the newest of them, and the time of its last change.
     *
     * @generated from field: string example = 5;
     */
    example: string;
    /**
     * @generated from field: uint64 last_seen_ns = 6;
     */
    lastSeenNs: bigint;
};
/**
 * Describes the message converge.ledger.v1.SenderLack.
 * Use `create(SenderLackSchema)` to create a new message.
 */
export declare const SenderLackSchema: GenMessage<SenderLack>;
/**
 * What the console's page of a context shows. A view is a list of items in JSON, whose form may change with any release.
 *
 * @generated from message converge.ledger.v1.ViewRequest
 */
export type ViewRequest = Message<"converge.ledger.v1.ViewRequest"> & {
    /**
     * The form of items that the page reads. Any other than the server's is refused.
     *
     * @generated from field: uint32 version = 1;
     */
    version: number;
    /**
     * As in ConversationSummary: the format in which the context is read if it belongs to no conversation that can be read whole.
     *
     * @generated from field: string source = 2;
     */
    source: string;
    /**
     * Also name the context's entries with this key.
     *
     * @generated from field: string key = 3;
     */
    key: string;
    /**
     * Of an earlier answer of any server. Items of that answer are then not sent again.
     *
     * @generated from field: bytes token = 4;
     */
    token: Uint8Array;
    /**
     * If there are some, and each context ends with this entry, nothing is read and the answer is `unchanged`. At most 100.
     *
     * @generated from field: repeated converge.ledger.v1.ExtractEntry last_entries = 5;
     */
    lastEntries: ExtractEntry[];
    /**
     * Of a context that is too large to be read whole: the sequence after which an earlier answer began.
     *
     * @generated from field: uint64 after_sequence = 6;
     */
    afterSequence: bigint;
    /**
     * Asks for the messages that led to this one, in place of items.
     *
     * @generated from field: converge.ledger.v1.MessagePlace causes_of = 7;
     */
    causesOf?: MessagePlace | undefined;
    /**
     * Asks only for the summary's id, which is empty if the context belongs to no conversation.
     *
     * @generated from field: bool id_only = 8;
     */
    idOnly: boolean;
    /**
     * Asks only for the summary's source: the format of this context, or of its entries with `key`. Empty if it has none.
     *
     * @generated from field: bool source_only = 9;
     */
    sourceOnly: boolean;
};
/**
 * Describes the message converge.ledger.v1.ViewRequest.
 * Use `create(ViewRequestSchema)` to create a new message.
 */
export declare const ViewRequestSchema: GenMessage<ViewRequest>;
/**
 * @generated from message converge.ledger.v1.ViewChanges
 */
export type ViewChanges = Message<"converge.ledger.v1.ViewChanges"> & {
    /**
     * The next items, in order.
     *
     * @generated from field: repeated converge.ledger.v1.ViewPiece pieces = 1;
     */
    pieces: ViewPiece[];
    /**
     * In the last response only.
     *
     * @generated from field: bytes token = 2;
     */
    token: Uint8Array;
    /**
     * @generated from field: bool unchanged = 3;
     */
    unchanged: boolean;
    /**
     * @generated from field: repeated converge.ledger.v1.MessagePlace causes = 4;
     */
    causes: MessagePlace[];
};
/**
 * Describes the message converge.ledger.v1.ViewChanges.
 * Use `create(ViewChangesSchema)` to create a new message.
 */
export declare const ViewChangesSchema: GenMessage<ViewChanges>;
/**
 * One item, or else a run of the items of the token's answer.
 *
 * @generated from message converge.ledger.v1.ViewPiece
 */
export type ViewPiece = Message<"converge.ledger.v1.ViewPiece"> & {
    /**
     * @generated from field: string item = 1;
     */
    item: string;
    /**
     * @generated from field: uint32 kept_from = 2;
     */
    keptFrom: number;
    /**
     * @generated from field: uint32 kept_count = 3;
     */
    keptCount: number;
};
/**
 * Describes the message converge.ledger.v1.ViewPiece.
 * Use `create(ViewPieceSchema)` to create a new message.
 */
export declare const ViewPieceSchema: GenMessage<ViewPiece>;
/**
 * All calls read only contexts that the caller may read.
 *
 * @generated from service converge.ledger.v1.ConversationService
 */
export declare const ConversationService: GenService<{
    /**
     * Lists conversations by their last change, the newest first, unless another order is asked for.
     *
     * @generated from rpc converge.ledger.v1.ConversationService.ListConversations
     */
    listConversations: {
        methodKind: "unary";
        input: typeof ListConversationsRequestSchema;
        output: typeof ListConversationsResponseSchema;
    };
    /**
     * Counts the conversations of a list, with bounded work.
     *
     * @generated from rpc converge.ledger.v1.ConversationService.CountConversations
     */
    countConversations: {
        methodKind: "unary";
        input: typeof CountConversationsRequestSchema;
        output: typeof CountConversationsResponseSchema;
    };
    /**
     * Streams one conversation, which is whole if the stream ends with OK. NOT_FOUND if the context belongs to none.
     *
     * @generated from rpc converge.ledger.v1.ConversationService.ReadConversation
     */
    readConversation: {
        methodKind: "server_streaming";
        input: typeof ReadConversationRequestSchema;
        output: typeof ReadConversationResponseSchema;
    };
    /**
     * Streams what the model was given for one answer, or for each flagged answer of a conversation. Each input is read from the
     * record of its own call.
     *
     * @generated from rpc converge.ledger.v1.ConversationService.ReadInputs
     */
    readInputs: {
        methodKind: "server_streaming";
        input: typeof ReadInputsRequestSchema;
        output: typeof ReadInputsResponseSchema;
    };
    /**
     * Names a conversation. The newest title wins. NOT_FOUND if the context belongs to no conversation.
     *
     * @generated from rpc converge.ledger.v1.ConversationService.SetTitle
     */
    setTitle: {
        methodKind: "unary";
        input: typeof SetTitleRequestSchema;
        output: typeof SetTitleResponseSchema;
    };
    /**
     * Returns the ids of a stored chat and of its traces. NOT_FOUND if the context belongs to no conversation.
     *
     * @generated from rpc converge.ledger.v1.ConversationService.ListHalves
     */
    listHalves: {
        methodKind: "unary";
        input: typeof ListHalvesRequestSchema;
        output: typeof ListHalvesResponseSchema;
    };
    /**
     * Selects the entries that the evidence of a conversation needs for its page, and signs that the others hold no further
     * message; or seals the reading of a complete file. An extract has no entry with the words of other people or chats, with a
     * redacted text, or with configuration. Streams the reading, and then the seal.
     *
     * @generated from rpc converge.ledger.v1.ConversationService.SealExtract
     */
    sealExtract: {
        methodKind: "server_streaming";
        input: typeof SealExtractRequestSchema;
        output: typeof SealExtractResponseSchema;
    };
    /**
     * Lists the sources of data, with what their conversations lack. Its work is bounded, so it reads a sample of a large ledger.
     *
     * @generated from rpc converge.ledger.v1.ConversationService.ListSenders
     */
    listSenders: {
        methodKind: "unary";
        input: typeof ListSendersRequestSchema;
        output: typeof ListSendersResponseSchema;
    };
}>;
