import type { Bench } from "../run/bench.ts";
import { familyCpuMs } from "./cpu-clock.ts";

/** A server is quiet while it takes less than this share of a core. */
const quietShareMax = 0.1;
/** Longer than the timers after which a ledger merges, saves its marks, and asks other nodes for changes. */
const quietSeconds = 6;
const waitSecondsMax = 300;

export async function totalCpuMs(pids: readonly number[]): Promise<number> {
  return (await Promise.all(pids.map(familyCpuMs))).reduce((sum, ms) => sum + ms, 0);
}

/** Waits, and returns the share of a core that each process has taken meanwhile, on average. */
export async function cpuShare(pids: readonly number[], seconds: number): Promise<number> {
  const [beforeMs, beganMs] = [await totalCpuMs(pids), performance.now()];
  await Bun.sleep(1000 * seconds);
  return ((await totalCpuMs(pids)) - beforeMs) / (performance.now() - beganMs) / pids.length;
}

/** Waits until servers have done the work that they had put off. Throws if they stay busy. */
export async function waitUntilQuiet(bench: Bench, pids: readonly number[]): Promise<void> {
  const shares: number[] = [];
  while (shares.length < waitSecondsMax) {
    const newest = await cpuShare(pids, 1);
    shares.push(newest);
    const mean = shares.slice(-quietSeconds).reduce((sum, share) => sum + share, 0) / quietSeconds;
    if (shares.length >= quietSeconds && Math.max(mean, newest) < quietShareMax)
      return bench.log(`quiet after ${shares.length} s`);
  }
  throw new Error(`The servers are still busy after ${waitSecondsMax} s without load`);
}
