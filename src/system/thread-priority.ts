/**
 * The priority of a Worker that does background work. Only Linux has one that is low and still leaves a share on a busy machine.
 *
 * @module
 */

import { edenGC } from "bun:jsc";
import { readlinkSync } from "node:fs";
import { getPriority, setPriority } from "node:os";
import { basename } from "node:path";
import { unlessThrown } from "../core/unless-thrown.ts";
import { readText } from "./memory-limit.ts";

export const hasThreadPriorities: boolean = process.platform === "linux";

/** Beside a busy thread of the server's priority, such a thread gets a tenth of a core. */
export const backgroundNiceness = 10;
const nicenessMax = 19;
/** The collector's helpers end after 10 s without work. */
const helperWakeMs = 7000;
let waking: Timer | undefined;

/** Lowers the priority of this thread for good. If the system refuses, the thread keeps that of the server. */
export function lowerThreadPriority(): void {
  if (!hasThreadPriorities) return;
  // On Linux these calls apply to the calling thread.
  unlessThrown(() => setPriority(Math.min(nicenessMax, getPriority() + backgroundNiceness)));
}

/**
 * Call it on the main thread before a background thread starts. All threads share the collector's helpers, and a new helper inherits
 * the priority of the thread that needs it. So they must not end, or a collection of the main thread could wait for a starved one.
 */
export function keepCollectorHelpers(): void {
  if (!hasThreadPriorities || waking !== undefined) return;
  edenGC();
  waking = setInterval(edenGC, helperWakeMs).unref();
}

/** Returns the system's id of this thread, or 0 if it is not known. */
export function systemThreadId(): number {
  return unlessThrown(() => Number(basename(readlinkSync("/proc/thread-self")))) ?? 0;
}

/** Returns the processor time of a thread of this process, or 0 if it is not known. */
export function cpuMsOfThread(id: number): number {
  return Number(readText(`/proc/self/task/${id}/schedstat`).split(" ")[0]) / 1e6;
}
