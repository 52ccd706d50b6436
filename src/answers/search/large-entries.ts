/**
 * Checks large entries without holding up the main thread. The words of one can take more than a second.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import type { Holder } from "../../core/shared-pool.ts";
import { FairQueue } from "../../system/tasks/fair-queue.ts";
import { findingsOf } from "../../indexes/search/documents/findings.ts";
import type { Matcher } from "../../indexes/search/documents/matcher.ts";
import type { WorkTime } from "../../indexes/search/work-time.ts";

const smallPayloadBytesMax = 8 * 1024;
/** The passages of an entry can take many times its size, so the process works on one entry at a time. */
const checks = new FairQueue({
  runningMax: 1,
  waitingMax: Number.POSITIVE_INFINITY,
  calls: "checks of large entries",
});

/** True if `matcher.matches` may take long. */
export function needsSteps(matcher: Matcher, { payload }: Entry): boolean {
  return payload.length > smallPayloadBytesMax && matcher.query.words.length > 0;
}

/** The search, scan or count that checks an entry. */
export interface Checking {
  readonly holder?: Holder | undefined;
  /** Awaited between short steps. */
  readonly pause: () => Promise<void> | undefined;
  readonly time?: WorkTime;
}

/** Looks for the query in an entry. Its check, folding and excerpt then use the findings. */
export async function findInSteps(
  matcher: Matcher,
  entry: Entry,
  { holder, pause, time }: Checking,
): Promise<void> {
  const findings = findingsOf(entry, matcher.query);
  const counted = (work: () => boolean): boolean => time?.count(work) ?? work();
  await checks.run(holder, undefined, async () => {
    await pause();
    if (counted(() => matcher.passesFilters(entry))) while (counted(() => findings.step())) await pause();
  });
}
