/**
 * Lamport's logical clock: local events count up, received times pull it forward.
 * L. Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978.
 *
 * @module
 */

import { refused } from "./reasons.ts";
import { limits } from "./limits.ts";

/** Returns the time of the next local event. Throws OUT_OF_RANGE at the end of the range. */
export function tick(clock: bigint): bigint {
  return inRange(clock + 1n);
}

/**
 * Returns the time of an event caused by a message of time `received`: max(clock, received) + 1.
 * Throws INVALID_ARGUMENT if `received` is out of range or too far above `clock`, so that one bad
 * peer cannot use the range up.
 */
export function receive(clock: bigint, received: bigint): bigint {
  checkReceived(received);
  if (received - clock > limits.lamportJumpMax) {
    throw refused(
      "RECEIVED_LAMPORT_JUMP",
      `received_lamport ${received} is more than 2^40 above the context's clock ${clock}`,
      { field: "received_lamport", value: received, limit: clock + limits.lamportJumpMax },
    );
  }
  return inRange((received > clock ? received : clock) + 1n);
}

/** Throws INVALID_ARGUMENT for a received time that no clock can have. */
export function checkReceived(received: bigint): void {
  if (received >= 0n && received <= limits.lamportMax) return;
  throw refused("RECEIVED_LAMPORT_OUT_OF_RANGE", `received_lamport ${received} is not between 0 and 2^62`, {
    field: "received_lamport",
    value: received,
    limit: limits.lamportMax,
  });
}

function inRange(time: bigint): bigint {
  if (time <= limits.lamportMax) return time;
  throw refused("LAMPORT_EXHAUSTED", "the context's Lamport clock has reached 2^62", {
    limit: limits.lamportMax,
  });
}
