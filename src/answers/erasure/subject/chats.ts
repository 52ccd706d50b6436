/**
 * Plans all conversations of the chats that an erasure names.
 *
 * @module
 */

import type { Row } from "../../../readers/rows/row.ts";
import { type LedgerError, quote } from "../../../core/errors.ts";
import { refused } from "../../../core/reasons.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { noConversation } from "../../../readers/members.ts";
import {
  type IdUse,
  isAnothers,
  isInNamedUse,
  ownMarksOf,
  storedStateOf,
  usersOfUses,
} from "../links/id-uses.ts";
import { linkedChatsOf, type SameName, sameNameOf } from "../links/find-links.ts";
import { doubtfulOf, unjoinedTracesOf } from "../links/namesakes.ts";
import { type ChatLink, digestOf, hasConversation, isTraced, namesUser } from "../model/chat-link.ts";
import { withOnlyTraces } from "./only-traces.ts";
import {
  type Chat,
  type ChatConversation,
  partsOf,
  type Plan,
  type Start,
  type TraceFilter,
} from "../model/chat.ts";
import { hasPassedOn, hasPassedOnWithoutLink } from "./passed-on.ts";
import { planOf } from "./plan.ts";
import { stayOfScope, staysOfDeletedScope } from "./scoped-chats.ts";
import { usersIn } from "../model/conversation-users.ts";
import type { Erasure, ListedChat } from "../model/port.ts";
import { missingScopes } from "../model/scopes.ts";
import { withoutOtherPeople } from "../shared-ids/other-people.ts";
import { halvesAmong } from "../../list-halves.ts";
import { lookUpLanes, ownerOf } from "../model/reads.ts";
import { type Stay, wholeContextsOf } from "../model/parts.ts";

type Conversations = readonly ChatConversation[];

const chatsPerStep = 4;

/**
 * Throws unless the id is that of a conversation, or of an erased one. With `sparesOthers`, a stored chat leaves the traced turns
 * of other users than its own.
 */
export async function chatOfId(erasure: Erasure, id: string, { sparesOthers = false } = {}): Promise<Chat> {
  const { port } = erasure;
  const sameName = await sameNameOf(port, id, [id]);
  const isLinked = sameName.links.some((link) => hasConversation(link, id));
  const given = await planOfGiven(erasure, id, isLinked);
  const conversations: ChatConversation[] = [{ plan: given, isNamed: true, standsForUsers: sparesOthers }];
  for (const { id: twin, matchingTrace: lastTrace } of halvesAmong(sameName.namesakes, id))
    if (twin !== id)
      conversations.push({ plan: await planOf(erasure, { id: twin, lastTrace }), isNamed: false });
  if (sparesOthers)
    conversations.push(...(await plannedUnjoined(erasure, unjoinedTracesOf(id, sameName.namesakes))));
  const ids = conversations.map(({ plan }) => plan.id);
  return await chatOf(erasure, id, conversations, sameName, await usesOf(erasure, sameName, ids));
}

/** Yields the listed chats, and then those that have lost the conversation with the user or the prefix. */
export async function* chatsOfUser(
  erasure: Erasure,
  listed: readonly ListedChat[],
  user: string,
): AsyncGenerator<Chat, void> {
  for (const rest = [...listed]; rest.length > 0;)
    yield* await lookUpLanes.all(
      rest.splice(0, chatsPerStep).map((chat) => () => listedChatOf(erasure, chat, user)),
    );
  const listedIds = new Set(listed.flatMap(({ id, twins }) => [id, ...twins]));
  for await (const { id, sameName } of linkedChatsOf(erasure, user, listedIds)) {
    const uses = await usesOf(erasure, sameName, [id]);
    const chat = await chatOf(erasure, id, [], sameName, uses);
    const stays = await staysOfDeletedScope(erasure.port, user, chat, uses);
    yield stays.length === 0 ? chat : await stayingChat(erasure, id, [...stays, ...chat.stays]);
  }
}

