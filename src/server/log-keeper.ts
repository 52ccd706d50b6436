import { asError, LedgerError } from "../core/errors.ts";
import type { Notices } from "../core/log.ts";
import type { Clock } from "../core/ports.ts";
import type { Spread } from "../proofs/node-log.ts";
import { type BackgroundJob, startJob } from "../tasks/background-job.ts";

const spreadMsMax = 10_000;

export interface LogKeeperParts {
  /** Brings the log of logs up to date. */
  readonly update: (spread: Spread) => Promise<void>;
  readonly clock: Pick<Clock, "after">;
  readonly intervalMs: number;
  readonly notices: Notices;
}

/** Brings the log of logs up to date at intervals. Any failure other than a LedgerError crashes the job. */
export function startLogKeeper({ update, clock, intervalMs, notices }: LogKeeperParts): BackgroundJob {
  return startJob({
    clock,
    firstDelayMs: intervalMs,
    run: (signal) => update({ ms: Math.min(intervalMs, spreadMsMax), signal }).then(() => intervalMs),
    retry: {
      backoff: { firstMs: intervalMs, maxMs: intervalMs },
      isRetried: (error) => error instanceof LedgerError,
      notice: {
        notices,
        name: "log-of-logs",
        afterFailures: 1,
        detail: (error) => `it is not up to date: ${asError(error).message}`,
      },
    },
  });
}
