/**
 * The titles that were set for a conversation. They are stored among its feedback.
 *
 * @module
 */

import type { Conversation } from "../conversation.ts";
import type { StoredFeedback } from "./record.ts";

export interface SetTitle {
  /** Empty if it was taken back. */
  readonly text: string;
  readonly timeNs: bigint;
}

/** Takes items in the order of their entries. Within a context that order decides, because a clock may go back. */
export function newestTitleOf(items: readonly StoredFeedback[]): SetTitle | undefined {
  const lastOfContext = new Map<string, SetTitle>();
  for (const { contextId, title, timeNs } of items)
    if (title !== undefined) lastOfContext.set(contextId, { text: title, timeNs });
  return [...lastOfContext.values()].reduce(newerTitle, undefined);
}

export function newerTitle(one: SetTitle | undefined, other: SetTitle | undefined): SetTitle | undefined {
  return one === undefined || (other !== undefined && other.timeNs > one.timeNs) ? other : one;
}

export function titleOf({ setTitle, title = "" }: Conversation): string {
  return setTitle?.text || title;
}
