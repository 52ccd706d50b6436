import { ConnectError } from "@connectrpc/connect";
import { backoffMs } from "./backoff.js";
import { readFailure } from "./failure.js";
import { pause } from "./pause.js";
export function isEnough({ attemptsMax, retryMs = Infinity }, attempts, beganMs) {
    return attempts >= attemptsMax || performance.now() - beganMs >= retryMs;
}
export async function withRetries(policy, signal, call) {
    const { timeoutMs = Infinity } = policy;
    let firstMs = performance.now();
    let limited = 0;
    for (let attempt = 1;; attempt += 1) {
        const beganMs = performance.now();
        const giveUpMs = firstMs + timeoutMs;
        try {
            const leftMs = Math.max(1, Math.ceil(giveUpMs - beganMs));
            return await call(timeoutMs === Infinity ? {} : { timeoutMs: leftMs });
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
            const delayMs = backoffMs(policy.backoff, attempt, failure.retryAfterMs, policy.random);
            // One that takes as long would be cut off, and nobody would know any more why it fails.
            const nowMs = performance.now();
            const isLast = isEnough(policy, attempt, firstMs) || nowMs + delayMs + (nowMs - beganMs) >= giveUpMs;
            // After a large write the wait may be hours.
            const isTooLong = failure.reason === "RATE_LIMITED" && failure.retryAfterMs > (policy.retryMs ?? Infinity);
            if (!failure.transient || isLast || isTooLong)
                throw error;
            policy.onRetry(failure, delayMs);
            await pause(delayMs, signal);
        }
    }
}
export async function waitBefore(policy, signal, failure, attempt) {
    const delayMs = backoffMs(policy.backoff, attempt, failure.retryAfterMs, policy.random);
    policy.onRetry(failure, delayMs);
    await pause(delayMs, signal);
}
