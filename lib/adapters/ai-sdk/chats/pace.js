const horizonMs = 15 * 60_000;
const reservedRequests = 4;
export function pauseMsOf({ flushMs, maxRequests }, requests, elapsedMs) {
    const batchesLeft = maxRequests - requests - reservedRequests;
    if (batchesLeft < 1)
        return Infinity;
    // With a bound, each pause is longer than the one before by the same factor.
    const ageMs = Math.max(elapsedMs, flushMs);
    const boundedMs = ageMs * ((horizonMs / ageMs) ** (1 / batchesLeft) - 1);
    // Only other tabs wait for a batch, and they need the first words sooner than the later ones.
    return Math.round(Math.max(flushMs, Math.min(elapsedMs / 8, 4 * flushMs), boundedMs));
}
export function heartbeatMsOf({ silenceMs }) {
    return silenceMs / 5;
}
export function silenceMsOf(settings, pauseMs) {
    return settings.silenceMs + (pauseMs > heartbeatMsOf(settings) ? Math.min(pauseMs, horizonMs) : 0);
}
