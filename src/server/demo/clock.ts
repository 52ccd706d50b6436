/**
 * The clock of the demo's server.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";
import { createSystemClock } from "../../system/system-clock.ts";

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

/** The system's clock, except that the time of day is `heldAtMs` while that is set. Timers always run in real time. */
export interface DemoClock extends Clock {
  heldAtMs: number | undefined;
}

export function createDemoClock(heldAtMs: number): DemoClock {
  const system = createSystemClock();
  const clock: DemoClock = {
    ...system,
    heldAtMs,
    nowNs: () => (clock.heldAtMs === undefined ? system.nowNs() : BigInt(clock.heldAtMs) * 1_000_000n),
  };
  return clock;
}

/** In UTC. */
export function midnightMs(nowMs: number, daysAgo: number): number {
  return (Math.floor(nowMs / dayMs) - daysAgo) * dayMs;
}

/** Returns the day in UTC, such as 2026-12-24. */
export function dateText(atMs: number): string {
  return new Date(atMs).toISOString().slice(0, 10);
}
