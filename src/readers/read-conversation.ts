/**
 * Reads all contexts of a conversation into one list of messages.
 *
 * @module
 */

import { distinctRows } from "../core/attribute-names.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import { evaluationsOfTrace } from "./feedback/trace-evaluations.ts";
import { type Caveat, distinctCaveats } from "./caveat.ts";
import type {
  Conversation,
  ConversationPort,
  Member,
  PlacedMessage,
  ReadMember,
  Told,
} from "./conversation.ts";
import { withEndings } from "./endings.ts";
import { joinedFiles } from "./files/changed-files.ts";
import { caveatsOfSubagents } from "./formats/coding-agents.ts";
import type { Conversation as Contents } from "./formats/conversation-reader.ts";
import { withTurnUsers } from "./formats/entry-users.ts";
import type { HistoryOptions } from "./formats/format-reader.ts";
import { frameworkFormatOf, frameworks } from "./formats/formats.ts";
import { contentKeyOf } from "./formats/history-order.ts";
import { arrivalOf } from "./formats/otel/leftovers/arrival.ts";
import { withLeftovers } from "./formats/otel/leftovers/check.ts";
import { spansOfConversation } from "./formats/otel/messages.ts";
import { conversationSegmentOf } from "./formats/otel/pointers.ts";
import { usersOfSpans } from "./formats/otel/trace.ts";
import { tellChats } from "./formats/otel/users/tell-chats.ts";
import { type Format, readerOf } from "./formats/recognise.ts";
import { withTrueSpeaker } from "./formats/speakers.ts";
import { withTurnLabels } from "./labels/stored-turns.ts";
import { identify, type MemberOptions, membersOfKnown, standsAlone } from "./members.ts";
import type { Message } from "./message.ts";
import { type ContextReadOptions, ContextReads, type ReadTrace } from "./read-context.ts";

export type ReadOptions = ContextReadOptions & Pick<MemberOptions, "marksWithheld"> & HistoryOptions;

interface MemberContents extends Contents {
  readonly member: ReadMember;
}

/** Returns undefined unless `id` is the main context of a conversation. Throws CONVERSATION_TOO_LARGE past a limit. */
export async function readConversation(
  port: ConversationPort,
  id: string,
  options: ReadOptions = {},
): Promise<Conversation | undefined> {
  const reads = ContextReads.of(port, id, options);
  const { progress } = reads;
  const settled = progress?.settledSource;
  const identity = settled === undefined ? await identify(reads, id) : { id, source: settled };
  if (identity?.id !== id) return undefined;
  const { source } = identity;
  const settles = progress !== undefined && settled === undefined && (await standsAlone(reads, identity));
  const traces = new Map<string, ReadTrace>();
  const keep = (trace: ReadTrace): unknown => traces.set(trace.contextId, trace);
  if (source === "otel" && tracePrefixOf(id) !== undefined) keep(await reads.trace(id));
  // Each context is read once, so that members and messages come from the same entries.
  const owners = new Map<string, Contents>();
  const readOwner: MemberOptions["readOwner"] = async (contextId, pointerIn) => {
    if (traces.has(contextId)) return [];
    const { contents, pointers } = await reads.context(contextId, source, options, pointerIn);
    owners.set(contextId, contents);
    return pointers;
  };
  const contentsOf = async ({ contextId, isWithheld }: Member): Promise<Contents> => {
    if (isWithheld === true) return readerOf(source).conversation();
    const known = traces.get(contextId) ?? owners.get(contextId);
    return known ?? (await reads.context(contextId, source, options)).contents;
  };
  const read: MemberContents[] = [];
  for (const member of await membersOfKnown(reads, identity, { ...options, readOwner }, keep)) {
    const contents = await contentsOf(member);
    const { size, updatedAtNs, erased, gaps, unreadable, foreign } = contents;
    read.push({ ...contents, member: { ...member, size, updatedAtNs, erased, gaps, unreadable, foreign } });
  }
  if (settles) progress.settledSource = source;
  const told =
    source === "otel"
      ? await reads.toldOnce([...traces.values()], (all) =>
          toldByTraces(id, all, { ...options, ...(progress && { progress }) }),
        )
      : toldByStore(id, source, read);
  return { id, source, user: told.users[0], members: read.map(({ member }) => member), ...told };
}

function toldByStore(id: string, format: Format, read: readonly MemberContents[]): Told {
  const named = [...new Set(read.flatMap(({ users }) => users))];
  const contextIds = read.map(({ member }) => member.contextId);
  const owner = read[0]?.owner ?? (format === "plain" ? undefined : frameworks[format].userOf?.(id));
  const messages = withTurnUsers(
    withToolDurations(merged(read), read),
    read,
    frameworkFormatOf(format)?.namesUserAtEachStep === true,
  );
  return {
    users: named.length > 0 || owner === undefined ? named : [owner],
    messages: withEndings({ source: format, messages: withTurnLabels(messages) }),
    caveats: distinctCaveats([
      ...read.flatMap(caveatsOfMember),
      ...caveatsOfSubagents(read[0]?.subagents ?? [], contextIds),
    ]),
    title: read[0]?.title,
    project: read[0]?.project,
    changedFiles: joinedFiles(read.map(({ changedFiles }) => changedFiles)),
    lacksBeginning: read.some(({ lacksBeginning }) => lacksBeginning),
    isLinear: read.every(({ isLinear }) => isLinear),
    lessons: read.flatMap(({ lessons = [] }) => lessons),
  };
}

