/**
 * The messages of one speaker's history: the chat, a subagent or a side call. It joins the tool calls that models ask for with the
 * spans that run them and the results in later inputs.
 *
 * @module
 */

import type { PlacedMessage } from "../../../conversation.ts";
import type { Message, Part, ToolCall, ToolResult } from "../../../message.ts";
import { valueKeyOf } from "../../values.ts";
import { Instructions } from "./instructions.ts";
import { OpenCalls, type Request, requestOf } from "./open-calls.ts";
import type { Place } from "./operations.ts";
import type { Candidate, TracedRun } from "./tool-fits.ts";
import { hasPart, keysOf } from "./wording.ts";

export type Speaker = Pick<Message, "agent" | "isSideCall">;

/** Several transcripts add to the same list. */
export class Transcript {
  readonly speaker: Speaker;
  /** True while its latest answer asks for tools. */
  awaitsResults = false;
  readonly instructions = new Instructions();
  readonly #messages: PlacedMessage[];
  /** The keys of the messages that it has met. */
  readonly #known = new Set<string>();
  /** The ids of the calls whose results came with the answer. */
  readonly #answered = new Set<string>();
  readonly #withoutSpan = new OpenCalls();
  readonly #withoutValue = new OpenCalls();
  /** By their results, the calls of the latest answer whose results an input has brought without the mark of a failure. */
  readonly #unmarked = new Map<string, Request>();

  constructor(messages: PlacedMessage[], speaker: Speaker) {
    this.#messages = messages;
    this.speaker = speaker;
  }

  knows(keys: readonly string[]): boolean {
    return keys.some((key) => this.#known.has(key));
  }

  remember(message: Message): void {
    this.instructions.noteShown(message);
    for (const key of keysOf(message)) this.#known.add(key);
  }

  /** Adds a message that is new. A tool call without an id gets one, so that its result can name it. Returns its calls. */
  add(message: Message, place: Place, role = message.role): Request[] {
    const askedAt = this.#messages.length;
    const requests: Request[] = [];
    // A tool that the provider runs has its result in the same answer.
    const answered = message.parts.filter((part) => part.kind === "result").map(({ callId }) => callId);
    if (role === "assistant") this.#unmarked.clear();
    if (role === "assistant") for (const id of answered) this.#answered.add(id);
    let { parts } = message;
    if (hasPart(message, "call")) {
      const answeredIds = new Set(answered);
      parts = parts.map((part, nth): Part => {
        if (part.kind !== "call" || answeredIds.has(part.id)) return part;
        const request = requestOf(part, `call-${askedAt}-${nth}`, askedAt);
        requests.push(request);
        return request.call;
      });
      // A call in the role of a tool comes from its span.
      if (role !== "tool") this.#withoutSpan.put(requests);
      this.#withoutValue.put(requests);
    }
    if (role === "assistant" || role === "user") this.awaitsResults = requests.length > 0;
    this.remember(message);
    this.#messages.push({ ...place, ...this.speaker, role, parts });
    return requests;
  }

  /** True for a tool that the provider has run. */
  hasAnswered({ id }: ToolCall): boolean {
    return id !== "" && this.#answered.has(id);
  }

  /** Returns the requests that the span of a tool may fulfil. */
  candidatesFor({ keys, hasValue }: TracedRun): Candidate[] {
    const open = this.#withoutSpan.candidatesFor(keys);
    // An interrupted tool has a span without a result, and runs again when it is resumed.
    const begun = hasValue ? this.#withoutValue.candidatesFor(keys) : [];
    return [...new Set([...open, ...begun])].map((request) => ({
      request,
      isBegun: !open.includes(request),
    }));
  }

  take(request: Request, { call, hasValue, operation: { startNs } }: TracedRun): void {
    this.#withoutSpan.remove(request);
    if (hasValue) this.#withoutValue.remove(request);
    if (call.id !== "" && call.id !== request.call.id) this.#rename(request, call.id);
    // The span of a model may last until the tools that it has asked for have ended.
    const asked = this.#messages[request.askedAt];
    if (asked?.timeNs !== undefined && asked.timeNs > startNs)
      this.#messages[request.askedAt] = { ...asked, timeNs: startNs };
  }

  /** An earlier reading may still have the message, so it is replaced. */
  #rename(request: Request, id: string): void {
    const { call, askedAt } = request;
    request.call = { ...call, id };
    const asked = this.#messages[askedAt];
    if (asked === undefined) return;
    const parts = asked.parts.map((part) => (part === call ? request.call : part));
    this.#messages[askedAt] = { ...asked, parts };
  }

  /** Leaves a request to a later span, because this one has only asked for an approval. */
  reopen(request: Request): void {
    this.#withoutSpan.restore(request);
  }

  addResultOfSpan(request: Request, result: ToolResult, place: Place, details: readonly Part[] = []): void {
    const { id: callId, name } = request.call;
    const { dropped, fromHistory } = this.#messages[request.askedAt] ?? {};
    request.resultAt ??= this.#messages.length;
    this.#messages[request.resultAt] = {
      ...place,
      ...this.speaker,
      dropped,
      ...(fromHistory && { fromHistory }),
      role: "tool",
      parts: [{ ...result, callId, name }, ...details],
    };
  }

  /** Returns false if no call waits for the result. If the tool has a span without a value, that keeps its place and its status. */
  addResultOfInput(result: ToolResult, place: Place): boolean {
    const request = this.#withoutValue.takeFor(result);
    if (request === undefined) return this.#markFailure(result);
    if (!result.isError) this.#unmarked.set(resultKeyOf(result), request);
    const ofSpan = this.#messages[request.resultAt ?? -1];
    const [told, ...details] = ofSpan?.parts ?? [];
    if (ofSpan === undefined || told?.kind !== "result") {
      this.addResultOfSpan(request, result, place);
      return true;
    }
    const alsoIn =
      ofSpan.contextId === place.contextId
        ? [...(ofSpan.alsoIn ?? []), place.sequence, ...(place.alsoIn ?? [])]
        : ofSpan.alsoIn;
    const status = told.isError || told.isRejected ? told : result;
    this.addResultOfSpan(request, { ...status, value: result.value }, { ...ofSpan, alsoIn }, details);
    return true;
  }

  /** An input may have a result twice, in the conventions' form and in the provider's, and only one says that it is a failure. */
  #markFailure(result: ToolResult): boolean {
    const { isError } = result;
    const request = isError ? this.#unmarked.get(resultKeyOf(result)) : undefined;
    const known = this.#messages[request?.resultAt ?? -1];
    const [told, ...details] = known?.parts ?? [];
    if (request === undefined || known === undefined || told?.kind !== "result" || told.isRejected)
      return false;
    this.addResultOfSpan(request, { ...told, isError }, known, details);
    return true;
  }
}

function resultKeyOf({ callId, value }: ToolResult): string {
  return callId === "" ? `value ${valueKeyOf(value)}` : `id ${callId}`;
}
