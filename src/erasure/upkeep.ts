/**
 * What erasure does in the background: it carries out pending records, and erases by age.
 *
 * @module
 */

import { asError, LedgerError } from "../core/errors.ts";
import type { Log, Notices } from "../core/log.ts";
import type { Clock } from "../core/ports.ts";
import type { RetentionRule } from "../core/retention.ts";
import { allJobs, type BackgroundJob, type JobSpec, startJob } from "../tasks/background-job.ts";
import { DelayedContexts } from "./delayed-contexts.ts";
import type { Erasures } from "./erasures.ts";
import type { LocalErasures } from "./local-erasures.ts";

export interface UpkeepParts {
  readonly local: LocalErasures;
  readonly erasures: Erasures;
  readonly rules: readonly RetentionRule[];
  readonly clock: Clock;
  readonly notices: Notices;
  readonly log: Log;
}

const restMsMin = 1000;
const restMsMax = 3_600_000;
const backoff = { firstMs: restMsMin, maxMs: 60_000 };
/** Fewer failures in a row come from a restart of the storage or a change of leaders, and need no attention. */
const failuresBeforeNotice = 3;

/** A stop interrupts the work between two steps; the next start continues it. */
export function startUpkeep({ local, erasures, rules, clock, notices, log }: UpkeepParts): BackgroundJob {
  const start = (name: string, problem: string, run: JobSpec["run"]): BackgroundJob => {
    const detail = (error: unknown): string => `${problem}: ${causeOf(error)}`;
    const notice = { notices, name, afterFailures: failuresBeforeNotice, detail };
    return startJob({ clock, firstDelayMs: restMsMin, run, retry: { backoff, notice } });
  };
  const erasing = start("erasing", "an erasure is not finished", async (signal) => {
    await local.finishPending(signal);
    return restMsMin;
  });
  const expiring = rules.flatMap((rule, index) => {
    if (rule.ageMs === Infinity) return [];
    const delayed = new DelayedContexts(`retention-${index + 1}-delayed`, notices, log);
    return start(`retention-${index + 1}`, "old entries are not erased", async (signal) => {
      if (!(await local.leads())) return restMsMin;
      await delayed.during((onDelayed) => local.expire(rule, rules, erasures, signal, onDelayed));
      // Each round adds a record to a context that has something to erase.
      return Math.min(restMsMax, Math.max(restMsMin, rule.ageMs / 10));
    });
  });
  return allJobs([erasing, ...expiring]);
}

/** Checks the hidden contexts at the start, and then every hour, because an older server on the same database may hide more. */
export function startRelisting({ local, clock }: Pick<UpkeepParts, "local" | "clock">): BackgroundJob {
  const run = (signal: AbortSignal): Promise<number> => local.relistHidden(signal).then(() => restMsMax);
  return startJob({ clock, firstDelayMs: 0, run, retry: { backoff } });
}

/** The message of an error about a context has its id, which does not belong in a notice. */
function causeOf(error: unknown): string {
  return error instanceof LedgerError && error.facts.field === "context_id"
    ? error.facts.reason
    : asError(error).message;
}
