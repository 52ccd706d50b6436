import { backoffMs as delayMs } from "../core/backoff.js";
export const defaultBackoff = { firstMs: 100, maxMs: 1000 };
export function backoffMs(backoff, attempt, askedMs, random) {
    return Math.max(askedMs, delayMs(backoff, attempt, random));
}
