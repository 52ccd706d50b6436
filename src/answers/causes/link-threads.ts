/**
 * The lines of a conversation along which links are inferred: the main line, each subagent and side call, and abandoned branches.
 *
 * @module
 */

import { valueKeyOf } from "../../readers/formats/values.ts";
import type { PlacedMessage } from "../../readers/conversation.ts";
import type { LinkNode } from "./link-node.ts";
import { requestRoles, type ToolCall } from "../../readers/message.ts";
import type { LinkedConversation } from "./linked-conversation.ts";

export interface Thread {
  request: LinkNode | undefined;
  /** The number of nodes since the request. */
  distance: number;
  /** The nodes that the model's next answer responds to. */
  inputs: LinkNode[];
  /** The latest results of `recall`. */
  recalls: LinkNode[];
  last: LinkNode | undefined;
  /** A person's latest answer to an interrupt, since the last message of the model or the user. */
  approval?: LinkNode | undefined;
  /** True once its outcome has been passed on. Its name then stands for a new run. */
  isOver?: boolean;
}

/** An answer that is further from its request also links to it directly. */
const distanceMax = 12;
/** Bounds the search for the call that has started a subagent. */
const openCallsMax = 32;
const comparedLengthMax = 200;

export class Threads {
  readonly #main = newThread();
  readonly #named = new Map<string, Thread>();
  readonly #branches = new Map<Thread, Thread>();
  readonly #subagents: ReadonlySet<string>;
  readonly #isTraced: boolean;
  /** The latest calls of this turn that have no result yet. */
  #openCalls: { readonly call: ToolCall; readonly node: LinkNode }[] = [];
  /** The threads that a call has started. Those of the application itself are under `undefined`. */
  readonly #started = new Map<ToolCall | undefined, Thread[]>();

