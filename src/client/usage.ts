/**
 * Gets the report on the failures, cost and durations of a period.
 *
 * @module
 */

import type { Client } from "@connectrpc/connect";
import { usageFilters } from "../core/filters/tables.ts";
import type * as wire from "../gen/converge/ledger/v1/usage_pb.ts";
import {
  type ConversationsOptions,
  filterFields,
  type FilterOptions,
  type Readable,
  readable,
} from "./conversations.ts";
import type { SendCall } from "./call.ts";

export interface UsageOptions
  extends FilterOptions<typeof usageFilters>, Pick<ConversationsOptions, "signal"> {
  /** Awaited whenever the server needs a further call, as while it builds its catalog. */
  readonly onProgress?: (() => unknown) | undefined;
}

export type UsageReport = Readable<wire.UsageReport> & { readonly totals: UsageTotals };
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

export function usageCalls(service: Client<typeof wire.UsageService>, call: SendCall): UsageCalls {
  return {
    async usage(options = {}) {
      const { signal } = options;
      const filters = filterFields(usageFilters, options);
      let pageToken = "";
      do {
        const request = { ...filters, pageToken };
        const response = await call(signal, (how) => service.getUsageReport(request, how));
        const report = readable(response.report);
        if (report?.totals !== undefined) return { ...report, totals: report.totals };
        pageToken = response.nextPageToken;
        await options.onProgress?.();
      } while (pageToken !== "");
      throw new Error("the answer has no usage report");
    },
  };
}
