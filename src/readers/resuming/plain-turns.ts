/**
 * Divides a conversation into turns that later ones cannot change: a question, and all that was done for it before the next one.
 *
 * @module
 */

import type { Conversation, PlacedMessage, ReadMember } from "../conversation.ts";
import type { Message, Part } from "../message.ts";
import { isFailure } from "../turns.ts";

export interface PlainTurn {
  /** From its question on, without instructions. */
  readonly messages: readonly PlacedMessage[];
  /** The context that has all of them: the main one, or a trace of its own. */
  readonly contextId: string;
  /** The sequence in the main context after which the next turn begins. */
  readonly end: bigint;
  /** True if it has its answer, so that no further entries are expected for it. */
  readonly isAnswered: boolean;
}

const plainRoles: ReadonlySet<string> = new Set(["user", "assistant", "tool", "retrieval", "system"]);
/** Each of these relates a message to others, which may be in any turn. */
const relations = [
  "answersEarlierQuestion",
  "costSinceNs",
  "earlier",
  "fromHistory",
  "hasNoCall",
  "isPruned",
  "opensTurn",
  "user",
] as const;

/** Returns undefined unless all turns are plain. `after` is the sequence after which the main context was read. */
export function plainTurnsOf(conversation: Conversation, after: bigint): PlainTurn[] | undefined {
  const { source, members, messages, users, title, isLinear } = conversation;
  if (isLinear !== true || users.length > 1 || title !== undefined) return undefined;
  if (!members.every(isIntact) || !messages.every(isPlain)) return undefined;
  const starts = messages.flatMap(({ role }, at) => (role === "user" ? at : []));
  if (!messages.slice(0, starts[0]).every(isInstruction)) return undefined;
  const lists = starts.map((start, at) =>
    messages.slice(start, starts[at + 1]).filter((message) => !isInstruction(message)),
  );
  const [main, ...others] = members;
  if (main === undefined || others.length !== (source === "otel" ? lists.length : 0)) return undefined;
  // The main context of traces must have one pointer to each, and nothing else.
  if (source === "otel" && main.size !== after + BigInt(others.length)) return undefined;
  const turns = lists.map((own, at): PlainTurn => {
    const { contextId } = others[at] ?? main;
    const end = source === "otel" ? after + BigInt(at + 1) : lastSequenceOf(own);
    const awaitsRoot = at === lists.length - 1 && lacksRoot(conversation, contextId);
    return { messages: own, contextId, end, isAnswered: endsWithAnswer(own) && !awaitsRoot };
  });
  const fits = ({ messages: own, contextId }: PlainTurn): boolean =>
    own.every((message) => message.contextId === contextId) &&
    hasOnlySubagents(own) &&
    (own === lists.at(-1) || !awaitsResult(own));
  return turns.every(fits) ? turns : undefined;
}

function isIntact({ role, isWithheld, sharedWith, erased, unreadable }: ReadMember): boolean {
  const isOwn = role === "main" || (role === "trace" && sharedWith.length === 0);
  return isOwn && isWithheld !== true && erased + unreadable.length === 0;
}

function isInstruction({ role, parts }: Message): boolean {
  return role === "system" && parts.length > 0 && parts.every(({ kind }) => kind === "text");
}

function isPlain(message: Message): boolean {
  const { role, parts, agent, isSideCall, timeNs = 0n } = message;
  const isRequestOfAgent = agent !== undefined && role === (isSideCall === true ? "prompt" : "task");
  return (
    (plainRoles.has(role) || isRequestOfAgent) &&
    timeNs > 0n &&
    relations.every((name) => message[name] === undefined) &&
    parts.every((part) => isPlainPart(part, role)) &&
    (role !== "user" || (agent === undefined && parts.some(({ kind }) => kind === "text"))) &&
    (role !== "tool" || parts.some(({ kind }) => kind === "result")) &&
    (role !== "system" || isInstruction(message) || parts.every(({ kind }) => kind === "notice"))
  );
}

/** Any later turn may answer a pause. Without an id, a call may get the result of another turn. */
function isPlainPart(part: Part, role: string): boolean {
  if (part.kind === "notice") return part.pause === undefined;
  return part.kind !== "call" || (role === "assistant" && part.id !== "");
}

/** An agent speaks to the user unless it has got a task, in any turn. */
function hasOnlySubagents(messages: readonly Message[]): boolean {
  const tasked = new Set(messages.flatMap(({ role, agent }) => (role === "task" ? agent : [])));
  return messages.every(
    ({ role, agent, isSideCall }) =>
      role !== "assistant" || agent === undefined || isSideCall === true || tasked.has(agent),
  );
}

function awaitsResult(messages: readonly Message[]): boolean {
  const waiting = new Set<string>();
  for (const part of messages.flatMap(({ parts }) => parts))
    if (part.kind === "call") waiting.add(part.id);
    else if (part.kind === "result") waiting.delete(part.callId);
  return waiting.size > 0;
}

function endsWithAnswer(messages: readonly Message[]): boolean {
  const {
    role,
    parts = [],
    isGrowing,
    dropped,
  } = messages.findLast(({ agent }) => agent === undefined) ?? {};
  const isWhole = parts.some(({ kind }) => kind === "text") && !parts.some(isFailure) && isGrowing !== true;
  return role === "assistant" && isWhole && dropped === undefined && !awaitsResult(messages);
}

/** The span around a turn ends last, and may come in a later batch. */
function lacksRoot({ spans = [] }: Conversation, traceId: string): boolean {
  const own = spans.filter(({ contextId }) => contextId === traceId);
  return own.length > 0 && own.every(({ parentId }) => parentId !== "");
}

function lastSequenceOf(messages: readonly PlacedMessage[]): bigint {
  return messages.reduce((last, { sequence }) => (sequence > last ? sequence : last), 0n);
}
