/**
 * Settings of the garbage collector, the compiler and the allocator for a server. Bun reads them only from the environment, when it
 * starts. They are no stable interface: docs/internals/releasing.md says how to check them after an upgrade of Bun.
 *
 * @module
 */

import { statSync } from "node:fs";
import { availableParallelism } from "node:os";
import { ampleMemoryBytes } from "../core/memory-shares.ts";
import { unlessThrown } from "../core/unless-thrown.ts";

/** They depend on each other. */
const heapSettings = {
  // Collect by allocation, not by timers: even a collection of little garbage visits all compiled code of its thread.
  BUN_GC_TIMER_DISABLE: "1",
  BUN_JSC_collectionTimerMaxPercentCPU: "0.002",
  // Collect when a heap has grown by three tenths. By default it may double, and triple on a machine with 16 GiB or more.
  BUN_JSC_smallHeapGrowthFactor: "1.3",
  BUN_JSC_heapGrowthMaxIncrease: "0.3",
  // No heap is collected below this size. With the default of 8 MiB, a reading thread would collect 20 times a second.
  BUN_JSC_largeHeapSize: `${32 * 2 ** 20}`,
  // With that growth, the default of a third would make every collection a full one.
  BUN_JSC_minEdenToOldGenerationRatio: "0.18",
  // By default a further thread prepares pages for the heap, and competes with appends for the cores.
  BUN_JSC_useWarmUpMarkedBlocks: "false",
  // By default the free parts of pages go back every 100 ms, and the next turn needs them again.
  MIMALLOC_PURGE_HOLES_MIN_INTERVAL: "2000",
} as const;

const compilerSettings = {
  // A turn runs much code a few times. So the first tiers compile it sooner, and inline half as much, which makes compiling cheaper.
  BUN_JSC_thresholdForJITAfterWarmUp: "200",
  BUN_JSC_thresholdForOptimizeAfterWarmUp: "400",
  BUN_JSC_thresholdForOptimizeAfterLongWarmUp: "400",
  BUN_JSC_maximumFunctionForCallInlineCandidateBytecodeCostForDFG: "40",
  BUN_JSC_maximumFunctionForClosureCallInlineCandidateBytecodeCostForDFG: "40",
  // By default the last tier compiles a function after 64,000 steps. Under a moderate load that takes more CPU than it saves.
  BUN_JSC_thresholdForFTLOptimizeAfterWarmUp: "1000000",
} as const;

/** By default a collection takes all cores, up to eight. Its helpers have the normal priority, also when they help a background thread. */
export function markingThreads(cores: number): number {
  return Math.min(8, Math.max(1, cores - 1));
}

export const runtimeSettings: Readonly<Record<string, string>> = {
  ...heapSettings,
  ...compilerSettings,
  BUN_JSC_numberOfGCMarkers: `${markingThreads(availableParallelism())}`,
};

export interface Start {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly memoryBytes: number;
  readonly settingsPath: string | undefined;
}

/** Returns the settings with which a server should start again. There are none if the environment differs in one for the heap. */
export function lackingRuntimeSettings({
  env,
  memoryBytes,
  settingsPath,
}: Start): Record<string, string> | undefined {
  // With less, the gauge decides when to collect.
  if (memoryBytes < ampleMemoryBytes) return undefined;
  // A pipe cannot be read a second time.
  if (settingsPath !== undefined && unlessThrown(() => statSync(settingsPath).isFile()) !== true)
    return undefined;
  if (Object.entries(heapSettings).some(([name, value]) => (env[name] ?? value) !== value)) return undefined;
  const lacking = Object.entries(runtimeSettings).filter(([name]) => env[name] === undefined);
  return lacking.length === 0 ? undefined : Object.fromEntries(lacking);
}
