/**
 * What the package `converge-ledger` exports.
 *
 * @module
 */

export {
  type Appended,
  type AppendedBatch,
  type AppendOptions,
  createLedgerClient,
  type EntryOptions,
  type GetOptions,
  type LedgerClient,
  type LedgerClientOptions,
  type ListOptions,
  type LoadOptions,
  type NewEntry,
} from "./ledger-client.ts";
export type { CallOptions } from "./call.ts";
export type {
  ConversationCountOptions,
  ConversationCounts,
  ConversationPage,
  ConversationsOptions,
  ConversationSummary,
  Sender,
  SenderLack,
  HalfList,
  SenderList,
  SendersOptions,
  TitledConversation,
  TitleOptions,
  Transcript,
  TranscriptMessage,
  TranscriptPart,
} from "./conversations.ts";
export type { EntryPlace, EntryReference } from "./causes.ts";
export type { LinkedEntry, LinkState, WhyOptions, WhyResult } from "./why.ts";
export type { EntryCause, LedgerEntry, Payload, ReadableEntry } from "./entry.ts";
export { type Failure, readFailure } from "./failure.ts";
export type { Feedback, FeedbackOptions, MessagePlace } from "./feedback.ts";
export { type ChatRequest, chatRequestOf, type FlaggedAnswer } from "./chat-request.ts";
export type { FlaggedAnswersOptions, InputOptions, ModelInput } from "./inputs.ts";
export type { Token } from "./token.ts";
export type { WatchItem, WatchOptions } from "./watch.ts";
export type { ErasedNotice, WatchAllItem, WatchAllOptions } from "./watch-all.ts";
export type { ConsumedEntry, ConsumeHandler, ConsumeNotice, ConsumeOptions } from "./consume.ts";
export type { LikePrice, LoadedPriceList, NewPrice, Price, PriceList, PriceListLoad } from "./price-calls.ts";
export type {
  AttributePreview,
  ChangedAttributes,
  NewAttributes,
  RegroupedTraces,
  RemovedAttributes,
  ServiceAttributes,
} from "./attribute-calls.ts";
export type { SavedPosition } from "./consumer-calls.ts";
export type { ErasedEntries, EraseOptions, EraseRangeOptions } from "./erasure-calls.ts";
export {
  type EraseConversationOptions,
  type EraseUserOptions,
  IncompleteErasureError,
} from "./erase-conversations.ts";
export type { ErasedRange, ErasureReport, PlannedConversation, PlannedPart } from "./erasure-report.ts";
export { type ExportReport, IncompleteExportError } from "./export-report.ts";
export type { ExportUserOptions, WriteFile } from "./export-user.ts";
export type { NewValue, PartList, Value } from "./split-value.ts";
export { partListOf, type Receipt, type StoredValue, type ValueEntry } from "./value-calls.ts";
export type { ListRecentOptions, RecentContexts } from "./list-recent.ts";
export type { FoundEntry, SearchHit, SearchOptions, SearchResult } from "./search.ts";
export { type Embedding, vectorMetadata } from "./vector.ts";
export type { FieldValue, PointInTime, SelectionOptions } from "./selection.ts";
export type {
  CallUsage,
  DayUsage,
  Durations,
  FailureGroup,
  LabelComparison,
  LabelValueUsage,
  ModelNameUsage,
  Outcomes,
  Spender,
  UsageInterval,
  UsageOptions,
  UsageReport,
  UsageTotals,
} from "./usage.ts";
export type { ScannedEntry, ScanOptions } from "./scan.ts";
export type { LatestOptions, LatestPage } from "./latest.ts";
export type { CountOptions } from "./count.ts";
export type { CountGroup, Counts, CountTotals } from "../core/counts.ts";
