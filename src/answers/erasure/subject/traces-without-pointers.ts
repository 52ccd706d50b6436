/**
 * The list has a trace whose pointers are gone under the trace's own id, outside the prefix of its conversation. An interrupted
 * erasure leaves such a trace, because the trace that names the user goes last.
 *
 * @module
 */

import { foldersOf } from "../../../indexes/catalog/keys.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { conversationSegmentOf } from "../../../readers/formats/otel/pointers.ts";
import { type Span, type Trace, usersOfSpans } from "../../../readers/formats/otel/trace.ts";
import { unlessDenied } from "../../../readers/members.ts";
import type { Erasure, ListedChat } from "../model/port.ts";
import type { ErasureRequest } from "../model/request.ts";
import { listedTraces, type UserSearch } from "./user-search.ts";
import { traceIn } from "../model/reads.ts";
import { chatNameOf } from "../../../readers/twins/chat-name.ts";
import { areApart, prefixWordsOf } from "../../../readers/twins/prefixes.ts";
import { type Chat, partsOf, plansOf } from "../model/chat.ts";
import { haveOneTenant } from "../links/namesakes.ts";
import { isTraced } from "../model/chat-link.ts";
import { contextsOf, type Part, wholeContextsOf } from "../model/parts.ts";
import type { Stays } from "../copies/stays.ts";
import { folderOf } from "../model/names.ts";

/** Returns the listed traces outside the request's prefix that have a conversation of the user within it, other than the `listed` ones. */
export async function tracesWithoutPointers(
  erasure: Erasure,
  user: string,
  listed: readonly ListedChat[],
): Promise<ListedChat[]> {
  const { port } = erasure;
  const { prefix = "" } = erasure.request;
  const known = new Set(listed.flatMap(({ id, twins }) => [id, ...twins]));
  const found: ListedChat[] = [];
  for (const root of foldersOf(prefix)) {
    const traces = `${root}traces/`;
    if (traces.startsWith(prefix) || !port.mayReadWithin(traces)) continue;
    for await (const id of listedTraces(erasure, user, root)) {
      const trace = await traceIn(port, id);
      if (conversationsOfUser(trace, erasure.request).some((each) => !known.has(each.id)))
        found.push({ id, twins: [] });
    }
  }
  return found;
}

interface ConversationInTrace {
  readonly id: string;
  readonly spans: readonly Span[];
  readonly users: readonly string[];
}

function conversationsIn(trace: Trace): ConversationInTrace[] {
  const bySegment = Map.groupBy(trace.spans, ({ conversation }) => conversation);
  return trace.conversations.map((id) => {
    const spans = bySegment.get(conversationSegmentOf(id)) ?? [];
    return { id, spans, users: usersOfSpans(spans) };
  });
}

/** Returns the conversations of a trace that have the request's prefix, and whose own spans name its user. */
export function conversationsOfUser(trace: Trace, request: ErasureRequest): ConversationInTrace[] {
  const { user = "", prefix = "" } = request;
  return conversationsIn(trace).filter(({ id, users }) => id.startsWith(prefix) && users.includes(user));
}

/** Returns the conversations to which a trace leads. The list also has a trace for the user of a root above others' conversations. */
export function conversationsToErase(trace: Trace, { user, prefix = "" }: ErasureRequest): readonly string[] {
  if (user === undefined) return trace.conversations;
  const isShared = new Set(trace.conversations.map(conversationSegmentOf)).size > 1;
  const own = conversationsIn(trace)
    .filter(({ users }) => users.includes(user) || (users.length === 0 && !isShared))
    .map(({ id }) => id);
  const withPrefix = own.filter((id) => id.startsWith(prefix));
  return isShared && withPrefix.length > 0 ? withPrefix : own;
}

export function sharedTraceGap(traceId: string, ids: readonly string[], { user }: ErasureRequest): string {
  const remedy =
    user === undefined
      ? "give one of these to --conversation, or to the call"
      : 'these are the user\'s: erase each with "converge-ledger erase --conversation CTX", or with the call, and then repeat this erasure';
  return `${traceId} has records of ${ids.join(", ")}; ${remedy}`;
}

