/**
 * A thread that can be read from a later entry on: the root graph's checkpoints are one chain, a write has brought each message,
 * none is removed, and subgraphs keep theirs to themselves.
 *
 * @module
 */

import type { StoredMessage } from "../../message.ts";
import type { Replay } from "./replay.ts";
import type { Slot } from "./slots.ts";
import { callingTaskOf, type Step } from "./steps.ts";
import type { Thread } from "./thread.ts";
import { isInput } from "./timeline.ts";
import { mainChannel } from "./values.ts";

export function isLinearThread(thread: Thread, replay: Replay): boolean {
  const { events, slots } = replay;
  const steps = events.flatMap(({ step, write }) => (write === undefined ? step : []));
  const roots = steps.filter(({ namespace }) => namespace === "");
  return (
    thread.chat.name() === mainChannel &&
    thread.stepRecord === undefined &&
    roots.every(({ checkpoint }, at) => at === 0 || checkpoint?.parent === roots[at - 1]) &&
    steps.every((step) => step.namespace === "" || isWithinOneTask(step)) &&
    slots.every((slot) => isWritten(slot) && staysInPlace(slot, replay)) &&
    !slots.some(mayBeNamedAfterNode) &&
    lessonsOfThread(replay).length <= 1
  );
}

/** The name of the chat's only agent is left out, until another one answers. */
export function lessonsOfThread({ slots }: Replay): string[] {
  const answers = slots.filter(
    ({ first, isInChat }) => isInChat === true && first.message.role === "assistant",
  );
  return [...new Set(answers.flatMap(({ first }) => first.name ?? []))];
}

/** False if the subgraph keeps its state between runs, or belongs to an earlier turn than those that were read. */
function isWithinOneTask(step: Step): boolean {
  return callingTaskOf(step) !== "" && step.checkpoint?.caller?.checkpoint !== undefined;
}

/** No state has the notice of a failure. */
function staysInPlace(slot: Slot, { current }: Replay): boolean {
  const { step, write } = slot.first.event;
  if (write?.signal !== undefined) return true;
  return (
    slot.id !== undefined && (step.namespace === "" ? current?.has(slot) === true : slot.isInChat !== true)
  );
}

/** Such a message is a notice once any turn has run a node of its name. */
function mayBeNamedAfterNode({ first: { message, name, event } }: Slot): boolean {
  return message.role === "user" && name !== undefined && !isInput(event);
}

/** False for a message that a state is the first to have. */
export function isWritten({ first: { event } }: Slot): boolean {
  return event.write !== undefined && event.write.task !== "";
}

/** Returns each wording of the messages that the states repeat from before the first entry. */
export function repeatedMessagesOf({ slots }: Replay): StoredMessage[] {
  return slots
    .filter((slot) => !isWritten(slot))
    .flatMap((slot) =>
      [slot.first, ...(slot.wordings?.values() ?? [])].map(({ message, source }): StoredMessage => ({
        ...message,
        sequence: source.sequence,
        messageId: slot.id,
        fromHistory: "turn",
      })),
    );
}
