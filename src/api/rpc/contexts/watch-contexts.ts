import { refused } from "../../../core/reasons.ts";
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import type { Cursor } from "../../../core/cursor.ts";
import { quote } from "../../../core/errors.ts";
import { checkContextId, checkKeyFilter, checkText } from "../../../core/validate.ts";
import {
  type ContextPosition,
  type WatchContextsRequest,
  type WatchContextsResponse,
  WatchContextsResponseSchema,
} from "../../../gen/converge/ledger/v1/ledger_pb.ts";
import { checkHeartbeat, watchCursor } from "../../../record/ledger/request-checks.ts";
import { entryMessage, statusMessage } from "../messages.ts";
import type { ContextsItem } from "./unsent-items.ts";
import { streamed } from "../bell.ts";
import { ContextsFollower, type FollowParts, type FollowRequest } from "./contexts-follower.ts";

/** Serves one WatchContexts call. Throws LedgerError. */
export async function* watchContexts(
  parts: FollowParts,
  { prefix, key, positions: given, onlyNew, heartbeatMs }: WatchContextsRequest,
  signal: AbortSignal,
): AsyncGenerator<WatchContextsResponse> {
  checkText("prefix", prefix);
  checkKeyFilter(key);
  checkHeartbeat(heartbeatMs);
  const request = { prefix, key, positions: readPositions(prefix, given), onlyNew };
  for await (const item of contextsStream(parts, request, heartbeatMs, signal))
    yield create(WatchContextsResponseSchema, { event: eventOf(item) });
}

/** Returns the positions of a request by context. Throws INVALID_ARGUMENT. */
export function readPositions(prefix: string, given: readonly ContextPosition[]): Map<string, Cursor> {
  const positions = new Map<string, Cursor>();
  for (const { contextId, sequence, resumeToken } of given) {
    checkContextId(contextId);
    if (!contextId.startsWith(prefix))
      throw refused(
        "POSITION_OUTSIDE_PREFIX",
        `there is a position of context ${quote(contextId)}, which does not begin with ${quote(prefix)}`,
        { field: "positions", value: contextId.slice(0, 64) },
      );
    positions.set(contextId, watchCursor(sequence, resumeToken));
  }
  return positions;
}

type EventInit = NonNullable<MessageInitShape<typeof WatchContextsResponseSchema>["event"]>;

function eventOf(item: ContextsItem): EventInit {
  switch (item.kind) {
    case "entry":
      return { case: "entry", value: { contextId: item.contextId, entry: entryMessage(item.entry) } };
    case "position": {
      const { contextId, sequence, resumeToken } = item;
      return { case: "position", value: { contextId, sequence: BigInt(sequence), resumeToken } };
    }
    case "reset":
      return { case: "reset", value: { contextId: item.contextId, sequence: BigInt(item.sequence) } };
    case "failure":
      return { case: "failure", value: { contextId: item.contextId, error: statusMessage(item.error) } };
    case "caughtUp":
      return { case: "caughtUp", value: { contexts: item.contexts } };
    case "heartbeat":
      return { case: "heartbeat", value: {} };
  }
}

/**
 * Iterates over what many contexts bring, at the pace of the consumer: each entry once, in order within its context. Throws the
 * signal's reason when that fires and the client is to be told; LedgerError when the stream ends from this side.
 */
export function contextsStream(
  parts: FollowParts,
  request: FollowRequest,
  heartbeatMs: number,
  signal: AbortSignal,
): AsyncGenerator<ContextsItem> {
  const follower = new ContextsFollower({ ...parts, request });
  return streamed(follower.unsent.of(follower), signal, heartbeatMs, { kind: "heartbeat" });
}
