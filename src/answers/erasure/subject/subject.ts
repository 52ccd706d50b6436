/**
 * The model's entry point: who is the subject of a request, which contexts and entries are theirs, and which are shared.
 *
 * @module
 */

import { ChosenStays } from "../copies/chosen-stays.ts";
import { findRelated, type Related } from "../copies/related.ts";
import { noteTracedOutside, tracesWithoutPointers } from "./traces-without-pointers.ts";
import { type Chat, partsOf, plansOf } from "../model/chat.ts";
import type { Erasure, ErasurePort, ListedChat } from "../model/port.ts";
import { checkRequest, type ErasureEvent, type ErasureRequest } from "../model/request.ts";
import { plannedConversations } from "../report.ts";
import { chatOfId, chatsOfUser, withoutErasedStays } from "./chats.ts";
import { reportHiddenRecords } from "./hidden-records.ts";
import { requireOneApplication, requireOneGroup, withCheckedPrefix } from "./one-person.ts";
import { lookUpLanes } from "../model/reads.ts";
import { usersIn } from "../model/conversation-users.ts";
import { contextsOf, hasWithheldPart, wholeContextsOf } from "../model/parts.ts";
import { leadsNowhere } from "./plan.ts";

/** Each is a question to the catalog. Further traces count as staying. */
const loneTraceLookUpsMax = 64;

/** One person, or one chat. A part without ranges is theirs alone; one with ranges is their share of a context. */
export interface Subject {
  /** Has the request as it is meant, and the gaps and notices so far. */
  readonly erasure: Erasure;
  readonly chats: readonly Chat[];
  /** Their entries outside these chats, and the contexts that may be theirs. */
  readonly related: Related;
  /** What the request takes of the latter. */
  readonly chosen: ChosenStays;
  /** A prefix of each application that has the user. */
  readonly applications: readonly string[];
  readonly conversationsWithoutUser: number | undefined;
}

/** It only reads. Throws SUBJECT_AMBIGUOUS if the request fits several people, and does not choose all of them. */
export async function* findSubject(
  port: ErasurePort,
  given: ErasureRequest,
  purpose: Pick<Erasure, "discloses" | "notePending">,
): AsyncGenerator<ErasureEvent, Subject> {
  checkRequest(given);
  const asked: Erasure = { ...purpose, port, request: given, notices: new Set(), tracedOutside: new Set() };
  // Beside a conversation, a user only selects turns.
  const request =
    given.conversationId === undefined ? await withCheckedPrefix(asked) : { ...given, user: undefined };
  const erasure = { ...asked, request };
  const chats = withoutErasedStays(yield* planChats(erasure, given.user));
  const [related, conversationsWithoutUser] = await lookUpLanes.all([
    () => findRelated(erasure, chats),
    () => countStayingWithoutUser(erasure, chats),
  ]);
  const applications = await requireOneApplication(erasure, chats, related.parts);
  const chosen = await ChosenStays.plan(erasure, chats, related);
  const allChats = [...chosen.chats, ...chats];
  await reportHiddenRecords(erasure, allChats);
  await noteTracedOutside(erasure, allChats, [...chosen.firstParts, ...related.parts, ...chosen.lastParts]);
  yield* chosen.chats.flatMap(plannedConversations);
  return { erasure, chats, related, chosen, applications, conversationsWithoutUser };
}

/** Of a conversation, it takes only the turns of `speaker`, if that is given. */
async function* planChats(erasure: Erasure, speaker?: string): AsyncGenerator<ErasureEvent, Chat[]> {
  const { request, port, notices } = erasure;
  const { conversationId: id = "", user } = request;
  if (user === undefined) {
    const ofSpeaker = { ...erasure, request: { ...request, user: speaker } };
    const found = await chatOfId(ofSpeaker, id, { sparesOthers: true });
    const chat = speaker === undefined ? await requireOneGroup(erasure, found) : found;
    if (speaker !== undefined && !hasWithheldPart(partsOf([chat]))) {
      const users = await Array.fromAsync(chat.plans, (plan) => usersIn(port, plan));
      if (users.flat().length > 0 && !users.flat().includes(speaker)) {
        notices.add(`no turn of ${id} names this user, so it is left as it is`);
        return [];
      }
    }
    yield* plannedConversations(chat);
    return [chat];
  }
  const chats: Chat[] = [];
  const planned = new Set<string>();
  for await (const found of chatsOfUser(erasure, yield* listChats(erasure, user), user)) {
    // The list has each trace of a conversation whose pointers are gone.
    const plans = found.plans.filter((plan) => !planned.has(plan.id) && !leadsNowhere(plan));
    const chat = { ...found, plans };
    for (const { id } of chat.plans) planned.add(id);
    chats.push(chat);
    yield* plannedConversations(chat);
  }
  return chats;
}

/** Returns the user's chats after their erasure, except those that are reported to stay. With `onlyTraces` the stored ones are meant to stay. */
export async function* leftChats(
  { erasure, chosen }: Subject,
  user: string,
): AsyncGenerator<ErasureEvent, string[]> {
  const reported = contextsOf(chosen.stays.filter(({ isListed }) => isListed));
  const listed = (yield* listChats(erasure, user)).filter(({ id, twins }) =>
    reported.isDisjointFrom(new Set([id, ...twins])),
  );
  if (erasure.request.onlyTraces !== true) return listed.map(({ id }) => id);
  const chats = await Array.fromAsync(chatsOfUser(erasure, listed, user));
  return plansOf(chats).flatMap(({ id, parts }) => (parts.some(({ isErased }) => !isErased) ? id : []));
}

async function* listChats(erasure: Erasure, user: string): AsyncGenerator<ErasureEvent, ListedChat[]> {
  const { port, request } = erasure;
  const chats: ListedChat[] = [];
  let [pageToken, examined] = ["", 0];
  for (;;) {
    const page = await port.chatsOf({ user, prefix: request.prefix ?? "", pageToken });
    chats.push(...page.chats.map(({ id, twins }) => ({ id, twins })));
    pageToken = page.nextPageToken;
    if (pageToken === "") return [...chats, ...(await tracesWithoutPointers(erasure, user, chats))];
    examined += page.examined;
    yield { case: "examined", value: examined };
  }
}

/** Counts the chats with the prefix that name no user, and stay after the erasure of a user. Returns undefined if that is not known. */
async function countStayingWithoutUser(
  { port, notices, request: { user, prefix = "" } }: Erasure,
  chats: readonly Chat[],
): Promise<number | undefined> {
  const listed = user === undefined ? undefined : await port.countWithoutUser(prefix, "recent");
  if (listed?.isExact === false)
    notices.add("the number of conversations that name no user may lack the newest changes of other chats");
  if (!listed?.count) return listed?.count;
  const hasPrefix = (id: string): boolean => id.startsWith(prefix);
  let erased = new Set(chats.flatMap((chat) => chat.idsWithoutUser).filter(hasPrefix)).size;
  // The list has a trace whose pointers are gone as a chat of its own.
  const traces = plansOf(chats)
    .flatMap(({ trace, parts }) => (trace === undefined ? [] : parts))
    .filter(
      ({ role, userAt, contextId }) => role === "trace" && userAt === undefined && hasPrefix(contextId),
    );
  for (const contextId of wholeContextsOf(traces).values().take(loneTraceLookUpsMax))
    erased += (await port.countWithoutUser(contextId, "exact"))?.count ?? 0;
  return Math.max(0, listed.count - erased);
}