/** Names the conversations of a trace in which records of the user stay. Those of other users are left out, so that nobody erases them. */
export async function nameConversationsBeside({ user, stays }: UserSearch, trace: Trace): Promise<void> {
  const candidates = conversationsIn(trace).filter(({ users }) => users.length === 0 || users.includes(user));
  for (const { id, users } of candidates) await stays.add("doubtful", id, stayText(users, user));
}

function stayText(users: readonly string[], user: string): string {
  const others = users.filter((each) => each !== user);
  return ["shares a trace with records of the user, which stay", ...others].join("; it is also of the user ");
}

/** The list leaves out a trace's conversations without pointers while its first one has a pointer. */
export async function reportUnlistedConversations(
  { port, request, user, stays }: UserSearch,
  trace: Trace,
  isPlanned: (span: Span) => boolean,
): Promise<void> {
  const unlisted: string[] = [];
  for (const { id, spans, users } of conversationsOfUser(trace, request)) {
    if (spans.some(isPlanned)) continue;
    if ((await unlessDenied(port.stateOf(id)))?.isErased === true) unlisted.push(id);
    else await stays.add("doubtful", id, stayText(users, user));
  }
  if (unlisted.length > 0) port.gaps.add(sharedTraceGap(trace.contextId, unlisted, request));
}

/** Returns the folders of the services whose records in a trace name the user. */
export function servicesNaming({ contextId, spans, logs }: Trace, user: string | undefined): string[] {
  const naming = [...spans, ...logs].filter((record) => record.user === user);
  return [...new Set(naming.map(({ service }) => `${tracePrefixOf(contextId)}${service}/`))];
}

/** A crash can leave a trace without pointers. Only its id ties it to a stored chat, so it is named and not erased. */
export async function nameUnlinkedTraces(
  erasure: Erasure,
  chats: readonly Chat[],
  stays: Stays,
): Promise<void> {
  const { port, request, tracedOutside = [] } = erasure;
  const planned = contextsOf(partsOf(chats));
  const stored = plansOf(chats).filter((plan) => !isTraced(plan));
  const byName = Map.groupBy(stored, ({ id }) => chatNameOf(id));
  const hasStoredChat = (traced: string): boolean =>
    (byName.get(chatNameOf(traced)) ?? []).some(
      ({ id, source }) =>
        !areApart(prefixWordsOf({ id, source }), prefixWordsOf({ id: traced, source: "otel" })),
    );
  const why = "names the user and the id of an erased chat, but no pointer links it to that chat";
  for (const contextId of tracedOutside) {
    // A repetition no longer has the stored chat.
    const isChosen = stays.isChosen(contextId);
    if (tracePrefixOf(contextId) === undefined || planned.has(contextId)) continue;
    if (stored.length === 0 && !isChosen) continue;
    const own = conversationsOfUser(await traceIn(port, contextId), { user: request.user });
    if (own.some(({ id }) => isChosen || hasStoredChat(id))) await stays.add("certain", contextId, why);
  }
}

/** Adds a notice for each service outside the prefix in which the user's traces stay. It takes all chats and other parts of the plan. */
export async function noteTracedOutside(
  { port, request: { user, prefix = "" }, notices, tracedOutside = new Set() }: Erasure,
  chats: readonly Chat[],
  otherParts: readonly Part[],
): Promise<void> {
  const parts = [...partsOf(chats), ...otherParts];
  const touched = contextsOf(parts);
  const taken = new Set([...plansOf(chats).map(({ id }) => id), ...wholeContextsOf(parts)]);
  for (const id of tracedOutside.difference(taken)) {
    const trace = tracePrefixOf(id) === undefined ? undefined : await traceIn(port, id);
    // Without a conversation, the planned records are the user's.
    if (trace?.conversations.length === 0 && touched.has(id)) continue;
    const ids = trace === undefined ? [id] : placesOf(trace, user).filter((each) => !taken.has(each));
    for (const folder of ids.map(folderOf))
      if (haveOneTenant({ id: prefix, source: undefined }, { id: folder, source: "otel" }))
        notices.add(
          `traced conversations in ${folder} name this user too, and stay: they lack the prefix; repeat the call with the prefix ${folder}`,
        );
  }
}

/** Returns the user's conversations in a trace, or else the folders of the services that name the user. */
function placesOf(trace: Trace, user: string | undefined): string[] {
  const own = conversationsOfUser(trace, { user }).map(({ id }) => id);
  return own.length > 0 ? own : servicesNaming(trace, user);
}
