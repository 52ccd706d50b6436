import { ConnectError } from "@connectrpc/connect";
import { type Backoff, backoffMs } from "../core/backoff.ts";
import { Failover, type Nodes } from "./failover.ts";
import { type Failure, readFailure } from "./failure.ts";
import { pause } from "./pause.ts";

/** How a client treats a server that is not available. */
export interface RetryPolicy {
  /** Of one call, the first included. */
  readonly attemptsMax: number;
  /** No attempt begins so long after the first; no bound unless given. */
  readonly retryMs?: number | undefined;
  /** For all attempts of one call; no bound unless given. */
  readonly timeoutMs?: number | undefined;
  /** True if the next attempt may have another token. */
  readonly renewsToken?: boolean;
  /** True if waits for a rate limit count towards none of these bounds. */
  readonly waitForRateLimits?: boolean | undefined;
  /** Given if there are several. */
  readonly nodes?: Nodes | undefined;
  readonly backoff: Backoff;
  readonly random: () => number;
  /** Called before each wait. */
  readonly onRetry: (failure: Failure, delayMs: number) => void;
}

/**
 * Tells if a call that began at `beganMs` and has failed `attempts` times in a row is to be given up. So it is if a rate limit or a
 * proxy asks for a longer wait than `retryMs`: after a large write that may be hours.
 */
export function isEnough(
  { attemptsMax, retryMs = Infinity }: RetryPolicy,
  { reason, retryAfterMs }: Failure,
  attempts: number,
  beganMs: number,
): boolean {
  const isTooLong = (reason === "RATE_LIMITED" || reason === "UNREACHABLE") && retryAfterMs > retryMs;
  return isTooLong || attempts >= attemptsMax || performance.now() - beganMs >= retryMs;
}

/** Returns undefined for a client with one address. */
export function failoverOf({ nodes, attemptsMax }: RetryPolicy, timeoutMs?: number): Failover | undefined {
  return nodes && new Failover(nodes, attemptsMax, timeoutMs);
}

/**
 * Repeats a call that may be repeated until it succeeds, fails for good, or is to be given up by the policy. `call` is given how long
 * it may take, and with several nodes a signal that takes the place of `signal`.
 */
export async function withRetries<T>(
  policy: RetryPolicy,
  signal: AbortSignal | undefined,
  call: (limit: { readonly timeoutMs?: number; readonly signal?: AbortSignal }) => Promise<T>,
): Promise<T> {
  const { timeoutMs = Infinity } = policy;
  let firstMs = performance.now();
  let limited = 0;
  const failover = failoverOf(policy, timeoutMs);
  for (let attempt = 1; ; attempt += 1) {
    // Appends of one turn are sent together only if their limits are equal.
    const beganMs = attempt === 1 ? firstMs : performance.now();
    const giveUpMs = firstMs + timeoutMs;
    try {
      const leftMs = Math.max(1, Math.ceil(giveUpMs - beganMs));
      const limit = timeoutMs === Infinity ? {} : { timeoutMs: leftMs };
      return await (failover?.attempt(signal, (cut) => call({ ...limit, signal: cut })) ?? call(limit));
    } catch (error) {
      signal?.throwIfAborted();
      // The transport reports every failure as a ConnectError.
      if (!(error instanceof ConnectError)) throw error;
      const failure = readFailure(error);
      if (policy.waitForRateLimits === true && failure.reason === "RATE_LIMITED") {
        await waitBefore(policy, signal, failure, (limited += 1));
        [attempt, firstMs] = [0, performance.now()];
        continue;
      }
      if (
        failover?.movesOn(failure) === true &&
        attempt < policy.attemptsMax &&
        performance.now() < giveUpMs
      ) {
        policy.onRetry(failure, 0);
        continue;
      }
      const delayMs = Math.max(failure.retryAfterMs, backoffMs(policy.backoff, attempt, policy.random));
      // One that takes as long would be cut off, and nobody would know any more why it fails.
      const nowMs = performance.now();
      const isLast =
        isEnough(policy, failure, attempt, firstMs) || nowMs + delayMs + (nowMs - beganMs) >= giveUpMs;
      if (!failure.transient || isLast) throw error;
      policy.onRetry(failure, delayMs);
      await pause(delayMs, signal);
    }
  }
}

/** Waits after a failed attempt as long as the policy and the server's answer say. */
export async function waitBefore(
  policy: RetryPolicy,
  signal: AbortSignal | undefined,
  failure: Failure,
  attempt: number,
): Promise<void> {
  const delayMs = Math.max(failure.retryAfterMs, backoffMs(policy.backoff, attempt, policy.random));
  policy.onRetry(failure, delayMs);
  await pause(delayMs, signal);
}
