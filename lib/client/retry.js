import { ConnectError } from "@connectrpc/connect";
import { backoffMs } from "../core/backoff.js";
import { Failover } from "./failover.js";
import { readFailure } from "./failure.js";
import { pause } from "./pause.js";
export function isEnough({ attemptsMax, retryMs = Infinity }, { reason, retryAfterMs }, attempts, beganMs) {
    const isTooLong = (reason === "RATE_LIMITED" || reason === "UNREACHABLE") && retryAfterMs > retryMs;
    return isTooLong || attempts >= attemptsMax || performance.now() - beganMs >= retryMs;
}
export function failoverOf({ nodes, attemptsMax }, timeoutMs) {
    return nodes && new Failover(nodes, attemptsMax, timeoutMs);
}
export async function withRetries(policy, signal, call) {
    const { timeoutMs = Infinity } = policy;
    let firstMs = performance.now();
    let limited = 0;
    const failover = failoverOf(policy, timeoutMs);
    for (let attempt = 1;; attempt += 1) {
        // Appends of one turn are sent together only if their limits are equal.
        const beganMs = attempt === 1 ? firstMs : performance.now();
        const giveUpMs = firstMs + timeoutMs;
        try {
            const leftMs = Math.max(1, Math.ceil(giveUpMs - beganMs));
            const limit = timeoutMs === Infinity ? {} : { timeoutMs: leftMs };
            return await (failover?.attempt(signal, (cut) => call({ ...limit, signal: cut })) ?? call(limit));
        }
        catch (error) {
            signal?.throwIfAborted();
            // The transport reports every failure as a ConnectError.
            if (!(error instanceof ConnectError))
                throw error;
            const failure = readFailure(error);
            if (policy.waitForRateLimits === true && failure.reason === "RATE_LIMITED") {
                await waitBefore(policy, signal, failure, (limited += 1));
                [attempt, firstMs] = [0, performance.now()];
                continue;
            }
            if (failover?.movesOn(failure) === true &&
                attempt < policy.attemptsMax &&
                performance.now() < giveUpMs) {
                policy.onRetry(failure, 0);
                continue;
            }
            const delayMs = Math.max(failure.retryAfterMs, backoffMs(policy.backoff, attempt, policy.random));
            // One that takes as long would be cut off, and nobody would know any more why it fails.
            const nowMs = performance.now();
            const isLast = isEnough(policy, failure, attempt, firstMs) || nowMs + delayMs + (nowMs - beganMs) >= giveUpMs;
            if (!failure.transient || isLast)
                throw error;
            policy.onRetry(failure, delayMs);
            await pause(delayMs, signal);
        }
    }
}
export async function waitBefore(policy, signal, failure, attempt) {
    const delayMs = Math.max(failure.retryAfterMs, backoffMs(policy.backoff, attempt, policy.random));
    policy.onRetry(failure, delayMs);
    await pause(delayMs, signal);
}
