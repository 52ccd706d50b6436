/**
 * What erasure does in the background: it carries out pending records, and erases by age.
 *
 * @module
 */

import { asError, LedgerError } from "../core/errors.ts";
import type { Notices } from "../core/log.ts";
import type { Clock } from "../core/ports.ts";
import type { RetentionRule } from "../core/retention.ts";
import type { Erasures } from "./erasures.ts";
import type { LocalErasures } from "./local-erasures.ts";

export interface UpkeepParts {
  readonly local: LocalErasures;
  readonly erasures: Erasures;
  readonly rules: readonly RetentionRule[];
  readonly clock: Clock;
  readonly notices: Notices;
}

const restMsMin = 1000;
const restMsMax = 3_600_000;
const retryMsMax = 60_000;
/** A restart of the storage, or a change of leaders, needs nobody's attention. */
const failuresUntold = 2;

/** Returns how to stop it. Work under way ends with the storage, and is taken up after the next start. */
export function startUpkeep({ local, erasures, rules, clock, notices }: UpkeepParts): () => void {
  const stopping = new AbortController();
  const { signal } = stopping;

  /** `work` returns how long to rest after it. */
  function repeat(name: string, what: string, work: () => Promise<number>): void {
    let failures = 0;
    let cancel = (): void => {};
    const after = (ms: number): void => {
      if (signal.aborted) return;
      cancel = clock.after(ms, () => {
        work().then(succeeded, failed).catch(reportError);
      });
    };
    const succeeded = (restMs: number): void => {
      failures = 0;
      notices.clear(name);
      after(restMs);
    };
    const failed = (error: unknown): void => {
      if (failures >= failuresUntold) notices.raise(name, { ok: true, detail: `${what}: ${causeOf(error)}` });
      after(Math.min(retryMsMax, restMsMin * 2 ** failures));
      failures += 1;
    };
    signal.addEventListener("abort", () => cancel());
    after(restMsMin);
  }

  repeat("erasing", "an erasure is not finished", () => local.finishPending().then(() => restMsMin));
  for (const [index, rule] of rules.entries()) {
    if (rule.ageMs === Infinity) continue;
    repeat(`retention-${index + 1}`, "old entries are not erased", async () => {
      if (!(await local.leads())) return restMsMin;
      await local.expire(rule, rules, erasures, signal);
      // Each round adds a record to a context that has something to erase.
      return Math.min(restMsMax, Math.max(restMsMin, rule.ageMs / 10));
    });
  }
  return () => stopping.abort();
}

/** The message of an error about a context has its id, which does not belong in a notice. */
function causeOf(error: unknown): string {
  return error instanceof LedgerError && error.facts.field === "context_id"
    ? error.facts.reason
    : asError(error).message;
}
