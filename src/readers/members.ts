/**
 * Finds the contexts of a conversation. A member must name its owner itself, so a forged pointer adds nothing.
 *
 * @module
 */

import { nameOf } from "../adapters/names.ts";
import { erasesMetadataName } from "../core/erasure.ts";
import { refused } from "../core/reasons.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import { hasEvaluations } from "./feedback/evaluations.ts";
import type { Entry } from "../gen/converge/context/v1/context_pb.ts";
import {
  type Conversation,
  type ConversationPort,
  type ConversationSource,
  type Member,
} from "./conversation.ts";
import type { Candidate, Layout } from "./formats/format.ts";
import { type Framework, frameworks } from "./formats/formats.ts";
import { isLogOfConversation } from "./formats/otel/logged-calls.ts";
import { pointedTrace } from "./formats/otel/pointers.ts";
import { contextsLike, contextsUnlike, innerContextsOf } from "./formats/otel/trace-parts.ts";
import { hasFallbackNames } from "./formats/otel/trace.ts";
import { firstOf } from "./formats/otel/turns/operations.ts";
import { formatOf } from "./formats/recognise.ts";
import { SampleCollector } from "./formats/sample.ts";
import { listsOnly, outerContextOf } from "./inner-ids.ts";
import { type PointerIn, readTrace, type ReadTrace } from "./read-context.ts";
import { LedgerError } from "../core/errors.ts";

export interface MemberOptions {
  /** True to return a member that the caller may not read with `isWithheld`. Otherwise the port's refusal is thrown. */
  readonly marksWithheld?: boolean;
  /** Reads a member that may point to others in place of the port, for a caller that needs its entries too. */
  readonly readOwner?: (contextId: string, pointerIn: PointerIn) => Promise<readonly Candidate[]>;
  /** Returns traces that a context of a traced conversation may lack the pointers to. */
  readonly furtherTraces?: (contextId: string) => Promise<readonly string[]>;
  /** Gets each trace that a member points to, although it names no such conversation. */
  readonly onUnconfirmed?: (trace: ReadTrace, ownerId: string) => void;
}

export interface Identity {
  /** The main context. */
  readonly id: string;
  readonly source: ConversationSource;
}

interface Found extends Candidate {
  readonly isProbe?: boolean;
}

/** A trace may have several owners, which only all its records tell. */
const tracePointers: Layout = {
  ownerOf: () => undefined,
  candidatesOf: () => [],
  pointerIn(contextId, entry) {
    const trace =
      isLogOfConversation(contextId, entry) || (entry.key === "log" && hasEvaluations(entry))
        ? contextId
        : pointedTrace(contextId, entry);
    return trace === undefined ? undefined : { contextId: trace, role: "trace" };
  },
};
const layouts = (Object.keys(frameworks) as Framework[]).flatMap((source) => {
  const { layout } = frameworks[source];
  return layout === undefined ? [] : [{ source, layout }];
});

export function layoutOf(source: ConversationSource): Layout | undefined {
  return source === "otel" ? tracePointers : layouts.find((each) => each.source === source)?.layout;
}

/** Returns the source that a context has if it is the main one of a conversation. */
export function ownSourceOf(contextId: string, sample: readonly Entry[]): ConversationSource | undefined {
  if (isTrace(contextId, sample)) return "otel";
  const isTraced = (entry: Entry): boolean =>
    pointedTrace(contextId, entry) !== undefined || isLogOfConversation(contextId, entry);
  return formatOf(sample) ?? (sample.some(isTraced) ? "otel" : undefined);
}

function isTrace(contextId: string, sample: readonly Entry[]): boolean {
  return tracePrefixOf(contextId) !== undefined && sample.some(({ key }) => key === "span" || key === "log");
}

/** Returns the conversation that a context belongs to. Of other contexts than traces it reads only the first entries. */
export async function identify(port: ConversationPort, contextId: string): Promise<Identity | undefined> {
  return await identityOf(port, contextId, await sampleOf(port, contextId));
}

