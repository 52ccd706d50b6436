/**
 * Checks large entries without holding up the main thread. The words of one can take more than a second.
 *
 * @module
 */

import type { Entry } from "../core/entry.ts";
import { SerialQueue } from "../tasks/serial.ts";
import { findingsOf } from "./documents/findings.ts";
import type { Matcher } from "./documents/matcher.ts";

const smallPayloadBytesMax = 8 * 1024;
/** The passages of an entry can take many times its size, so the process works on one entry at a time. */
const checks = new SerialQueue();

/** True if `matcher.matches` may take long. */
export function needsSteps(matcher: Matcher, { payload }: Entry): boolean {
  return payload.length > smallPayloadBytesMax && matcher.query.words.length > 0;
}

/** Looks for the query in an entry, and calls `pause` between short steps. Its check, folding and excerpt then use the findings. */
export async function findInSteps(matcher: Matcher, entry: Entry, pause: () => Promise<void>): Promise<void> {
  const findings = findingsOf(entry, matcher.query);
  await checks.run(async () => {
    await pause();
    if (matcher.passesFilters(entry)) while (findings.step()) await pause();
  });
}
