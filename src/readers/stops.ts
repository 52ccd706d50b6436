/**
 * Finds the calls that were stopped before they reported their tokens, for all formats.
 *
 * @module
 */

import type { PlacedMessage } from "./conversation.ts";
import { stopped } from "./formats/ai-sdk/facts.ts";
import { interruptedTurn, stopNoticeOf } from "./formats/response/failure-texts.ts";
import type { Message, Part } from "./message.ts";
import type { Step } from "./steps.ts";

const cancelled = stopNoticeOf("");

export function tellsStop({ parts }: Message): boolean {
  return parts.some(isStopNotice);
}

/** Tracers write zeros for a stream that has told no usage. */
function lacksUsage({
  tokens,
  cost,
  isCostInTotal,
}: Pick<Step, "tokens" | "cost" | "isCostInTotal">): boolean {
  return (tokens?.input ?? 0) + (tokens?.output ?? 0) === 0 && cost === undefined && isCostInTotal !== true;
}

/** Tells if a step is a call of a model that was stopped before it reported its usage. */
export function isStoppedCall(
  step: Pick<Step, "kind" | "isStopped" | "tokens" | "cost" | "isCostInTotal">,
): boolean {
  return step.isStopped === true && step.kind === "model" && lacksUsage(step);
}

/** Takes a message that tells a stop, and the steps up to it. Returns the positions of those that get `isStopped`. */
export function stoppedPositions(steps: readonly Step[], message: PlacedMessage): number[] {
  const at = steps.findLastIndex(({ kind }) => kind !== "tool");
  const last = steps[at];
  const isOwn = last?.message === message || last?.continuation?.includes(message) === true;
  const positions = isOwn || last?.finish === undefined ? [at] : [];
  // An application may report only the total of an answer, which a stop prevents.
  const { messageId } = message;
  for (let earlier = at - 1; messageId !== undefined && earlier >= 0; earlier -= 1) {
    const step = steps[earlier] as Step;
    if ((step.request ?? step.message).messageId !== messageId) break;
    positions.push(earlier);
  }
  const isWithoutStep = !isOwn && message.role === "assistant";
  const calls = positions.filter((position) => {
    const step = steps[position];
    const isInAnswer = !isWithoutStep || step?.message.messageId === messageId;
    return step?.kind === "model" && step.status === "ok" && lacksUsage(step) && isInAnswer;
  });
  // An answer that is nothing but its stop is no step, although a model may have been called for it.
  const before = isWithoutStep ? steps.findLastIndex(({ kind }) => kind !== "model") : -1;
  return before < 0 ? calls : [...calls, before];
}

function isStopNotice(part: Part): boolean {
  if (part.kind !== "notice" || part.isError === true) return false;
  return part.text === stopped.text || part.text === interruptedTurn || part.text.startsWith(cancelled);
}
