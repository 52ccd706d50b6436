/**
 * The streams of EraseConversations and ExportUser, with the client's time limit and retries.
 *
 * @module
 */

import { Code, ConnectError } from "@connectrpc/connect";
import { readFailure } from "./failure.ts";
import { livelyStream } from "./lively-stream.ts";
import { failoverOf, isEnough, type RetryPolicy, waitBefore } from "./retry.ts";

interface AnyEvent {
  readonly case: string | undefined;
}

export interface EventStream<Event extends AnyEvent> {
  /** Such as `erasure`, for messages. */
  readonly name: string;
  /** What to do after the time limit. */
  readonly remedy: string;
  readonly open: (signal: AbortSignal) => AsyncIterable<{ readonly event: Event }>;
  /** Tells if an event reports work that a repetition need not do again. */
  readonly isProgress?: (event: Event) => boolean;
  readonly policy: RetryPolicy;
  /** True if the call is also repeated after its first event, so that events may come twice. */
  readonly restarts: boolean;
}

/** Several of the server's heartbeats. */
const silenceMs = 60_000;
const timerMsMax = 2 ** 31 - 1;

/** Yields the events up to the outcome, or throws. The policy's `timeoutMs` bounds all attempts together. */
export async function* streamEvents<Event extends AnyEvent>(
  stream: EventStream<Event>,
  signal: AbortSignal | undefined,
): AsyncGenerator<Event, void> {
  signal?.throwIfAborted();
  const { timeoutMs = Infinity } = stream.policy;
  // Edge runtimes have no AbortSignal.any.
  const ended = new AbortController();
  const abort = (): void => ended.abort(signal?.reason);
  const expire = (): void => {
    const message = `the ${stream.name} took more than ${timeoutMs} ms; ${stream.remedy}`;
    ended.abort(new ConnectError(message, Code.DeadlineExceeded));
  };
  const timer = timeoutMs > timerMsMax ? undefined : setTimeout(expire, timeoutMs);
  signal?.addEventListener("abort", abort);
  try {
    yield* attempts(stream, ended.signal);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}

/**
 * An erasure may take longer than `retryMs`, so that counts from the first failure since something was erased. It leaves out the time in
 * which the server has answered, as while the erasure waits for its turn.
 */
async function* attempts<Event extends AnyEvent>(
  { name, open, isProgress, policy, restarts }: EventStream<Event>,
  signal: AbortSignal,
): AsyncGenerator<Event, void> {
  let failover = failoverOf(policy, policy.timeoutMs);
  let failures = 0;
  let failingSinceMs = 0;
  for (;;) {
    let hasEvents = false;
    let gotFurther = false;
    let answeredMs = performance.now();
    try {
      let hasOutcome = false;
      for await (const { event } of livelyStream(open, silenceMs, signal, failover)) {
        const nowMs = performance.now();
        failingSinceMs += nowMs - answeredMs;
        answeredMs = nowMs;
        if (event.case === undefined) continue;
        hasEvents = true;
        hasOutcome ||= event.case === "outcome";
        gotFurther ||= isProgress?.(event) === true;
        yield event;
      }
      if (hasOutcome) return;
      throw new ConnectError(`the answer ended before the ${name}; repeat it`, Code.Unavailable);
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof ConnectError) || (hasEvents && !restarts)) throw error;
      const failure = readFailure(error);
      if (gotFurther) [failures, failover] = [0, failoverOf(policy, policy.timeoutMs)];
      if (failures === 0) failingSinceMs = performance.now();
      failures += 1;
      if (failover?.movesOn(failure) === true) {
        policy.onRetry(failure, 0);
        continue;
      }
      const mayRenew = gotFurther && policy.renewsToken === true && failure.code === "UNAUTHENTICATED";
      // A proxy may end a broken answer as if it were whole.
      const mayPass = failure.transient || mayRenew || failure.message.includes("incomplete envelope");
      if (!mayPass || isEnough(policy, failure, failures, failingSinceMs)) throw error;
      await waitBefore(policy, signal, failure, failures);
    }
  }
}
