/**
 * Reads the halves of a chat that is stored and traced, and joins them into one conversation.
 *
 * @module
 */

import { distinctRows } from "../../core/attribute-names.ts";
import { distinctCaveats } from "../caveat.ts";
import type { Conversation, ConversationPort, ReadMember } from "../conversation.ts";
import { newerTitle } from "../feedback/titles.ts";
import { isSuppliedByStore } from "../formats/otel/lack-caveats.ts";
import { ContextReads } from "../read-context.ts";
import { readConversation, type ReadOptions } from "../read-conversation.ts";
import { chatNameOf } from "./chat-name.ts";
import { joinedMessages, markedStepsOf, type PairedStep } from "./joined-messages.ts";
import { relativesAmong } from "./relatives.ts";
import { orderedHalves } from "./step-pairs.ts";

/** Leaves out the ids that are no main contexts. The limits are for all halves together. */
export async function readHalves(
  port: ConversationPort,
  ids: readonly string[],
  options: ReadOptions,
): Promise<Conversation[]> {
  const reads = ContextReads.of(port, ids[0] ?? "", options);
  const halves: Conversation[] = [];
  for (const id of ids) {
    const half = await readConversation(reads, id, options);
    if (half !== undefined) halves.push(half);
  }
  return halves;
}

/**
 * Reads the conversation of the first context. If it is a stored one, it is joined with those of the others that their own entries
 * show to be its traced halves. Returns undefined unless the first is a main context.
 */
export async function readProvenChat(
  port: ConversationPort,
  [id = "", ...others]: Iterable<string>,
  options: ReadOptions,
): Promise<Conversation | undefined> {
  const reads = ContextReads.of(port, id, options);
  const first = await readConversation(reads, id, options);
  if (first === undefined || first.source === "otel") return first;
  const name = chatNameOf(id);
  const members = new Set(first.members.map(({ contextId }) => contextId));
  const namesakeIds = others.filter((other) => !members.has(other) && chatNameOf(other) === name);
  if (namesakeIds.length === 0) return first;
  const namesakes = await readHalves(reads, namesakeIds, options);
  const relatives = relativesAmong(stepsOfHalves([first, ...namesakes]));
  await options.pause?.();
  return joinedChat([first, ...namesakes.filter((half) => relatives.get(id)?.twins.includes(half.id))]);
}

/** The steps of a trace that two services share are those of the first. */
export function stepsOfHalves(halves: readonly Conversation[]): (Conversation & { steps: PairedStep[] })[] {
  const taken = new Set<string>();
  return orderedHalves(halves).map((half) => {
    const steps = markedStepsOf(half).filter(({ message }) => !taken.has(message.contextId));
    for (const { contextId } of half.members) taken.add(contextId);
    return { ...half, steps };
  });
}

/** The chat has the id and the source of its stored half. Returns undefined for no halves. */
export function joinedChat(halves: readonly Conversation[]): Conversation | undefined {
  return halves.length === 0 ? undefined : orderedHalves(halves).reduce(withTracedHalf);
}

function withTracedHalf(chat: Conversation, traced: Conversation): Conversation {
  const known = new Set(chat.members.map(({ contextId }) => contextId));
  const members = traced.members
    .filter(({ contextId }) => !known.has(contextId))
    .map((member): ReadMember => (member.role === "main" ? { ...member, role: "traced" } : member));
  const users = [...new Set([...chat.users, ...traced.users])];
  // Two services may share a trace.
  const isNew = ({ contextId }: { readonly contextId: string }): boolean => !known.has(contextId);
  const storesTokens = chat.messages.some(({ tokens }) => tokens !== undefined);
  const knownFeedback = new Set(chat.feedback?.map(({ contextId }) => contextId));
  const feedback = traced.feedback?.filter(({ contextId }) => !knownFeedback.has(contextId)) ?? [];
  return {
    ...chat,
    feedback: [...(chat.feedback ?? []), ...feedback],
    user: users[0],
    users,
    title: chat.title ?? traced.title,
    setTitle: newerTitle(chat.setTitle, traced.setTitle),
    members: [...chat.members, ...members],
    messages: joinedMessages(chat, { ...traced, messages: traced.messages.filter(isNew) }),
    attributeNames: distinctRows([...(chat.attributeNames ?? []), ...(traced.attributeNames ?? [])]),
    spans: [...(chat.spans ?? []), ...(traced.spans ?? []).filter(isNew)],
    caveats: distinctCaveats([
      ...chat.caveats,
      ...traced.caveats.filter(
        ({ text }) => chat.source === "otel" || !isSuppliedByStore(text, storesTokens),
      ),
    ]),
  };
}