function stayingChat(erasure: Erasure, id: string, stays: readonly Stay[]): Promise<Chat> {
  return chatOf(erasure, id, [], { namesakes: [], links: [], stays }, []);
}

async function listedChatOf(erasure: Erasure, { id, twins }: ListedChat, user: string): Promise<Chat> {
  const { port } = erasure;
  const sameName = await sameNameOf(port, id);
  const uses = await usesOf(erasure, sameName, [id, ...twins]);
  const known = halvesAmong(sameName.namesakes, id);
  const spared = usersOfUses(uses.filter(isAnothers));
  const conversationOf = async (ownId: string): Promise<ChatConversation> => {
    const lastTrace = known.find((each) => each.id === ownId)?.matchingTrace;
    const takes = spared.size === 0 ? undefined : traceFilterOf(ownId, uses, true);
    const plan = await planOf(erasure, { id: ownId, lastTrace, takes });
    const users = await usersIn(port, plan);
    const otherUsers = users.filter((other) => other !== user);
    return { plan: { ...plan, otherUsers }, users, isNamed: twins.length === 0 || users.includes(user) };
  };
  const conversations = await lookUpLanes.all([id, ...twins].map((each) => () => conversationOf(each)));
  const scoped = await stayOfScope(port, user, conversations);
  if (scoped !== undefined) return await stayingChat(erasure, id, [scoped]);
  const withoutSpared = ({ plan, ...rest }: ChatConversation): ChatConversation => {
    const otherUsers = (plan.otherUsers ?? []).filter(
      (other) => !(plan.keepsTraces && spared.has(digestOf(other))),
    );
    return { ...rest, plan: { ...plan, otherUsers } };
  };
  if (await hasPassedOn(port, user, conversations, uses, sameName.namesakes))
    return await chatOf(erasure, id, [], sameName, uses);
  if (await hasPassedOnWithoutLink(port, user, conversations, sameName.namesakes)) {
    const named = conversations.filter(({ isNamed }) => isNamed);
    const ownTraces = await Array.fromAsync(named, async ({ plan }) => ({
      plan: await planOf(erasure, { id: plan.id, takes: () => false }),
      isNamed: true,
    }));
    return { ...(await chatOf(erasure, id, ownTraces, sameName, [])), currentId: undefined };
  }
  // Those with the prefix are listed themselves.
  const unlisted = unjoinedTracesOf(id, sameName.namesakes).filter(
    (row) => !row.id.startsWith(erasure.request.prefix ?? ""),
  );
  const current = [...conversations.map(withoutSpared), ...(await plannedUnjoined(erasure, unlisted))];
  return await chatOf(erasure, id, current, sameName, uses);
}

/** The turns of other users are taken out later. */
function plannedUnjoined(erasure: Erasure, rows: readonly Row[]): Promise<ChatConversation[]> {
  return Array.fromAsync(rows, async ({ id }) => ({
    plan: await planOf(erasure, { id, source: "otel" }),
    isNamed: false,
    isUnjoined: true,
  }));
}

/** Returns the uses of the ids, and of those that their links name. */
async function usesOf(
  erasure: Erasure,
  { links, namesakes }: SameName,
  ids: readonly string[],
): Promise<IdUse[]> {
  const { user } = erasure.request;
  const isAbout = (link: ChatLink, ownIds: readonly string[]): boolean =>
    ownIds.some((id) => hasConversation(link, id));
  const linked = links
    .filter((link) => isAbout(link, ids))
    .flatMap(({ conversations }) => conversations.map(({ id }) => id));
  const related = links.filter((link) => isAbout(link, linked));
  const ownMarks = ownMarksOf(related, namesakes);
  return await Array.fromAsync(related, async (link) => ({
    link,
    stored: await storedStateOf(erasure.port, link),
    isNamed: user === undefined ? isAbout(link, ids) : namesUser(link, user),
    sinceMs: user === undefined ? 0 : (link.sinceMs ?? 0),
    marks: ownMarks.get(link) ?? [],
  }));
}