/** Tells if a main context is a whole conversation, and stays one until an erasure, whatever is appended anywhere. */
export async function standsAlone(port: ConversationPort, { id, source }: Identity): Promise<boolean> {
  if (source === "plain" || layoutOf(source) !== undefined) return false;
  const [first] = await sampleOf(port, id);
  // The sample may have a value whose parts are still coming.
  if (first === undefined || port.splitSamples?.has(id) === true) return false;
  return (await possibleOwnersOf(id, first)).length === 0;
}

export async function conversationIdOf(
  port: ConversationPort,
  contextId: string,
): Promise<string | undefined> {
  return (await identify(port, contextId))?.id;
}

/** Returns {@link conversationIdOf} with a memory. Each new context is read through a port of its own. */
export function ownerFinder(
  newPort: () => ConversationPort,
): (contextId: string) => Promise<string | undefined> {
  const owners = new Map<string, Promise<string | undefined>>();
  return (contextId) => owners.getOrInsertComputed(contextId, () => conversationIdOf(newPort(), contextId));
}

/** Each member comes after the one that points to it, the main context first. Returns none unless `id` is a main context. */
export async function membersOf(
  port: ConversationPort,
  id: string,
  options: MemberOptions = {},
): Promise<Member[]> {
  const identity = await identify(port, id);
  return identity?.id === id ? await membersOfKnown(port, identity, options) : [];
}

/** `onTrace` gets each member that is a trace. */
export async function membersOfKnown(
  port: ConversationPort,
  { id, source }: Identity,
  { marksWithheld = false, readOwner, furtherTraces, onUnconfirmed }: MemberOptions,
  onTrace?: (trace: ReadTrace) => void,
): Promise<Member[]> {
  const members: Member[] = [{ contextId: id, role: "main", sharedWith: [] }];
  const layout = layoutOf(source);
  if (layout === undefined) return members;
  const seen = new Set([id]);
  const tracesOfInnerIds = new Map<string, Set<string>>();
  const confirm = async (ownerId: string, { contextId, role, isProbe }: Found): Promise<Member[]> => {
    if (role !== "trace") {
      const [first] = await sampleOf(port, contextId, isProbe);
      const isOwned = first !== undefined && (await ownerIdOf(layout, contextId, first)) === ownerId;
      return isOwned ? [{ contextId, role, sharedWith: [] }] : [];
    }
    const trace = await readTrace(port, contextId);
    // An erased trace names no conversation any more, but is a gap in this one.
    const isErased = trace.erased > 0 && (await sampleOf(port, contextId)).length === 0;
    if (!contextsLike(trace.conversations, ownerId).includes(ownerId) && !isErased) {
      onUnconfirmed?.(trace, ownerId);
      return [];
    }
    const own = contextsLike(trace.conversations, id);
    onTrace?.(trace);
    for (const inner of innerContextsOf(trace, id))
      tracesOfInnerIds.set(inner, (tracesOfInnerIds.get(inner) ?? new Set<string>()).add(contextId));
    const services = own.map((service): Member => ({ contextId: service, role: "service", sharedWith: [] }));
    return [{ contextId, role, sharedWith: contextsUnlike(trace.conversations, id) }, ...services];
  };
  // Members that are added on the way are visited too.
  for (const [at, owner] of members.entries()) {
    if (owner.isWithheld === true || !["main", "history", "service"].includes(owner.role)) continue;
    const candidates = await unlessDenied(
      candidatesIn(port, layout, owner.contextId, readOwner),
      marksWithheld,
    );
    if (candidates === undefined) members[at] = { ...owner, isWithheld: true };
    else if (source === "otel" && furtherTraces !== undefined)
      for (const contextId of await furtherTraces(owner.contextId))
        candidates.push({ contextId, role: "trace" });
    port.expect?.((candidates ?? []).map(({ contextId }) => contextId).filter((each) => !seen.has(each)));
    for (const found of candidates ?? []) {
      // Calls and evaluations without a trace are stored beside the pointers.
      if (found.role === "trace" && found.contextId === owner.contextId)
        onTrace?.(await readTrace(port, owner.contextId));
      if (seen.has(found.contextId)) continue;
      const withheld = { contextId: found.contextId, role: found.role, sharedWith: [], isWithheld: true };
      const confirmed = await unlessDenied(confirm(owner.contextId, found), marksWithheld);
      for (const member of confirmed ?? [withheld]) {
        if (!seen.has(member.contextId)) members.push(member);
        seen.add(member.contextId);
      }
    }
  }
  for (const [contextId, traces] of tracesOfInnerIds)
    if (await unlessDenied(listsOnly(port, contextId, traces)))
      members.push({ contextId, role: "subagent", sharedWith: [] });
  return members;
}

