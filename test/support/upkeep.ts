import { upkeep, upkeepIntervalMs } from "../../src/core/memory-upkeep.ts";

/** Lets so much time pass for the caches of this thread. */
export function ageCaches(minutes: number): void {
  for (let ms = 0; ms < minutes * 60_000; ms += upkeepIntervalMs)
    upkeep.run({ cpuMs: () => 0, collect() {} });
}
