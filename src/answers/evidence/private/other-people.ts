/**
 * Finds the records of other people and of other chats among the traces of a conversation, and its own records that quote them.
 *
 * @module
 */

import { refused } from "../../../core/reasons.ts";
import { usersOf } from "../../../readers/conversation-users.ts";
import type { Conversation, ConversationPort } from "../../../readers/conversation.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { sequencesOf } from "../../../readers/formats/otel/trace-reader.ts";
import type { PlacedRecord, Span } from "../../../readers/formats/otel/trace.ts";
import type { Part } from "../../erasure/model/parts.ts";
import { Person } from "../../erasure/shared-ids/person.ts";
import { ancestorsOf, certainAmong, hasContents } from "../../outsiders/batch-spans.ts";
import { spansQuoting } from "../../outsiders/quoting-spans.ts";
import { placeText } from "../reading.ts";

/** Its sets have places, as `placeText` writes them. */
export interface OtherPeople {
  /** The contexts with a record of another person or chat. */
  readonly shared: ReadonlySet<string>;
  /** The spans and log records that the conversation is read from. */
  readonly own: ReadonlySet<string>;
  /** Those of `own` that also have the words of others. */
  readonly quoting: ReadonlySet<string>;
  /** True if other people have turns under the conversation's id. */
  readonly hasStrangers: boolean;
  /** True if a span of the conversation is not among `own`, or quotes others. */
  readonly losesSpans: boolean;
}

/** Returns undefined if all records are the conversation's. Rejects with EVIDENCE_MISMATCH if it is the chats of several people. */
export async function otherPeopleIn(
  port: ConversationPort,
  conversation: Conversation,
): Promise<OtherPeople | undefined> {
  const { id, members, spans = [] } = conversation;
  const names = new Set(tracedPartsOf(conversation).map(({ contextId }) => conversationSegmentOf(contextId)));
  const isOfChat = (span: Span): boolean => span.contextId === id || names.has(span.conversation ?? "");
  const strangers = await strangersRecordsIn(port, conversation);
  const foreign = new Set(spans.filter((span) => !isOfChat(span) || strangers.has(placeOf(span))));
  const shared = new Set([
    ...Array.from(foreign, ({ contextId }) => contextId),
    ...members.flatMap(({ contextId, sharedWith }) => (sharedWith.length > 0 ? contextId : [])),
    ...strangers.values(),
  ]);
  if (shared.size === 0) return undefined;

  const ofChat = spans.filter((span) => !foreign.has(span));
  const unrelated = foreign.difference(delegatesAmong(spans, foreign));
  const aboveOthers = ancestorsOf(unrelated);
  const common = new Set(aboveOthers.difference(foreign).values().filter(hasContents));
  const separate = ofChat.filter((span) => !common.has(span));
  const named = new Set(separate.flatMap((span) => (names.has(span.named ?? "") ? span.contextId : [])));
  // Without the span that names the conversation, the page would have no gaps for the spans below it.
  const naming = [...common].filter(({ contextId }) => !named.has(contextId));
  const others = [...unrelated.difference(ancestorsOf(ofChat))];
  const certain = certainAmong(
    separate,
    aboveOthers,
    (span) => !shared.has(span.contextId) || names.has(span.named ?? ""),
  );
  const quoting = [...naming, ...(await spansQuoting(port, separate, others, certain))];
  const placesOf = (span: Span): string[] =>
    [span, ...span.logs.filter((log) => log.named === undefined || names.has(log.named))]
      .filter((record) => !strangers.has(placeOf(record)))
      .flatMap((record) => sequencesOf(record).map((sequence) => placeOf({ ...record, sequence })));
  return {
    shared,
    own: new Set([...separate, ...naming].flatMap(placesOf)),
    quoting: new Set(quoting.flatMap(placesOf)),
    hasStrangers: strangers.size > 0,
    losesSpans: strangers.size + common.size + quoting.length > 0,
  };
}

/** Returns the context of each record of a person who only has the same id as the stored chat's user, by its place. */
async function strangersRecordsIn(
  port: ConversationPort,
  conversation: Conversation,
): Promise<Map<string, string>> {
  const { id, source, members, users, caveats, spans = [] } = conversation;
  const isSharedId = caveats.some(({ kind }) => kind === "shared");
  if (source === "otel") {
    const hasSeveralTurns =
      users.length > 1 || spans.some(({ contextId }) => contextId !== spans[0]?.contextId);
    if (isSharedId && hasSeveralTurns)
      throw refused(
        "EVIDENCE_MISMATCH",
        "unrelated users share this conversation, so its file would have the chats of all",
        {
          field: "extract",
          remedy:
            "prove one user's stored chat, or make that user's copy with export --user; --complete makes a file of all",
        },
      );
    return new Map();
  }
  if (spans.length === 0) return new Map();
  const storedUsers = await usersOf(port, { id, source });
  const hasOtherUsers = users.some((user) => !storedUsers.includes(user));
  if (!isSharedId && (storedUsers.length === 0 || !hasOtherUsers)) return new Map();

  const person = new Person(storedUsers, [{ source, parts: members }], { isStrict: true });
  const parts = [...tracedPartsOf(conversation), ...members.filter(({ role }) => role === "trace")];
  const turns = await person.turnsIn(port, parts);
  if (!isSharedId && !person.hasOthersIn(turns)) return new Map();
  const strangers = [...(await person.judgeTurns(port, turns)).values()]
    .flat()
    .filter(({ isPersons }) => !isPersons);
  return new Map(
    strangers.flatMap(({ contextId, sequences }) =>
      sequences.map((sequence) => [placeOf({ contextId, sequence }), contextId] as const),
    ),
  );
}

/** Returns the contexts that list the conversation's traces, and have its log records without one. */
function tracedPartsOf({ source, members }: Conversation): Part[] {
  return members.filter(
    ({ role }) => role === "traced" || role === "service" || (role === "main" && source === "otel"),
  );
}

/** Returns the spans of the chats that the conversation's tools have started for the same user. Their words are a part of its own. */
function delegatesAmong(spans: readonly Span[], foreign: ReadonlySet<Span>): Set<Span> {
  const delegates = new Set<Span>();
  for (const span of spans) {
    const { parent, user, outerUser } = span;
    if (parent === undefined || !foreign.has(span) || (user ?? outerUser) !== outerUser) continue;
    // Codex records a subagent beside the call that has started it.
    const isStarted =
      span.agentEvent?.program === "codex" || (parent.kind === "tool" && !foreign.has(parent));
    if (isStarted || delegates.has(parent)) delegates.add(span);
  }
  return delegates;
}

function placeOf({ contextId, sequence }: Pick<PlacedRecord, "contextId" | "sequence">): string {
  return placeText({ contextId, sequence: Number(sequence) });
}
