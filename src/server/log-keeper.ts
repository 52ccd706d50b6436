import { asError, LedgerError } from "../core/errors.ts";
import { type BackgroundJob, startJob } from "../system/tasks/background-job.ts";
import type { Foundation } from "./foundation.ts";

const spreadMsMax = 10_000;

/** Brings the log of logs up to date at intervals. Any failure other than a LedgerError crashes the job. */
export function startLogKeeper({ local, clock, config, notices }: Foundation): BackgroundJob {
  const intervalMs = config.logIntervalMs;
  return startJob({
    clock,
    firstDelayMs: intervalMs,
    run: (signal) =>
      local.updateNodeLog({ ms: Math.min(intervalMs, spreadMsMax), signal }).then(() => intervalMs),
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
