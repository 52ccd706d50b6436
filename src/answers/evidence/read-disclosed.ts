/**
 * Reads a conversation with today's readers, from the entries of a file and from nothing else.
 *
 * @module
 */

import { type NameTable, noNames } from "../../core/attribute-names.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { isFeedbackContext } from "../../readers/feedback/contexts.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import type { Conversation, ConversationPort, PlacedMessage } from "../../readers/conversation.ts";
import { isSilentTrace } from "../../readers/formats/otel/leftovers/silent-traces.ts";
import { withStandIn } from "../../readers/formats/otel/leftovers/stand-ins.ts";
import { notRead, notRecorded } from "../../readers/formats/otel/turns/wording.ts";
import type { Message } from "../../readers/message.ts";
import { ContextReads } from "../../readers/read-context.ts";
import type { ReadOptions } from "../../readers/read-conversation.ts";
import { earlierWordingsOf, transcriptItems, wireMessage } from "../../readers/transcript.ts";
import { turnOf } from "../../readers/turns.ts";
import { readProvenChat } from "../../readers/twins/chat.ts";
import { withFeedbackMessages } from "./feedback.ts";
import type { Disclosed } from "./open.ts";
import { type Payloads, payloadsInMemory } from "./payloads.ts";
import {
  type Place,
  placeText,
  type Reading,
  type ReadingMessage,
  readingMessageOf,
  readingOf,
} from "./reading.ts";

export interface DisclosedOptions extends Pick<ReadOptions, "isExtract" | "pause" | "bytes" | "hold"> {
  readonly payloads?: Payloads | undefined;
  readonly attributeNames?: NameTable | undefined;
  readonly withEarlierWordings?: boolean | undefined;
}

export type EntriesOf = (contextId: string) => AsyncIterable<Entry> | Iterable<Entry>;

export interface ReadDisclosed {
  readonly conversation: Conversation;
  readonly reading: Reading;
  /** The earlier wordings of rewritten messages, whether the reading shows them or not. */
  readonly earlier: readonly ReadingMessage[];
  /** The messages that may have been dropped, which the reading shows without a mark. */
  readonly doubtful: readonly ReadingMessage[];
  /** Returns the sequences, ascending, of all entries that the messages at a place are read from. */
  readonly sourcesOf: (place: Place) => number[];
}

/** Returns undefined unless the first context is the main one of a conversation. */
export function readDisclosed(
  disclosed: Disclosed,
  options: DisclosedOptions = {},
): Promise<ReadDisclosed | undefined> {
  const { payloads = payloadsInMemory } = options;
  return readContexts(
    new Set(disclosed.keys()),
    (id) => payloads.loaded(id, disclosed.get(id) ?? []),
    options,
  );
}

/** Like {@link readDisclosed}, for contexts whose entries are streamed. */
export async function readContexts(
  contextIds: ReadonlySet<string>,
  entriesOf: EntriesOf,
  options: DisclosedOptions,
  keptTrace?: ReadOptions["keptTrace"],
): Promise<ReadDisclosed | undefined> {
  const [id = ""] = contextIds;
  const missing = new Set<string>();
  const reads = new ContextReads(portOver(contextIds, entriesOf, options, missing), id, {
    ...options,
    keptTrace: keptTrace && (async (each) => (contextIds.has(each) ? await keptTrace(each) : undefined)),
  });
  const chat = await readProvenChat(reads, contextIds, options);
  if (chat === undefined) return undefined;
  const conversation = [...contextIds].some(isFeedbackContext)
    ? await withFeedbackMessages(reads, chat)
    : chat;
  // For a reader who lacks its conversation, a trace is one of its own.
  if (tracePrefixOf(id) !== undefined)
    for (const named of (await reads.trace(id)).conversations) missing.add(named);
  return await readingFrom(conversation, { contextIds, missing }, options);
}

/** `contextIds` are those of the file, and `missing` those that its entries name besides. */
export async function readingFrom(
  conversation: Conversation,
  { contextIds, missing }: Record<"contextIds" | "missing", ReadonlySet<string>>,
  { withEarlierWordings = false, pause }: DisclosedOptions,
): Promise<ReadDisclosed> {
  // A file lists each trace as a part. With a line, an extract would disclose its span, and vouch for a trace that a client has cut.
  const said = conversation.messages.filter((each) => !isSilentTrace(each));
  const messages: ReadingMessage[] = [];
  const earlier: ReadingMessage[] = [];
  for (const item of transcriptItems({
    ...conversation,
    // Released programs know only this stand-in, and would take another for a quotation without a record.
    messages: said.map((each) => withWholeValues(withStandIn(each, notRead, notRecorded))),
  })) {
    await pause?.();
    const wordings =
      item.turn === undefined ? [] : earlierWordingsOf(item.turn).map((each) => aloneOf(each, ["earlier"]));
    for (const wording of wordings) {
      earlier.push(wording);
      if (withEarlierWordings) messages.push(wording);
    }
    messages.push(readingMessageOf(item.message, wordings.length > 0 ? ["rewritten"] : []));
  }
  const members = conversation.members.filter(({ contextId }) => contextIds.has(contextId));
  const reading = readingOf(
    { ...conversation, members },
    { messages, missing: [...missing], withEarlierWordings },
  );
  const doubtful = said.flatMap((each) => (each.mayBeDropped === true ? aloneOf(each) : []));
  return { conversation, reading, earlier, doubtful, sourcesOf: sourcesIn(conversation) };
}

/** A citation names a whole value, so a page has the provider's bookkeeping within one. */
function withWholeValues<Said extends Message>(message: Said): Said {
  if (!message.parts.some((part) => "whole" in part)) return message;
  return {
    ...message,
    parts: message.parts.map((part) => ("whole" in part ? { ...part, value: part.whole } : part)),
  };
}

function aloneOf(message: PlacedMessage, marks: readonly string[] = []): ReadingMessage {
  return readingMessageOf(wireMessage(turnOf(withWholeValues(message))), marks);
}

function sourcesIn({ messages }: Conversation): ReadDisclosed["sourcesOf"] {
  const sources = new Map<string, Set<number>>();
  for (const message of messages)
    for (const { sequence, alsoIn = [] } of [message, ...(message.earlier ?? [])]) {
      if (alsoIn.length === 0) continue;
      const key = placeText({ contextId: message.contextId, sequence: Number(sequence) });
      const known = sources.get(key) ?? new Set([Number(sequence)]);
      for (const other of alsoIn) known.add(Number(other));
      sources.set(key, known);
    }
  return (place) => [...(sources.get(placeText(place)) ?? [place.sequence])].toSorted((a, b) => a - b);
}

/** Adds to `missing` the other contexts that it is asked for. */
export function portOver(
  contexts: ReadonlySet<string>,
  entriesOf: EntriesOf,
  { attributeNames = noNames }: DisclosedOptions,
  missing = new Set<string>(),
): ConversationPort {
  const [main = ""] = contexts;
  const ids = [...contexts].toSorted(compareCodePoints);
  return {
    attributeNames: () => Promise.resolve(attributeNames),
    async *entries(contextId, after, isProbe = false) {
      // The id of a subagent names its session.
      const isNamed = !isProbe || main.startsWith(`${contextId}/`);
      if (isNamed && !contexts.has(contextId)) missing.add(contextId);
      for await (const entry of contexts.has(contextId) ? entriesOf(contextId) : [])
        if (entry.sequence > after) yield entry;
    },
    async *contexts(prefix) {
      yield* ids.filter((id) => id.startsWith(prefix));
    },
  };
}
