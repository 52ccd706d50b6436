import { Code, ConnectError } from "@connectrpc/connect";
import type { Failover } from "./failover.ts";
import { type Failure, readFailure } from "./failure.ts";
import { failoverOf, isEnough, type RetryPolicy, waitBefore } from "./retry.ts";

/**
 * Yields what one call streams; throws UNAVAILABLE once nothing came for `silenceMs`. Ends the call when it is left.
 * `open` is given the signal that ends the call.
 */
export async function* livelyStream<T>(
  open: (signal: AbortSignal) => AsyncIterable<T>,
  silenceMs: number,
  signal: AbortSignal | undefined,
  failover?: Failover,
): AsyncGenerator<T, void> {
  const broken = new AbortController();
  const silence = (): void => {
    failover?.leave();
    broken.abort(new ConnectError(`nothing arrived for ${silenceMs} ms`, Code.Unavailable));
  };
  // Edge runtimes have no AbortSignal.any.
  const abort = (): void => broken.abort(signal?.reason);
  signal?.throwIfAborted();
  signal?.addEventListener("abort", abort);
  let timer = setTimeout(silence, silenceMs);
  const stopHealthChecks = failover?.watch(broken);
  try {
    for await (const message of open(broken.signal)) {
      // A caller may take its time between two messages; only waiting for the server counts.
      clearTimeout(timer);
      stopHealthChecks?.();
      yield message;
      timer = setTimeout(silence, silenceMs);
    }
  } catch (error) {
    if (broken.signal.aborted) throw broken.signal.reason;
    throw error;
  } finally {
    clearTimeout(timer);
    stopHealthChecks?.();
    signal?.removeEventListener("abort", abort);
    broken.abort(new ConnectError("the watch ended", Code.Canceled));
  }
}

/** One watch, whatever it follows. */
export interface Watching<Message, Item> {
  /** Opens a connection that continues after what was read. */
  readonly open: (signal: AbortSignal) => AsyncIterable<Message>;
  /** Returns what a message means to the caller. If it throws, the connection has failed. */
  readonly read: (message: Message) => Iterable<Item> | Promise<Iterable<Item>>;
  /** Returns what a failure means to the caller if the next connection puts it right, else nothing. */
  readonly recover?: (failure: Failure, wasConnected: boolean) => Promise<readonly Item[]>;
  /** Tells if a failure may pass by itself that is not transient; `attempts` is how many have failed in a row. */
  readonly mayPass?: (failure: Failure, wasConnected: boolean, attempts: number) => boolean;
  /** How often a quiet server sends a sign of life. */
  readonly heartbeatMs: number | undefined;
  readonly signal: AbortSignal | undefined;
}

/** Yields what arrives over one connection after the other, until the signal is aborted or the server refuses. */
export async function* reconnecting<Message, Item>(
  { open, read, recover, mayPass, heartbeatMs = 15_000, signal }: Watching<Message, Item>,
  policy: RetryPolicy,
): AsyncGenerator<Item, never> {
  const beganMs = performance.now();
  let wasConnected = false;
  let failover = failoverOf(policy);
  for (let attempts = 1; ; attempts += 1) {
    let failure: Failure;
    let hasMessages = false;
    try {
      for await (const message of livelyStream(open, 3 * heartbeatMs, signal, failover)) {
        wasConnected = hasMessages = true;
        attempts = 1;
        yield* await read(message);
      }
      throw new ConnectError("the server ended the watch", Code.Unavailable);
    } catch (error) {
      signal?.throwIfAborted();
      // The transport reports every failure as a ConnectError. Any other error is that of a verifier or of this client.
      if (!(error instanceof ConnectError)) throw error;
      failure = readFailure(error);
      // A stream has the status 200, whatever ends it.
      if (failure.code === "UNAVAILABLE") failover?.avoid();
      if (hasMessages) failover = failoverOf(policy);
      else if (failover?.movesOn(failure) === true) {
        policy.onRetry(failure, 0);
        continue;
      }
      const recovered = (await recover?.(failure, wasConnected)) ?? [];
      // The token has ended while the connection was open: the next one gets one attempt.
      const mayRenew =
        policy.renewsToken === true && failure.code === "UNAUTHENTICATED" && wasConnected && attempts === 1;
      const mayGoOn = failure.transient || mayRenew || mayPass?.(failure, wasConnected, attempts) === true;
      const isOver = !mayGoOn || (!wasConnected && isEnough(policy, failure, attempts, beganMs));
      if (recovered.length === 0 && isOver) throw error;
      yield* recovered;
    }
    await waitBefore(policy, signal, failure, attempts);
  }
}
