/**
 * Counts the entries or steps of a selection, with sums and percentiles of their fields. Long work is cut into parts.
 *
 * @module
 */

import { limits } from "../../core/limits.ts";
import { isAddedUpByServer, Tally } from "../../core/tally.ts";
import { type Pricer, withoutEstimates } from "../../readers/prices/pricer.ts";
import { continuedCount } from "./continued-count.ts";
import { CountPart } from "./count-part.ts";
import { checkCountRequest, type CountBounds, type CountPage, type CountRequest } from "./count-request.ts";
import { Counter } from "./counter.ts";
import type { ScanCall } from "./scan.ts";
import { type CountPeriod, formatCountToken, parseCountToken, parseWholeToken } from "./tokens.ts";
import { WholeCount } from "./whole-count.ts";

export type { CountBounds, CountPage, CountRequest };

/** Rejects with LedgerError, or the reason of the signal. */
export async function countEntries(
  call: ScanCall,
  request: CountRequest,
  bounds: CountBounds = limits,
): Promise<CountPage> {
  checkCountRequest(request);
  return await (isAddedUpByServer(request) ? countWhole : countPart)(call, request, bounds);
}

async function countPart(call: ScanCall, asked: CountRequest, bounds: CountBounds): Promise<CountPage> {
  const token =
    asked.pageToken === "" ? undefined : parseCountToken(asked.pageToken, asked.selection.contexts);
  const { sinceNs, untilNs } = token ?? asked.selection;
  const request = withPeriod(asked, { sinceNs, untilNs });
  const counter = new Counter(request, { pricer: await pricerFor(call, request) });
  const { tally } = counter;
  const isFull = (): boolean =>
    tally.size >= bounds.countGroupsMax || tally.valueLength >= limits.countValuesLengthMax;
  using slot = call.pool.open(call.holder, call.signal);
  const part = new CountPart({ call, slot, request, bounds, counter, isFull });
  const next = await part.run(token ?? {});
  const nextPageToken = next === undefined ? "" : formatCountToken({ ...next, sinceNs, untilNs });
  return {
    tally,
    gaps: part.reader.gaps.take(),
    notices: [...part.notices, ...counter.notices],
    nextPageToken,
  };
}

async function countWhole(call: ScanCall, asked: CountRequest, bounds: CountBounds): Promise<CountPage> {
  const { counts } = call.pool;
  const token = asked.pageToken === "" ? undefined : parseWholeToken(asked.pageToken);
  const { sinceNs, untilNs } = token ?? asked.selection;
  const request = withPeriod(asked, { sinceNs, untilNs });
  using slot = call.pool.open(call.holder, call.signal);
  const { kept, suspend } = continuedCount(call, request, token);
  const count =
    kept instanceof WholeCount
      ? kept
      : new WholeCount(request, counts.bytesMax, await pricerFor(call, request));
  const answer = await count.advance(call, slot, bounds);
  if (answer !== undefined) return answer;
  const nextPageToken = suspend(count, { sinceNs, untilNs });
  return { tally: new Tally(request.sums.length), gaps: [], notices: [], nextPageToken };
}

/** Most counts need no price list. */
async function pricerFor({ prices }: ScanCall, request: CountRequest): Promise<Pricer> {
  const { selection, groupBy, sums, medians = [], p95s = [] } = request;
  const fields = [...groupBy, ...sums, ...medians, ...p95s, ...selection.filters.map(({ field }) => field)];
  return fields.includes("step.spend") ? await prices.load() : withoutEstimates;
}

function withPeriod(request: CountRequest, period: CountPeriod): CountRequest {
  return { ...request, selection: { ...request.selection, ...period } };
}
