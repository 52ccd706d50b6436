import type { Clock } from "../../src/core/ports.ts";
import { createSystemClock } from "../../src/system/system-clock.ts";

/** A clock whose durations do not grow when the process is delayed. */
export interface TurnClock extends Clock {
  sleep(delayMs: number): Promise<void>;
}

interface Alarm {
  readonly dueMs: number;
  readonly ring: () => void;
}

/**
 * For tests with short timeouts. It advances by one millisecond per turn of the event loop, and no faster than real time, so work that
 * takes a few turns always ends before a timeout of many. Only `nowNs` is the machine's.
 */
export const turnClock: TurnClock = startTurnClock();

function startTurnClock(): TurnClock {
  const alarms = new Set<Alarm>();
  let nowMs = 0;
  const after = (delayMs: number, ring: () => void): (() => void) => {
    const alarm = { dueMs: nowMs + delayMs, ring };
    alarms.add(alarm);
    return () => void alarms.delete(alarm);
  };
  const tick = (): void => {
    nowMs += 1;
    // Not unref(): the test runner spins while nothing keeps the event loop alive.
    setTimeout(tick, 1);
    const due = [...alarms].filter(({ dueMs }) => dueMs <= nowMs);
    for (const alarm of due.toSorted((one, other) => one.dueMs - other.dueMs))
      if (alarms.delete(alarm)) alarm.ring();
  };
  tick();
  return {
    ...createSystemClock(),
    monotonicMs: () => nowMs,
    after,
    sleep: (delayMs) => new Promise((resolve) => void after(delayMs, resolve)),
  };
}
