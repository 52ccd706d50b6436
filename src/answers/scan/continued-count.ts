/**
 * The link between the calls of a count that the server adds up itself.
 *
 * @module
 */

import { hex } from "../../core/hex.ts";
import { refused } from "../../core/reasons.ts";
import type { PageState } from "../page-states.ts";
import type { ScanCall } from "./scan.ts";
import { type CountPeriod, formatWholeToken, type WholeToken } from "./tokens.ts";

export interface ContinuedCount {
  /** Undefined if the count must begin, or begin again. */
  readonly kept: PageState | undefined;
  /** Keeps an unfinished count, and returns the token for the next call. */
  readonly suspend: (count: PageState, period: CountPeriod) => string;
}

/** Behind a load balancer, each server begins once. */
const beginningsMax = 20;

/** Throws INVALID_ARGUMENT. */
export function continuedCount(
  call: ScanCall,
  request: object,
  token: WholeToken | undefined,
): ContinuedCount {
  const { counts } = call.pool;
  const id = token?.id ?? hex(crypto.getRandomValues(new Uint8Array(16)));
  const key = keyOf(id, call, request);
  const kept = counts.take(key);
  const beginnings = (token?.beginnings ?? 0) + (kept === undefined ? 1 : 0);
  if (beginnings > beginningsMax)
    throw refused("PAGE_TOKEN_INVALID", `the earlier parts of this count were lost ${beginningsMax} times`, {
      field: "page_token",
      limit: beginningsMax,
      remedy:
        "count again at one server, ask for each part within a minute, and run fewer large counts at once",
    });
  return {
    kept,
    suspend(count, { sinceNs, untilNs }) {
      counts.keep(key, count);
      return formatWholeToken({ sinceNs, untilNs, id, beginnings });
    },
  };
}

/** A token continues only the same question of the same caller. */
function keyOf(id: string, { holder }: ScanCall, request: object): string {
  const question = JSON.stringify({ ...request, pageToken: "" }, (_, value: unknown) =>
    typeof value === "bigint" ? String(value) : value,
  );
  return `${id} ${Bun.hash(question)} ${holder?.id ?? ""}`;
}
