/**
 * Infers the links between the messages and spans of a conversation. A node links only to nodes that were made before it, so
 * links form no cycle.
 *
 * @module
 */

import type { Conversation, PlacedMessage } from "./conversation.ts";
import type { Span } from "./formats/otel/trace.ts";
import { type Recalled, recalledIn } from "./links-recall.ts";
import type { Part, ToolCall } from "./message.ts";
import { type Pairs, pairsOf } from "./pairs.ts";

export type Role = "user" | "assistant" | "tool" | "notice" | "span" | "state";

/** Consecutive parts of one role in one entry, or an entry without a message of its own. */
export interface LinkNode {
  readonly contextId: string;
  readonly sequence: number;
  readonly role: Role;
  readonly parts: Part[];
  readonly causes: LinkNode[];
  readonly effects: LinkNode[];
  readonly recalled: Recalled[];
}

/** The progress of one agent, or of an abandoned branch. */
interface Thread {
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
}

/** An answer that is further from its request also links to it directly. */
const distanceMax = 12;
/** The results of `recall` in earlier turns that the first answer of a turn links to. */
const earlierRecallsMax = 3;
const repeatedTurnsMax = 5;

export class ConversationLinks {
  /** The nodes of messages, in their order. */
  readonly messages: LinkNode[] = [];
  /** By context, and then by sequence. */
  readonly #nodes = new Map<string, Map<number, LinkNode[]>>();
  readonly #threads = new Map<string, Thread>();
  readonly #pairs: Pairs;
  readonly #calls = new Map<ToolCall | undefined, LinkNode>();
  /** The calls that have a result, by its id. A tool that runs for long reports again. */
  readonly #answered = new Map<string, LinkNode>();
  /** By their question. */
  readonly #interrupts = new Map<string, LinkNode>();
  /** The subagents that a call has started. */
  readonly #delegates = new Map<LinkNode | undefined, Thread[]>();
  readonly #spans: ReadonlyMap<string, Span>;
  readonly #spanNodes = new Map<Span, LinkNode>();
  /** The first request in each context. */
  readonly #requests = new Map<string, { readonly node: LinkNode; readonly timeNs: bigint }>();

