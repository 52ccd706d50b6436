import { gauge } from "../../../core/memory-gauge.ts";
import { refused } from "../../../core/reasons.ts";
import { checkText } from "../../../core/validate.ts";
import type {
  FollowContextsRequest,
  FollowContextsResponse,
} from "../../../gen/converge/ledger/v1/ledger_pb.ts";
import type { FollowEvent, FollowRequest } from "../../../record/ledger/order/follow-port.ts";
import { throwReason } from "../shutdown.ts";
import type { FollowParts } from "./contexts-follower.ts";
import { EarlierPositions } from "./earlier-positions.ts";
import type { PageEncoder } from "./follow-messages.ts";
import { readPositions } from "./watch-contexts.ts";

/** Serves one FollowContexts call. Throws LedgerError, and the reason of `signal` if the client is to be told. */
export async function* followContexts(
  parts: FollowParts,
  message: FollowContextsRequest,
  signal: AbortSignal,
  encode: PageEncoder,
): AsyncGenerator<FollowContextsResponse> {
  const { prefix, key, after, positions, onlyNew, heartbeatMs, share } = message;
  if (after !== "" && (onlyNew || positions.length > 0))
    throw refused("CURSOR_INVALID", "after excludes only_new and positions", {
      field: "after",
      remedy: "send after alone",
    });
  const request = { prefix, key, after, afterField: "after", heartbeatMs, share };
  const pages =
    positions.length > 0
      ? followFromPositions(parts, message, request, signal)
      : parts.ledger.follow({ ...request, after: onlyNew ? "now" : after }, signal);
  for await (const events of pages) {
    requireRoomFor(events);
    yield encode(events);
  }
  throwReason(signal);
}

/** Throws UNAVAILABLE if memory is too short for a page. The client continues from its cursor. */
export function requireRoomFor(events: readonly FollowEvent[]): void {
  let bytes = 0;
  for (const { news } of events) if (news.kind === "entry") bytes += news.entry.wire.length;
  if (!gauge.hasRoomForPage(bytes)) throw gauge.exceeded();
}

async function* followFromPositions(
  { ledger, watched, holder }: FollowParts,
  message: FollowContextsRequest,
  request: FollowRequest,
  callSignal: AbortSignal,
): AsyncGenerator<readonly FollowEvent[], void> {
  checkText("prefix", request.prefix);
  const positions = readPositions(request.prefix, message.positions);
  const cut = new AbortController();
  const signal = AbortSignal.any([callSignal, cut.signal]);
  const share = watched.begin(holder, (error) => cut.abort(error));
  using held = new DisposableStack();
  const release = (): void => held.dispose();
  held.defer(() => share.end());
  signal.addEventListener("abort", release);
  held.defer(() => signal.removeEventListener("abort", release));
  const earlier = new EarlierPositions(ledger, share);
  const pages = ledger.follow({ ...request, wantedFrom: earlier.unpassed }, signal);
  try {
    // The first heartbeat: a ledger that refuses the call does so before the positions are checked.
    await pages.next();
    if (message.onlyNew) await earlier.skipExisting(request.prefix, signal);
    yield* earlier.check(positions, signal);
    for await (const page of pages) {
      const events = earlier.filter(page);
      if (earlier.unpassed.size === 0) release();
      yield events;
    }
  } finally {
    await pages.return();
  }
  cut.signal.throwIfAborted();
}
