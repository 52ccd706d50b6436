/**
 * Groups model calls into exchanges, and links these by their histories.
 *
 * @module
 */

import type { Message, ToolCall } from "../../../message.ts";
import { valueKeyOf } from "../../values.ts";
import type { Span } from "../trace.ts";
import { type ModelCall, neighboursMax } from "./model-calls.ts";
import { firstOf } from "./operations.ts";
import { contains, hasPart, hasSameWords, isRequest, keysOf, startOf, textOf, wordsOf } from "./wording.ts";

/** The calls that answer one request: the first, its retries, and those after the results of tools. */
export interface Exchange {
  readonly calls: ModelCall[];
  readonly first: ModelCall;
  last: ModelCall;
  /** The exchange whose answer is the last traced one in this one's history. */
  readonly previous: Exchange | undefined;
  /** True if only the request stands after that answer. */
  readonly followsDirectly: boolean;
  /** The exchanges that have this one as `previous`. */
  readonly next: Exchange[];
  /** The request as a later history has it. */
  keptRequest?: Message | undefined;
  /** The tool that has made the request, if no span of that tool encloses the calls. */
  delegatedBy?: string | undefined;
}

interface Link {
  readonly exchange: Exchange;
  readonly keptRequest: Message | undefined;
  readonly messagesAfter: number;
  readonly hasToolCall: boolean;
}

/** Instructions often end with documents or the time, so only their beginning tells their purpose. */
const instructionsLength = 48;
const dateOrTime = /\d+(?:[-:./]\d+)+/g;

const keptInstructions = new WeakMap<Message, string>();

export function instructionsOf({ instructions }: ModelCall): string {
  if (instructions === undefined) return "";
  const known = keptInstructions.get(instructions);
  if (known !== undefined) return known;
  const start = wordsOf(instructions).slice(0, 2 * instructionsLength);
  const timeless = start.replaceAll(dateOrTime, "0").slice(0, instructionsLength);
  keptInstructions.set(instructions, timeless);
  return timeless;
}

/** Is equal for the exchanges that one place in a program makes, unless it sends nothing but the user's words. */
export function templateOf({ first }: Exchange): string {
  return instructionsOf(first) || startOf(first.request);
}

/** A call that is the whole answer is usually a structured output, and runs no tool. */
export function usesTools({ calls }: Exchange): boolean {
  return calls.length > 1 && calls.some(({ answer }) => hasPart(answer, "call"));
}

export function isNamed(agent: Span, name: string): boolean {
  return agent.agentName === name || agent.name.split(/[ .]/).includes(name);
}

/** Takes the calls within one run of a tool, or those outside all tools, in the order of their starts. */
export class Exchanges {
  readonly all: Exchange[] = [];
  /** By a key of an answer, the latest exchanges that gave it. */
  readonly #byAnswer = new Map<string, Exchange[]>();

  readonly #requests = new Set<string>();

  add(call: ModelCall): void {
    const link = this.#linkOf(call);
    // A history that is cut at the same place again ends with an old request.
    if (call.isCut && this.#requests.has(wordsOf(call.request))) call.request = undefined;
    this.#requests.add(wordsOf(call.request));
    const begun = this.#retriedBy(call) ?? this.#resumedBy(call, link);
    if (begun !== undefined) this.#markDelegates(begun);
    const exchange = begun ?? this.#begin(call, link);
    exchange.calls.push(call);
    exchange.last = call;
    for (const key of call.answer === undefined ? [] : keysOf(call.answer))
      this.#byAnswer.set(key, [...(this.#byAnswer.get(key) ?? []).slice(-neighboursMax), exchange]);
  }

  #begin(call: ModelCall, link: Link | undefined): Exchange {
    const previous = link?.exchange;
    const followsDirectly = link?.messagesAfter === 1 && !call.isCut;
    const exchange: Exchange = { calls: [], first: call, last: call, previous, followsDirectly, next: [] };
    if (previous !== undefined) previous.keptRequest ??= link?.keptRequest;
    previous?.next.push(exchange);
    this.all.push(exchange);
    return exchange;
  }

