/**
 * The names by which sums know a message in a thread and in its copies. A copy keeps all ids, but an application may give the same
 * id to messages of unrelated threads. A message's place is unique, but is lost in a prune without a record of the steps. So random ids
 * come first.
 *
 * @module
 */

import { runId } from "./items.ts";
import type { Slot, Wording } from "./slots.ts";
import type { Event } from "./timeline.ts";

const uuid = /^[\da-f]{8}-[\da-f-]{27}$/;
/** The ids of OpenAI and Anthropic. Servers that imitate them may repeat shorter ones. */
const providerId = /^(?:chatcmpl-[\dA-Za-z]{29}|resp_[\da-f]{48,}|msg_01[\dA-Za-z]{22})$/;

export class Origins {
  readonly #counts = new Map<Event, number>();
  /** The id of the latest answer that asked for a tool, by the call's id. */
  readonly #answerIds = new Map<string | undefined, string | undefined>();

  /** Takes the messages in the order of the conversation. */
  next({ id, first }: Slot): string | undefined {
    const { event, message } = first;
    const nth = (this.#counts.get(event) ?? 0) + 1;
    this.#counts.set(event, nth);
    for (const part of message.parts) if (part.kind === "call") this.#answerIds.set(part.id, first.id);
    const result = message.parts.find((part) => part.kind === "result");
    const answerId = result && this.#answerIds.get(result.callId);
    // Two copies may each run a call that was pending. The ids of the results tell these runs apart.
    return isRandom(answerId) && id !== undefined ? `${answerId} ${id}` : originOf(first, nth);
  }
}

/** `nth` counts the new messages of the wording's event. */
export function originOf({ id, event: { step, write }, channel }: Wording, nth: number): string | undefined {
  if (isRandom(id)) return id;
  return uuid.test(step.id)
    ? `${step.id} ${write?.call ?? ""} ${write?.task ?? ""} ${channel} ${nth}`
    : undefined;
}

/** Returns an origin without the random name of its write's call, which a move through another checkpointer changes. */
export function withoutCall(origin: string | undefined): string | undefined {
  return origin?.replace(/^([\da-f-]{36}) \S*\/\d+ /, "$1 ");
}

function isRandom(id = ""): boolean {
  return runId.test(id) || providerId.test(id);
}
