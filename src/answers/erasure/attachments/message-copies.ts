/**
 * Finds the other entries that have the messages of an entry. An entry cannot lose single words, so a span goes whole, unless it is
 * the only record of another question or answer. Stored entries stay: a framework may need them to load the chat.
 *
 * @module
 */

import { asError } from "../../../core/errors.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import type { Conversation, PlacedMessage } from "../../../readers/conversation.ts";
import { feedbackContextOf } from "../../../readers/feedback/contexts.ts";
import { readAllFeedback } from "../../../readers/feedback/read.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { sequencesOf } from "../../../readers/formats/otel/trace-reader.ts";
import type { Span } from "../../../readers/formats/otel/trace.ts";
import { valueReader } from "../../../readers/formats/value-reader.ts";
import { conversationIdOf } from "../../../readers/members.ts";
import { readConversation } from "../../../readers/read-conversation.ts";
import { joinedChat, readHalves } from "../../../readers/twins/chat.ts";
import type { ScanReader } from "../../scan-reader.ts";
import { findForks } from "../copies/forks.ts";
import { digestOf, isTraced } from "../model/chat-link.ts";
import { folderOf } from "../model/names.ts";
import type { KnownCopy } from "../model/parts.ts";
import { eraseCommandOf } from "../model/ranges.ts";
import { type Wording, wordingOf } from "../shared-ids/phrases.ts";
import {
  type Attachment,
  attachmentsAt,
  nameOf,
  type Search,
  type Subject,
  withoutEntry,
} from "./attachment.ts";
import { MessageWords } from "./message-words.ts";

interface ReadChat {
  readonly reader: ScanReader;
  readonly subject: Subject;
  readonly conversations: readonly Conversation[];
  /** The stored one, if there is one. Its users are the people whom the erased messages may belong to. */
  readonly main: Conversation;
  readonly words: MessageWords;
}

/** Once the subject is erased, its words no longer lead to the copies. So these are remembered. Rejects with LedgerError. */
export async function messageCopiesOf(
  reader: ScanReader,
  subject: Subject,
  search: Search,
): Promise<Attachment[]> {
  const { port } = search;
  const found = (await findCopies(reader, subject, search)).map((copy) => ({ ...copy, prefix: "" }));
  reader.release();
  const copies = (await port.copies.remember(nameOf(subject), found)).map(({ kind, contextId, from, to }) => {
    const command = eraseCommandOf(contextId, { from, to });
    const why = `other messages or a thread's state may be lost with it; erase the whole conversation, or only this: ${command}`;
    return { contextId, from, to, whyStays: kind === "shared" ? why : undefined };
  });
  return [...copies, ...Array.from(port.gaps, (whyStays) => ({ contextId: "", from: 0n, to: 0n, whyStays }))];
}

/** Those of the kind `logs` can be erased. */
async function findCopies(
  reader: ScanReader,
  subject: Subject,
  { port, addMarker }: Search,
): Promise<KnownCopy[]> {
  let chat = await readChat(reader, subject);
  if (chat === undefined) return [];
  const {
    main: { id, source, users },
    conversations,
    words,
  } = chat;
  const texts = words.textKeys();
  if (texts.texts.length > 0) {
    const members = conversations.filter(isTraced).flatMap((each) => each.members);
    const folders = members
      .filter(({ role }) => role !== "trace")
      .map(({ contextId }) => folderOf(contextId));
    await addMarker({
      folders,
      message: { ...texts, chat: { id, source }, users: users.map(digestOf) },
    }).catch((error: unknown) =>
      port.gaps.add(`later calls may repeat it (${asError(error).message}); repeat the erasure`),
    );
    // A call that has arrived meanwhile was not judged by the marker.
    reader.release();
    chat = (await readChat(reader, subject)) ?? chat;
  }
  const copies: KnownCopy[] = [];
  for (const each of chat.conversations)
    copies.push(
      ...(await (isTraced(each) ? tracedCopies : storedCopies)(chat, each)),
      ...(await titleCopies(chat, each)),
    );
  // The port's reads need the turn.
  reader.release();
  // The traces may be all that names the chat's user, and their words all that joins them to the stored chat.
  if (copies.some(({ kind }) => kind === "logs")) await port.links.linkChat(id);
  for (const fork of await findForks(port, chat.conversations))
    copies.push(...copiesAt("shared", fork, (await wordsIn(chat, fork)).keys()));
  return copies;
}

