import type { Failure } from "./failure.ts";

/**
 * Returns after which sequence a reader begins again whose cursor is of a history that is gone, as after a restore from an older
 * copy; undefined if a call failed for another reason.
 */
export function beginsAgainAfter({ reason, sequence }: Failure): bigint | undefined {
  const isGone =
    reason === "HISTORY_REPLACED" || (reason === "SEQUENCE_ABOVE_HEAD" && sequence !== undefined);
  return isGone ? BigInt(sequence ?? 0) : undefined;
}

/** Tells if only the copy that answered lacks the cursor's entry, so that another may go on after it. */
export function isBehind({ reason, sequence }: Failure): boolean {
  return reason === "SEQUENCE_ABOVE_HEAD" && sequence === undefined;
}
