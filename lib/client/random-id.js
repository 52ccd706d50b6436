import { randomKeyPrefix } from "../core/entry-id.js";
import { hex } from "../core/hex.js";
const idBytes = 16;
const pool = new Uint8Array(64 * idBytes);
const poolAgeMsMax = 100;
let used = pool.length;
let drawnAtMs = 0;
export function randomId() {
    return randomDigits(2 * idBytes);
}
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
