import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { gauge } from "../../../core/memory-gauge.ts";
import { refused } from "../../../core/reasons.ts";
import { checkText } from "../../../core/validate.ts";
import {
  type ErasedEntriesSchema,
  type FollowContextsRequest,
  type FollowContextsResponse,
  FollowContextsResponseSchema,
  type FollowEventSchema,
} from "../../../gen/converge/ledger/v1/ledger_pb.ts";
import { entryDamaged } from "../../../record/ledger/data-loss.ts";
import type {
  EntryRange,
  FollowEvent,
  FollowNews,
  FollowRequest,
} from "../../../record/ledger/order/follow-port.ts";
import { entryMessage, statusMessage } from "../messages.ts";
import { throwReason } from "../shutdown.ts";
import type { FollowParts } from "./contexts-follower.ts";
import { EarlierPositions } from "./earlier-positions.ts";
import { readPositions } from "./watch-contexts.ts";

/** Serves one FollowContexts call. Throws LedgerError, and the reason of `signal` if the client is to be told. */
export async function* followContexts(
  parts: FollowParts,
  message: FollowContextsRequest,
  signal: AbortSignal,
): AsyncGenerator<FollowContextsResponse> {
  const { prefix, key, after, positions, onlyNew, heartbeatMs } = message;
  if (after !== "" && (onlyNew || positions.length > 0))
    throw refused("CURSOR_INVALID", "after excludes only_new and positions", {
      field: "after",
      remedy: "send after alone",
    });
  const request = { prefix, key, after, afterField: "after", heartbeatMs };
  const pages =
    positions.length > 0
      ? followFromPositions(parts, message, request, signal)
      : parts.ledger.follow({ ...request, after: onlyNew ? "now" : after }, signal);
  for await (const events of pages) {
    requireRoomFor(events);
    yield response(events);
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

function response(events: readonly FollowEvent[]): FollowContextsResponse {
  return create(FollowContextsResponseSchema, {
    events: events.map(({ news, cursor }) =>
      news.kind === "erased"
        ? { event: eventOf(news), cursor, erased: erasedOf(news) }
        : { event: eventOf(news), cursor },
    ),
  });
}

function erasedOf({ contextId, after, through }: EntryRange): MessageInitShape<typeof ErasedEntriesSchema> {
  return { contextId, afterSequence: BigInt(after), throughSequence: BigInt(through) };
}

type EventInit = NonNullable<MessageInitShape<typeof FollowEventSchema>["event"]>;

/** Returns an event as its message. An entry whose bytes are no entry becomes a failure. */
export function eventOf(news: FollowNews): EventInit {
  switch (news.kind) {
    case "entry":
      try {
        return { case: "entry", value: { contextId: news.contextId, entry: entryMessage(news.entry) } };
      } catch {
        return eventOf(damagedEntry(news.contextId, news.entry.sequence));
      }
    case "reset":
      return { case: "reset", value: { contextId: news.contextId, sequence: BigInt(news.sequence) } };
    case "failure": {
      const value = {
        contextId: news.contextId,
        error: statusMessage(news.error),
        afterSequence: BigInt(news.after),
        throughSequence: BigInt(news.through),
      };
      return { case: "failure", value };
    }
    case "replay":
      return { case: "replay", value: { reason: news.reason, message: news.message } };
    case "caughtUp":
      return { case: "caughtUp", value: {} };
    // Clients that do not know the field `erased` only move their cursor.
    case "erased":
    case "heartbeat":
      return { case: "heartbeat", value: {} };
  }
}

export function damagedEntry(contextId: string, sequence: number): FollowNews {
  return {
    kind: "failure",
    contextId,
    after: sequence - 1,
    through: sequence,
    error: entryDamaged(sequence),
  };
}
