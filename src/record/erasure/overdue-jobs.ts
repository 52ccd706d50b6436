import type { Clock } from "../../core/ports.ts";
import type { JobSpec } from "../../system/tasks/background-job.ts";

/** Measures how far jobs are behind their schedules. Only a run that succeeds counts, so a job that fails, hangs or is slow falls behind. */
export class OverdueJobs {
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** By name: the start of the job's last successful run, plus the delay that it asked for. */
  readonly #dueMs = new Map<string, number>();

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.#clock = clock;
  }

  /** Returns the run of a job, measured. A job that is started again under its name stays as far behind as it was. */
  measured(name: string, run: JobSpec["run"]): JobSpec["run"] {
    this.#dueMs.getOrInsert(name, this.#clock.monotonicMs());
    return async (signal) => {
      const beganMs = this.#clock.monotonicMs();
      const delayMs = await run(signal);
      // A stop may end a run early without a rejection.
      if (!signal.aborted) this.#dueMs.set(name, beganMs + delayMs);
      return delayMs;
    };
  }

  /** Returns the whole seconds that each job is behind. */
  seconds(): [name: string, seconds: number][] {
    const nowMs = this.#clock.monotonicMs();
    return Array.from(this.#dueMs, ([name, dueMs]) => [name, Math.floor(Math.max(0, nowMs - dueMs) / 1000)]);
  }
}
