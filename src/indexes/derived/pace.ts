/**
 * Makes indexing give way to appends. The job rests between its steps, so that it works for a share of the time that depends on the load.
 *
 * @module
 */

import type { Clock } from "../../core/ports.ts";

export interface PaceParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  /** The CPU time of the process. */
  readonly cpuMs: () => number;
  readonly cores: number;
  /** The assumed size of an entry, until a step reports one. */
  readonly entryBytes?: number;
  /** True if the steps run on the threads that answer and commit appends. They then delay appends long before the cores are full. */
  readonly sharesThreads?: boolean;
  /**
   * The time that all appends so far have waited for their commits. Its growth gives the mean number that wait. A cluster needs
   * this: it is saturated at a low rate, and the job's own work lowers that further.
   */
  readonly appendWaitMs?: (() => number) | undefined;
}

/** Appends a second from which the job works half the time at most. An entry counts once more for each `bytesPerAppend`. */
const heavyLoad = 3000;
const bytesPerAppend = 2048;
/** Appends a second from which a job that shares their threads spreads its steps, instead of taking them in a burst. */
const busyLoad = 750;
/** Cores that the process uses while the job rests, from which a heavy load counts as full. */
const fullCores = 0.5;
/** The mean number of waiting appends from which a load is busy or full, whatever its rate. */
const waitingAppends = { busy: 2, full: 4 } as const;
const rateMsMin = 200;
const timerSlackMs = 10;
const measureMs = rateMsMin + timerSlackMs;
const cpuMsMin = 30;
const shares = { busy: 0.25, heavy: 0.5, full: 0.015, fullWithSpareCores: 0.25 } as const;
const spareCoresFrom = 4;
/** A busy or full load that lasts is the normal load: the share doubles in this time, up to that of a heavy one. */
const doublingMs = 120_000;

export class Pace {
  readonly #parts: PaceParts;
  #rate = 0;
  #waiting = 0;
  #rateFrom: { readonly end: number; readonly waitMs: number; readonly atMs: number } | undefined;
  #restingCores = 0;
  #restFrom: { readonly cpuMs: number; readonly atMs: number };
  #busySinceMs: number | undefined;
  #fullSinceMs: number | undefined;
  #step = { tookMs: 0, endMs: 0 };
  #entryBytes: number;

  constructor(parts: PaceParts) {
    this.#parts = parts;
    this.#entryBytes = parts.entryBytes ?? 0;
    this.#restFrom = { cpuMs: parts.cpuMs(), atMs: parts.clock.monotonicMs() };
  }

  /** True while appends need the machine. Steps should be short then. */
  get isFull(): boolean {
    return this.#fullSinceMs !== undefined;
  }

  /** True while each long step delays many appends. */
  get isBusy(): boolean {
    return this.#busySinceMs !== undefined || this.isFull;
  }

  /** The mean size of the entries that were indexed last; 0 before the first. */
  get entryBytes(): number {
    return this.#entryBytes;
  }

  /** The time until the next step, at the load that was measured last. */
  get restMs(): number {
    const { tookMs, endMs } = this.#step;
    return Math.max(0, endMs + tookMs * (1 / this.#share - 1) - this.#parts.clock.monotonicMs());
  }

  /** The time until the load should be measured again during a rest, which ends with the load. */
  get pauseMs(): number {
    return Math.min(this.restMs, measureMs);
  }

  /** Measures the load; `end` is the newest position of the commit order. */
  observe(end: number): void {
    const atMs = this.#parts.clock.monotonicMs();
    const waitMs = this.#parts.appendWaitMs?.() ?? 0;
    const from = (this.#rateFrom ??= { end, waitMs, atMs });
    if (atMs - from.atMs >= rateMsMin) {
      this.#rate = (1000 * (end - from.end)) / (atMs - from.atMs);
      this.#waiting = (waitMs - from.waitMs) / (atMs - from.atMs);
      this.#rateFrom = { end, waitMs, atMs };
    }
    if (atMs - this.#restFrom.atMs >= cpuMsMin) {
      const cpuMs = this.#parts.cpuMs();
      this.#restingCores = (cpuMs - this.#restFrom.cpuMs) / (atMs - this.#restFrom.atMs);
      this.#restFrom = { cpuMs, atMs };
    }
    const isBusy =
      this.#waiting >= waitingAppends.busy || (this.#parts.sharesThreads === true && this.#rate >= busyLoad);
    const isFull = this.#waiting >= waitingAppends.full || (this.#isHeavy && this.#restingCores >= fullCores);
    this.#busySinceMs = isBusy ? (this.#busySinceMs ?? atMs) : undefined;
    this.#fullSinceMs = isFull ? (this.#fullSinceMs ?? atMs) : undefined;
  }

  /** Makes the next measurement cover only the time from now on. Returns the milliseconds that it needs. */
  restartMeasurement(end: number): number {
    const atMs = this.#parts.clock.monotonicMs();
    this.#rateFrom = { end, waitMs: this.#parts.appendWaitMs?.() ?? 0, atMs };
    this.#restFrom = { cpuMs: this.#parts.cpuMs(), atMs };
    return measureMs;
  }

  /** Takes a step that began at `beganMs` and has just ended, with the entries that it read. */
  worked(beganMs: number, entries: number, bytes: number): void {
    const endMs = this.#parts.clock.monotonicMs();
    this.#step = { tookMs: endMs - beganMs, endMs };
    this.#restFrom = { cpuMs: this.#parts.cpuMs(), atMs: endMs };
    if (entries > 0) this.#entryBytes = bytes / entries;
  }

  get #isHeavy(): boolean {
    return this.#rate * (1 + this.#entryBytes / bytesPerAppend) >= heavyLoad;
  }

  get #share(): number {
    const { clock, cores } = this.#parts;
    const grown = (first: number, sinceMs: number): number =>
      Math.min(shares.heavy, first * 2 ** ((clock.monotonicMs() - sinceMs) / doublingMs));
    if (this.#fullSinceMs !== undefined)
      return grown(cores >= spareCoresFrom ? shares.fullWithSpareCores : shares.full, this.#fullSinceMs);
    if (this.#busySinceMs !== undefined) return grown(shares.busy, this.#busySinceMs);
    return this.#isHeavy ? shares.heavy : 1;
  }
}
