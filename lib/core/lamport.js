import { refused } from "./reasons.js";
import { limits } from "./limits.js";
export function tick(clock) {
    return inRange(clock + 1n);
}
export function receive(clock, received) {
    checkReceived(received);
    if (received - clock > limits.lamportJumpMax) {
        throw refused("RECEIVED_LAMPORT_JUMP", `received_lamport ${received} is more than 2^40 above the context's clock ${clock}`, { field: "received_lamport", value: received, limit: clock + limits.lamportJumpMax });
    }
    return inRange((received > clock ? received : clock) + 1n);
}
export function checkReceived(received) {
    if (received >= 0n && received <= limits.lamportMax)
        return;
    throw refused("RECEIVED_LAMPORT_OUT_OF_RANGE", `received_lamport ${received} is not between 0 and 2^62`, {
        field: "received_lamport",
        value: received,
        limit: limits.lamportMax,
    });
}
function inRange(time) {
    if (time <= limits.lamportMax)
        return time;
    throw refused("LAMPORT_EXHAUSTED", "the context's Lamport clock has reached 2^62", {
        limit: limits.lamportMax,
    });
}