function traceFilterOf(id: string, uses: readonly IdUse[], isCurrent: boolean): TraceFilter {
  const own = uses.filter(({ link }) => hasConversation(link, id));
  return (trace) => isInNamedUse(trace, own, isCurrent);
}

/** Plans the conversations that only links lead to. A stored chat that is intact also leads to the twins that it has today. */
async function plannedFromLinks(
  erasure: Erasure,
  { namesakes }: SameName,
  uses: readonly IdUse[],
  planned: readonly string[],
): Promise<ChatConversation[]> {
  const twinsOf = (id: string): readonly string[] => namesakes.find((row) => row.id === id)?.twins ?? [];
  const named = uses.filter(({ isNamed }) => isNamed);
  const storedOf = ({ link }: IdUse): ChatLink["conversations"] =>
    link.conversations.filter((each) => !isTraced(each));
  const stored = named.filter((use) => use.stored !== "reused").flatMap(storedOf);
  const current = stored.flatMap(({ id }) => twinsOf(id));
  const traced = named.flatMap(({ link }) => link.conversations.filter(isTraced).map(({ id }) => id));
  const starts = new Map<string, Start>(stored.map(({ id, source }) => [id, { id, source }]));
  for (const id of [...current, ...traced]) {
    const isReused = twinsOf(id).length > 0 && !current.includes(id);
    const own = isReused ? uses.map((use): IdUse => ({ ...use, stored: "reused" })) : uses;
    starts.set(id, { id, source: "otel", takes: traceFilterOf(id, own, current.includes(id)) });
  }
  return await Array.fromAsync(
    starts.values().filter(({ id }) => !planned.includes(id)),
    async (start) => ({ plan: await planOf(erasure, start), isNamed: false }),
  );
}

/** Without a link, a named conversation leads to the stored one, and that to the other traced ones, so these go first. */
async function chatOf(
  erasure: Erasure,
  id: string,
  current: Conversations,
  sameName: SameName,
  uses: readonly IdUse[],
): Promise<Chat> {
  const { port, request } = erasure;
  const currentIds = current.map(({ plan }) => plan.id);
  const unjoinedIds = current.filter(({ isUnjoined }) => isUnjoined === true).map(({ plan }) => plan.id);
  const compared = sameName.namesakes.filter((row) => !unjoinedIds.includes(row.id));
  const found = [...current, ...(await plannedFromLinks(erasure, sameName, uses, currentIds))];
  const namedLinks = uses.filter(({ isNamed }) => isNamed).map(({ link }) => link);
  const { links, ...spared } = await withoutOtherPeople(erasure, found, namedLinks);
  const rankOf = ({ plan, isNamed }: ChatConversation): number =>
    plan.source !== "otel" ? 1 : isNamed ? 2 : 0;
  const plans = new Map<string, Plan>();
  const stays = request.onlyTraces === true ? [] : [...spared.stays];
  for (const { plan: whole, isNamed } of spared.conversations.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const plan = request.onlyTraces === true ? await withOnlyTraces(port, whole) : whole;
    if (request.onlyTraces === true && plan.parts.length === 0) continue;
    const missing = !isNamed && request.keepDeniedHalves === true ? missingScopes(port, plan.parts) : [];
    if (missing.length === 0) plans.set(plan.id, plan);
    else {
      stays.push({ contextId: plan.id, why: "is part of the same chat, and this token may not erase it" });
      port.gaps.add(`${plan.id} stays; repeat the erasure with the scopes ${missing.join(" ")}`);
    }
  }
  const namesPlanned = ({ conversations, doubtful, unrelated = [] }: ChatLink): boolean =>
    [...conversations.map((each) => each.id), ...doubtful, ...unrelated].some((each) => plans.has(each));
  stays.push(...(sameName.stays ?? []), ...plans.values().flatMap(staysOfPlan));
  return {
    id,
    plans: [...plans.values()],
    stays: [...stays, ...staysOfDoubt(erasure, compared, currentIds, links)],
    currentId: current.length > 0 && !spared.keepsStored && tracePrefixOf(id) === undefined ? id : undefined,
    links,
    otherLinks: sameName.links.filter((link) => !links.includes(link) && namesPlanned(link)),
    idsWithoutUser: sameName.namesakes
      .filter((row) => plans.has(row.id) && plans.get(row.id)?.keepsTraces !== true && isLoneWithoutUser(row))
      .map((row) => row.id),
  };
}

