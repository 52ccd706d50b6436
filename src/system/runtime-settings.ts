/**
 * Settings of the garbage collector, the compiler and the allocator for a server. Bun reads them only from the environment, when it
 * starts. They are no stable interface: docs/internals/releasing.md says how to check them after an upgrade of Bun.
 *
 * @module
 */

import { statSync } from "node:fs";
import { ampleMemoryBytes } from "../core/memory-shares.ts";
import { unlessThrown } from "../core/unless-thrown.ts";

export const runtimeSettings = {
  // Collect by allocation, not by timers: even a collection of little garbage visits all compiled code of its thread.
  BUN_GC_TIMER_DISABLE: "1",
  BUN_JSC_collectionTimerMaxPercentCPU: "0.002",
  // Collect when a heap has grown by two fifths. By default it may double, and triple on a machine with 16 GiB or more.
  BUN_JSC_smallHeapGrowthFactor: "1.4",
  BUN_JSC_heapGrowthMaxIncrease: "0.4",
  // With that growth, the default of a third would make every collection a full one.
  BUN_JSC_minEdenToOldGenerationRatio: "0.23",
  // By default the last tier compiles a function after 64,000 steps. Under a moderate load that takes more CPU than it saves.
  BUN_JSC_thresholdForFTLOptimizeAfterWarmUp: "1000000",
  // By default the free parts of pages go back every 100 ms, and the next turn needs them again.
  MIMALLOC_PURGE_HOLES_MIN_INTERVAL: "2000",
} as const;

export interface Start {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly memoryBytes: number;
  readonly settingsPath: string | undefined;
}

/** Tells if a server should start again with the settings. They depend on each other, so it adds none if the environment differs in one. */
export function wantsRuntimeSettings({ env, memoryBytes, settingsPath }: Start): boolean {
  // With less, the gauge decides when to collect.
  if (memoryBytes < ampleMemoryBytes) return false;
  // A pipe cannot be read a second time.
  if (settingsPath !== undefined && unlessThrown(() => statSync(settingsPath).isFile()) !== true)
    return false;
  const lacking = Object.entries(runtimeSettings).filter(([name, value]) => env[name] !== value);
  return lacking.length > 0 && lacking.every(([name]) => env[name] === undefined);
}
