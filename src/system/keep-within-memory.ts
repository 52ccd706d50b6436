import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { gauge } from "../core/memory-gauge.ts";
import { ampleMemoryBytes, divideMemory } from "../core/memory-shares.ts";
import { readText } from "./memory-limit.ts";

const limitKey = "memory limit";
/** Finds the garbage of work that does not report to the gauge. */
const checkIntervalMs = 50;
/** A process may try to start its server many times. */
let checking: Timer | undefined;

/** Sizes the pools of this thread, and of Workers that start later, for a limit. Starts the gauge unless the limit is ample. */
export function keepWithinMemory(limitBytes: number): void {
  setEnvironmentData(limitKey, limitBytes);
  divideMemory(limitBytes);
  if (limitBytes >= ampleMemoryBytes) return;
  gauge.watch(limitBytes, { usedBytes, collect: () => Bun.gc(true), monotonicMs: () => performance.now() });
  checking ??= setInterval(() => gauge.check(), checkIntervalMs).unref();
}

/** Applies the limit of the thread that started this Worker, if that has one. */
export function inheritMemoryLimit(): void {
  const limitBytes = getEnvironmentData(limitKey);
  if (typeof limitBytes === "number") keepWithinMemory(limitBytes);
}

/** Leaves out the pages of the executable where the system tells them apart, because it can drop those. */
function usedBytes(): number {
  const kib = /^RssAnon:\s*(\d+)/m.exec(readText("/proc/self/status"))?.[1];
  return kib === undefined ? process.memoryUsage.rss() : Number(kib) * 1024;
}