/** Tells if `identify` gives each member this conversation, or none. */
export async function ownsMembers(
  port: ConversationPort,
  { id, source, members }: Conversation,
): Promise<boolean> {
  const mayBeAnothers = ({ role, sharedWith, isWithheld }: Member): boolean =>
    role === "service" || sharedWith.length > 0 || isWithheld === true;
  if (members.some(mayBeAnothers)) return false;
  // A stored member has named its owner already.
  if (source !== "otel") return true;
  // All traces that have only records, and name only this conversation, have the same owner.
  const { usual = [], odd = [] } = Object.groupBy(members.slice(1), ({ role, erased, foreign }) =>
    role === "trace" && erased === 0 && foreign.length === 0 ? "usual" : "odd",
  );
  for (const { contextId } of [...usual.slice(0, 1), ...odd])
    if (((await conversationIdOf(port, contextId)) ?? id) !== id) return false;
  return true;
}

/** A new way to be a conversation or a member must also be known to `isInert`. */
async function identityOf(
  port: ConversationPort,
  contextId: string,
  sample: readonly Entry[],
): Promise<Identity | undefined> {
  const [first] = sample;
  if (first === undefined) return undefined;
  for (const { source, layout } of layouts) {
    const ownerId = await ownerIdOf(layout, contextId, first);
    if (ownerId === undefined) continue;
    const owner = await identityOf(port, ownerId, await readableSampleOf(port, ownerId));
    if (owner?.source === source) return owner;
  }
  if (isTrace(contextId, sample)) {
    const { conversations, spans, logs } = await readTrace(port, contextId);
    const [named] = conversations;
    if (named === undefined) return { id: contextId, source: "otel" };
    const isNamedByTracer = spans.find((span) => span.named !== undefined)?.isNamedByTracer === true;
    // Other attributes may have given the conversation pointers while no server knew this one.
    const needsOwnPointer =
      hasFallbackNames({ spans, logs }) || [...spans, ...logs].some((record) => record.isNamedByOperator);
    const listedFromNs = needsOwnPointer ? 0n : first.appendedAtNs;
    const isListed =
      !(isNamedByTracer || needsOwnPointer) ||
      (await unlessDenied(lists(port, named, contextId, listedFromNs)));
    return { id: (isListed ? await tracedMainOf(port, named) : undefined) ?? contextId, source: "otel" };
  }
  const source = ownSourceOf(contextId, sample);
  if (source !== "otel") return source && { id: contextId, source };
  return { id: (await tracedMainOf(port, contextId)) ?? contextId, source };
}

/** A pointer before `fromNs` counts as that of the trace: a trace that is newer than a pointer came after the upgrade from 0.3.0. */
async function lists(port: ConversationPort, id: string, traceId: string, fromNs: bigint): Promise<boolean> {
  for await (const entry of port.entries(id, 0n, true))
    if (entry.appendedAtNs < fromNs || pointedTrace(id, entry) === traceId) return true;
  return false;
}

