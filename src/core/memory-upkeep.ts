/**
 * Gives back the memory that a thread no longer needs, under any limit: caches drop what has not been used for a while, and a thread
 * that has become quiet collects its garbage. The runtime collects fully only when a heap grows. No call is refused or slowed down.
 *
 * @module
 */

export interface ExpiringCache {
  /** Drops what is too old at this value of `MemoryUpkeep.nowMs`. Returns the counted bytes of that. */
  expire(nowMs: number): number;
}

export interface UpkeepProbe {
  /** The processor time that this thread has used. */
  cpuMs(): number;
  /** Collects all garbage of this thread, at once. */
  collect(): void;
}

export const upkeepIntervalMs = 10_000;
/** A collection stops the thread, so it waits for an interval with less processor time than this. */
const quietCpuMs = upkeepIntervalMs / 50;
/** Less work leaves little garbage. */
const workMsMin = 500;
/** The work between two collections is at least so many times the cost of the first. */
const workPerCollection = 20;
/** So much that caches have dropped is worth a collection without any work. */
const droppedBytesMin = 1024 * 1024;

export class MemoryUpkeep {
  readonly #caches = new Set<WeakRef<ExpiringCache>>();
  #nowMs = 0;
  #lastCpuMs = 0;
  /** The processor time from which the next collection is due. */
  #dueCpuMs = workMsMin;
  #droppedBytes = 0;

  /** The time by which caches note a use. It moves only with `run`. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** Does not keep the cache alive. */
  add(cache: ExpiringCache): void {
    this.#caches.add(new WeakRef(cache));
  }

  /** Call it every `upkeepIntervalMs`. */
  run(probe: UpkeepProbe): void {
    this.#nowMs += upkeepIntervalMs;
    this.#expire();
    const cpuMs = probe.cpuMs();
    const isQuiet = cpuMs - this.#lastCpuMs < quietCpuMs;
    this.#lastCpuMs = cpuMs;
    if (!isQuiet || (cpuMs < this.#dueCpuMs && this.#droppedBytes < droppedBytesMin)) return;
    probe.collect();
    this.#droppedBytes = 0;
    this.#lastCpuMs = probe.cpuMs();
    this.#dueCpuMs = this.#lastCpuMs + Math.max(workMsMin, workPerCollection * (this.#lastCpuMs - cpuMs));
  }

  #expire(): void {
    for (const reference of this.#caches) {
      const cache = reference.deref();
      if (cache === undefined) this.#caches.delete(reference);
      else this.#droppedBytes += cache.expire(this.#nowMs);
    }
  }
}

/** The upkeep of this thread. */
export const upkeep: MemoryUpkeep = new MemoryUpkeep();
