/**
 * Pairs the results of tools with their calls, for every view of a conversation. Some providers repeat an id or give none, so a
 * result finds its call by id, then by name, then by order, within the latest answer of the model that has such a call.
 *
 * @module
 */

import { type Message, requestRoles, type ToolCall, type ToolResult } from "./message.ts";

/** The call of each result that has one. A call has at most one result, which comes after it. */
export type Pairs = ReadonlyMap<ToolResult, ToolCall>;

interface OpenCall {
  readonly call: ToolCall;
  /** The queues that have it, by their keys. */
  readonly queues: Map<string, Set<OpenCall>>;
}

/** The open calls that one answer has under one key, in their order. */
interface Queue {
  readonly answer: number;
  readonly calls: Set<OpenCall>;
}

export function pairsOf(messages: readonly Message[]): Pairs {
  const pairs = new Map<ToolResult, ToolCall>();
  if (!messages.some(({ parts }) => parts.some(({ kind }) => kind === "result"))) return pairs;
  const add = hasDistinctIds(messages) ? addPairsById : addPairs;
  // A result on an abandoned branch must not take the call of the result that replaced it.
  add(pairs, messages, ({ dropped }) => dropped ?? "");
  // A shortened history may have dropped only one of the two.
  if (messages.some(({ dropped }) => dropped !== undefined)) add(pairs, messages, () => "");
  return pairs;
}

/** True if each call and each result has an id, and no two calls have the same. Names and order then decide nothing. */
function hasDistinctIds(messages: readonly Message[]): boolean {
  const ids = new Set([""]);
  for (const { parts } of messages)
    for (const part of parts) {
      if (part.kind === "result" ? part.callId === "" : part.kind === "call" && ids.has(part.id))
        return false;
      if (part.kind === "call") ids.add(part.id);
    }
  return true;
}

/** Like {@link addPairs}, in a fraction of its time. */
function addPairsById(
  pairs: Map<ToolResult, ToolCall>,
  messages: readonly Message[],
  laneOf: (message: Message) => string,
): void {
  const answered = new Set(pairs.values());
  const lanes = new Map<string, Map<string, ToolCall>>();
  for (const message of messages) {
    const open = lanes.getOrInsertComputed(laneOf(message), () => new Map());
    for (const part of message.parts) {
      if (part.kind === "call" && !answered.has(part)) open.set(part.id, part);
      if (part.kind !== "result" || pairs.has(part)) continue;
      const call = open.get(part.callId);
      if (call !== undefined) pairs.set(part, call);
      open.delete(part.callId);
    }
  }
}

/** Pairs the calls and results that `pairs` lacks, within each lane. */
function addPairs(
  pairs: Map<ToolResult, ToolCall>,
  messages: readonly Message[],
  laneOf: (message: Message) => string,
): void {
  const answered = new Set(pairs.values());
  const lanes = new Map<string, OpenCalls>();
  for (const message of messages) {
    const open = lanes.get(laneOf(message)) ?? new OpenCalls();
    lanes.set(laneOf(message), open);
    const { agent = "", parts } = message;
    open.begin(message);
    for (const part of parts) {
      if (part.kind === "call" && !answered.has(part)) open.put(part, agent);
      const call = part.kind === "result" && !pairs.has(part) ? open.take(part, agent) : undefined;
      if (part.kind === "result" && call !== undefined) pairs.set(part, call);
      if (part.kind === "result" || part.kind === "notice") open.endAnswer();
    }
  }
}

class OpenCalls {
  /** The latest answer last. */
  readonly #queues = new Map<string, Queue[]>();
  /** Some frameworks store each call of an answer as a message, so an answer lasts until something shows its end. */
  #answer = 0;
  #responseId: string | undefined;
  #hasTokens = false;
  /** The model's first answer to the person's last question. Only an id reaches a call before it. */
  #turnStart = 0;
  /** True from a question until the model answers. The person may only have approved a call. */
  #isAsked = false;

  begin({ role, agent, parts, responseId, tokens, dropped }: Message): void {
    if (requestRoles.has(role) && parts.some(({ kind }) => kind === "text")) {
      this.endAnswer();
      this.#isAsked ||= role === "user" && agent === undefined;
    }
    if (role !== "assistant") return;
    // Regenerated answers follow each other on abandoned branches.
    const isAnother =
      responseId === undefined
        ? dropped === "branch" || (tokens && this.#hasTokens)
        : responseId !== this.#responseId;
    if (isAnother) this.endAnswer();
    if (this.#isAsked) this.#turnStart = this.#answer;
    this.#isAsked = false;
    this.#responseId = responseId;
    this.#hasTokens ||= tokens !== undefined;
  }

  put(call: ToolCall, agent: string): void {
    const open: OpenCall = { call, queues: new Map() };
    const { id, name } = call;
    const keys =
      id === "" ? [keyOf("", name), keyOf("", "")] : [keyOf(id, name), keyOf(id, ""), keyOf(undefined, name)];
    for (const key of new Set(keys.flatMap((each) => withAgent(each, agent)))) {
      const queues = this.#queues.get(key) ?? [];
      const last = queues.at(-1);
      const queue =
        last?.answer === this.#answer ? last : { answer: this.#answer, calls: new Set<OpenCall>() };
      if (queue !== last) queues.push(queue);
      this.#queues.set(key, queues);
      open.queues.set(key, queue.calls.add(open));
    }
  }

  take({ callId, name = "" }: ToolResult, agent: string): ToolCall | undefined {
    const byId = callId === "" ? [] : [keyOf(callId, name), keyOf(callId, "")];
    // A result with a name never answers a call of another tool by order alone.
    const byName = [keyOf("", name), ...(callId === "" && name !== "" ? [keyOf(undefined, name)] : [])];
    const open = this.#first(byId, agent, 0) ?? this.#first(byName, agent, this.#turnStart);
    if (open === undefined) return undefined;
    for (const [key, calls] of open.queues) {
      calls.delete(open);
      const queues = this.#queues.get(key) ?? [];
      while (queues.at(-1)?.calls.size === 0) queues.pop();
      if (queues.length === 0) this.#queues.delete(key);
    }
    return open.call;
  }

  endAnswer(): void {
    this.#answer += 1;
    this.#hasTokens = false;
  }

  #first(keys: readonly string[], agent: string, firstAnswer: number): OpenCall | undefined {
    for (const key of keys.flatMap((each) => withAgent(each, agent))) {
      const latest = this.#queues.get(key)?.at(-1);
      if (latest !== undefined && latest.answer >= firstAnswer) return latest.calls.values().next().value;
    }
    return undefined;
  }
}

/** An undefined id stands for any id, and an empty name for any name. */
function keyOf(id: string | undefined, name: string): string {
  return `${id === undefined ? "*" : id.length} ${id ?? ""}${name}`;
}

/** The agent's own calls come first. Frameworks may name the agent of a call and not that of its result. */
function withAgent(key: string, agent: string): string[] {
  return [`${agent.length} ${agent}${key}`, `* ${key}`];
}
