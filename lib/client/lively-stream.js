import { Code, ConnectError } from "@connectrpc/connect";
import { readFailure } from "./failure.js";
import { failoverOf, isEnough, waitBefore } from "./retry.js";
export async function* livelyStream(open, silenceMs, signal, failover) {
    const broken = new AbortController();
    const silence = () => {
        failover?.leave();
        broken.abort(new ConnectError(`nothing arrived for ${silenceMs} ms`, Code.Unavailable));
    };
    // Edge runtimes have no AbortSignal.any.
    const abort = () => broken.abort(signal?.reason);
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
    }
    catch (error) {
        if (broken.signal.aborted)
            throw broken.signal.reason;
        throw error;
    }
    finally {
        clearTimeout(timer);
        stopHealthChecks?.();
        signal?.removeEventListener("abort", abort);
        broken.abort(new ConnectError("the watch ended", Code.Canceled));
    }
}
export async function* reconnecting({ open, read, recover, mayPass, heartbeatMs = 15_000, signal }, policy) {
    const beganMs = performance.now();
    let wasConnected = false;
    let failover = failoverOf(policy);
    for (let attempts = 1;; attempts += 1) {
        let failure;
        let hasMessages = false;
        try {
            for await (const message of livelyStream(open, 3 * heartbeatMs, signal, failover)) {
                wasConnected = hasMessages = true;
                attempts = 1;
                yield* await read(message);
            }
            throw new ConnectError("the server ended the watch", Code.Unavailable);
        }
        catch (error) {
            signal?.throwIfAborted();
            // The transport reports every failure as a ConnectError. Any other error is that of a verifier or of this client.
            if (!(error instanceof ConnectError))
                throw error;
            failure = readFailure(error);
            // A stream has the status 200, whatever ends it.
            if (failure.code === "UNAVAILABLE")
                failover?.avoid();
            if (hasMessages)
                failover = failoverOf(policy);
            else if (failover?.movesOn(failure) === true) {
                policy.onRetry(failure, 0);
                continue;
            }
            const recovered = (await recover?.(failure, wasConnected)) ?? [];
            // The token has ended while the connection was open: the next one gets one attempt.
            const mayRenew = policy.renewsToken === true && failure.code === "UNAUTHENTICATED" && wasConnected && attempts === 1;
            const mayGoOn = failure.transient || mayRenew || mayPass?.(failure, wasConnected, attempts) === true;
            const isOver = !mayGoOn || (!wasConnected && isEnough(policy, failure, attempts, beganMs));
            if (recovered.length === 0 && isOver)
                throw error;
            yield* recovered;
        }
        await waitBefore(policy, signal, failure, attempts);
    }
}
