/**
 * Reads what the console's page of a context shows. A chat with traces is shown whole. Of a stored conversation each member has a
 * page of its own, with the figures of all.
 *
 * @module
 */

import { readable } from "../../client/conversations.ts";
import { LedgerError } from "../../core/errors.ts";
import type { ConversationSummary, ViewRequest } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { Caveat } from "../../readers/caveat.ts";
import type {
  Conversation,
  ConversationPort,
  ConversationSource,
  Member,
  PlacedMessage,
  ReadMember,
} from "../../readers/conversation.ts";
import { messageIndexer } from "../../readers/feedback/targets.ts";
import type { Format } from "../../readers/formats/recognise.ts";
import { conversationIdOf, membersOf } from "../../readers/members.ts";
import type { StoredAdditions } from "../../readers/overlaps/stored-additions.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import { type PricedChat, pricedChatOf } from "../../readers/transcript.ts";
import { turnsOf } from "../../readers/turns.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { ChatReader } from "../chat-reader.ts";
import { pastDamage, readAlone } from "./read-alone.ts";
import type { ViewHead, ViewMember, ViewMessage, ViewRange } from "./view-items.ts";

export interface ViewCall {
  readonly reader: ChatReader;
  /** As {@link latestOf}. */
  readonly latestOf: (contextId: string) => Promise<bigint>;
  /** Takes the ids of a chat's halves. */
  readonly additionsOf: (ids: string[]) => Promise<StoredAdditions[]>;
  readonly pricer: Pricer;
}

export interface View {
  readonly summary: ConversationSummary | undefined;
  readonly head: ViewHead;
  readonly members: readonly ViewMember[];
  /** Each has the id of its context. */
  readonly messages: readonly ViewMessage[];
  /** Of the page's own context, if that has stored messages. */
  readonly own: Pick<ReadMember, "gaps" | "foreign"> | undefined;
  /** Set if the view has the messages of all members. */
  readonly chat?: Conversation;
  readonly keptBytes: number;
}

interface Whole extends PricedChat {
  readonly halves: readonly Conversation[];
  readonly keptBytes: number;
}

interface WholeReading {
  readonly whole?: Whole | undefined;
  /** Says why there is no `whole`, if the conversation exists. */
  readonly caveat?: Caveat;
}

/** The failures, by reason or code, after which a stored context may still be readable by itself. */
const obstacles: Partial<Record<string, string>> = {
  CONVERSATION_TOO_LARGE: "the whole conversation is too large for the server",
  DATA_LOSS: "a part of the conversation is damaged",
  PERMISSION_DENIED: "your token may not read the whole conversation",
};

/** Rejects with LedgerError. A conversation that is erased has a view without messages. */
export async function readView(call: ViewCall, contextId: string, request: ViewRequest): Promise<View> {
  const source = request.source as ConversationSource;
  const through = await call.latestOf(contextId);
  const after = request.afterSequence < through ? request.afterSequence : 0n;
  const isTooLarge = source !== "otel" && after > 0n;
  const reading = isTooLarge ? {} : await readPricedChat(call, contextId, source);
  const { whole } = reading;
  if (whole !== undefined && (source === "otel" || whole.halves.some(({ id }) => id === contextId)))
    return viewOfWhole(whole, contextId, through);
  if (source === "otel") return emptyView(contextId, through);
  return await viewOfOne(call.reader, contextId, source, { after, through }, reading);
}

/** Returns the ranges of the page's own context, each kind in order. */
export async function rangesOf(
  reader: ChatReader,
  contextId: string,
  { own, head }: View,
  key: string,
): Promise<ViewRange[]> {
  const keyed: bigint[] = [];
  const withKey: ConversationPort = {
    contexts: (prefix) => reader.contexts(prefix),
    entries: (id, after) => reader.entriesWithKey(id, key, after),
  };
  if (own !== undefined && key !== "")
    for await (const { sequence } of pastDamage(withKey).entries(contextId, head.after)) keyed.push(sequence);
  return [
    ...(own?.gaps ?? []).map(({ from, to }): ViewRange => ({ kind: "erased", from, to })),
    ...joinedRanges("foreign", own?.foreign ?? []),
    ...joinedRanges("keyed", keyed),
  ];
}

/** Returns the last sequence of a context, which is 0 if it has no entries. */
export async function latestOf(ledger: Pick<LedgerApi, "describe">, contextId: string): Promise<bigint> {
  try {
    return BigInt((await ledger.describe(contextId)).head.latest);
  } catch (error) {
    if (error instanceof LedgerError && error.code === "NOT_FOUND") return 0n;
    throw error;
  }
}

/** Reads the chat of a member, with what other conversations add to its steps. Rejects with LedgerError. */
export async function readShownChat(
  { reader, additionsOf }: ViewCall,
  contextId: string,
): Promise<{ halves: Conversation[]; additions: StoredAdditions[]; keptBytes: number }> {
  const { halves, keptBytes } = await reader.readChat(contextId);
  return { halves, additions: await additionsOf(halves.map(({ id }) => id)), keptBytes };
}

async function readPricedChat(
  call: ViewCall,
  contextId: string,
  source: ConversationSource,
): Promise<WholeReading> {
  try {
    const { halves, additions, keptBytes } = await readShownChat(call, contextId);
    const priced = pricedChatOf(halves, call.pricer, additions);
    return { whole: priced && { ...priced, halves, keptBytes } };
  } catch (error) {
    if (!(error instanceof LedgerError)) throw error;
    const { code, facts } = error;
    const obstacle = source === "otel" ? undefined : (obstacles[facts.reason] ?? obstacles[code]);
    if (code !== "NOT_FOUND" && obstacle === undefined) throw error;
    call.reader.release();
    if (obstacle === undefined) return {};
    const text = `${obstacle}, so only this context was read: open any traces and subagents one by one`;
    return { caveat: { kind: "cut", text, affectsSums: true } };
  }
}

