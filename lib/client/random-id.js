import { randomKeyPrefix } from "../core/entry-id.js";
import { hex } from "../core/hex.js";
const idBytes = 16;
/** One draw of random bytes costs as much as the rest of an append, whatever its size. */
const pool = new Uint8Array(64 * idBytes);
/** Machines that are restored from one snapshot must not share what is left in the pool. */
const poolAgeMsMax = 100;
let used = pool.length;
let drawnAtMs = 0;
/** Returns a name that nobody else makes. Browsers have crypto.randomUUID only for pages of TLS or of their own machine. */
export function randomId() {
    return randomDigits(2 * idBytes);
}
/** Returns an idempotency key for one call, by which the server sees that its entry needs no salt. */
export function randomKey() {
    return randomKeyPrefix + randomDigits(2 * idBytes - randomKeyPrefix.length);
}
function randomDigits(count) {
    const nowMs = Date.now();
    if (used + count / 2 > pool.length || Math.abs(nowMs - drawnAtMs) > poolAgeMsMax) {
        crypto.getRandomValues(pool);
        [used, drawnAtMs] = [0, nowMs];
    }
    return hex(pool.subarray(used, (used += count / 2)));
}
