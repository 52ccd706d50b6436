/**
 * Work that a server repeats in the background: at intervals, with back-off and a notice after failures, and with an awaited stop.
 *
 * @module
 */

import { type Backoff, backoffMs } from "../../core/backoff.ts";
import { asError } from "../../core/errors.ts";
import type { Notices } from "../../core/log.ts";
import type { Clock } from "../../core/ports.ts";

export interface JobSpec {
  readonly clock: Pick<Clock, "after">;
  /** The delay before the first run. Without one, the first run begins synchronously. */
  readonly firstDelayMs?: number;
  /** One run; resolves with the delay before the next. `signal` fires when the job is stopped. */
  readonly run: (signal: AbortSignal) => Promise<number>;
  /** Without a policy every failure crashes the job. */
  readonly retry?: RetryPolicy;
}

export interface RetryPolicy {
  readonly backoff: Backoff;
  /** Returns the delay that a failure asks for in place of the back-off, if any. */
  readonly delayMs?: ((error: unknown) => number | undefined) | undefined;
  /** Tells if a failure is retried; other failures crash the job. All are retried by default. */
  readonly isRetried?: (error: unknown) => boolean;
  readonly notice?: FailureNotice;
}

/** A warning in `/readyz` and the log, which the next successful run clears. */
export interface FailureNotice {
  readonly notices: Notices;
  readonly name: string;
  /** The number of failures in a row that raises the notice. */
  readonly afterFailures: number;
  readonly detail: (error: unknown) => string;
}

/** Has the shape of a running part of the supervision tree. */
export interface BackgroundJob {
  /** Resolves with the failure that ended the job. */
  readonly crashed: Promise<Error>;
  /** Aborts the current run, and resolves when that run has ended. Never rejects. */
  stop(): Promise<void>;
}

/** Starts a job. Its runs never overlap. */
export function startJob({ clock, firstDelayMs, run, retry }: JobSpec): BackgroundJob {
  const stopping = new AbortController();
  const crashed = Promise.withResolvers<Error>();
  let failures = 0;
  let running = Promise.resolve();
  let cancelTimer = (): void => {};

  function begin(): void {
    running = runOnce().catch((error: unknown) => crashed.resolve(asError(error)));
  }

  function schedule(delayMs: number): void {
    if (!stopping.signal.aborted) cancelTimer = clock.after(delayMs, begin);
  }

  async function runOnce(): Promise<void> {
    const notice = retry?.notice;
    try {
      const delayMs = await run(stopping.signal);
      failures = 0;
      notice?.notices.clear(notice.name);
      schedule(delayMs);
    } catch (error) {
      if (stopping.signal.aborted) return;
      if (retry === undefined || retry.isRetried?.(error) === false) throw error;
      failures += 1;
      if (notice !== undefined && failures >= notice.afterFailures)
        notice.notices.raise(notice.name, { ok: true, detail: notice.detail(error) });
      schedule(retry.delayMs?.(error) ?? backoffMs(retry.backoff, failures));
    }
  }

  if (firstDelayMs === undefined) begin();
  else schedule(firstDelayMs);
  return {
    crashed: crashed.promise,
    async stop() {
      stopping.abort();
      cancelTimer();
      await running;
    },
  };
}

/** Returns one job that stands for several: it crashes with the first of them, and stops all. */
export function allJobs(jobs: readonly BackgroundJob[]): BackgroundJob {
  return {
    crashed: Promise.race(jobs.map(({ crashed }) => crashed)),
    async stop() {
      await Promise.all(jobs.map((job) => job.stop()));
    },
  };
}
