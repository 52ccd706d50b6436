/**
 * The spans and log records that name a user, but belong to none of the user's conversations.
 *
 * @module
 */

import { programOf } from "../../../core/telemetry-program.ts";
import { segmentStartOf, serviceSegmentOf, tracePrefixOf } from "../../../core/trace-contexts.ts";
import { conversationNameOf } from "../../../readers/formats/otel/own-dialect.ts";
import { sequencesOf } from "../../../readers/formats/otel/trace-reader.ts";
import type { PlacedRecord, Span, Trace } from "../../../readers/formats/otel/trace.ts";
import { unlessDenied } from "../../../readers/members.ts";
import { hasEntry, type Part } from "../model/parts.ts";
import { rangesOf } from "../model/ranges.ts";
import { mayErase, traceIn } from "../model/reads.ts";
import { leavesUsersWords } from "../shared-ids/sparing.ts";
import { nameConversationsBeside, reportUnlistedConversations } from "../subject/traces-without-pointers.ts";
import { hasRoom, listedTraces, recordNaming, type UserSearch } from "../subject/user-search.ts";
import { folderOf } from "../model/names.ts";
import { isTraced } from "../model/chat-link.ts";

/** The folders of services, by context. */
type Services = Map<string, Set<string>>;

/** The records with the user's id in a service that may serve several tenants. `chat` is the context that leads to their chat. */
type DoubtfulRecords = Readonly<Record<"contextId" | "folder" | "chat", string> & { sequences: bigint[] }>;

const outerSpanText =
  "a span that names the user above a conversation in a shared trace stays, because that conversation is not erased";

export async function planUserRecords(search: UserSearch): Promise<Part[]> {
  const { port, request, stays } = search;
  const services: Services = new Map();
  const found = await findRecords(search, services);
  for (const contextId of (await unlessDenied(loneTraces(search))) ?? []) found.getOrInsert(contextId, []);
  const parts: Part[] = [];
  for (const [contextId, sequences] of found) {
    const ofContext: Part[] =
      tracePrefixOf(contextId) === undefined
        ? [{ contextId, role: "logs", ranges: rangesOf(sequences) }]
        : await partsOfTrace(search, contextId);
    for (const part of ofContext)
      if (request.keepDeniedHalves !== true || mayErase(port, contextId)) parts.push(part);
      else {
        await stays.add("certain", contextId, "has records of the user, which this token may not erase");
        port.gaps.add(
          `records of the user stay in ${contextId}; repeat the erasure with the scope erase:${contextId}`,
        );
      }
  }
  return parts.map((part) => ({ ...part, services: [...(services.get(part.contextId) ?? [])] }));
}

/** Returns the sequences of the application's records that name the user and are not planned, by context. It adds their folders to `services`. */
async function findRecords(search: UserSearch, services: Services): Promise<Map<string, bigint[]>> {
  const { port, user, request, application, stays } = search;
  const found = new Map<string, bigint[]>();
  const doubtful = new Map<string, DoubtfulRecords>();
  for await (const { contextId, entry } of port.recordsOf(user)) {
    if (isPlanned(search, contextId, entry.sequence)) continue;
    const record = await recordNaming(port, user, { contextId, entry });
    if (record === undefined) continue;
    const service = serviceSegmentOf(segmentStartOf(record.resourceAttributes["service.name"]));
    const folder = serviceFolderOf(contextId, service);
    const belonging = contextId.startsWith(request.prefix ?? "") ? "own" : application.ofService(folder);
    if (belonging === "other") continue;
    const named = segmentStartOf(conversationNameOf(record));
    if (belonging === "doubtful") {
      const chat = named === undefined ? contextId : folder + named;
      const records = { contextId, folder, chat, sequences: [] };
      doubtful.getOrInsert(JSON.stringify(records), records).sequences.push(entry.sequence);
    } else if (found.has(contextId) || hasRoom(search, found.size)) {
      found.getOrInsert(contextId, []).push(entry.sequence);
      services.getOrInsert(contextId, new Set()).add(folder);
      // Each event of a coding agent names its person, so nothing of the user stays in a session without a turn.
      const isOfAgent = programOf(record.record, record.attributes) !== undefined;
      if (named !== undefined && !isOfAgent)
        await stays.add("doubtful", folder + named, "is named in a record of the user");
    }
  }
  for (const records of doubtful.values()) await nameDoubtful(search, records);
  return found;
}

/** Those of a chat that another tenant has stored are that tenant's user's, and are not named. */
async function nameDoubtful(
  { application, chatUsers, stays }: UserSearch,
  records: DoubtfulRecords,
): Promise<void> {
  const { contextId, folder, chat, sequences } = records;
  if (stays.isCut("doubtful") && !stays.isSettled(contextId)) return;
  const stored = (await chatUsers.conversationsOf(chat)).find((each) => !isTraced(each));
  if (stored && application.ofService(folderOf(stored.id)) === "other" && !stays.isChosen(contextId)) return;
  const why = `has records with the user's id that may be another application's; the prefix ${folder} erases them`;
  for (const sequence of sequences) await stays.addEntry("doubtful", contextId, why, { sequence });
}

/** The list has a trace without a conversation outside its service's prefix. It also knows the users of very large spans. */
async function loneTraces(search: UserSearch): Promise<string[]> {
  const { request, user, planned } = search;
  if (request.prefix === undefined) return [];
  const beside = request.prefix.replace(/[^/]+\/?$/, "");
  const prefixes = new Set([beside, ...[...planned.keys()].flatMap((id) => tracePrefixOf(id) ?? [])]);
  const traces: string[] = [];
  for (const prefix of prefixes)
    for await (const id of listedTraces(search, user, prefix))
      if (!planned.has(id) && hasRoom(search, traces.length)) traces.push(id);
  return traces;
}

