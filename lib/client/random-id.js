import { randomKeyPrefix } from "../core/entry-id.js";
import { hex } from "../core/hex.js";
/** Returns a name that nobody else makes. Browsers have crypto.randomUUID only for pages of TLS or of their own machine. */
export function randomId() {
    return hex(crypto.getRandomValues(new Uint8Array(16)));
}
/** Returns an idempotency key for one call, by which the server sees that its entry needs no salt. */
export function randomKey() {
    return randomKeyPrefix + randomId().slice(randomKeyPrefix.length);
}
