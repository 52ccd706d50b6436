/**
 * Collects each message once, although each call of a model repeats the history, or a part of it.
 *
 * @module
 */

import type { PlacedMessage } from "../../conversation.ts";
import type { Message, Part, ToolCall, ToolResult } from "../../message.ts";
import { contentKeyOf } from "../history-order.ts";
import { callKeysOf, OpenCalls, type Request } from "./open-calls.ts";

export type Place = Omit<PlacedMessage, "role" | "parts">;

/** The history of one agent. Several may add to the same list. */
export class Transcript {
  readonly #messages: PlacedMessage[];
  /** By the key of a part: how often it was added, and the index of its last message. */
  readonly #seen = new Map<string, { readonly count: number; readonly at: number }>();
  readonly #withoutSpan = new OpenCalls();
  readonly #withoutValue = new OpenCalls();
  #lastAnswerAt = -1;

  constructor(messages: PlacedMessage[]) {
    this.#messages = messages;
  }

  /** Adds the messages of a model's input that no earlier span has brought. */
  addInput(history: readonly Message[], place: Place): void {
    const counts = new Map<string, number>();
    const isUnseen = (key: string): boolean => {
      const count = key.startsWith("system") ? 1 : (counts.get(key) ?? 0) + 1;
      counts.set(key, count);
      return count > (this.#seen.get(key)?.count ?? 0);
    };
    const lastAnswer = history.findLastIndex(({ role }) => role === "assistant");
    let answerAt: number | undefined;
    let hasNewCalls = false;
    for (const [at, message] of history.entries()) {
      const { role } = message;
      const keys = keysOf(message);
      const unseen = new Set(
        (role === "assistant" ? [...new Set(keys.flat())] : keys.flat()).filter(isUnseen),
      );
      const isLatest = at > lastAnswer;
      const parts = message.parts.filter((part, nth) => {
        const own = keys[nth] ?? [];
        if (part.kind === "result") {
          const request =
            isLatest || hasNewCalls ? this.#withoutValue.take(callKeysOf(part.callId, part.name)) : undefined;
          if (request !== undefined) this.#answer(request, part, place);
          // A result stands alone only if the history was trimmed between it and its call.
          if (request !== undefined || part.callId === "" || this.#seen.has(`call ${part.callId}`))
            return false;
        }
        if (own.every((key) => unseen.has(key))) return true;
        return (
          role === "user" && isLatest && part.kind !== "result" && this.#isSaidAgain(own, answerAt, place)
        );
      });
      const isNews = parts.some(({ kind }) => kind !== "reasoning");
      if (isNews) this.add({ role, parts }, place);
      if (role !== "assistant") continue;
      hasNewCalls = parts.some(({ kind }) => kind === "call");
      answerAt = this.#seen.get(keys.flat().at(-1) ?? "")?.at;
    }
  }

  /** Adds a message that is new. A tool call without an id gets one, so that its result can name it. */
  add(message: Message, place: Place): void {
    const at = this.#messages.length;
    const requests: Request[] = [];
    const parts = message.parts.map((part, nth): Part => {
      if (part.kind !== "call") return part;
      const call = { ...part, id: part.id || `call-${at}-${nth}` };
      requests.push({ call, keys: callKeysOf(part.id, part.name, part.arguments) });
      return call;
    });
    this.#messages.push({ ...place, role: message.role, parts });
    this.#withoutSpan.put(requests);
    this.#withoutValue.put(requests);
    const keys = keysOf(message).flat();
    for (const key of message.role === "assistant" ? new Set(keys) : keys)
      this.#seen.set(key, { count: (this.#seen.get(key)?.count ?? 0) + 1, at });
    if (message.role === "assistant" && !parts.some(isFailure)) this.#lastAnswerAt = at;
  }

  /** Adds the result of a tool's span, and its call unless a model has asked for it. A later input may bring a missing value. */
  addToolRun(call: ToolCall, result: ToolResult, hasValue: boolean, place: Place): void {
    const keys = callKeysOf(call.id, call.name, call.arguments);
    let request = this.#withoutSpan.take(keys);
    if (request === undefined) this.add({ role: "tool", parts: [call] }, place);
    request ??= this.#withoutSpan.take(keys);
    if (request === undefined) return;
    if (hasValue) this.#withoutValue.remove(request);
    if (call.id !== "") request.call.id = call.id;
    this.#answer(request, result, place);
  }

  /** A value from a later input leaves the result at the span of the tool, with its status. */
  #answer(request: Request, result: ToolResult, place: Place): void {
    const at = (request.resultAt ??= this.#messages.length);
    const earlier = this.#messages[at];
    const isError = result.isError || earlier?.parts.some(isFailure) === true;
    const parts = [{ ...result, callId: request.call.id, name: request.call.name, isError }];
    const alsoIn =
      earlier?.contextId === place.contextId
        ? [...(earlier.alsoIn ?? []), place.sequence]
        : (earlier ?? place).alsoIn;
    this.#messages[at] = { ...(earlier ?? place), alsoIn, role: "tool", parts };
  }

  /**
   * In a trimmed history, a user's words are new if the answer before them came after their last use. Without any history, they are
   * new if another trace has answered them.
   */
  #isSaidAgain([key = ""]: readonly string[], answerAt: number | undefined, place: Place): boolean {
    const at = this.#seen.get(key)?.at ?? 0;
    if (answerAt !== undefined) return at < answerAt;
    return at < this.#lastAnswerAt && this.#messages[at]?.contextId !== place.contextId;
  }
}

function isFailure(part: Part): boolean {
  return "isError" in part && part.isError === true;
}

/** Returns the keys of each part. A part is known if one of them is. A history may join the texts of an answer, and drop its reasoning. */
function keysOf({ role, parts }: Message): string[][] {
  const words = (texts: readonly Part[]): string =>
    `${role} ${texts.map((part) => (part.kind === "text" ? part.text.replaceAll(/\s/g, "") : "")).join("")}`;
  const answer = role === "assistant" ? words(parts) : undefined;
  return parts.map((part) => {
    if (part.kind === "text") return [answer ?? words([part])];
    if (part.kind === "result") return [`result ${part.callId}`];
    if (part.kind !== "call") return [contentKeyOf({ role, parts: [part] })];
    const content = contentKeyOf({ role: "", parts: [{ ...part, id: "" }] });
    return part.id === "" ? [content] : [content, `call ${part.id}`];
  });
}
