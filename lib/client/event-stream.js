import { Code, ConnectError } from "@connectrpc/connect";
import { readFailure } from "./failure.js";
import { livelyStream } from "./lively-stream.js";
import { failoverOf, isEnough, waitBefore } from "./retry.js";
const silenceMs = 60_000;
const timerMsMax = 2 ** 31 - 1;
export async function* streamEvents(stream, signal) {
    signal?.throwIfAborted();
    const { timeoutMs = Infinity } = stream.policy;
    // Edge runtimes have no AbortSignal.any.
    const ended = new AbortController();
    const abort = () => ended.abort(signal?.reason);
    const expire = () => {
        const message = `the ${stream.name} took more than ${timeoutMs} ms; ${stream.remedy}`;
        ended.abort(new ConnectError(message, Code.DeadlineExceeded));
    };
    const timer = timeoutMs > timerMsMax ? undefined : setTimeout(expire, timeoutMs);
    signal?.addEventListener("abort", abort);
    try {
        yield* attempts(stream, ended.signal);
    }
    finally {
        clearTimeout(timer);
        signal?.removeEventListener("abort", abort);
    }
}
async function* attempts({ name, open, isProgress, policy, restarts }, signal) {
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
                if (event.case === undefined)
                    continue;
                hasEvents = true;
                hasOutcome ||= event.case === "outcome";
                gotFurther ||= isProgress?.(event) === true;
                yield event;
            }
            if (hasOutcome)
                return;
            throw new ConnectError(`the answer ended before the ${name}; repeat it`, Code.Unavailable);
        }
        catch (error) {
            signal.throwIfAborted();
            if (!(error instanceof ConnectError) || (hasEvents && !restarts))
                throw error;
            const failure = readFailure(error);
            if (gotFurther)
                [failures, failover] = [0, failoverOf(policy, policy.timeoutMs)];
            if (failures === 0)
                failingSinceMs = performance.now();
            failures += 1;
            if (failover?.movesOn(failure) === true) {
                policy.onRetry(failure, 0);
                continue;
            }
            const mayRenew = gotFurther && policy.renewsToken === true && failure.code === "UNAUTHENTICATED";
            // A proxy may end a broken answer as if it were whole.
            const mayPass = failure.transient || mayRenew || failure.message.includes("incomplete envelope");
            if (!mayPass || isEnough(policy, failure, failures, failingSinceMs))
                throw error;
            await waitBefore(policy, signal, failure, failures);
        }
    }
}
