/**
 * Plans the erasure of a conversation, in an order that can be interrupted: the remaining parts can always be found again.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import type { ConversationPort, ConversationSource } from "../../conversations/conversation.ts";
import { spansOfConversation } from "../../conversations/formats/otel/messages.ts";
import { conversationSegmentOf } from "../../conversations/formats/otel/pointers.ts";
import { type Trace, usersOfSpans } from "../../conversations/formats/otel/trace.ts";
import { identify, membersOfKnown } from "../../conversations/members.ts";
import { outlinePort, readTrace } from "../../conversations/read-context.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import { type Entry, EntrySchema } from "../../gen/converge/context/v1/context_pb.ts";
import { copiesOf, ownRecords, type Part } from "./parts.ts";
import { type Reader, stateOf, tracesNaming } from "./reads.ts";

/** What is known of a conversation, although its main context may not tell. */
interface Start {
  readonly id: string;
  readonly source?: ConversationSource | undefined;
  readonly trace?: string | undefined;
  /** The trace that shows best that this is the traced half of a chat. It is erased after the others. */
  readonly lastTrace?: string | undefined;
}

export interface Plan extends Start {
  /** In the order of their erasure. */
  readonly parts: readonly Part[];
  readonly otherUsers?: readonly string[];
}

export async function planOf(reader: Reader, start: Start): Promise<Plan> {
  const { id } = start;
  // The list also has a trace as a conversation if the pointers to it are gone.
  const named =
    tracePrefixOf(id) === undefined ? [] : (await readTrace(outlinePort(reader.port), id)).conversations;
  if (new Set(named.map(conversationSegmentOf)).size > 1) {
    reader.onGap(`${id} has records of ${named.join(", ")}; give one of these to --conversation`);
    return { id, parts: [] };
  }
  if (named[0] !== undefined) return await planOf(reader, { id: named[0], source: "otel", trace: id });

  const source = start.source ?? (await identify(outlinePort(reader.port), id))?.source;
  const members = await membersOf(reader, { ...start, source });
  const userTraces = members.filter(({ userAt }) => userAt !== undefined);
  const userTrace = userTraces.find(({ userAt }) => userAt?.includes(id)) ?? userTraces[0];
  // A repeated `--user` starts from the service whose trace names the user, so the order must too.
  const [service = id] = userTrace?.userAt?.includes(id) ? [] : (userTrace?.userAt ?? []);
  if (service !== id) return await planOf(reader, { id: service, source, trace: userTrace?.contextId });
  // That trace leads `--user` to the rest. A shared one does so only while its pointer exists.
  const rank = (part: Part): number => {
    if (part === userTrace) return part.sharedWith?.length ? 1 : 3;
    return part.role === "main" ? 2 : Number(part.contextId === start.lastTrace);
  };
  const copies = await copiesOf(reader, id, source, members);
  return {
    ...start,
    source,
    parts: [...copies, ...members.toReversed().toSorted((a, b) => rank(a) - rank(b))],
  };
}

/** Also finds the traces whose pointers are erased, or were never written, and its spans below the turns of others. */
async function membersOf(reader: Reader, { id, source, trace }: Start): Promise<Part[]> {
  const states = new Map([[id, await stateOf(reader, id)]]);
  const portFor = (layout: ConversationSource): ConversationPort => ({
    ...reader.port,
    async *entries(contextId, after) {
      if (!states.has(contextId)) states.set(contextId, await stateOf(reader, contextId));
      yield* reader.port.entries(contextId, after);
      if (contextId === id && trace !== undefined) yield pointerTo(trace);
      if (layout === "otel") yield* (await tracesNaming(reader, contextId)).map(pointerTo);
    },
  });
  const { user, wholeTraces } = reader.options;
  const segment = conversationSegmentOf(id);
  const facts = new Map<string, Partial<Part>>();
  const onTrace = (found: Trace): void => {
    const own = found.conversations.filter((each) => conversationSegmentOf(each) === segment);
    const users = usersOfSpans(spansOfConversation(id, [found]));
    facts.set(found.contextId, {
      ...(users.some((each) => each === user) && { userAt: own }),
      ...(own.length < found.conversations.length && !wholeTraces && ownRecords(found, segment)),
    });
  };
  const members = new Map<string, Part>();
  for (const layout of layoutsOf(source))
    for (const member of await membersOfKnown(
      outlinePort(portFor(layout), segment),
      { id, source: layout },
      { marksWithheld: true },
      onTrace,
    ))
      members.set(member.contextId, {
        ...member,
        ...states.get(member.contextId),
        ...facts.get(member.contextId),
      });
  return [...members.values()].filter(({ size, isWithheld }) => size !== undefined || isWithheld);
}

/** A message that somebody has appended among the pointers to traces must not hide them. */
function layoutsOf(source: ConversationSource | undefined): ConversationSource[] {
  return source === undefined ? ["claude", "pydantic-ai", "otel"] : [source === "plain" ? "otel" : source];
}

function pointerTo(context: string): Entry {
  const payload = encodeUtf8(JSON.stringify({ context, traceId: context.slice(-32) }));
  return create(EntrySchema, { key: "trace", payload });
}
