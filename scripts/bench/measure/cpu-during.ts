import { readFileSync } from "node:fs";
import { familyCpuMs } from "./cpu-clock.ts";

export interface CpuTime {
  /** Of all threads and child processes. */
  readonly allMs: number;
  readonly mainThreadMs: number;
}

/** Returns the CPU time that a server uses, for any purpose, while `work` runs. */
export async function cpuDuring(pid: number, work: () => Promise<unknown>): Promise<CpuTime> {
  const [allBefore, mainBefore] = [await familyCpuMs(pid), mainThreadCpuMs(pid)];
  await work();
  // Linux adds the time of a running thread only at a tick, or when the thread sleeps.
  await Bun.sleep(1);
  const mainThreadMs = mainThreadCpuMs(pid) - mainBefore;
  return { allMs: (await familyCpuMs(pid)) - allBefore, mainThreadMs };
}

function mainThreadCpuMs(pid: number): number {
  const [nanoseconds] = readFileSync(`/proc/${pid}/task/${pid}/schedstat`, "utf8").split(" ");
  return Number(nanoseconds) / 1e6;
}