  constructor({ members, spans }: LinkedConversation) {
    this.#subagents = new Set(
      members.flatMap(({ contextId, role }) => (role === "subagent" ? contextId : [])),
    );
    this.#isTraced = spans !== undefined;
  }

  /** Takes the messages in their order. */
  of(message: PlacedMessage): Thread {
    const trunk = this.#trunkOf(message);
    if (message.dropped !== "branch") {
      this.#branches.delete(trunk);
      return trunk;
    }
    return this.#branches.getOrInsertComputed(trunk, () => ({ ...trunk, inputs: [...trunk.inputs] }));
  }

  addCall(call: ToolCall, node: LinkNode): void {
    this.#openCalls = [...this.#openCalls.slice(1 - openCallsMax), { call, node }];
  }

  /** Returns the outcomes of the threads that the call has started. */
  endCall(call: ToolCall, result: LinkNode): LinkNode[] {
    this.#openCalls = this.#openCalls.filter((open) => open.call !== call);
    return this.#outcomesOf(call, result);
  }

  /** Returns the outcomes of the side calls and agents that the application has run for the next node of the main line. */
  outcomesFor(thread: Thread, node: LinkNode): LinkNode[] {
    if (thread !== this.#main || node.role === "tool") return [];
    const outcomes = this.#outcomesOf(undefined, node);
    if (node.role !== "user") return outcomes;
    this.#openCalls = [];
    return [];
  }

  /** A subagent in the background ends after the result of its call, and so is not its cause. */
  #outcomesOf(call: ToolCall | undefined, effect: LinkNode): LinkNode[] {
    const threads = this.#started.get(call) ?? [];
    this.#started.delete(call);
    for (const thread of threads) thread.isOver = true;
    return threads
      .flatMap(({ inputs, last }) => (inputs.length > 0 ? inputs : (last ?? [])))
      .filter(({ timeNs }) => timeNs <= effect.timeNs);
  }

  #trunkOf(message: PlacedMessage): Thread {
    const { contextId, agent, role, isSideCall = false } = message;
    const isMember = this.#subagents.has(contextId);
    const name = isMember ? contextId : agent;
    if (name === undefined) return this.#main;
    const known = this.#named.get(name);
    const isNewRequest = requestRoles.has(role) && known?.last?.role === "assistant";
    if (known !== undefined && (isMember || !(known.isOver === true || isNewRequest))) return known;
    // A subgraph without a task of its own works on the main history.
    if (!isMember && !this.#isTraced && !isSideCall && role !== "task") return this.#main;
    const starter = this.#starterOf(message);
    const thread = { ...newThread(), request: starter?.node ?? this.#main.last };
    this.#named.set(name, thread);
    this.#started.getOrInsert(starter?.call, []).push(thread);
    return thread;
  }

  /** Prefers the call whose arguments have the task, then one of the agent's name, then one that has started nothing. */
  #starterOf({ agent, parts }: PlacedMessage): { call: ToolCall; node: LinkNode } | undefined {
    const [first] = parts;
    const task = first?.kind === "text" ? first.text.slice(0, comparedLengthMax).split(/["\\\n]/, 1)[0] : "";
    const open = this.#openCalls;
    const unused = open.filter(({ call }) => !this.#started.has(call));
    return (
      unused.find(({ call }) => task && valueKeyOf(call.arguments).includes(task)) ??
      [...unused, ...open].find(({ call }) => call.name === agent) ??
      unused.at(-1) ??
      open.at(-1)
    );
  }
}

function newThread(): Thread {
  return { request: undefined, distance: 0, inputs: [], recalls: [], last: undefined };
}

export function causesIn(thread: Thread, node: LinkNode): LinkNode[] {
  return predecessorsIn(thread, node)
    .filter((cause) => cause !== undefined)
    .filter((cause) => !isInsertedLater(cause, node));
}

/** A program may put a summary or its own text before older messages. For other roles the order counts, since clocks differ. */
function isInsertedLater({ role, parts, timeNs }: LinkNode, node: LinkNode): boolean {
  return timeNs > node.timeNs && (role === "summary" || (role === "notice" && parts[0]?.kind !== "notice"));
}

/** True for the span of a tool that began before the span of another had its result. No recorded answer has asked for either. */
function runsBeside({ parts, contextId, timeNs }: LinkNode, last: LinkNode | undefined): boolean {
  const isOwnResult = last?.role === "tool" && last.causes[0]?.sequence === last.sequence;
  return isOwnResult && parts[0]?.kind === "call" && last.contextId === contextId && last.timeNs > timeNs;
}

function predecessorsIn(
  { request, distance, inputs, recalls, last, approval }: Thread,
  node: LinkNode,
): (LinkNode | undefined)[] {
  // Only a subagent or side call has a request before its first message: the node that started it.
  if (last === undefined) return [request];
  if (node.role === "user") return [approval];
  if (node.role === "retrieval" && last.role === "retrieval") return last.causes;
  if (node.role !== "assistant") return [approval ?? last];
  if (runsBeside(node, last)) return last.causes[0]?.causes ?? [];
  // Traces without contents have no requests, and must not become one long chain.
  if (inputs.length === 0 && request === undefined && last.contextId !== node.contextId) return [];
  if (distance === 0) return [...inputs, ...recalls, approval];
  return [...(inputs.length > 0 ? inputs : [last]), distance > distanceMax ? request : undefined, approval];
}

export function advance(thread: Thread, node: LinkNode): void {
  const [first] = node.parts;
  if (first?.kind === "notice" && first.pause?.isAnswer) thread.approval = node;
  // The model sees a program's text, but no event of the run.
  if (node.role === "notice" && first?.kind === "notice") return;
  if (node.role !== "tool") thread.approval = undefined;
  if (node.role !== "assistant") thread.inputs.push(node);
  else if (!runsBeside(node, thread.last))
    thread.inputs = thread.inputs.filter((input) => isInsertedLater(input, node)).slice(-1);
  if (node.role === "user" || node.role === "task") [thread.request, thread.distance] = [node, 0];
  else if (node.role === "assistant" || node.role === "tool") thread.distance += 1;
  thread.last = node;
}
