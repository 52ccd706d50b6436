/**
 * Plans the erasure of a conversation, in an order that can be interrupted: the remaining parts can always be found again.
 *
 * @module
 */

import {
  attributesOfConversation,
  type NameTable,
  rowsFor,
  valuesOfId,
} from "../../../core/attribute-names.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import type { ConversationPort, ConversationSource } from "../../../readers/conversation.ts";
import { spansOfConversation } from "../../../readers/formats/otel/messages.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import {
  hasFallbackNames,
  type PlacedRecord,
  type Span,
  type Trace,
  usersOfSpans,
} from "../../../readers/formats/otel/trace.ts";
import {
  identify,
  type MemberOptions,
  membersOfKnown,
  sampleOf,
  unlessDenied,
} from "../../../readers/members.ts";
import { readTrace, type ReadTrace } from "../../../readers/read-context.ts";
import { childRunsOf } from "./child-runs.ts";
import { copiesOf } from "../copies/framework-copies.ts";
import { feedbackOnTraces, feedbackPartsOf, stayingFeedbackOf } from "./feedback-parts.ts";
import { nameIn } from "../model/names.ts";
import { ownRecords, type Part, type Stay } from "../model/parts.ts";
import type { Erasure, ErasurePort } from "../model/port.ts";
import type { Plan, Start, TraceFacts, TraceFilter } from "../model/chat.ts";
import { conversationsToErase, servicesNaming, sharedTraceGap } from "./traces-without-pointers.ts";
import { traceIn } from "../model/reads.ts";

const successorsMax = 100;

export async function planOf(erasure: Erasure, start: Start): Promise<Plan> {
  const { port } = erasure;
  const { id } = start;
  // The list also has a trace as a conversation if the pointers to it are gone.
  const trace = tracePrefixOf(id) === undefined ? undefined : await traceIn(port, id);
  if (trace !== undefined && trace.conversations.length > 0 && !(await standsAlone(port, trace)))
    return await planFromTrace(erasure, trace);

  const source = start.source ?? (await port.read((outlines) => identify(outlines, id)))?.source;
  const { members, successors } = await membersOf(erasure, { ...start, source });
  const refused = await refusedTraces(port, start, members);
  if (refused.length > 0 || start.refusedTraces !== undefined) {
    const traces = members.filter((part) => part.role === "trace" && !refused.includes(part));
    const parts = [...(await feedbackOnTraces(port, id, traces)), ...traces];
    return { ...start, source, parts, keepsTraces: true, refusedTraces: refused };
  }
  const userTraces = members.filter(({ userAt }) => userAt !== undefined);
  const userTrace = userTraces.find(({ userAt }) => userAt?.includes(id)) ?? userTraces[0];
  // A user's repeated erasure starts from the service whose trace names the user, so the order must too.
  const [service = id] = userTrace?.userAt?.includes(id) ? [] : (userTrace?.userAt ?? []);
  if (service !== id)
    return await planOf(erasure, { id: service, source, trace: userTrace?.contextId, takes: start.takes });
  // That trace leads from the user to the rest. A shared one does so only while its pointer exists.
  const rank = (part: Part): number => {
    if (part === userTrace) return part.sharedWith?.length ? 1 : 3;
    return part.role === "main" ? 2 : Number(part.contextId === start.lastTrace);
  };
  const copies = await copiesOf(port, id, source, members);
  // The first trace tells which service has the main context.
  const firstTrace = members.find(({ role }) => role === "trace");
  const ordered = members
    .toReversed()
    .toSorted((a, b) => rank(a) - rank(b))
    .map((part) => ({
      ...part,
      services: trace === undefined ? [] : servicesNaming(trace, erasure.request.user),
      leadsToRest: rank(part) > 0 || part === firstTrace,
      hasPointers:
        part.role === "history" ||
        (source === "otel" && ["main", "service"].includes(part.role) && tracePrefixOf(id) === undefined),
    }));
  const delegates = await childRunsOf(port, id, [...copies, ...members]);
  // An erased conversation has no source.
  const mayBeTraced = (source ?? "otel") === "otel";
  const feedback = await feedbackPartsOf(port, [...delegates.parts, ...members], mayBeTraced);
  const parts = [...feedback, ...delegates.parts, ...copies, ...ordered];
  const stayingFeedback = await stayingFeedbackOf(port, trace?.conversations ?? []);
  return { ...start, source, parts, stays: [...delegates.stays, ...stayingFeedback, ...successors] };
}

