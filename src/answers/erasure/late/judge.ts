/**
 * Decides by the markers which records belong to an erased user, chat or response. A trace is judged again with each request, by all
 * that is known of it.
 *
 * @module
 */

import { foldersOf } from "../../../indexes/catalog/keys.ts";
import { chatNameOf } from "../../../readers/twins/chat-name.ts";
import { digestOf } from "../model/chat-link.ts";
import { type Cause, mayErase, type RecordLinks, responseKeyOf } from "./marker.ts";
import { type KnownTrace, type Match, matchesOf } from "./matching.ts";
import type { ErasedChat, RecentMarkers } from "./recent-markers.ts";
import { type Node, treeOf, usersMax } from "./record-tree.ts";

type Names = Pick<RecordLinks, "user" | "list">;

/** `doubtful`: it may be an erased user's. */
type Verdict = "late" | "doubtful" | "kept";

export interface Judgement {
  readonly verdicts: ReadonlyMap<RecordLinks, Verdict>;
  /** The first of the erased users whom the trace may concern. */
  readonly users: readonly string[];
  /** The conversations that the late records of erased users name. */
  readonly keptOut: readonly { readonly user: string; readonly contextId: string }[];
  /** Missing if no erasure concerns the trace. */
  readonly cause: Cause | undefined;
  /** True if other people have the id of an erased chat. Their spans may still need the pointer to this trace. */
  readonly isShared: boolean;
}

/** Returns the erasure of the answer that an evaluation in the context names. */
export function causeOfEvaluation(markers: RecentMarkers, contextId: string, id: string): Cause | undefined {
  const keys = foldersOf(contextId).map((prefix) => responseKeyOf(prefix, id));
  const ofChats = keys.flatMap((key) => markers.chatsOf(key)).map(({ cause }) => cause);
  const ofLateTraces = keys.flatMap((key) => markers.trace(key) ?? []);
  return [...ofChats, ...ofLateTraces].find((cause) => mayErase(cause, contextId));
}

/** A log record without a trace is judged by its own time and names. Returns the erasure that covers it. */
export function causeOfLog(
  markers: RecentMarkers,
  { contextId, beganMs }: Pick<KnownTrace, "contextId" | "beganMs">,
  { service, list, user }: Pick<RecordLinks, "service" | "list" | "user">,
): Cause | undefined {
  const record = { parentId: "", service, list, user };
  if (beganMs >= erasedMsOf(markers, [record])) return undefined;
  const trace = { contextId, beganMs, records: [record], isErased: () => false };
  const { verdicts, cause } = judge(trace, markers);
  return verdicts.get(record) === "late" ? cause : undefined;
}

/** Returns the time of the latest erasure of a chat or user that the records name, or 0. */
export function erasedMsOf(markers: RecentMarkers, records: readonly Names[]): number {
  const users = new Set(records.flatMap(({ user }) => user ?? []));
  const lists = new Set(records.flatMap(({ list }) => list ?? []));
  return [
    ...users.values().flatMap((user) => markers.erasuresOf(user).map(({ atMs }) => atMs)),
    ...lists.values().map((list) => markers.erasedMs.get(digestOf(chatNameOf(list))) ?? 0),
  ].reduce((latest, atMs) => Math.max(latest, atMs), 0);
}

