/**
 * One clock for all threads, which stands still while any of them works. Timers fire one at a time, each on an idle server.
 *
 * @module
 */

import { threadId } from "node:worker_threads";
import { builtinModule } from "./intercept.ts";
import { beginWork, endWork, untilIdle } from "./pending-work.ts";
import { notify, shared, waitAsync } from "./shared-state.ts";

const startMs = Date.UTC(2026, 5, 15, 12);

/** This thread's timers with their due times, in the order in which they were set. */
const scheduled = new Map<VirtualTimer, number>();

class VirtualTimer {
  readonly #callback: () => void;
  readonly #delayMs: number;
  readonly #repeats: boolean;

  constructor(callback: () => void, delayMs: number, repeats: boolean) {
    this.#callback = callback;
    this.#delayMs = Math.max(1, Math.ceil(delayMs));
    this.#repeats = repeats;
    this.refresh();
  }

  refresh(): this {
    scheduled.set(this, nowMs() + this.#delayMs);
    publishNextTimer();
    return this;
  }

  unref(): this {
    return this;
  }

  fire(): void {
    clear(this);
    if (this.#repeats) this.refresh();
    this.#callback();
  }
}

/** Replaces the timers and clocks of this thread. Work takes no CPU time either, because jobs rest in proportion to it. */
export function useVirtualTime(): void {
  const setter =
    (repeats: boolean) =>
    (callback: (...args: unknown[]) => void, delayMs = 0, ...args: unknown[]): VirtualTimer =>
      new VirtualTimer(() => callback(...args), delayMs, repeats);
  const sleep = (delayMs: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, delayMs));
  const noCpu = (): NodeJS.CpuUsage => ({ user: 0, system: 0 });
  Object.assign(globalThis, {
    setTimeout: setter(false),
    setInterval: setter(true),
    clearTimeout: clear,
    clearInterval: clear,
  });
  Object.assign(builtinModule("node:timers/promises"), { setTimeout: sleep });
  Object.assign(Bun, { sleep, nanoseconds: () => 1e6 * nowMs() });
  Object.assign(process, { cpuUsage: noCpu, threadCpuUsage: noCpu });
  performance.now = nowMs;
  Date.now = () => startMs + nowMs();
  AbortSignal.timeout = (delayMs) => {
    const controller = new AbortController();
    setTimeout(() => controller.abort(new DOMException("The operation timed out.", "TimeoutError")), delayMs);
    return controller.signal;
  };
  fireOnAlarms().catch(reportError);
}

/** Lets `durationMs` pass, or less if `isDone` holds before. Resolves on an idle server. Only for the main thread. */
export async function advance(durationMs: number, isDone?: () => boolean): Promise<void> {
  const endMs = nowMs() + durationMs;
  for (;;) {
    await untilIdle();
    if (isDone?.() === true) return;
    const dueMs = Math.min(...shared.dueMs);
    shared.nowMs[0] = Math.min(dueMs, endMs);
    if (dueMs > endMs) return;
    beginWork();
    notify(shared.alarms, shared.dueMs.indexOf(dueMs));
  }
}

async function fireOnAlarms(): Promise<void> {
  for (;;) {
    await waitAsync(shared.alarms, threadId, 0).value;
    const [timer] = scheduled.entries().find(([, dueMs]) => dueMs <= nowMs()) ?? [];
    timer?.fire();
    endWork();
  }
}

function nowMs(): number {
  return shared.nowMs[0] ?? 0;
}

function clear(timer: VirtualTimer): void {
  if (scheduled.delete(timer)) publishNextTimer();
}

function publishNextTimer(): void {
  shared.dueMs[threadId] = Math.min(...scheduled.values());
}