/** Servers up to 0.6.0 stored such a trace as a conversation of its own. It is still listed so, and its erasure must not take more. */
async function standsAlone(port: ErasurePort, trace: Trace): Promise<boolean> {
  if (!hasFallbackNames(trace)) return false;
  return (await port.read((outlines) => identify(outlines, trace.contextId)))?.id === trace.contextId;
}

/** The plan is empty unless the trace leads to exactly one conversation. */
async function planFromTrace(erasure: Erasure, trace: Trace): Promise<Plan> {
  const { port, request } = erasure;
  const { contextId } = trace;
  const named = conversationsToErase(trace, request);
  const isAmbiguous = new Set(named.map(conversationSegmentOf)).size > 1;
  if (isAmbiguous) port.gaps.add(sharedTraceGap(contextId, named, request));
  if (isAmbiguous || named[0] === undefined) return { id: contextId, parts: [] };
  // The list does not join these traces, and the id may have passed from one user to another.
  const takes: TraceFilter = ({ users }) => request.user === undefined || users.length === 0;
  return await planOf(erasure, { id: named[0], source: "otel", trace: contextId, takes });
}

/** True for the empty plan of a trace. */
export function leadsNowhere({ id, parts }: Plan): boolean {
  return parts.length === 0 && tracePrefixOf(id) !== undefined;
}

async function refusedTraces(
  port: ErasurePort,
  { id, takes }: Start,
  members: readonly Part[],
): Promise<Part[]> {
  if (takes === undefined) return [];
  const refused: Part[] = [];
  for (const part of members) {
    if (part.role !== "trace" || part.isWithheld === true || part.userAt !== undefined) continue;
    const facts = await factsOfTrace(port, id, part.contextId);
    if (facts !== undefined && !takes(facts)) refused.push(part);
  }
  return refused;
}

/** Takes a traced conversation and one of its traces. Returns undefined for an erased trace. */
export function factsOfTrace(
  port: ErasurePort,
  id: string,
  traceId: string,
): Promise<TraceFacts | undefined> {
  return port.read((outlines) => factsOf(outlines, id, traceId), { apart: conversationSegmentOf(id) });
}

async function factsOf(port: ConversationPort, id: string, traceId: string): Promise<TraceFacts | undefined> {
  const [first] = await sampleOf(port, traceId);
  if (first === undefined) return undefined;
  const spans = spansOfConversation(id, [await readTrace(port, traceId)]);
  const arrivalMs = Number(first.appendedAtNs) / 1e6;
  const startMs = spans.reduce((least, { startNs }) => Math.min(least, Number(startNs) / 1e6), arrivalMs);
  return { arrivalMs, startMs, users: usersOfSpans(spans), responseIds: responseIdsOf(spans) };
}

function responseIdsOf(spans: readonly Span[]): string[] {
  return spans.filter(({ kind }) => kind === "llm").flatMap(({ callId }) => callId ?? []);
}

