const horizonMs = 15 * 60_000;
const reservedRequests = 4;
export function pauseMsOf({ flushMs, maxRequests }, requests, elapsedMs) {
    const batchesLeft = maxRequests - requests - reservedRequests;
    if (batchesLeft < 1)
        return Infinity;
    // Each pause is longer than the one before by the same factor.
    const ageMs = Math.max(elapsedMs, flushMs);
    return Math.max(flushMs, Math.round(ageMs * ((horizonMs / ageMs) ** (1 / batchesLeft) - 1)));
}
export function heartbeatMsOf({ silenceMs }) {
    return silenceMs / 5;
}
export function silenceMsOf(settings, pauseMs) {
    return settings.silenceMs + (pauseMs > heartbeatMsOf(settings) ? Math.min(pauseMs, horizonMs) : 0);
}
