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
import { type DistributionMemory, roundingError } from "../scan/distribution.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import type { ScanCall } from "../scan/scan.ts";
import { TimeZone } from "../scan/time-buckets.ts";
import { type CountPlace, parseWholeToken } from "../scan/tokens.ts";
import { allTime, stepSelectionOf } from "../steps/chat-selection.ts";
import { Breakdown, type BreakdownParts } from "./breakdown.ts";
import { EarlierLabels } from "./earlier-labels.ts";
import type { KeptParts } from "./kept-parts.ts";
import { PartedUsage } from "./parted-usage.ts";
import { PeriodUsage } from "./period-usage.ts";

export type UsageRequest = Omit<GetUsageReportRequest, "$typeName">;

/** What stays the same when a count begins again. */
interface Question {
  readonly request: UsageRequest;
  readonly pricer: Pricer;
  readonly bytesMax: number;
  readonly nowMs: number;
  readonly kept: KeptParts | undefined;
}

/** The part of a count's memory for durations that are kept without rounding. */
const exactShare = 0.2;
/** The same for the times to answer of intervals and of a label's values. */
const exactTurnShare = 0.1;
/** So many attempts take kept parts over. The next makes new parts, and any further one counts without parts. */
const attemptsWithKeptMax = 2;
const roundedNotice = `some durations were rounded by up to ${100 * roundingError}%, since the server has no memory for all: choose a shorter period for exact ones`;
const unreadPricesGap =
  'your own prices cannot be read, so no cost is estimated: "converge-ledger prices" shows the error';

/** A version of the prices may come twice, after a restore. */
const pricerIds = new WeakMap<Pricer, string>();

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
  const { counts, usageParts } = call.pool;
  let count =
    kept instanceof UsageCount
      ? kept
      : new UsageCount(
          { request, pricer, bytesMax: counts.bytesMax, nowMs: Date.now(), kept: usageParts },
          0,
        );
  const report = await count.advance(call, slot, bounds);
  if (count.mustBeginAgain) count = count.again();
  // The costliest conversations come with their titles.
  call.reads?.gives(report?.conversations?.map(({ id, user }) => ({ conversation: id, user })) ?? []);
  // The count keeps its periods itself.
  return create(
    GetUsageReportResponseSchema,
    report === undefined ? { nextPageToken: suspend(count, allTime) } : { report },
  );
}

