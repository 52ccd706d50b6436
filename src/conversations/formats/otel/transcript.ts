/**
 * Collects each message once, although each call of a model repeats the history, or a part of it.
 *
 * @module
 */

import type { PlacedMessage } from "../../conversation.ts";
import type { Message, Part, ToolCall, ToolResult } from "../../message.ts";
import { isFailure } from "../../turns.ts";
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
  /** The indexes of the answers of traced calls. */
  readonly #answers = new Set<number>();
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
    const read = history.map((message) => {
      const keys = keysOf(message);
      const unseen = new Set(countedKeys(message, keys).filter(isUnseen));
      const last = keys.at(-1)?.at(-1) ?? "";
      const at = unseen.has(last) ? -1 : (this.#seen.get(last)?.at ?? -1);
      // An example in a prompt is no answer of a traced call.
      return {
        ...message,
        keys,
        unseen,
        answerAt: message.role === "assistant" && this.#answers.has(at) ? at : undefined,
      };
    });
    const lastAnswer = read.findLastIndex(({ role }) => role === "assistant");
    const lastKnown = read.findLastIndex(({ answerAt }) => answerAt !== undefined);
    const firstCall = read.findIndex(({ parts }) => parts.some(({ kind }) => kind === "call"));
    let hasNewCalls = false;
    for (const [at, { role, keys, unseen, ...message }] of read.entries()) {
      const parts = message.parts.filter((part, nth) => {
        const own = keys[nth] ?? [];
        if (part.kind === "result") {
          const isOpen = at > lastAnswer || hasNewCalls;
          const request = isOpen ? this.#withoutValue.take(callKeysOf(part.callId, part.name)) : undefined;
          if (request !== undefined) this.#answer(request, part, place);
          // A result stands alone only if the history was trimmed between it and its call.
          if (
            request !== undefined ||
            part.callId === "" ||
            (firstCall >= 0 && at >= firstCall) ||
            this.#seen.has(`call ${part.callId}`)
          )
            return false;
        }
        // A program may add documents to a question when it is asked, and keep it in the history without them.
        if (role === "user" && at < lastKnown) return false;
        if (own.every((key) => unseen.has(key))) return true;
        if (role !== "user" || at < lastAnswer || part.kind === "result") return false;
        const answerAt = read[lastAnswer]?.answerAt;
        return (answerAt !== undefined || at === read.length - 1) && this.#isSaidAgain(own, answerAt, place);
      });
      if (parts.some(({ kind }) => kind !== "reasoning")) this.add({ role, parts }, place);
      if (role === "assistant") hasNewCalls = parts.some(({ kind }) => kind === "call");
    }
  }

  /** Adds the answer of a traced call. */
  addAnswer(message: Message, place: Place): void {
    if (!message.parts.some(isFailure)) this.#answers.add((this.#lastAnswerAt = this.#messages.length));
    this.add(message, place);
  }

  /** Adds a message that is new. A tool call without an id gets one, so that its result can name it. */
  add(message: Message, place: Place): void {
    const at = this.#messages.length;
    const requests: Request[] = [];
    const parts = message.parts.map((part, nth): Part => {
      if (part.kind !== "call") return part;
      const call = { ...part, id: part.id || `call-${at}-${nth}` };
      // OpenLLMetry writes results that have neither the name nor the id of their call.
      requests.push({ call, keys: [...callKeysOf(part.id, part.name, part.arguments), "name "] });
      return call;
    });
    this.#messages.push({ ...place, role: message.role, parts });
    this.#withoutSpan.put(requests);
    this.#withoutValue.put(requests);
    for (const key of countedKeys(message, keysOf(message)))
      this.#seen.set(key, { count: (this.#seen.get(key)?.count ?? 0) + 1, at });
  }

  /** Adds the result of a tool's span, and its call unless a model has asked for it. A later input may bring a missing value. */
  addToolRun(call: ToolCall, result: ToolResult, hasValue: boolean, place: Place): void {
    const keys = callKeysOf(call.id, call.name, call.arguments);
    let request = this.#withoutSpan.take(keys);
    // An interrupted tool has a span without a result, and runs again when it is resumed.
    if (hasValue) request ??= this.#withoutValue.take(keys.slice(0, -1));
    if (request === undefined) this.add({ role: "tool", parts: [call] }, place);
    request ??= this.#withoutSpan.take(keys);
    if (request === undefined) return;
    if (hasValue) this.#withoutValue.remove(request);
    if (call.id !== "") request.call.id = call.id;
    this.#answer(request, result, place, true);
  }

  /** A value from a later input leaves the result at the span of the tool, with its status. */
  #answer(request: Request, result: ToolResult, place: Place, isRun = false): void {
    const at = (request.resultAt ??= this.#messages.length);
    const earlier = isRun ? undefined : this.#messages[at];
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

function countedKeys({ role }: Message, keys: readonly string[][]): string[] {
  return role === "assistant" ? [...new Set(keys.flat())] : keys.flat();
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
