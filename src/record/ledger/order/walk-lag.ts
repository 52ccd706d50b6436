/**
 * Measures a lag by walking as the follower would, so that it has just the entries that the follower gets.
 *
 * @module
 */

import { isTombstone } from "../../../core/erasure.ts";
import type { Clock } from "../../../core/ports.ts";
import type { FollowNews, FollowRequest, Lag, LagRequest, OrderWalk, WaitingEntry } from "./follow-port.ts";
import { isFollowed } from "./followed-contexts.ts";
import { timeOfStored } from "./local-order.ts";

/** A walk takes so many steps if it needs them, and further ones only within `walkMs`. */
const stepsMin = 16;
const stepsMax = 256;
const walkMs = 250;

export function walkRequest({ cursor, key = "", ...contexts }: LagRequest): FollowRequest {
  return { ...contexts, key, after: cursor, afterField: "cursor", heartbeatMs: 0 };
}

/** Stops early once it has counted `enough` entries. Rejects as the walk does. */
export async function walkLag(
  walk: OrderWalk,
  request: FollowRequest,
  clock: Pick<Clock, "monotonicMs">,
  enough = Infinity,
): Promise<Lag> {
  const endMs = clock.monotonicMs() + walkMs;
  let entries = 0;
  let oldestAtNs: bigint | undefined;
  let first: WaitingEntry | undefined;
  let isReplaced = false;
  for (let steps = 1; ; steps += 1) {
    const { events, restMs } = await walk.step();
    for (const { news, cursor } of events) {
      isReplaced ||= news.kind === "replay" && news.reason === "order-replaced";
      const waiting = waitingOf(news, request);
      if (waiting === undefined) continue;
      entries += waiting.count;
      first ??= { contextId: waiting.contextId, sequence: waiting.sequence, cursor };
      if (news.kind === "entry") oldestAtNs ??= timeOfStored(news.entry);
    }
    const isSpent = steps === stepsMax || (steps >= stepsMin && clock.monotonicMs() >= endMs);
    if (walk.hasCaughtUp || restMs > 0 || isSpent || entries >= enough)
      return { entries, isLowerBound: !walk.hasCaughtUp, oldestAtNs, first, isReplaced };
  }
}

/** Entries that cannot be read wait too: a worker stops at them. */
function waitingOf(
  news: FollowNews,
  request: FollowRequest,
): { readonly contextId: string; readonly sequence: number; readonly count: number } | undefined {
  if (!("contextId" in news) || !isFollowed(request, news.contextId)) return undefined;
  const { contextId } = news;
  if (news.kind === "failure" && news.through > news.after)
    return { contextId, sequence: news.after + 1, count: news.through - news.after };
  if (news.kind !== "entry" || (request.key !== "" && isTombstone(news.entry))) return undefined;
  return { contextId, sequence: news.entry.sequence, count: 1 };
}