async function partsOfTrace(search: UserSearch, contextId: string): Promise<Part[]> {
  const { port, user, application, request } = search;
  const state = await port.stateOf(contextId);
  const trace = await traceIn(port, contextId);
  const { spans, logs, conversations } = trace;
  const isInPrefix = contextId.startsWith(request.prefix ?? "");
  const namesUser = (record: PlacedRecord): boolean =>
    record.user === user &&
    (isInPrefix || application.ofService(serviceFolderOf(contextId, record.service)) === "own");
  const links = linksToConversations(spans, user);
  const isInPlan = ({ sequence }: PlacedRecord): boolean => isPlanned(search, contextId, sequence);
  const own = recordsOfUser(trace, user, namesUser, links);
  const ownSequences = new Set(own.map(({ sequence }) => sequence));
  const rest = [...spans, ...logs].filter(({ sequence }) => !ownSequences.has(sequence));
  // The records that name the user lead to the others, so they come last.
  const partsOf = (records: readonly PlacedRecord[]): Part[] => {
    const ordered = records.toSorted((a, b) => Number(namesUser(a)) - Number(namesUser(b)));
    const sequences = new Set(ordered.filter((record) => !isInPlan(record)).flatMap(sequencesOf));
    return sequences.size === 0 ? [] : [{ contextId, role: "trace", ranges: rangesOf(sequences) }];
  };
  // As in the list, a trace whose spans name this user and nobody else is the user's.
  const isUsers =
    rest.length === 0 || (spans.some(namesUser) && rest.every((record) => record.user === undefined));
  const isWhole = own.length > 0 && isUsers && conversations.length === 0;
  const parts: Part[] = isWhole ? [{ contextId, role: "trace", ...state }] : partsOf(own);
  const isInPart = !isWhole && own.length > 0 && conversations.length === 0;
  if (isInPart && (await leavesUsersWords(search, contextId, parts)))
    await search.stays.add("doubtful", contextId, "has the user's words in spans that do not name the user");
  if (!rest.some(namesUser)) return parts;

  await reportUnlistedConversations(search, trace, isInPlan);
  if (!search.planned.has(contextId)) {
    await nameConversationsBeside(search, trace);
    return parts;
  }
  const withLinks = recordsOfUser(trace, user, namesUser, new Set());
  const outer = partsOf(withLinks.filter(({ sequence }) => !ownSequences.has(sequence)));
  if (links.values().every((span) => span.conversation === undefined || isInPlan(span)))
    return [...parts, ...outer.map((part) => ({ ...part, isLast: true }))];
  if (outer.length > 0) search.notices.add(outerSpanText);
  return parts;
}

/** Returns the records outside conversations that name the user, and those below them that name nobody else, except `links`. Children come first. */
function recordsOfUser(
  { spans, logs }: Trace,
  user: string,
  namesUser: (record: PlacedRecord) => boolean,
  links: ReadonlySet<Span>,
): PlacedRecord[] {
  const inherits = (record: PlacedRecord): boolean => (record.user ?? user) === user;
  const withConversation = withAncestors(spans, (span) =>
    [span, ...span.logs].some(({ named }) => named !== undefined),
  );
  const own = new Set<Span>();
  for (const span of spans) {
    const isBelowOwn = span.parent !== undefined && own.has(span.parent) && inherits(span);
    // The reader gives a span the only conversation of its trace, even if the span's parent is another user's.
    const isOwn =
      span.conversation === undefined
        ? isBelowOwn || namesUser(span)
        : isBelowOwn && !withConversation.has(span);
    if (isOwn) own.add(span);
  }
  const inConversations = new Set(
    spans.flatMap(({ conversation, logs }) => (conversation === undefined ? [] : logs)),
  );
  return [
    ...[...own.difference(links)].toReversed().flatMap((span) => [...span.logs.filter(inherits), span]),
    ...logs.filter((log) => namesUser(log) && !inConversations.has(log)),
  ];
}

/** Returns the spans in and above the conversations that have the user only from above. */
function linksToConversations(spans: readonly Span[], user: string): Set<Span> {
  const naming = spans.filter((span) => [span, ...span.logs].some((record) => record.user !== undefined));
  const withOwnUser = new Set(naming.map(({ conversation }) => conversation));
  return withAncestors(
    spans,
    ({ conversation, outerUser }) =>
      conversation !== undefined && outerUser === user && !withOwnUser.has(conversation),
  );
}

function withAncestors(spans: readonly Span[], isWanted: (span: Span) => boolean): Set<Span> {
  const found = new Set(spans.filter(isWanted));
  for (const { parent } of found) if (parent !== undefined) found.add(parent);
  return found;
}

/** Returns the folder of a service's conversations. A record lies in a trace, in the service's context, or in that folder. */
function serviceFolderOf(contextId: string, service: string): string {
  const prefix = tracePrefixOf(contextId);
  if (prefix !== undefined) return `${prefix}${service}/`;
  const parent = folderOf(contextId);
  return parent.endsWith(`${service}/`) && contextId !== parent + service ? parent : `${contextId}/`;
}

function isPlanned({ planned }: UserSearch, contextId: string, sequence: bigint): boolean {
  return planned.get(contextId)?.some((part) => hasEntry(part, sequence)) ?? false;
}