export async function toldByTraces(
  id: string,
  traces: readonly ReadTrace[],
  { pause, progress, isResumed }: ReadOptions,
): Promise<Told> {
  const spans = spansOfConversation(id, traces);
  const users = usersOfSpans(spans);
  const telling = tellChats(id, spans, users, { kept: progress?.narrations, isResumed });
  let step = telling.next();
  for (; step.done !== true; step = telling.next()) await pause?.();
  const arrival = arrivalOf(traces, spans, conversationSegmentOf(id));
  const told = withLeftovers(step.value, arrival, progress?.hasShortened === true);
  const [first] = traces;
  const segment = tracePrefixOf(id) === undefined ? conversationSegmentOf(id) : undefined;
  return {
    evaluations: traces.flatMap((trace) => evaluationsOfTrace(trace, segment)),
    users,
    attributeNames: distinctRows(traces.flatMap(({ attributeNames }) => attributeNames)),
    // The list of a shared trace is divided already.
    spans: traces.length === 1 && first !== undefined ? first.spans : traces.flatMap((trace) => trace.spans),
    messages: withEndings({ source: "otel", messages: told.messages.map(withTrueSpeaker) }),
    caveats: distinctCaveats([...traces, told].flatMap(({ caveats }) => caveats)),
    lacksBeginning: first?.spans.length === 0 && first.erased > 0,
    isLinear: step.value.isLinear,
    lessons: step.value.lessons,
    claims: step.value.claims,
  };
}

/** The main context has what its history lacks. */
function caveatsOfMember({ member, caveats }: MemberContents): readonly Caveat[] {
  return member.role === "history" ? caveats.filter(({ kind }) => kind !== "missing") : caveats;
}

/** An id that several calls have gives no duration. */
function withToolDurations(messages: PlacedMessage[], read: readonly MemberContents[]): PlacedMessage[] {
  const durations = new Map<string, number | undefined>();
  for (const { toolDurations = [] } of read)
    for (const [id, durationMs] of toolDurations)
      durations.set(id, durations.has(id) ? undefined : durationMs);
  return messages.map((message) => {
    const [part] = message.parts;
    const durationMs = part?.kind === "result" ? durations.get(part.callId) : undefined;
    return durationMs === undefined ? message : { ...message, durationMs };
  });
}

/** Orders by time, but keeps the order of each member, and a subagent's messages together. A history repeats the main context. */
function merged(read: readonly MemberContents[]): PlacedMessage[] {
  const keyOf = (message: Message): string =>
    `${message.role === "system" ? "" : message.timeNs} ${contentKeyOf(message)}`;
  const keysOf = (message: Message): string[] => [message, ...(message.earlier ?? [])].map(keyOf);
  const timed: { readonly at: bigint; readonly message: PlacedMessage }[] = [];
  const origins = new Set(read[0]?.messages.map(({ originId }) => originId));
  // A forked subagent begins with copies of its parent's messages.
  const isOwn = ({ originId }: Message): boolean => originId === undefined || !origins.has(originId);
  for (const { member, messages: all } of read) {
    const messages = member.role === "subagent" ? all.filter(isOwn) : all;
    const known =
      member.role === "history" ? new Set(timed.flatMap(({ message }) => keysOf(message))) : undefined;
    let at = messages[0]?.timeNs ?? 0n;
    for (const stored of messages) {
      const message = { ...stored, contextId: member.contextId };
      if (member.role !== "subagent" && (stored.timeNs ?? 0n) > at) at = stored.timeNs ?? at;
      if (known === undefined || !keysOf(message).some((key) => known.has(key))) timed.push({ at, message });
    }
  }
  for (const message of onlyRelayedCalls(read)) timed.push({ at: message.timeNs ?? 0n, message });
  return timed.toSorted((a, b) => Number(a.at - b.at)).map(({ message }) => message);
}

/** Returns the calls of subagents that only the main context tells of. */
function onlyRelayedCalls(read: readonly MemberContents[]): PlacedMessage[] {
  const [main] = read;
  if (main?.relayedCalls === undefined || main.relayedCalls.length === 0) return [];
  const origins = new Set(read.flatMap(({ messages }) => messages.map(({ originId }) => originId)));
  return main.relayedCalls
    .filter(({ originId }) => !origins.has(originId))
    .map((call) => ({ ...call, contextId: main.member.contextId }));
}