/** Also finds the traces whose pointers are erased, or were never written, and its spans below the turns of others. */
async function membersOf(
  { port, request }: Erasure,
  { id, source, trace }: Start,
): Promise<{ members: Part[]; successors: Stay[] }> {
  const states = new Map([[id, await port.stateOf(id)]]);
  const furtherTraces = async (ownerId: string): Promise<string[]> => [
    ...(ownerId === id && trace !== undefined ? [trace] : []),
    ...(await tracesNaming(port, ownerId)),
  ];
  const { user, wholeTraces } = request;
  const segment = conversationSegmentOf(id);
  const facts = new Map<string, Partial<Part>>();
  const onTrace = (found: Trace): void => {
    const own = found.conversations.filter((each) => conversationSegmentOf(each) === segment);
    const spans = spansOfConversation(id, [found]);
    const users = usersOfSpans(spans);
    const isInPart = own.length < found.conversations.length && wholeTraces !== true;
    facts.set(found.contextId, {
      responseIds: responseIdsOf(spans),
      users: isInPart ? users : namedUsersOf(found.spans, found.logs),
      ...(users.some((each) => each === user) && { userAt: own }),
      ...(isInPart ? ownRecords(found, segment) : { otherUsers: usersBeside(found, user, users) }),
    });
  };
  const successors = new Set<string>();
  const onUnconfirmed: MemberOptions["onUnconfirmed"] = (found, ownerId) => {
    if (!mayBeRegrouped(found, ownerId) || successors.size >= successorsMax) return;
    successors.add(found.conversations[0] ?? found.contextId);
  };
  const members = new Map<string, Part>();
  const options = { marksWithheld: true, furtherTraces, onUnconfirmed };
  for (const layout of layoutsOf(source)) {
    const read = (outlines: ConversationPort) =>
      membersOfKnown(outlines, { id, source: layout }, options, onTrace);
    for (const member of await port.read(read, { apart: segment, states })) {
      const { contextId } = member;
      members.set(contextId, { ...member, ...states.get(contextId), ...facts.get(contextId) });
    }
  }
  const why = `has traces that ${id} lists, but that are grouped otherwise by today's attribute names`;
  return {
    members: [...members.values()].filter(({ size, isWithheld }) => size !== undefined || isWithheld),
    successors: Array.from(successors, (contextId) => ({ contextId, why })),
  };
}

/** Any writer can append a pointer, so only a trace with records of the conversation's service counts. */
function mayBeRegrouped({ contextId, services }: ReadTrace, ownerId: string): boolean {
  return services.some((service) => ownerId.startsWith(`${tracePrefixOf(contextId)}${service}/`));
}

/** Returns the users of a trace, except the request's and those of the conversation. */
function usersBeside({ spans }: Trace, user: string | undefined, own: readonly string[]): string[] {
  return namedUsersOf(spans, []).filter((each) => each !== user && !own.includes(each));
}

function namedUsersOf(spans: readonly Span[], logs: readonly PlacedRecord[]): string[] {
  const records = [...spans.flatMap((span) => [span, ...span.logs]), ...logs];
  return [...new Set(records.flatMap(({ user }) => user ?? []))];
}

/** A message that somebody has appended among the pointers to traces must not hide them. */
export function layoutsOf(source: ConversationSource | undefined): ConversationSource[] {
  return source === undefined ? ["claude", "pydantic-ai", "otel"] : [source === "plain" ? "otel" : source];
}

/** Returns the traces in which a span names the conversation of the context `PREFIX + SERVICE/CONVERSATION`. */
export async function tracesNaming(port: ErasurePort, contextId: string): Promise<string[]> {
  const prefix = /^(.*?)[^/]+\/[^/]+$/s.exec(contextId)?.[1];
  if (prefix === undefined || tracePrefixOf(contextId) !== undefined) return [];
  const contextIds = new Set<string>();
  for (const where of filtersOfName(await port.attributeNames(), prefix, contextId))
    for (const id of (await unlessDenied(port.contextsWith({ prefix: `${prefix}traces/`, where }))) ?? [])
      contextIds.add(id);
  return [...contextIds].filter((trace) => tracePrefixOf(trace) === prefix);
}

/** The field `span.conversation` knows only the built-in attributes. */
function filtersOfName(names: NameTable, prefix: string, contextId: string): Record<string, string>[] {
  const name = nameIn(contextId);
  const [service = ""] = contextId.slice(prefix.length).split("/");
  const groupings = rowsFor(names, service, contextId).flatMap((row) => row.groupings);
  const conversations = new Set(groupings.flatMap(({ conversation }) => conversation || []));
  const own = [...conversations].flatMap((conversation) => {
    const fields = attributesOfConversation(conversation).map((attribute) => `json.attributes.${attribute}`);
    const values = valuesOfId(name, fields.length);
    return values ? [Object.fromEntries(values.map((value, at) => [fields[at] ?? "", value]))] : [];
  });
  return [{ "span.conversation": name }, ...own];
}
