/**
 * Counts the entries or steps of a selection, with sums and percentiles of their fields. Long work is cut into parts.
 *
 * @module
 */

import { hex } from "../../core/hex.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { isAddedUpByServer, Tally } from "../../core/tally.ts";
import { CountPart } from "./count-part.ts";
import { checkCountRequest, type CountBounds, type CountPage, type CountRequest } from "./count-request.ts";
import { Counter } from "./counter.ts";
import type { ScanCall } from "./scan.ts";
import {
  type CountPeriod,
  formatCountToken,
  formatWholeToken,
  parseCountToken,
  parseWholeToken,
} from "./tokens.ts";
import { WholeCount } from "./whole-count.ts";

export type { CountBounds, CountPage, CountRequest };

/** Behind a load balancer, each server begins once. */
const beginningsMax = 20;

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
  const counter = new Counter(request);
  const { tally } = counter;
  const isFull = (): boolean =>
    tally.size >= bounds.countGroupsMax || tally.valueLength >= limits.countValuesLengthMax;
  using slot = call.pool.open(call.holder, call.signal);
  const part = new CountPart({ call, slot, request, bounds, counter, isFull });
  const next = await part.run(token ?? {});
  const nextPageToken = next === undefined ? "" : formatCountToken({ ...next, sinceNs, untilNs });
  return { tally, gaps: part.reader.gaps.take(), notices: [...part.notices], nextPageToken };
}

async function countWhole(call: ScanCall, asked: CountRequest, bounds: CountBounds): Promise<CountPage> {
  const { counts } = call.pool;
  const token = asked.pageToken === "" ? undefined : parseWholeToken(asked.pageToken);
  const { sinceNs, untilNs } = token ?? asked.selection;
  const request = withPeriod(asked, { sinceNs, untilNs });
  const id = token?.id ?? hex(crypto.getRandomValues(new Uint8Array(16)));
  const key = keyOf(id, call, request);
  using slot = call.pool.open(call.holder, call.signal);
  const kept = counts.take(key);
  const beginnings = (token?.beginnings ?? 0) + (kept === undefined ? 1 : 0);
  if (beginnings > beginningsMax)
    throw refused("PAGE_TOKEN_INVALID", `the earlier parts of this count were lost ${beginningsMax} times`, {
      field: "page_token",
      limit: beginningsMax,
      remedy:
        "count again at one server, ask for each part within a minute, and run fewer large counts at once",
    });
  const count = kept ?? new WholeCount(request, counts.bytesMax);
  const answer = await count.advance(call, slot, bounds);
  if (answer !== undefined) return answer;
  counts.keep(key, count);
  const nextPageToken = formatWholeToken({ sinceNs, untilNs, id, beginnings });
  return { tally: new Tally(request.sums.length), gaps: [], notices: [], nextPageToken };
}

function withPeriod(request: CountRequest, period: CountPeriod): CountRequest {
  return { ...request, selection: { ...request.selection, ...period } };
}

/** A token continues only the same question of the same caller. */
function keyOf(id: string, { holder }: ScanCall, request: CountRequest): string {
  const question = JSON.stringify({ ...request, pageToken: "" }, (_, value: unknown) =>
    typeof value === "bigint" ? String(value) : value,
  );
  return `${id} ${Bun.hash(question)} ${holder?.id ?? ""}`;
}
