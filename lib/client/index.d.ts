/**
 * What the package `converge-ledger` exports.
 *
 * @module
 */
export { type Appended, type AppendedBatch, type AppendOptions, createLedgerClient, type EntryOptions, type GetOptions, type LedgerClient, type LedgerClientOptions, type ListOptions, type LoadOptions, type NewEntry, } from "./ledger-client.js";
export type { CallOptions } from "./call.js";
export type { ConversationCountOptions, ConversationCounts, ConversationPage, ConversationsOptions, ConversationSummary, Sender, SenderLack, HalfList, SenderList, SendersOptions, TitledConversation, TitleOptions, Transcript, TranscriptMessage, TranscriptPart, } from "./conversations.js";
export type { EntryPlace, EntryReference } from "./causes.js";
export type { LinkedEntry, LinkState, WhyOptions, WhyResult } from "./why.js";
export type { EntryCause, LedgerEntry, Payload, ReadableEntry } from "./entry.js";
export { type Failure, readFailure } from "./failure.js";
export type { Feedback, FeedbackOptions, MessagePlace } from "./feedback.js";
export { type ChatRequest, chatRequestOf, type FlaggedAnswer } from "./chat-request.js";
export type { FlaggedAnswersOptions, InputOptions, ModelInput } from "./inputs.js";
export type { Token } from "./token.js";
export type { WatchItem, WatchOptions } from "./watch.js";
export type { ErasedNotice, WatchAllItem, WatchAllOptions } from "./watch-all.js";
export type { ConsumedEntry, ConsumeHandler, ConsumeNotice, ConsumeOptions } from "./consume.js";
export type { LikePrice, LoadedPriceList, NewPrice, Price, PriceList, PriceListLoad } from "./price-calls.js";
export type { AttributePreview, ChangedAttributes, NewAttributes, RegroupedTraces, RemovedAttributes, ServiceAttributes, } from "./attribute-calls.js";
export type { SavedPosition } from "./consumer-calls.js";
export type { ErasedEntries, EraseOptions, EraseRangeOptions } from "./erasure-calls.js";
export { type EraseConversationOptions, type EraseUserOptions, IncompleteErasureError, } from "./erase-conversations.js";
export type { ErasedRange, ErasureReport, PlannedConversation, PlannedPart } from "./erasure-report.js";
export { type ExportReport, IncompleteExportError } from "./export-report.js";
export type { ExportUserOptions, WriteFile } from "./export-user.js";
export type { NewValue, PartList, Value } from "./split-value.js";
export { partListOf, type Receipt, type StoredValue, type ValueEntry } from "./value-calls.js";
export type { ListRecentOptions, RecentContexts } from "./list-recent.js";
export type { FoundEntry, SearchHit, SearchOptions, SearchResult } from "./search.js";
export { type Embedding, vectorMetadata } from "./vector.js";
export type { FieldValue, PointInTime, SelectionOptions } from "./selection.js";
export type { CallUsage, DayUsage, Durations, FailureGroup, LabelComparison, LabelValueUsage, ModelNameUsage, Outcomes, Spender, UsageInterval, UsageOptions, UsageReport, UsageTotals, } from "./usage.js";
export type { ScannedEntry, ScanOptions } from "./scan.js";
export type { LatestOptions, LatestPage } from "./latest.js";
export type { CountOptions } from "./count.js";
export type { CountGroup, Counts, CountTotals } from "../core/counts.js";
