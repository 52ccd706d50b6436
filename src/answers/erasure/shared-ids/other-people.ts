/**
 * Takes other people out of the planned conversations of a chat: their traced turns, and a stored chat that is joined to a shared id.
 *
 * @module
 */

import type { Plan, ChatConversation } from "../model/chat.ts";
import { areOtherUsers } from "../links/namesakes.ts";
import { digestOf, isTraced, type ChatLink, storedUsersOf, usersOfLink } from "../model/chat-link.ts";
import type { Stay } from "../model/parts.ts";
import { usersIn } from "../model/conversation-users.ts";
import type { Erasure } from "../model/port.ts";
import { Person } from "./person.ts";
import { withRefusedQuotes } from "./refused-traces.ts";
import { withoutOthersTurns } from "./sparing.ts";

interface WithoutOthers {
  readonly conversations: readonly ChatConversation[];
  readonly stays: readonly Stay[];
  /** True if a stored chat is left out. */
  readonly keepsStored: boolean;
  /** Without those on another user's stored chat, which must still lead to that user's traces. */
  readonly links: readonly ChatLink[];
}

const doubtfulStored =
  "is joined to traces that several users share, and may be the user's; erase it by its id if it is";

/** The person is the request's user, or else the user of the stored chat that the request names. `links` are those of the chat. */
export async function withoutOtherPeople(
  erasure: Erasure,
  planned: readonly ChatConversation[],
  links: readonly ChatLink[],
): Promise<WithoutOthers> {
  const { port, request } = erasure;
  const unchanged = { conversations: planned, stays: [], keepsStored: false, links };
  const traced = planned.filter(({ plan }) => isTraced(plan));
  const stored = planned.filter(({ plan }) => !isTraced(plan));
  const hasPerson = request.user !== undefined || stored.some(({ standsForUsers }) => standsForUsers);
  if (!hasPerson || traced.length === 0) return unchanged;
  const users = new Map<ChatConversation, string[]>();
  for (const conversation of stored)
    users.set(conversation, conversation.users ?? (await usersIn(port, conversation.plan)));
  const own = stored.filter((each) =>
    request.user === undefined ? each.standsForUsers : users.get(each)?.includes(request.user),
  );
  const ownUsers = [request.user ?? [], ...own.map((each) => users.get(each) ?? [])].flat();
  // A deleted chat has its users only in its links, and as hashes.
  const linked = new Set(own.flatMap(({ plan }) => linksOn(plan, links)).flatMap(storedUsersOf));
  const tracedUsers = new Set(traced.flatMap(({ plan }) => plan.parts.flatMap((part) => part.users ?? [])));
  if (ownUsers.length === 0 && (linked.size === 0 || tracedUsers.size === 0)) return unchanged;
  if (request.user === undefined)
    ownUsers.push(...tracedUsers.values().filter((user) => linked.has(digestOf(user))));

  const ownPlans = own.map(({ plan }) => plan);
  const person = new Person(ownUsers, ownPlans, { isStrict: erasure.discloses === true });
  const withQuotes = (conversations: readonly ChatConversation[]): Promise<ChatConversation[]> =>
    Array.fromAsync(conversations, async (each) => ({
      ...each,
      plan: await withRefusedQuotes(erasure, each.plan, person.afresh()),
    }));
  if (request.wholeTraces === true) return { ...unchanged, conversations: await withQuotes(planned) };
  const ownDigests = linked.union(new Set(ownUsers.map(digestOf)));
  // The other users' traces may be gone already, as after an erasure of only those.
  const strangersOf = (conversation: ChatConversation): Set<string> =>
    new Set([
      ...(users.get(conversation) ?? []).map(digestOf),
      ...linksOn(conversation.plan, links).flatMap((link) => [...usersOfLink(link)]),
    ]).difference(ownDigests);
  const joined = stored.filter((each) => !own.includes(each));
  const needsWords = joined.some((each) => hasContents(each.plan) && strangersOf(each).size > 0);
  const conversations: ChatConversation[] = [...own];
  for (const conversation of traced) {
    const plan = await withoutOthersTurns(erasure, { ...conversation.plan, person }, person, { needsWords });
    conversations.push({ ...conversation, plan });
  }
  const isShared = conversations.some(({ plan }) => plan.sparedTurns !== undefined);
  const group = new Set(
    conversations.flatMap(({ plan }) => (isTraced(plan) ? (plan.otherUsers ?? []) : [])).map(digestOf),
  );
  const stays: Stay[] = [];
  for (const conversation of joined) {
    const namesUsers = users.get(conversation)?.length !== 0;
    const verdict =
      hasContents(conversation.plan) && (isShared || !strangersOf(conversation).isSubsetOf(group))
        ? await port.read((outlines) => person.judgeStored(outlines, conversation.plan, namesUsers))
        : "erased";
    if (verdict === "erased") conversations.push(conversation);
    // Without words or another user's turn, nothing tells a stranger from a second id of the person.
    else if (verdict === "doubtful" || !(isShared || person.hasWords))
      stays.push({ contextId: conversation.plan.id, why: doubtfulStored });
  }
  const isOwn = (link: ChatLink): boolean => !isShared || !areOtherUsers(storedUsersOf(link), ownDigests);
  const keepsStored = conversations.length < planned.length;
  return { conversations: await withQuotes(conversations), stays, keepsStored, links: links.filter(isOwn) };
}

function linksOn({ id }: Plan, links: readonly ChatLink[]): ChatLink[] {
  return links.filter(({ conversations }) => conversations.some((each) => each.id === id && !isTraced(each)));
}

function hasContents({ parts }: Plan): boolean {
  return parts.some(({ isErased }) => isErased !== true);
}