function viewOfWhole(whole: Whole, contextId: string, latest: bigint): View {
  const { chat, summary, spends, keptBytes } = whole;
  const hasTraces = whole.halves.some(({ source }) => source === "otel");
  const page = chat.members.find((member) => member.contextId === contextId);
  const own = chat.source !== "otel" && chat.id === contextId ? page : undefined;
  const unreadable = (hasTraces ? chat.members : chat.members.slice(0, 1)).flatMap((each) => each.unreadable);
  // The main context may tell of a subagent's calls without their words.
  const isShown = (message: PlacedMessage): boolean =>
    hasTraces ||
    (message.contextId === contextId && (message.parts.length > 0 || message.agent === undefined));
  return {
    summary,
    head: {
      id: chat.id,
      hasTraces,
      users: chat.users,
      caveats: chat.caveats,
      lacksBeginning: chat.lacksBeginning,
      erased: erasedIn(chat),
      unreadable: unreadable.length,
      firstUnreadable: unreadable[0],
      damaged: [],
      after: 0n,
      through: page?.size ?? latest,
    },
    members: membersOfWhole(whole),
    messages: chat.messages
      .filter(isShown)
      .map((message) => ({ ...message, spend: readable(spends(message)) })),
    own,
    ...(hasTraces && { chat }),
    keptBytes,
  };
}

async function viewOfOne(
  reader: ChatReader,
  contextId: string,
  format: Format,
  range: Pick<ViewHead, "after" | "through">,
  { whole, caveat }: WholeReading,
): Promise<View> {
  const { id, members } = whole
    ? { id: whole.chat.id, members: membersOfWhole(whole) }
    : await unreadMembers(reader, contextId);
  const { contents, after, damaged, keptBytes } = await readAlone(reader, contextId, format, range);
  const { users, lacksBeginning, unreadable } = contents;
  const isExplained = after > 0n || damaged.length > 0;
  const caveats = caveat && !isExplained ? [...contents.caveats, caveat] : contents.caveats;
  const messages = contents.messages.map((message) => ({ ...message, contextId }));
  return {
    summary: whole?.summary,
    head: {
      id,
      hasTraces: false,
      users,
      caveats,
      lacksBeginning,
      erased: Math.max(contents.erased, whole ? erasedIn(whole.chat) : 0),
      unreadable: unreadable.length,
      firstUnreadable: unreadable[0],
      damaged,
      after,
      through: contents.size > range.through ? contents.size : range.through,
    },
    members,
    messages: whole ? withSpends(messages, whole) : messages,
    own: contents,
    keptBytes,
  };
}

function emptyView(id: string, through: bigint): View {
  const counts = { erased: 0, unreadable: 0, firstUnreadable: undefined, damaged: [], after: 0n, through };
  const head = { id, hasTraces: true, users: [], caveats: [], lacksBeginning: false, ...counts };
  return { summary: undefined, head, members: [], messages: [], own: undefined, keptBytes: 0 };
}

function erasedIn({ members }: Conversation): number {
  return members.reduce((sum, { erased }) => sum + erased, 0);
}

function membersOfWhole({ chat, halves }: Whole): ViewMember[] {
  const stored = halves.filter(({ source }) => source !== "otel").flatMap(({ members }) => members);
  const storedIds = new Set(stored.map(({ contextId }) => contextId));
  return chat.members.map((member) => viewMember(member, !storedIds.has(member.contextId), member.size));
}

async function unreadMembers(
  reader: ChatReader,
  contextId: string,
): Promise<{ id: string; members: ViewMember[] }> {
  const port = pastDamage(reader);
  const members = await membersOf(port, contextId, { marksWithheld: true });
  const id = (await conversationIdOf(port, contextId)) ?? contextId;
  return { id, members: members.map((member) => viewMember(member, false)) };
}

function viewMember({ contextId, role, isWithheld }: Member, isTraced: boolean, size?: bigint): ViewMember {
  return { contextId, role, isTraced, ...(isWithheld ? { isWithheld, size: undefined } : { size }) };
}

/** A message of another reading has the spend of the chat's message in its place. */
function withSpends(messages: readonly PlacedMessage[], { chat, spends }: Whole): ViewMessage[] {
  const placesOf = (some: readonly PlacedMessage[]): [PlacedMessage, string][] => {
    const indexOf = messageIndexer();
    const shown = turnsOf(some).map(({ message }) => message as PlacedMessage);
    return shown.map((each) => [each, `${each.contextId}@${each.sequence} ${indexOf(each)}`]);
  };
  const byPlace = new Map(placesOf(chat.messages).map(([message, place]) => [place, spends(message)]));
  const places = new Map(placesOf(messages));
  return messages.map((message) => ({ ...message, spend: readable(byPlace.get(places.get(message) ?? "")) }));
}

function joinedRanges(kind: ViewRange["kind"], sequences: readonly bigint[]): ViewRange[] {
  const ranges: ViewRange[] = [];
  for (const to of sequences) {
    const begun = ranges.at(-1)?.to === to - 1n ? ranges.pop() : undefined;
    ranges.push({ kind, from: begun?.from ?? to, to });
  }
  return ranges;
}
