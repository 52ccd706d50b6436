/**
 * The tool calls of an answer: the changes that a page may make to them, and the form in which a model accepts unfinished ones.
 *
 * @module
 */

import { isToolPart, type UiMessage, type UiPart } from "../../../core/ui-message/message.ts";
import { hasEndedInOrder, type Run } from "../../../core/ui-message/run.ts";
import { approvalOf } from "../../../core/ui-message/tool-part.ts";

/** An answer as the tree has it. */
interface Answer {
  readonly message: UiMessage;
  readonly run: Run | undefined;
  readonly abandonedCalls: ReadonlySet<number>;
}

const noResult = "The answer ended before this call had a result. The call may or may not have taken effect.";
const noDecision = "The user went on without approving this call, so it was not run.";

function isApproved(part: UiPart): boolean {
  return part["state"] === "approval-responded" && approvalOf(part)["approved"] === true;
}

function awaitsResult(part: UiPart): boolean {
  const { state, preliminary } = part;
  return (
    isToolPart(part) &&
    (state === "input-available" ||
      isApproved(part) ||
      (state === "output-available" && preliminary === true))
  );
}

/** After a run that ended in order, a call without a result is the page's. After any other, it may be one of the server. */
export function abandonedCallsOf({ parts }: UiMessage, run: Run | undefined): number[] {
  if (run === undefined || hasEndedInOrder(run)) return [];
  return parts.flatMap((part, at) => (awaitsResult(part) ? [at] : []));
}

/** Returns the stored message with the decisions and tool outputs of the page's copy, or itself if the copy adds none. */
export function withPageChanges({ message, run, abandonedCalls }: Answer, copy: UiMessage): UiMessage {
  // Some providers use the same id in every step, so calls are told apart by their order.
  const copies = copy.parts.filter(isToolPart).values();
  const parts = message.parts.map((part, at) => {
    const copied = isToolPart(part) ? copies.next().value : undefined;
    if (copied === undefined || copied["toolCallId"] !== part["toolCallId"] || abandonedCalls.has(at))
      return part;
    if (part["state"] === "approval-requested") return withDecision(part, copied);
    // An approved call is the page's only once a run has passed it without running its tool.
    const isOfPage = part["state"] === "input-available" || (isApproved(part) && run !== undefined);
    return isOfPage && part["providerExecuted"] !== true ? withOutput(part, copied) : part;
  });
  return parts.every((part, at) => part === message.parts[at]) ? message : { ...message, parts };
}

function withDecision(part: UiPart, copied: UiPart): UiPart {
  const { id, approved, reason } = approvalOf(copied);
  if (id !== approvalOf(part)["id"] || typeof approved !== "boolean") return part;
  const approval = { ...approvalOf(part), approved, ...(typeof reason === "string" && { reason }) };
  return { ...part, state: "approval-responded", approval };
}

function withOutput(part: UiPart, { state, output, errorText, preliminary }: UiPart): UiPart {
  if (preliminary === true) return part;
  if (state === "output-available") return { ...part, state, ...(output !== undefined && { output }) };
  return state === "output-error" && typeof errorText === "string" ? { ...part, state, errorText } : part;
}

/** A continuation adds to the page's copy, so the copy must have the stored parts, and each call in the stored state. */
export function isInStep(stored: UiMessage, copy: UiMessage): boolean {
  return outlineOf(stored) === outlineOf(copy);
}

/** A page gets a `step-start` only with the part after it. */
function outlineOf({ parts }: UiMessage): string {
  const contents = parts.filter(({ type }) => type !== "step-start");
  return JSON.stringify(
    contents.map((part) => (isToolPart(part) ? [part["state"], approvalOf(part)["approved"]] : part.type)),
  );
}

/**
 * Returns a call as a model gets it: with a result, or not at all. A call that may have run gets an error, and one that the user has
 * passed over counts as denied. With `mayGoOn`, a call stays open if the coming run gives it its result.
 */
export function settledCall(part: UiPart, mayGoOn: boolean): UiPart[] {
  const { state, providerExecuted } = part;
  if (state === "input-streaming") return [];
  if (state === "approval-requested") {
    const approval = { ...approvalOf(part), approved: false, reason: noDecision };
    return [{ ...part, state: "output-denied", approval }];
  }
  // Before version 7, the SDK gives a denial its result only in the request that continues its answer.
  if (state === "approval-responded" && !isApproved(part))
    return [mayGoOn ? part : { ...part, state: "output-denied" }];
  if (!awaitsResult(part)) return [part];
  const { output: _output, preliminary, ...call } = part;
  // A provider may give the result of its own tool in a later step.
  if (mayGoOn && (isApproved(part) || providerExecuted === true))
    return [preliminary === true ? { ...call, state: "input-available" } : part];
  if (providerExecuted === true) return [];
  return [{ ...call, state: "output-error", errorText: noResult }];
}
