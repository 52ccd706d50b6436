/**
 * Makes a stream of a walk through commit orders: waits for news, sends heartbeats, and leaves out contexts that the caller may not read,
 * or that are of another share.
 *
 * @module
 */

import type { LedgerError } from "../../../core/errors.ts";
import type { Clock } from "../../../core/ports.ts";
import { checkKeyFilter, checkText } from "../../../core/validate.ts";
import { checkHeartbeat } from "../request-checks.ts";
import { fromStoreError } from "../store-failure.ts";
import type { WatchRegistry } from "../watch-registry.ts";
import { withErasedRanges } from "./erased-ranges.ts";
import type { FollowEvent, FollowRequest, OrderWalk } from "./follow-port.ts";
import { checkShare, isFollowed } from "./followed-contexts.ts";
import type { UntakenPages } from "./untaken-pages.ts";

export interface FollowParts {
  readonly clock: Clock;
  readonly watches: Pick<WatchRegistry, "admit">;
  readonly untaken: UntakenPages;
}

/**
 * Yields events at the pace of the consumer, a page at a time: a slow consumer holds one page and a cursor. Ends when `signal`
 * fires. Throws LedgerError.
 */
export async function* follow(
  { clock, watches, untaken }: FollowParts,
  request: FollowRequest,
  begin: () => Promise<OrderWalk>,
  signal: AbortSignal,
): AsyncGenerator<readonly FollowEvent[], void> {
  checkText("prefix", request.prefix);
  checkKeyFilter(request.key);
  checkHeartbeat(request.heartbeatMs);
  checkShare(request.share);
  const rest: Rest = { end: () => {} };
  // A consumer that is gone may never ask again, so nothing is released by the generator alone.
  using held = new DisposableStack();
  let failure: LedgerError | undefined;
  const end = (): void => {
    held.dispose();
    rest.end();
  };
  held.defer(
    watches.admit(request.holder, request, (error) => {
      failure = error;
      end();
    }),
  );
  signal.addEventListener("abort", end);
  held.defer(() => signal.removeEventListener("abort", end));
  try {
    const walk = await begin();
    if (!held.disposed && !signal.aborted) {
      held.defer(walk.onNews(() => rest.end()));
      let release: (() => void) | undefined;
      held.defer(() => release?.());
      const count = (events: readonly FollowEvent[]): void => {
        release?.();
        release = untaken.hold(request.holder, events);
      };
      yield* walkEvents(walk, request, { clock, rest, count, isOver: () => held.disposed });
    }
  } catch (error) {
    throw failure ?? fromStoreError(error);
  }
  if (failure !== undefined) throw failure;
}

interface Walking {
  readonly clock: Clock;
  readonly rest: Rest;
  /** Counts the memory of a page in place of the one before, which suspended generators keep until the next. */
  readonly count: (events: readonly FollowEvent[]) => void;
  readonly isOver: () => boolean;
}

async function* walkEvents(
  walk: OrderWalk,
  request: FollowRequest,
  { clock, rest, count, isOver }: Walking,
): AsyncGenerator<readonly FollowEvent[], void> {
  const { key, heartbeatMs } = request;
  const silenceMs = heartbeatMs === 0 ? Number.POSITIVE_INFINITY : heartbeatMs;
  const isWanted = ({ news }: FollowEvent): boolean =>
    !("contextId" in news) || isFollowed(request, news.contextId);
  let { cursor } = walk;
  yield [{ news: { kind: "heartbeat" }, cursor }];
  let heartbeatAtMs = clock.monotonicMs() + silenceMs;
  let wasCaughtUp = false;
  while (!isOver()) {
    const rested = Promise.withResolvers<void>();
    rest.end = rested.resolve;
    const step = await walk.step();
    if (isOver()) return;
    const allowed = step.events.filter(isWanted);
    const events = key === "" ? allowed : withErasedRanges(allowed, cursor);
    if (!wasCaughtUp && walk.hasCaughtUp) {
      wasCaughtUp = true;
      events.push({ news: { kind: "caughtUp" }, cursor: walk.cursor });
    }
    if (events.length === 0 && clock.monotonicMs() >= heartbeatAtMs)
      events.push({ news: { kind: "heartbeat" }, cursor: walk.cursor });
    if (events.length > 0) {
      cursor = events.at(-1)?.cursor ?? cursor;
      count(events);
      yield events;
      heartbeatAtMs = clock.monotonicMs() + silenceMs;
    }
    if (step.restMs === 0) continue;
    count([]);
    const restMs = Math.min(step.restMs, heartbeatAtMs - clock.monotonicMs());
    const cancel = clock.after(Math.max(1, Math.ceil(restMs)), rested.resolve);
    await rested.promise;
    cancel();
  }
}

/** A wait that news cuts short, also news that came before it began. */
interface Rest {
  end: () => void;
}