/** Returns undefined unless the subject has messages. */
async function readChat(reader: ScanReader, subject: Subject): Promise<ReadChat | undefined> {
  if ((await conversationIdOf(reader.outlines(), subject.contextId)) === undefined) return undefined;
  const { id, halves: linked } = await reader.chatOf(subject.contextId);
  const conversations = await readHalves(
    reader,
    linked.length === 0 ? [id] : linked.map((each) => each.id),
    reader.options,
  );
  const messages = joinedChat(conversations)?.messages ?? [];
  const erased = messages.filter((message) =>
    [message, ...(message.tracedCopies ?? [])].some((form) => isAt(form, subject)),
  );
  const main = conversations.find((each) => each.id === id) ?? conversations[0];
  if (main === undefined || erased.length === 0) return undefined;
  return { reader, subject, conversations, main, words: new MessageWords(messages, erased) };
}

function isAt(message: PlacedMessage, { contextId, sequence }: Subject): boolean {
  return message.contextId === contextId && entriesOf(message).includes(sequence);
}

function entriesOf({ sequence, alsoIn = [] }: Pick<PlacedMessage, "sequence" | "alsoIn">): bigint[] {
  return [...alsoIn, sequence];
}

function copiesAt(kind: KnownCopy["kind"], contextId: string, sequences: Iterable<bigint>): KnownCopy[] {
  return attachmentsAt(contextId, sequences).map((range) => ({ ...range, kind }));
}

/** The titles that callers have set, also the replaced ones. */
async function titleCopies({ reader, words }: ReadChat, { id }: Conversation): Promise<KnownCopy[]> {
  const contextId = feedbackContextOf(id);
  const quoting = (await readAllFeedback(reader, contextId)).filter(({ title = "" }) =>
    words.isQuotedByTitle(title),
  );
  return copiesAt(
    "logs",
    contextId,
    quoting.map(({ sequence }) => sequence),
  );
}

/** Returns the distinctive words of the erased messages that other entries have, by sequence. `quotes` count as such words. */
async function wordsIn(
  { reader, subject, words }: ReadChat,
  contextId: string,
  quotes: readonly Wording[] = [],
): Promise<Map<bigint, Wording[]>> {
  const bySequence = new Map<bigint, Wording[]>();
  const values = valueReader((value) => {
    const isSubject = contextId === subject.contextId && value.sequence === subject.sequence;
    const found = isSubject ? [] : words.distinctiveIn(value.payload, quotes);
    if (found.length > 0) for (const sequence of entriesOf(value)) bySequence.set(sequence, found);
  });
  for await (const entry of reader.entries(contextId, 0n)) values.add(entry);
  return bySequence;
}

/** Later lists and checkpoints repeat a message, and a stored title may quote it. The entry of another message with these words is no copy. */
async function storedCopies(chat: ReadChat, { id, members, title = "" }: Conversation): Promise<KnownCopy[]> {
  const { reader, subject, words } = chat;
  const quotes = words.isQuotedByTitle(title) ? [wordingOf(title)] : [];
  const rest = (await readConversation(withoutEntry(reader, subject), id, reader.options))?.messages ?? [];
  const repeats = [
    ...rest.filter((each) => words.isIn(each)),
    ...words.erased.filter((each) => !isAt(each, subject)),
  ];
  const equal = words.others.filter((other) => words.isInOrQuotedBy(other));
  const copies: KnownCopy[] = [];
  for (const { contextId } of members) {
    const entriesHere = (messages: readonly PlacedMessage[]): Set<bigint> =>
      new Set(messages.filter((message) => message.contextId === contextId).flatMap(entriesOf));
    const sequences = entriesHere(repeats).union(await wordsIn(chat, contextId, quotes));
    copies.push(...copiesAt("shared", contextId, sequences.difference(entriesHere(equal))));
  }
  return copies;
}