/** Of the services that took part in a conversation, the outermost in its first trace has the main context. */
async function tracedMainOf(
  port: ConversationPort,
  contextId: string,
  path: readonly string[] = [],
): Promise<string | undefined> {
  if (path.includes(contextId)) return path.slice(path.indexOf(contextId)).toSorted()[0];
  const sample = await readableSampleOf(port, contextId);
  const traceId = firstOf(sample, (entry) => pointedTrace(contextId, entry));
  // Log records may come before the first pointer, and fill the sample.
  if (traceId === undefined) return ownSourceOf(contextId, sample) === "otel" ? contextId : undefined;
  const trace = await unlessDenied(readTrace(port, traceId));
  const named = contextsLike(trace?.conversations ?? [], contextId);
  const outer = trace?.innerIds.has(contextId)
    ? await unlessDenied(outerContextOf(port, contextId))
    : undefined;
  const outermost = outer ?? (named.includes(contextId) ? named[0] : undefined) ?? contextId;
  if (outermost === contextId) return contextId;
  return (await tracedMainOf(port, outermost, [...path, contextId])) ?? contextId;
}

/** Returns the contexts that a stored one may be a member of, by its id and one of its entries. It reads nothing. */
export async function possibleOwnersOf(contextId: string, entry: Entry): Promise<string[]> {
  const ownerIds: string[] = [];
  for (const { layout } of layouts)
    for (let id = await ownerIdOf(layout, contextId, entry); id !== undefined && !ownerIds.includes(id);) {
      ownerIds.push(id);
      id = await ownerIdOf(layout, id, entry);
    }
  return ownerIds;
}

async function ownerIdOf(layout: Layout, contextId: string, first: Entry): Promise<string | undefined> {
  const owner = layout.ownerOf(contextId, first);
  return owner && owner.prefix + (await nameOf(owner.id ?? ""));
}

async function candidatesIn(
  port: ConversationPort,
  layout: Layout,
  ownerId: string,
  readOwner: MemberOptions["readOwner"],
): Promise<Found[]> {
  const found = new Map<string, Found>();
  for (const candidate of layout.candidatesOf(ownerId)) {
    if (candidate.isPrefix !== true) found.set(candidate.contextId, { ...candidate, isProbe: true });
    else
      for await (const contextId of port.contexts(candidate.contextId))
        found.set(contextId, { ...candidate, contextId });
  }
  const pointerIn: PointerIn = (entry) => layout.pointerIn(ownerId, entry);
  const add = (candidate: Candidate | undefined): unknown =>
    candidate && found.set(candidate.contextId, candidate);
  if (readOwner !== undefined) for (const candidate of await readOwner(ownerId, pointerIn)) add(candidate);
  else for await (const entry of port.entries(ownerId, 0n)) add(pointerIn(entry));
  return [...found.values()];
}

/** Returns the first entries that are not erased, up to one that tells the framework. */
export async function sampleOf(port: ConversationPort, contextId: string, isProbe = false): Promise<Entry[]> {
  const known = port.splitSamples?.get(contextId);
  if (known !== undefined) return known;
  const collector = new SampleCollector();
  for await (const entry of port.entries(contextId, 0n, isProbe))
    if (hasContents(entry) && !collector.add(entry)) break;
  const sample = collector.entries();
  if (collector.hasParts) {
    port.splitSamples?.clear();
    port.splitSamples?.set(contextId, sample);
  }
  return sample;
}

/** For a caller who may not read its owner, a member is a conversation of its own. */
async function readableSampleOf(port: ConversationPort, contextId: string): Promise<Entry[]> {
  return (await unlessDenied(sampleOf(port, contextId, true))) ?? [];
}

function hasContents({ erased, metadata }: Entry): boolean {
  return erased === undefined && !(erasesMetadataName in metadata);
}

/** Returns undefined if the caller lacks the scope. */
export async function unlessDenied<Result>(
  read: Promise<Result>,
  isTolerated = true,
): Promise<Result | undefined> {
  try {
    return await read;
  } catch (error) {
    if (isTolerated && error instanceof LedgerError && error.code === "PERMISSION_DENIED") return undefined;
    throw error;
  }
}

export function noConversation(contextId: string): Error {
  const message = `no conversation has the context ${JSON.stringify(contextId)}, or it is erased`;
  return refused("CONVERSATION_NOT_FOUND", message, { field: "context_id", value: contextId });
}
