/**
 * Makes a saved cursor independent of the node that it was made at. Only that node knows which of the copies in the orders of new nodes
 * the follower has had, so it is asked while it can answer.
 *
 * @module
 */

import type { FollowRequest, OrderWalk } from "../../record/ledger/order/follow-port.ts";
import { isFollowed } from "../../record/ledger/order/followed-contexts.ts";
import { timeOfStored } from "../../record/ledger/order/local-order.ts";
import { type NodeMark, OrderCursors } from "../../record/ledger/order/order-cursor.ts";

/** Returns a cursor from which the follower gets the same entries. Rejects as the walk does, and with the reason of `signal`. */
export async function settleCursor(
  walk: OrderWalk,
  request: FollowRequest,
  signal: AbortSignal,
): Promise<string> {
  /** The follower's cursor before its first event, once there is one. */
  let start: string | undefined;
  let oldestMs = Infinity;
  for (let isResting = false; !walk.hasCaughtUp && !isResting;) {
    signal.throwIfAborted();
    let before = walk.cursor;
    const { events, restMs } = await walk.step();
    isResting = restMs > 0;
    for (const { news, cursor } of events) {
      if (!("contextId" in news) || isFollowed(request, news.contextId)) {
        start ??= before;
        const timeNs = news.kind === "entry" ? timeOfStored(news.entry) : undefined;
        oldestMs = Math.min(oldestMs, Number((timeNs ?? 0n) / 1_000_000n));
      }
      before = cursor;
    }
  }
  if (start === undefined) return walk.cursor;
  if (oldestMs === 0) return start;
  const cursors = new OrderCursors(request.prefix);
  const ends = cursors.parse(walk.cursor, "cursor");
  const withHandled = (mark: NodeMark): NodeMark => {
    const end = ends.find(({ nodeId }) => nodeId === mark.nodeId);
    if (end === undefined || end.position <= mark.position) return mark;
    return { ...mark, handled: { through: end.position, beforeMs: oldestMs } };
  };
  return cursors.format(cursors.parse(start, "cursor").map(withHandled));
}
