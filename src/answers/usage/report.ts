/**
 * The usage report. It is a count of steps for the period and one for the period before, which the server adds up over as many calls
 * as they need. A fork may date its copies anew, so one count for both periods would not have the sums of either.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { checkComparedName, checkLabelFilter } from "../../core/label-filter.ts";
import { limits } from "../../core/limits.ts";
import { parsePeriod, type Period, periodBefore } from "../../core/period.ts";
import {
  type GetUsageReportRequest,
  type GetUsageReportResponse,
  GetUsageReportResponseSchema,
  type UsageReport,
  UsageReportSchema,
} from "../../gen/converge/ledger/v1/usage_pb.ts";
import type { RowsBehind } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { rowsBehindOf } from "../../indexes/catalog/rows-behind.ts";
import { type Pricer, unreadPrices } from "../../readers/prices/pricer.ts";
import { continuedCount } from "../scan/continued-count.ts";
import { CountPart } from "../scan/count-part.ts";
import { checkCountRequest, type CountBounds, type CountRequest } from "../scan/count-request.ts";
import { Counter } from "../scan/counter.ts";
import { roundingError } from "../scan/distribution.ts";
import type { ScanSlot } from "../scan/scan-pool.ts";
import type { ScanCall } from "../scan/scan.ts";
import { type CountPlace, parseWholeToken } from "../scan/tokens.ts";
import { Breakdown } from "./breakdown.ts";
import { PeriodUsage } from "./period-usage.ts";

export type UsageRequest = Omit<GetUsageReportRequest, "$typeName">;

const allTime: Period = { sinceNs: undefined, untilNs: undefined };
/** The part of a count's memory for durations that are kept without rounding. */
const exactShare = 0.2;
/** The same for the times to answer of intervals and of a label's values. */
const exactTurnShare = 0.1;
const roundedNotice = `some durations were rounded by up to ${100 * roundingError}%, since the server has no memory for all: choose a shorter period for exact ones`;
const unreadPricesGap =
  'your own prices cannot be read, so no cost is estimated: "converge-ledger prices" shows the error';

/** Rejects with LedgerError, or the reason of the signal. */
export async function getUsageReport(
  call: ScanCall,
  request: UsageRequest,
  bounds: CountBounds = limits,
): Promise<GetUsageReportResponse> {
  checkCountRequest(countRequestOf(request.prefix, allTime));
  checkLabelFilter(request.labels);
  checkComparedName(request.compareBy);
  const token = request.pageToken === "" ? undefined : parseWholeToken(request.pageToken);
  const pricer = await call.prices.load();
  using slot = call.pool.open(call.holder, call.signal);
  const { kept, suspend } = continuedCount(call, request, token);
  const count =
    kept instanceof UsageCount ? kept : new UsageCount(request, pricer, call.pool.counts.bytesMax);
  const report = await count.advance(call, slot, bounds);
  // The count keeps its periods itself.
  return create(
    GetUsageReportResponseSchema,
    report === undefined ? { nextPageToken: suspend(count, allTime) } : { report },
  );
}

class UsageCount {
  readonly #prefix: string;
  readonly #allowsStale: boolean;
  readonly #breakdown: Breakdown;
  readonly #current: PeriodUsage;
  readonly #previous: PeriodUsage | undefined;
  readonly #gaps = new Set<string>();
  readonly #notices = new Set<string>();
  #behind: RowsBehind | undefined;
  /** The period that is being counted; undefined at the end. */
  #running: PeriodUsage | undefined;
  #place: CountPlace = {};

  /** Throws INVALID_ARGUMENT. */
  constructor(request: UsageRequest, pricer: Pricer, bytesMax: number) {
    const { prefix, user, agent, labels, during, timeZone, compareBy } = request;
    const nowMs = Date.now();
    const period = during === "" ? allTime : parsePeriod(during, nowMs, timeZone);
    const before = during === "" ? undefined : periodBefore(during, nowMs, timeZone);
    const memory = { bytes: 0, freeRunBytes: exactShare * bytesMax };
    const turnMemory = { bytes: 0, freeRunBytes: exactTurnShare * bytesMax };
    const parts = { prefix, user, agent, labels, pricer, memory };
    this.#prefix = prefix;
    this.#allowsStale = request.allowStale;
    this.#breakdown = new Breakdown({ period, nowMs, timeZone, compareBy, pricer, memory, turnMemory });
    this.#current = new PeriodUsage({ ...parts, period, breakdown: this.#breakdown });
    this.#previous =
      before && new PeriodUsage({ ...parts, period: before, laterComparison: this.#breakdown.comparison });
    this.#running = this.#current;
    if (pricer === unreadPrices) this.#gaps.add(unreadPricesGap);
  }

  /** The periods share the memory of durations. */
  get bytes(): number {
    return this.#current.bytes;
  }

  /** Does the work of one call. Returns undefined if more is left. */
  async advance(call: ScanCall, slot: ScanSlot, bounds: CountBounds): Promise<UsageReport | undefined> {
    while (this.#running !== undefined) {
      const observer = this.#running;
      const request = countRequestOf(this.#prefix, observer.period);
      const isFull = (): boolean => observer.mustSettle;
      const part = new CountPart({
        call,
        slot,
        request,
        bounds,
        counter: new Counter(request),
        observer,
        allowsStale: this.#allowsStale,
        isFull,
      });
      const next = await part.run(this.#place);
      for (const gap of part.reader.gaps.take())
        if (this.#gaps.size <= limits.scanGapsMax) this.#gaps.add(gap);
      for (const notice of part.notices)
        if (this.#notices.size < limits.scanGapsMax) this.#notices.add(notice);
      this.#behind = rowsBehindOf(this.#behind, part.behind);
      this.#place = next ?? {};
      if (next !== undefined) return undefined;
      this.#running = observer === this.#current ? this.#previous : undefined;
      // A call holds the memory of its counts until it ends.
      if (this.#running !== undefined && slot.freeBytes < call.pool.counts.bytesMax) return undefined;
    }
    return await this.#report(slot);
  }

  async #report(slot: ScanSlot): Promise<UsageReport> {
    const totals = this.#current.toTotals();
    // Joining intervals may round their durations.
    const lists = await this.#breakdown.toLists(slot);
    const isExact =
      this.#breakdown.hasExactDurations &&
      this.#current.hasExactDurations &&
      this.#previous?.hasExactDurations !== false;
    return create(UsageReportSchema, {
      sinceNs: totals.sinceNs,
      untilNs: totals.untilNs,
      totals,
      previous: this.#previous?.toTotals(),
      ...lists,
      gaps: [...this.#gaps],
      behind: this.#behind,
      // Those about approximate figures come first, because MCP cuts a long list.
      notices: [
        ...(this.#behind?.notice ? [this.#behind.notice] : []),
        ...this.#breakdown.notices,
        ...(isExact ? [] : [roundedNotice]),
        ...this.#notices,
        ...this.#breakdown.costNotices,
      ],
    });
  }
}

function countRequestOf(prefix: string, period: Period): CountRequest {
  const contexts = { id: prefix, isPrefix: true };
  const selection = { contexts, text: "", filters: [], timeField: "step.time", ...period };
  return { selection, groupBy: [], sums: [], timeZone: "", allowGaps: true, pageToken: "" };
}
