import { edenGC } from "bun:jsc";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { gauge } from "../core/memory-gauge.ts";
import { ampleMemoryBytes, divideMemory, shares } from "../core/memory-shares.ts";
import { upkeep, upkeepIntervalMs } from "../core/memory-upkeep.ts";
import { readText } from "./memory-limit.ts";
import { threadTime } from "./thread-time.ts";

const limitKey = "memory limit";
/** Finds the garbage of work that does not report to the gauge. */
const checkIntervalMs = 50;
/** Of this thread's processor time. */
const youngIntervalMs = 60;
let youngCollectedMs = 0;
/** A process may try to start its server many times. */
let checking: Timer | undefined;
let upkeeping: Timer | undefined;

/** Sizes the pools of this thread, and of Workers that start later, for a limit. Starts the upkeep, and the gauge unless the limit is ample. */
export function keepWithinMemory(limitBytes: number): void {
  setEnvironmentData(limitKey, limitBytes);
  divideMemory(limitBytes);
  upkeeping ??= setInterval(() => upkeep.run({ cpuMs, collect }), upkeepIntervalMs).unref();
  if (limitBytes >= ampleMemoryBytes) return;
  Bun.unsafe.setJITPolicy(shares.compileDelay);
  gauge.watch(limitBytes, {
    usedBytes,
    collect,
    dropCode: () => Bun.shrink(),
    monotonicMs: () => performance.now(),
  });
  checking ??= setInterval(check, checkIntervalMs).unref();
}

/** Applies the limit of the thread that started this Worker, if that has one. */
export function inheritMemoryLimit(): void {
  const limitBytes = getEnvironmentData(limitKey);
  if (typeof limitBytes === "number") keepWithinMemory(limitBytes);
}

/** Near the limit the young generation is kept small: the few survivors of a large one keep most of its blocks in use. */
function check(): void {
  if (gauge.hasSpareRoom()) return;
  const nowMs = threadTime.nowMs();
  if (nowMs - youngCollectedMs < youngIntervalMs) return;
  youngCollectedMs = nowMs;
  edenGC();
}

function collect(): void {
  Bun.gc(true);
}

/** Outside Linux it is that of the whole process, because `threadTime` is elapsed time there. */
function cpuMs(): number {
  if (process.platform === "linux") return threadTime.nowMs();
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Leaves out the pages of the executable where the system tells them apart, because it can drop those. */
function usedBytes(): number {
  const kib = /^RssAnon:\s*(\d+)/m.exec(readText("/proc/self/status"))?.[1];
  return kib === undefined ? process.memoryUsage.rss() : Number(kib) * 1024;
}
