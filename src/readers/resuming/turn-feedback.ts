/**
 * Tells for which turn each thumb and note counts. The steps of closed turns keep theirs, so those items must stand as they were.
 *
 * @module
 */

import type { Conversation } from "../conversation.ts";
import { feedbackOwnerOf, isSessionFeedbackContext } from "../feedback/contexts.ts";
import { countsForStep } from "../feedback/of-steps.ts";
import type { StoredFeedback } from "../feedback/record.ts";
import { Targets } from "../feedback/targets.ts";
import type { Step } from "../steps.ts";
import type { PlainTurn } from "./plain-turns.ts";
import type { ClosedTurns } from "./resume-point.ts";

/** Leaves out the items that count for closed turns. */
export function openFeedbackOf({ feedback = [] }: Conversation, closed: ClosedTurns): StoredFeedback[] {
  return feedback.filter((item) => !closed.feedback.has(keyOf(item)));
}

/** Returns the keys of the items of each open turn; undefined if those of closed turns have changed, or any turn is in doubt. */
export function feedbackByTurn(
  conversation: Conversation,
  turns: readonly PlainTurn[],
  steps: readonly Step[],
  closed: ClosedTurns,
): string[][] | undefined {
  const items = conversation.feedback?.filter(countsForStep) ?? [];
  if (!closed.feedback.isSubsetOf(new Set(items.map(keyOf)))) return undefined;
  const keys = turns.map((): string[] => []);
  if (items.length === 0) return keys;
  const targets = new Targets(conversation);
  const positions = new Map(turns.flatMap(({ messages }, at) => messages.map((message) => [message, at])));
  for (const item of items) {
    const found = isAboutWhole(item, conversation)
      ? steps.findLast(({ message }) => (message.timeNs ?? 0n) <= item.timeNs)
      : targets.certainOf(item);
    const own = found && keys[positions.get(found.message) ?? -1];
    if (closed.feedback.has(keyOf(item)) ? found !== undefined : own === undefined) return undefined;
    own?.push(keyOf(item));
  }
  return keys;
}

/** A later vote of the same person takes the thumb of an item, and leaves its note. */
function keyOf({ contextId, sequence, thumb }: StoredFeedback): string {
  return `${contextId} ${sequence} ${thumb}`;
}

function isAboutWhole({ contextId, anchor, responseId }: StoredFeedback, { id }: Conversation): boolean {
  const isOwn = feedbackOwnerOf(contextId) === id || isSessionFeedbackContext(contextId);
  return isOwn && (anchor ?? responseId) === undefined;
}