/** A conversation without talk may be missing from the list. */
function isLoneWithoutUser({ twins, users, steps }: Row): boolean {
  return twins.length === 0 && users.length === 0 && steps.some(({ kind }) => kind === "user");
}

async function planOfGiven(erasure: Erasure, id: string, isLinked: boolean): Promise<Plan> {
  const { id: main = id, source } = (await ownerOf(erasure.port, id)) ?? {};
  if (main !== id)
    throw wrongConversation(id, `is a part of the conversation ${JSON.stringify(main)}`, "give that id");
  const plan = await planOf(erasure, { id, source });
  const hasOtherParts = plan.parts.some(({ role, isErased }) => role !== "main" || isErased);
  if (source !== undefined || isLinked || hasOtherParts) return plan;
  if (plan.parts.length === 0) throw noConversation(id);
  const remedy = 'erase it as a context, as "converge-ledger erase CTX" does';
  throw wrongConversation(id, "is no conversation", remedy);
}

function wrongConversation(id: string, fault: string, remedy: string): LedgerError {
  const facts = { field: "conversation_id", value: id, remedy };
  return refused("ERASURE_SUBJECT_INVALID", `${quote(id)} ${fault}`, facts);
}

function staysOfPlan(plan: Plan): Stay[] {
  const { id, parts, keepsTraces, sparedTurns, doubtfulTurns = [], doubtfulRefused = [], stays = [] } = plan;
  const why = "has spans that are common to this chat and others, and may quote it";
  const kept = parts.flatMap(({ contextId, commonSpans = 0 }) => (commonSpans > 0 ? { contextId, why } : []));
  if (keepsTraces === true && sparedTurns === undefined)
    kept.push({ contextId: id, why: "keeps its log records, and the traces of another use of this id" });
  return [...kept, ...doubtfulTurns, ...doubtfulRefused, ...stays];
}

/** Names the namesakes that may belong to the chat. It is a gap if damage or size has prevented the comparison. */
function staysOfDoubt(
  { port, request }: Erasure,
  namesakes: readonly Row[],
  ownIds: readonly string[],
  links: readonly ChatLink[],
): Stay[] {
  const doubtful = new Set(links.flatMap((link) => link.doubtful));
  for (const conversation of namesakes.filter(({ id }) => ownIds.includes(id)))
    for (const other of doubtfulOf(conversation, namesakes)) {
      doubtful.add(other.id);
      const gap = conversation.gap ?? other.gap;
      if (gap !== undefined && !other.users.some((user) => user === request.user))
        port.gaps.add(`${other.id} may be the other half of ${conversation.id}, and stays: ${gap.text}`);
    }
  const whyOf = (row: Row): string =>
    isTraced(row) && row.users.length > 1
      ? "may have turns of the chat beside those of other users; erase it by its id with its user"
      : "may be the other half of the chat; erase it by its id if it is";
  return namesakes.flatMap((row) => (doubtful.has(row.id) ? { contextId: row.id, why: whyOf(row) } : []));
}

/** Names each context once, and none that another of the chats erases whole. */
export function withoutErasedStays(chats: readonly Chat[]): Chat[] {
  const taken = wholeContextsOf(partsOf(chats));
  return chats.map((chat) => {
    const stays = chat.stays.filter(({ contextId }) => !taken.has(contextId));
    for (const { contextId } of stays) taken.add(contextId);
    return { ...chat, stays };
  });
}