  #linkOf(call: ModelCall): Link | undefined {
    const history = call.readInput();
    const giversOf = (message: Message | undefined): Exchange[] | undefined =>
      message?.role === "assistant" ? firstOf(keysOf(message), (key) => this.#byAnswer.get(key)) : undefined;
    const at = history.findLastIndex(giversOf);
    const givers = giversOf(history[at]) ?? [];
    const keptRequest = history.findLast((message, nth) => nth < at && isRequest(message));
    const wasAsked = ({ first }: Exchange): boolean => contains(first.request, keptRequest);
    const isSameAgent = ({ last }: Exchange): boolean => instructionsOf(last) === instructionsOf(call);
    // An answer without its request, among other instructions, is material such as a summary.
    const hasToolCall = hasPart(history[at], "call");
    const isHistory = keptRequest !== undefined || hasToolCall;
    const exchange =
      givers.findLast((giver) => wasAsked(giver) && isSameAgent(giver)) ??
      givers.findLast(wasAsked) ??
      givers.findLast((giver) => isHistory || isSameAgent(giver));
    return exchange && { exchange, keptRequest, hasToolCall, messagesAfter: history.length - at - 1 };
  }

  /** After a crash, the same request under a new root is the user's own second attempt. */
  #retriedBy({ span, request, otherRequests, instructions }: ModelCall): Exchange | undefined {
    return this.#recent().findLast(
      ({ last }) =>
        (last.error !== undefined || (last.isBlank && last.answer === undefined)) &&
        (last.span.traceId === span.traceId || span.parentId === "") &&
        wordsOf(last.request) === wordsOf(request) &&
        (last.span.traceId === span.traceId || last.otherRequests.length === otherRequests.length) &&
        wordsOf(last.instructions) === wordsOf(instructions),
    );
  }

  #resumedBy(call: ModelCall, link: Link | undefined): Exchange | undefined {
    const { request, lastInput, span } = call;
    // The next agent of a team gets a history that ends with the answer of the one before.
    if (request !== undefined && !isObservation(call, link) && link?.messagesAfter !== 0) return undefined;
    const inTrace = this.#recent().filter(({ last }) => last.span.traceId === span.traceId);
    const waitsForTool = ({ last }: Exchange): boolean => hasPart(last.answer, "call");
    if (lastInput === undefined || call.isCut) return inTrace.findLast(waitsForTool);
    if (link !== undefined && (link.hasToolCall || link.messagesAfter === 0)) return link.exchange;
    // The history has the tool call in other words, or not at all.
    const ofAgent = inTrace.findLast(
      ({ last }) => last.agent === call.agent && instructionsOf(last) === instructionsOf(call),
    );
    return ofAgent ?? this.#recent().findLast(waitsForTool) ?? link?.exchange;
  }

  /** An exchange is a subagent's if it runs while a tool call waits, and has an argument as its request or the tool's name. */
  #markDelegates({ last: caller }: Exchange): void {
    for (const exchange of this.#recent()) {
      const { request, startNs, agent } = exchange.first;
      if (startNs <= caller.startNs) continue;
      const task =
        request === undefined || wordsOf(request) === "" ? undefined : JSON.stringify(textOf(request));

      const delegates = ({ name, arguments: given }: ToolCall): boolean =>
        (agent !== undefined && agent !== caller.agent && isNamed(agent, name)) ||
        (task !== undefined && !hasSameWords(request, caller.request) && valueKeyOf(given).includes(task));
      exchange.delegatedBy ??= caller.answer?.parts
        .filter((part) => part.kind === "call")
        .find(delegates)?.name;
    }
  }

  #recent(): Exchange[] {
    return this.all.slice(-neighboursMax);
  }
}

/** ReAct agents pass the result of a tool as a text in the user's role. After a plain answer, such a text is the person's. */
function isObservation({ request }: ModelCall, link: Link | undefined): boolean {
  if (!wordsOf(request).startsWith("Observation:")) return false;
  if (link?.messagesAfter !== 1 || link.hasToolCall) return true;
  return /action|thought|[({[<`]/i.test(wordsOf(link.exchange.last.answer));
}

/** True if two exchanges have the same instructions, history and request. */
export function isRepetition(one: Exchange, other: Exchange): boolean {
  return (
    one.previous === other.previous &&
    instructionsOf(one.first) === instructionsOf(other.first) &&
    hasSameWords(one.first.request, other.first.request)
  );
}