export function judge(trace: KnownTrace, markers: RecentMarkers): Judgement {
  const { contextId, beganMs, isErased } = trace;
  const nodes = treeOf(trace.records);
  // The chats whose erasure has taken records of this trace, and those of them that have taken all.
  const erasedWith = markers.chatsOf(contextId);
  const erasedWholeWith = erasedWith.filter(({ wholeTraces }) => wholeTraces.includes(contextId));
  const { erasedUsers, matches } = matchesOf(trace, markers);
  const matchesByConversation = Map.groupBy(matches, ({ conversation }) => conversation);
  const chats = [...erasedWith, ...matches.map(({ chat }) => chat)];
  const isShared = chats.some((chat) => chat.isShared);
  const usersByConversation = new Map<string | undefined, Set<string>>();
  for (const { conversation, record } of nodes) {
    const users = usersByConversation.getOrInsert(conversation, new Set());
    if (record.user !== undefined && users.size < usersMax) users.add(record.user);
  }
  const conversations = [...usersByConversation.keys()].filter((each) => each !== undefined);
  const onlyConversation = conversations.length === 1 ? conversations[0] : undefined;

  /** Returns the users that other branches of its conversation name. */
  function usersBeside({ conversation }: Node): string[] {
    const own = [...(usersByConversation.get(conversation) ?? [])];
    return own.length === 0 && onlyConversation ? [...(usersByConversation.get(undefined) ?? [])] : own;
  }

  /** Takes a record that names a conversation or a user, or stands below one that does. */
  function verdictOf(node: Node): Verdict {
    const own = matchesByConversation.get(node.conversation ?? onlyConversation) ?? [];
    const isBelowErased = isErased(node.missingId);
    const mayHaveOwnUser = isBelowErased || (node.missingId !== "" && own.some(({ chat }) => chat.isShared));
    const users = usersNear(node) ?? (mayHaveOwnUser ? [] : usersBeside(node));
    if (users.length === 0) {
      if (isBelowErased && own.length + erasedWholeWith.length > 0) return "late";
      if (erasedWholeWith.some((chat) => !chat.isShared)) return "late";
      const verdicts = own.map((match) => verdictWithoutUser(node, match, beganMs));
      return (["late", "doubtful"] as const).find((verdict) => verdicts.includes(verdict)) ?? "kept";
    }
    const areAllOf = (owners: readonly ErasedChat[]): boolean =>
      users.every((user) => erasedUsers.has(user) || owners.some((chat) => isUserOf(chat, user)));
    const above = isBelowErased && node.conversation === undefined ? erasedWith : erasedWholeWith;
    if (areAllOf([...above, ...own.filter(({ isCertain }) => isCertain).map(({ chat }) => chat)]))
      return "late";
    return areAllOf(own.map(({ chat }) => chat)) ? "doubtful" : "kept";
  }

  const named = nodes.filter((node) => (node.conversation ?? node.outerUser) !== undefined);
  const verdicts = new Map(named.map((node) => [node.record, verdictOf(node)]));

  // A record that names nobody goes with its descendants, or else with its parent, or else with the whole trace.
  const below = new Map<Node | undefined, Verdict | undefined>();
  for (const node of nodes.toReversed())
    below.set(node.parent, mildest(below.get(node.parent), verdicts.get(node.record), below.get(node)));
  const isErasedWhole = erasedWholeWith.length > 0;
  const ofTrace = mildest(below.get(undefined), isErasedWhole ? "late" : undefined);
  const isConcerned = erasedWith.length > 0 || verdicts.values().some((each) => each !== "kept");
  const hasRoot = isErasedWhole || nodes.some(({ missingId }) => missingId === "");
  const ofTop = ({ missingId }: Node): Verdict => {
    if (missingId === "") return ofTrace ?? "kept";
    if (isErased(missingId)) return "late";
    // Its missing parent may be a part of another conversation.
    return ofTrace === "late" && hasRoot && !isShared ? "late" : isConcerned ? "doubtful" : "kept";
  };
  for (const node of nodes) {
    const ofParent = node.parent && verdicts.get(node.parent.record);
    if (!verdicts.has(node.record)) verdicts.set(node.record, below.get(node) ?? ofParent ?? ofTop(node));
  }

  const keptOut = new Map<string, Judgement["keptOut"][number]>();
  for (const node of named) {
    const { list } = node.record;
    if (list === undefined || verdicts.get(node.record) !== "late") continue;
    for (const user of usersNear(node) ?? usersBeside(node))
      if (erasedUsers.has(user)) keptOut.set(user + list, { user, contextId: list });
  }
  const users = new Set([...erasedUsers.keys(), ...chats.flatMap((chat) => chat.users)]);
  const cause = erasedUsers.values().next().value ?? chats[0]?.cause;
  return { verdicts, users: [...users].slice(0, usersMax), keptOut: [...keptOut.values()], cause, isShared };
}

/** Where traces name their users, a span that is still missing may name another. */
function verdictWithoutUser(node: Node, { chat, isCertain, isUnique }: Match, beganMs: number): Verdict {
  if (beganMs < (chat.sinceMs ?? -Infinity) || beganMs >= (chat.untilMs ?? Infinity)) return "kept";
  const mayGetUser = chat.needsUser && (chat.isShared || (node.missingId !== "" && !isUnique));
  return isCertain && !mayGetUser ? "late" : "doubtful";
}

/** As in `SpanUsers`, the users around a conversation count only if it names none. */
function usersNear({ innerUser, outerUser, usersBelow }: Node): string[] | undefined {
  if (innerUser !== undefined) return [innerUser];
  if (usersBelow.size > 0) return [...usersBelow];
  return outerUser === undefined ? undefined : [outerUser];
}

function isUserOf({ users, isShared }: ErasedChat, user: string): boolean {
  return users.includes(user) || (users.length === 0 && !isShared);
}

/** What is common to a late record and another one stays. */
function mildest(...verdicts: (Verdict | undefined)[]): Verdict | undefined {
  return (["kept", "doubtful", "late"] as const).find((verdict) => verdicts.includes(verdict));
}