/** The newest come first, so that the turn of the message joins the traces to the stored chat until the end. */
async function tracedCopies(chat: ReadChat, { id, members, spans = [] }: Conversation): Promise<KnownCopy[]> {
  const { subject, words } = chat;
  const { users } = chat.main;
  const byContext = Map.groupBy(spans, ({ contextId }) => contextId);
  const hasAnyOf = (messages: readonly PlacedMessage[]): ((span: Span) => boolean) => {
    const places = new Set(
      messages.flatMap((each) => entriesOf(each).map((at) => `${at} ${each.contextId}`)),
    );
    return (span) => recordsOf(span).some((at) => places.has(`${at} ${span.contextId}`));
  };
  const isPaired = hasAnyOf(words.erased.flatMap((each) => each.tracedCopies ?? []));
  const isOnlyRecord = hasAnyOf(words.others.filter(isTalk));
  const isOwn = (span: Span): boolean =>
    (tracePrefixOf(id) !== undefined || span.conversation === conversationSegmentOf(id)) &&
    (span.hasOnlyRequestUsers || users.length === 0 || users.includes(span.user ?? users[0] ?? ""));
  const copies: KnownCopy[] = [];
  for (const { contextId, sharedWith } of members.toReversed()) {
    const all = byContext.get(contextId) ?? [];
    const found = await wordsIn(chat, contextId);
    const wordsOf = (span: Span): Wording[] => recordsOf(span).flatMap((at) => found.get(at) ?? []);
    const holding = all.filter((span) => isPaired(span) || words.isInSpan(span, wordsOf(span)));
    const own = all.filter(isOwn);
    const going = erasableSpans(own, holding.filter(isOwn), isOnlyRecord);
    // The spans that are common to several chats stay too.
    const staying = holding.filter((span) => (isOwn(span) ? !going.includes(span) : !span.conversation));
    const logs = new Set(found.keys()).difference(new Set(all.flatMap(recordsOf)));
    const areLogsOwn =
      tracePrefixOf(contextId) !== undefined && sharedWith.length === 0 && own.length === all.length;
    for (const [kind, some] of [
      ["logs", going],
      ["shared", staying],
    ] as const) {
      const sequences = new Set([
        ...some.flatMap(recordsOf),
        ...(areLogsOwn === (kind === "logs") ? logs : []),
      ]);
      if (contextId === subject.contextId) sequences.delete(subject.sequence);
      copies.push(...copiesAt(kind, contextId, sequences));
    }
  }
  return copies;
}

/** The rest of a turn must still name its chat and its user, or no later erasure would find it. Otherwise it goes too. */
function erasableSpans(
  turn: readonly Span[],
  holding: readonly Span[],
  isOnlyRecord: (span: Span) => boolean,
): readonly Span[] {
  const going = new Set(holding.filter((span) => !isOnlyRecord(span)));
  const rest = turn.filter((span) => !going.has(span));
  const lost = (["named", "user"] as const).filter((name) => rest.every((span) => span[name] === undefined));
  const leadsToRest = (span: Span): boolean => lost.some((name) => span[name] !== undefined);
  if (!going.values().some(leadsToRest)) return [...going];
  return turn.some(isOnlyRecord) ? [...going].filter((span) => !leadsToRest(span)) : turn;
}

function recordsOf(span: Span): bigint[] {
  return [...span.logs, span].flatMap(sequencesOf);
}

function isTalk({ role, agent, parts }: PlacedMessage): boolean {
  return (
    ["user", "assistant"].includes(role) && agent === undefined && parts.some(({ kind }) => kind === "text")
  );
}