class UsageCount {
  mustBeginAgain = false;
  readonly #question: Question;
  readonly #attempt: number;
  /** Empty if it counts without parts. */
  readonly #parted = new Map<PeriodUsage, PartedUsage>();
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
  constructor(question: Question, attempt: number) {
    const { request, pricer, bytesMax, nowMs, kept } = question;
    const { prefix, user, agent, labels, during, timeZone, compareBy } = request;
    const period = during === "" ? allTime : parsePeriod(during, nowMs, timeZone);
    const before = during === "" ? undefined : periodBefore(during, nowMs, timeZone);
    const memory = { bytes: 0, freeRunBytes: exactShare * bytesMax };
    const turnMemory = { bytes: 0, freeRunBytes: exactTurnShare * bytesMax };
    const parts = { prefix, user, agent, labels, pricer, memory };
    const zone = new TimeZone(timeZone);
    this.#question = question;
    this.#attempt = attempt;
    this.#breakdown = new Breakdown({ period, nowMs, zone, compareBy, pricer, memory, turnMemory });
    this.#current = new PeriodUsage({ ...parts, period, breakdown: this.#breakdown });
    this.#previous =
      before && new PeriodUsage({ ...parts, period: before, laterComparison: this.#breakdown.comparison });
    this.#running = this.#current;
    if (pricer === unreadPrices) this.#gaps.add(unreadPricesGap);
    // The rows of one user are found by their keys.
    if (
      kept === undefined ||
      user !== "" ||
      attempt > attemptsWithKeptMax ||
      kept.isUnmergeable(keyOf(question))
    )
      return;
    for (const total of [this.#current, this.#previous ?? []].flat()) {
      const isCurrent = total === this.#current;
      const { sinceNs, untilNs } = total.period;
      // An open period has the steps without a time too.
      const ends = [sinceNs === undefined, sinceNs === 0n, untilNs === undefined];
      const times = isCurrent ? { zone, mayUseHours: this.#breakdown.mayUseHours } : undefined;
      const options = {
        total,
        kept,
        nowMs,
        question: keyOf(question, [isCurrent, times?.mayUseHours === true, ...ends]),
        takesKept: attempt < attemptsWithKeptMax,
      };
      const newUsage = newUsageOfPart(request, pricer, total.period, times);
      this.#parted.set(total, new PartedUsage({ ...options, newUsage }));
    }
  }

  again(): UsageCount {
    return new UsageCount(this.#question, this.#attempt + 1);
  }

  /** The periods share the memory of durations. */
  get bytes(): number {
    return this.#current.bytes + this.#parted.values().reduce((sum, { planBytes }) => sum + planBytes, 0);
  }

  /** Does the work of one call. Returns undefined if more is left. */
  async advance(call: ScanCall, slot: ScanSlot, bounds: CountBounds): Promise<UsageReport | undefined> {
    while (this.#running !== undefined) {
      const usage = this.#running;
      const parted = this.#parted.get(usage);
      const request = countRequestOf(this.#question.request.prefix, usage.period);
      const isFull = (): boolean => usage.mustSettle;
      const part = new CountPart({
        call,
        slot,
        request,
        bounds,
        counter: new Counter(request),
        observer: parted ?? usage,
        allowsStale: this.#question.request.allowStale,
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
      this.mustBeginAgain = parted?.isSpoiled === true || this.#hasMergedInVain();
      if (this.mustBeginAgain) return undefined;
      this.#running = usage === this.#current ? this.#previous : undefined;
      // A call holds the memory of its counts until it ends.
      if (this.#running !== undefined && slot.freeBytes < call.pool.counts.bytesMax) return undefined;
    }
    return await this.#report(slot);
  }

  /** Beyond its limits, a list has what was counted first, and that must not depend on the parts. */
  #hasMergedInVain(): boolean {
    const isCut = this.#current.isCut || this.#previous?.isCut === true;
    if (!isCut || !this.#parted.values().some(({ hasMerged }) => hasMerged)) return false;
    this.#question.kept?.markUnmergeable(keyOf(this.#question));
    return true;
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

/** Without `kind`, the key is for the period that was asked for. */
function keyOf({ request, pricer }: Question, kind?: readonly boolean[]): string {
  const { prefix, agent, labels, timeZone, compareBy, during } = request;
  const prices = pricerIds.getOrInsertComputed(pricer, () => crypto.randomUUID());
  return JSON.stringify([kind ?? during, prices, prefix, agent, labels, timeZone, compareBy]);
}

/** `times` is undefined for the period before. A kept part must hold nothing else of the count. */
function newUsageOfPart(
  { prefix, user, agent, labels, compareBy }: UsageRequest,
  pricer: Pricer,
  period: Period,
  times: Pick<BreakdownParts, "zone" | "mayUseHours"> | undefined,
): () => PeriodUsage {
  const exactMemory = (): DistributionMemory => ({ bytes: 0, freeRunBytes: Infinity });
  return () => {
    const memory = exactMemory();
    const parts = { prefix, user, agent, labels, pricer, memory, period };
    if (times === undefined)
      return new PeriodUsage({ ...parts, earlierLabels: new EarlierLabels(compareBy) });
    const turnMemory = exactMemory();
    const breakdown = new Breakdown({
      period: allTime,
      nowMs: 0,
      ...times,
      compareBy,
      pricer,
      memory,
      turnMemory,
    });
    return new PeriodUsage({ ...parts, breakdown });
  };
}

function countRequestOf(prefix: string, period: Period): CountRequest {
  const selection = stepSelectionOf(prefix, period);
  return { selection, groupBy: [], sums: [], timeZone: "", allowGaps: true, pageToken: "" };
}