  constructor({ source, members, messages, spans = [] }: Conversation) {
    this.#pairs = pairsOf(messages);
    this.#spans = new Map(spans.map((span) => [`${span.contextId}@${span.sequence}`, span]));
    const subagents = new Set(
      members.flatMap(({ contextId, role }) => (role === "subagent" ? contextId : [])),
    );
    for (const message of messages) {
      const { contextId, agent = "", dropped } = message;
      const name = source === "otel" ? agent : subagents.has(contextId) ? contextId : "";
      const thread = this.#threadOf(name, dropped === "branch", subagents.has(contextId));
      for (const part of message.parts) this.#addPart(thread, message, part);
    }
    for (const { contextId, sequence, alsoIn = [] } of messages) {
      const nodes = this.#nodesAt(contextId, Number(sequence));
      for (const other of alsoIn.map((each) => this.#nodesAt(contextId, Number(each))))
        if (other.length === 0) other.push(...nodes.slice(-1));
    }
    for (const span of spans) {
      const nodes = this.#nodesAt(span.contextId, Number(span.sequence));
      const node = nodes.length === 0 ? this.#spanNode(span) : undefined;
      if (node !== undefined) nodes.push(node);
    }
  }

  /** Returns the node at which a walk enters an entry: its last, or for effects the last before one of another entry. */
  nodeAt(contextId: string, sequence: number, effects: boolean): LinkNode | undefined {
    const nodes = this.#nodesAt(contextId, sequence);
    const leaves = (node: LinkNode): boolean => node.effects.some((next) => next.sequence !== sequence);
    return (effects ? nodes.find(leaves) : undefined) ?? nodes.at(-1);
  }

  /**
   * Returns a node for a framework's saved state, such as a checkpoint. It stands for its own message, else for the one before it
   * or a later one among its `texts`: LangGraph saves a run's input before it becomes a message. It also links to the earlier
   * turns that it repeats, since a search may have found it by their words.
   */
  stateAt(contextId: string, sequence: number, texts: ReadonlySet<string>): LinkNode | undefined {
    const known = this.#nodesAt(contextId, sequence).at(-1);
    if (known?.role === "state") return known;
    const isHeld = (node: LinkNode | undefined): boolean =>
      node?.parts.some((part) => part.kind === "text" && texts.has(part.text)) === true;
    const own = this.messages.filter((node) => node.contextId === contextId);
    const earlier = own.findLast((node) => node.sequence < sequence);
    const later = own.find((node) => node.sequence > sequence && isHeld(node));
    const message = known ?? (isHeld(earlier) ? earlier : (later ?? earlier));
    if (message === undefined) return undefined;
    const answers = own.filter(
      (node) => node.sequence < sequence && node.effects.length === 0 && isHeld(node),
    );
    const causes = [...new Set([message, ...answers.slice(-repeatedTurnsMax)])];
    if (known !== undefined && causes.length === 1) return known;
    const state: LinkNode = { ...message, sequence, role: "state", causes, recalled: [] };
    this.#nodesAt(contextId, sequence).push(state);
    return state;
  }

  #threadOf(name: string, isBranch: boolean, isSubagent: boolean): Thread {
    const main = this.#threads.get("");
    const branchName = `\0${name}`;
    if (!isBranch) this.#threads.delete(branchName);
    const known = this.#threads.get(isBranch ? branchName : name);
    if (known !== undefined) return known;
    const trunk = this.#threads.get(name);
    const thread = { request: undefined, distance: 0, recalls: [], last: undefined, ...trunk };
    const opened = { ...thread, inputs: [...(trunk?.inputs ?? [])] };
    this.#threads.set(isBranch ? branchName : name, opened);
    if (isSubagent && trunk === undefined && main?.last !== undefined) {
      opened.request = main.last;
      this.#delegates.getOrInsert(main.last, []).push(opened);
    }
    return opened;
  }

  #addPart(thread: Thread, message: PlacedMessage, part: Part): void {
    const role = roleOf(message, part);
    if (role === undefined) return;
    const { contextId, timeNs = 0n } = message;
    const sequence = Number(message.sequence);
    const { last } = thread;
    const continues = last?.role === role && last.sequence === sequence && last.contextId === contextId;
    const node = continues && last === this.messages.at(-1) ? last : newNode(contextId, sequence, role);
    node.parts.push(part);
    if (part.kind === "call") this.#calls.set(part, node);
    if (part.kind === "notice" && part.pause?.isAnswer) link(node, this.#interrupts.get(part.pause.question));
    else if (part.kind === "notice" && part.pause) this.#interrupts.set(part.pause.question, node);
    if (part.kind === "result") {
      const call = this.#calls.get(this.#pairs.get(part)) ?? this.#answered.get(part.callId);
      if (call !== undefined && part.callId !== "") this.#answered.set(part.callId, call);
      const delegated = (this.#delegates.get(call) ?? []).map((each) => each.last);
      for (const cause of [call, ...delegated, thread.approval]) link(node, cause);
      this.#delegates.delete(call);
      node.recalled.push(...recalledIn(part.value));
      if (node.recalled.length > 0 && !thread.recalls.includes(node))
        thread.recalls = [...thread.recalls, node].slice(-earlierRecallsMax);
    }
    if (node === last) return;
    if (node.causes.length === 0) for (const cause of causesIn(thread, node)) link(node, cause);
    const parent = this.#spans.get(`${contextId}@${sequence}`)?.parent;
    // A chain ends at the user's request. Within a tool, the request is the tool's.
    const isRequest = role === "user" && message.agent === undefined;
    if (node.causes.length === 0 && parent !== undefined && !isRequest) link(node, this.#spanNode(parent));
    if (role === "user" && !this.#requests.has(contextId)) this.#requests.set(contextId, { node, timeNs });
    advance(thread, node);
    this.messages.push(node);
    this.#nodesAt(contextId, sequence).push(node);
  }

  /** Returns the node of a span as the parent of others. It links to its own parent, and to the message that it responds to. */
  #spanNode(span: Span): LinkNode | undefined {
    const missing: Span[] = [];
    for (let each: Span | undefined = span; each && !this.#spanNodes.has(each); each = each.parent)
      missing.push(each);
    for (const each of missing.toReversed()) {
      const { contextId, parent, name, startNs } = each;
      const node = newNode(contextId, Number(each.sequence), "span");
      node.parts.push({ kind: "text", text: name });
      const [first] = this.#nodesAt(contextId, node.sequence);
      const request = this.#requests.get(contextId);
      if (first !== undefined)
        for (const cause of first.role === "user" ? [first] : first.causes) link(node, cause);
      else if (parent !== undefined) {
        link(node, this.#spanNodes.get(parent));
        if (request !== undefined && request.timeNs < startNs) link(node, request.node);
      }
      this.#spanNodes.set(each, node);
    }
    return this.#spanNodes.get(span);
  }

  #nodesAt(contextId: string, sequence: number): LinkNode[] {
    return this.#nodes.getOrInsertComputed(contextId, () => new Map()).getOrInsert(sequence, []);
  }
}

/** Instructions, and events other than failures and pauses, have no links. */
function roleOf({ role, parts }: PlacedMessage, part: Part): Role | undefined {
  if (part.kind === "call") return "assistant";
  if (part.kind === "result" || role === "tool") return "tool";
  if (role === "system") return part.kind === "notice" && (part.isError || part.pause) ? "notice" : undefined;
  if (part.kind === "file" && parts[0]?.kind === "result") return "tool";
  return role === "user" ? "user" : "assistant";
}

function causesIn(
  { request, distance, inputs, recalls, last, approval }: Thread,
  node: LinkNode,
): (LinkNode | undefined)[] {
  // Only a subagent has a request before its first message: the call that started it.
  if (last === undefined) return [request];
  if (node.role === "user") return [approval];
  if (node.role !== "assistant") return [approval ?? last];
  // Traces without contents have no requests, and must not become one long chain.
  if (inputs.length === 0 && request === undefined && last.contextId !== node.contextId) return [];
  if (distance === 0) return [...inputs, ...recalls, approval];
  return [...(inputs.length > 0 ? inputs : [last]), distance > distanceMax ? request : undefined, approval];
}

function advance(thread: Thread, node: LinkNode): void {
  if (node.parts.some((part) => part.kind === "notice" && part.pause?.isAnswer)) thread.approval = node;
  if (node.role === "notice") return;
  if (node.role !== "tool") thread.approval = undefined;
  if (node.role === "assistant") thread.inputs = [];
  else thread.inputs.push(node);
  if (node.role === "user") thread.request = node;
  thread.distance = node.role === "user" ? 0 : thread.distance + 1;
  thread.last = node;
}

function newNode(contextId: string, sequence: number, role: Role): LinkNode {
  return { contextId, sequence, role, parts: [], causes: [], effects: [], recalled: [] };
}

function link(effect: LinkNode, cause: LinkNode | undefined): void {
  if (cause === undefined || cause.effects.at(-1) === effect) return;
  effect.causes.push(cause);
  cause.effects.push(effect);
}
