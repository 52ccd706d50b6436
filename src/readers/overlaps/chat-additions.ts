/**
 * The steps of a chat that is shown, with what other conversations add to them.
 *
 * @module
 */

import type { Conversation, PlacedMessage } from "../conversation.ts";
import { pricedStepOf } from "../message-spends.ts";
import type { PricedStep } from "../prices/pricer.ts";
import type { Step } from "../steps.ts";
import type { TimedStep } from "../summary.ts";
import { stepsOfHalves } from "../twins/chat.ts";
import { joinedSteps } from "../twins/step-pairs.ts";
import { addedTo } from "./overlap.ts";
import { overlapsAt, placesOf, type StoredAdditions } from "./stored-additions.ts";

/** Returns the steps as the list has them. */
export function countedSteps(
  halves: readonly Conversation[],
  additions: readonly StoredAdditions[],
): (TimedStep & PricedStep)[] {
  const placed = stepsOfHalves(halves).map((half) => {
    const places = placesIn(half.steps, (message) => message);
    return { ...half, steps: half.steps.map((step, at) => ({ ...step, place: places[at] ?? "" })) };
  });
  const steps = joinedSteps(placed);
  const places = steps.map(({ place }) => place);
  const { completed, attempts } = addedTo(steps, overlapsAt(places, additions));
  return steps.flatMap((step) => {
    const whole = completed.get(step) ?? step;
    return [...(attempts.get(step) ?? []), { ...whole, ...pricedStepOf(whole) }];
  });
}

/** Takes the steps of the joined messages. Attempts have no message, and are left out. */
export function shownSteps(steps: readonly Step[], additions: readonly StoredAdditions[]): Step[] {
  const places = placesIn(steps, (message) => message.tracedCopies?.[0] ?? message);
  const { completed } = addedTo(steps, overlapsAt(places, additions));
  return steps.map((step) => completed.get(step) ?? step);
}

function placesIn(steps: readonly Step[], recordOf: (message: PlacedMessage) => PlacedMessage): string[] {
  return placesOf(
    steps.map(({ kind, message }) => {
      const { contextId, sequence } = recordOf(message);
      return { kind, contextId, sequence };
    }),
  );
}
