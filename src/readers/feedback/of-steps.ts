/**
 * Gives each thumb and note to a step, so that it counts for that step's turn.
 *
 * @module
 */

import type { Conversation } from "../conversation.ts";
import type { Message } from "../message.ts";
import { messagesOfStep, type Step } from "../steps.ts";
import type { StoredFeedback } from "./record.ts";
import { isNote } from "./summary.ts";
import { Targets } from "./targets.ts";

export interface StepFeedback {
  readonly up: number;
  readonly down: number;
  readonly notes: number;
}

/** Feedback on the whole conversation, or on a message that is gone, goes to the step that was the last when it was given. */
export function feedbackOfSteps(conversation: Conversation, steps: readonly Step[]): Map<Step, StepFeedback> {
  const found = new Map<Step, StepFeedback>();
  const items = conversation.feedback?.filter(countsForStep) ?? [];
  if (items.length === 0) return found;
  const targets = new Targets(conversation);
  const byMessage = stepsByMessage(conversation.messages, steps);
  for (const item of items) {
    const step = byMessage.get(targets.of(item)?.message) ?? lastStepBefore(steps, item);
    const own = {
      up: Number(item.thumb === "up"),
      down: Number(item.thumb === "down"),
      notes: Number(isNote(item)),
    };
    if (step !== undefined) found.set(step, joinedStepFeedback(found.get(step), own));
  }
  return found;
}

export function countsForStep(item: StoredFeedback): boolean {
  return item.thumb !== undefined || isNote(item);
}

export function joinedStepFeedback(one: StepFeedback | undefined, other: StepFeedback): StepFeedback {
  if (one === undefined) return other;
  return { up: one.up + other.up, down: one.down + other.down, notes: one.notes + other.notes };
}

/** A message that is no step, such as an answer of the application itself, has the step before it. */
function stepsByMessage(
  messages: readonly Message[],
  steps: readonly Step[],
): Map<Message | undefined, Step> {
  const found = new Map<Message | undefined, Step>();
  for (const step of steps) for (const message of messagesOfStep(step)) found.getOrInsert(message, step);
  let previous: Step | undefined;
  for (const message of messages) {
    previous = found.get(message) ?? previous;
    if (previous !== undefined) found.set(message, previous);
  }
  return found;
}

function lastStepBefore(steps: readonly Step[], { timeNs }: StoredFeedback): Step | undefined {
  return steps.findLast(({ message }) => (message.timeNs ?? 0n) <= timeNs) ?? steps.at(-1);
}
