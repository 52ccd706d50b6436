/**
 * Gets the report on the failures, cost and durations of a period.
 *
 * @module
 */
import type { Client } from "@connectrpc/connect";
import { usageFilters } from "../core/filters/tables.js";
import type * as wire from "../gen/converge/ledger/v1/usage_pb.js";
import { type ConversationsOptions, type FilterOptions, type Readable } from "./conversations.js";
import type { SendCall } from "./call.js";
export interface UsageOptions extends FilterOptions<typeof usageFilters>, Pick<ConversationsOptions, "signal"> {
    /** Awaited whenever the server needs a further call, as while it builds its catalog. */
    readonly onProgress?: (() => unknown) | undefined;
}
export type UsageReport = Readable<wire.UsageReport> & {
    readonly totals: UsageTotals;
};
export type UsageTotals = Readable<wire.UsageTotals>;
export type Outcomes = Readable<wire.Outcomes>;
export type UsageInterval = Readable<wire.UsageInterval>;
export type LabelComparison = Readable<wire.LabelComparison>;
export type LabelValueUsage = Readable<wire.LabelValueUsage>;
export type Durations = Readable<wire.Durations>;
export type DayUsage = Readable<wire.DayUsage>;
export type FailureGroup = Readable<wire.FailureGroup>;
export type CallUsage = Readable<wire.CallUsage>;
export type ModelNameUsage = Readable<wire.ModelNameUsage>;
export type Spender = Readable<wire.Spender>;
export interface UsageCalls {
    /** Reports the failures, cost and durations of `during`, or else of all time. */
    usage(options?: UsageOptions): Promise<UsageReport>;
}
export declare function usageCalls(service: Client<typeof wire.UsageService>, call: SendCall): UsageCalls;
