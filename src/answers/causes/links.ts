/**
 * Infers the links between the messages and spans of a conversation. A node links only to nodes that were made before it, so
 * links form no cycle.
 *
 * @module
 */

import { referenceText } from "../../core/causes.ts";
import type { PlacedMessage } from "../../readers/conversation.ts";
import { withTrueSpeaker } from "../../readers/formats/speakers.ts";
import { link, type LinkNode, newNode, type Role, roleOf } from "./link-node.ts";
import { advance, causesIn, type Thread, Threads } from "./link-threads.ts";
import { recalledIn } from "./links-recall.ts";
import type { Part, ToolCall, ToolResult } from "../../readers/message.ts";
import { type Pairs, pairsOf } from "../../readers/pairs.ts";
import type { LinkedConversation, LinkedSpan } from "./linked-conversation.ts";

/** The results of `recall` in earlier turns that the first answer of a turn links to. */
const earlierRecallsMax = 3;
const repeatedTurnsMax = 5;
const wordingsMax = 100;

export class ConversationLinks {
  /** The nodes of messages, in their order. */
  readonly messages: LinkNode[] = [];
  /** By context, and then by sequence. */
  readonly #nodes = new Map<string, Map<number, LinkNode[]>>();
  readonly #threads: Threads;
  readonly #pairs: Pairs;
  readonly #calls = new Map<ToolCall | undefined, LinkNode>();
  /** The calls that have a result, by its id. A tool that runs for long reports again. */
  readonly #answered = new Map<string, LinkNode>();
  /** By their question. */
  readonly #interrupts = new Map<string, LinkNode>();
  readonly #spans: ReadonlyMap<string, LinkedSpan>;
  readonly #otherChats: LinkedConversation["otherChats"];
  readonly #spanNodes = new Map<LinkedSpan, LinkNode>();
  /** The first request in each context. */
  readonly #requests = new Map<string, LinkNode>();

  constructor(conversation: LinkedConversation) {
    const { messages, spans = [] } = conversation;
    this.#threads = new Threads(conversation);
    this.#pairs = pairsOf(messages);
    this.#otherChats = conversation.otherChats;
    this.#spans = new Map(spans.map((span) => [`${span.contextId}@${span.sequence}`, span]));
    for (const message of messages) {
      const thread = this.#threads.of(message);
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

  /** Returns a context of the conversation that an entry of a shared trace belongs to, unless it is this one or none. */
  otherChatAt(contextId: string, sequence: number): string | undefined {
    return this.#otherChats?.get(referenceText({ contextId, sequence }));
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

  #addPart(thread: Thread, message: PlacedMessage, part: Part): void {
    const role = roleOf(message, part);
    if (role === undefined) return;
    const { contextId } = message;
    const sequence = Number(message.sequence);
    const { last } = thread;
    const continues = last?.role === role && last.sequence === sequence && last.contextId === contextId;
    const node = continues && last === this.messages.at(-1) ? last : messageNode(message, role);
    node.parts.push(part);
    if (part.kind === "call") {
      this.#calls.set(part, node);
      this.#threads.addCall(part, node);
    }
    if (part.kind === "notice" && part.pause?.isAnswer) link(node, this.#interrupts.get(part.pause.question));
    else if (part.kind === "notice" && part.pause) this.#interrupts.set(part.pause.question, node);
    if (part.kind === "result") this.#addResult(thread, node, part);
    if (node === last) return;
    if (node.causes.length === 0) for (const cause of causesIn(thread, node)) link(node, cause);
    for (const outcome of this.#threads.outcomesFor(thread, node)) link(node, outcome);
    const parent = this.#spans.get(`${contextId}@${sequence}`)?.parent;
    // A chain ends at the user's request.
    if (node.causes.length === 0 && parent !== undefined && role !== "user")
      link(node, this.#spanNode(parent));
    if (role === "user" && !this.#requests.has(contextId)) this.#requests.set(contextId, node);
    advance(thread, node);
    this.messages.push(node);
    for (const wording of [...node.wordings, node])
      this.#nodesAt(wording.contextId, wording.sequence).push(wording);
  }

  #addResult(thread: Thread, node: LinkNode, result: ToolResult): void {
    const paired = this.#pairs.get(result);
    const call = this.#calls.get(paired) ?? this.#answered.get(result.callId);
    if (call !== undefined && result.callId !== "") this.#answered.set(result.callId, call);
    const delegated = paired === undefined ? [] : this.#threads.endCall(paired, node);
    for (const cause of [call, ...delegated, thread.approval]) link(node, cause);
    node.recalled.push(...recalledIn(result.value));
    if (node.recalled.length > 0 && !thread.recalls.includes(node))
      thread.recalls = [...thread.recalls, node].slice(-earlierRecallsMax);
  }

  /** Returns the node of a span as the parent of others. It links to its own parent, and to the message that it responds to. */
  #spanNode(span: LinkedSpan): LinkNode | undefined {
    const missing: LinkedSpan[] = [];
    for (let each: LinkedSpan | undefined = span; each && !this.#spanNodes.has(each); each = each.parent)
      missing.push(each);
    for (const each of missing.toReversed()) {
      const { contextId, parent, name, startNs } = each;
      const node = newNode(contextId, each.sequence, startNs, "span");
      node.parts.push({ kind: "text", text: name });
      const [first] = this.#nodesAt(contextId, node.sequence);
      const isOwn = this.otherChatAt(contextId, Number(each.sequence)) === undefined;
      const request = isOwn ? this.#requests.get(contextId) : undefined;
      if (first !== undefined)
        for (const cause of first.role === "user" ? [first] : first.causes) link(node, cause);
      else if (parent !== undefined) {
        link(node, this.#spanNodes.get(parent));
        if (request !== undefined && request.timeNs < startNs) link(node, request);
      }
      this.#spanNodes.set(each, node);
    }
    return this.#spanNodes.get(span);
  }

  #nodesAt(contextId: string, sequence: number): LinkNode[] {
    return this.#nodes.getOrInsertComputed(contextId, () => new Map()).getOrInsert(sequence, []);
  }
}

function messageNode(
  { contextId, sequence, timeNs = 0n, earlier = [] }: PlacedMessage,
  role: Role,
): LinkNode {
  const wordings = earlier.slice(0, wordingsMax).map((wording) => ({
    ...newNode(contextId, wording.sequence, timeNs, role),
    parts: wording.parts.filter((part) => roleOf(withTrueSpeaker(wording), part) === role),
  }));
  return {
    ...newNode(contextId, sequence, timeNs, role),
    wordings: wordings.filter(({ parts }) => parts.length > 0),
  };
}
