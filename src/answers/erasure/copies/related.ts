/**
 * The entries outside the erased conversations that may be about the same chat or person.
 *
 * @module
 */

import { onAll } from "../../../record/access/scopes.ts";
import { takesRelated } from "../model/request.ts";
import { nameAdkUsers } from "../stores/adk-stays.ts";
import { Application } from "../subject/application.ts";
import { ChatUsers } from "./chat-users.ts";
import { type Chat, partsOf, type Plan, plansOf } from "../model/chat.ts";
import { feedbackPartsOf } from "../subject/feedback-parts.ts";
import { classifyForks, sharesMessages } from "./forks.ts";
import { divideCopies } from "./known-copies.ts";
import { planOutsideEvaluations } from "./outside-evaluations.ts";
import { contextsOf, type KnownCopy, type Part, type Stay, wholeContextsOf } from "../model/parts.ts";
import type { Erasure } from "../model/port.ts";
import { SameIds } from "./same-ids.ts";
import { Stays } from "./stays.ts";
import { planItems } from "../stores/store-items.ts";
import { nameUnlinkedTraces } from "../subject/traces-without-pointers.ts";
import { reportUnfinishedValues } from "./unfinished-values.ts";
import { planUserRecords } from "./user-records.ts";
import type { UserSearch } from "../subject/user-search.ts";
import { lookUpLanes, mayErase, unlessFailed } from "../model/reads.ts";

export interface Related {
  /** They are erased before the conversations, except those with `isLast`. */
  readonly parts: readonly Part[];
  readonly stays: readonly Stay[];
  /** The known copies that are not among the parts. */
  readonly copies: readonly KnownCopy[];
  /** The forks that have nothing of their own, and that the caller may erase. They go as if `also` had them. */
  readonly mereForks: readonly string[];
}

const unsearched = {
  quotes:
    'the search for quotes is incomplete: other chats may have recalled this text; "dump --text WORDS" finds all',
  duplicates: 'other records of the chat\'s model calls were not searched; "dump --text WORDS" finds them',
  strays: 'traces that name no conversation were not searched; "dump --text WORDS" finds them',
};
const uncheckedText = "the search for copies has not reached all contexts; repeat the erasure";

export async function findRelated(erasure: Erasure, chats: readonly Chat[]): Promise<Related> {
  const { port, request } = erasure;
  const { user } = request;
  const all = port.may(onAll("read")) ? port : port.unrestricted();
  const plans = plansOf(chats);
  const planned = plans.flatMap((plan) => plan.parts);
  const erased = wholeContextsOf(planned);
  const ofChats = chats.flatMap((chat) => chat.stays);
  // Nobody should be led to erase an id that other people keep.
  const shared = plans.filter(({ sparedTurns }) => sparedTurns !== undefined).map(({ id }) => id);
  const stays = new Stays(erasure, [...erased, ...shared, ...ofChats.map(({ contextId }) => contextId)]);
  const search = user === undefined ? undefined : searchOf(erasure, chats, user, stays);
  const sameIds = new SameIds(erasure, chats, search?.chatUsers ?? new ChatUsers(port));

  if (search) await nameUnlinkedTraces(erasure, chats, stays);
  const [, items, [records, evaluations], forks, quoters] = await lookUpLanes.all([
    () => nameRepetitions(erasure, plans, stays),
    async () => (search ? await planItems(search, plans, all) : []),
    async () => {
      const own = search ? await recordPartsOf(search) : [];
      return [own, await planOutsideEvaluations(all, [...planned, ...own], stays)] as const;
    },
    () => classifyForks(all, plans, user !== undefined),
    () => unlessFailed(port, port.quotersOf(erased)),
    async () => search && (await sameIds.noteLoneTraces()),
  ]);
  if (search && erasure.discloses !== true) await reportUnfinishedValues(search, plans, items);
  await nameAdkUsers(port, plans, stays);
  for (const id of forks.all) await stays.add("copy", id, sharesMessages);
  const found = { parts: [...items, ...evaluations], forks: forks.known };
  const { parts: copyParts, copies } = await divideCopies(erasure, plans, found, stays);
  const parts = [...copyParts, ...records];
  if (all !== port && all.gaps.size > 0) port.gaps.add(uncheckedText);
  await sameIds.nameContexts(stays);
  for (const id of quoters?.contextIds ?? []) await stays.add("copy", id, "may quote its entries");
  if (quoters?.isComplete !== true) erasure.notices.add(unsearched.quotes);

  const alsoErased = wholeContextsOf(parts);
  const takesForks = takesRelated(request) && !erasure.discloses;
  const mereForks = forks.mere.filter((id) => takesForks && mayErase(port, id));
  const left = [...ofChats, ...stays.all].filter(({ contextId }) => !alsoErased.has(contextId));
  return { parts, copies, mereForks, stays: left };
}

/** Returns only the user's items that the caller may erase, and only beside chats whose frameworks have stores. */
export async function itemsOf(erasure: Erasure, chats: readonly Chat[]): Promise<Part[]> {
  const { port, request } = erasure;
  const plans = plansOf(chats);
  const hasStore = plans.some(({ source }) => source === "langgraph" || source === "adk");
  if (request.user === undefined || !hasStore || !takesRelated(request)) return [];
  const parts = await planItems(searchOf(erasure, chats, request.user, new Stays(erasure, [])), plans);
  return parts.filter((part) => mayErase(port, part.contextId));
}

/** Names the traces that repeat a question, and the second records of model calls. Any sender can copy these, so they are not erased. */
async function nameRepetitions(erasure: Erasure, plans: readonly Plan[], stays: Stays): Promise<void> {
  const { port, request, notices } = erasure;
  const whole = plans.filter(({ source, keepsTraces }) => source !== undefined && keepsTraces !== true);
  if (whole.length === 0) return;
  const planned = contextsOf(plans.flatMap(({ parts }) => parts));
  const duplicates = await unlessFailed(port, port.duplicatesOf(whole, request.user !== undefined));
  if (duplicates === undefined) notices.add(unsearched.duplicates);
  for (const id of duplicates?.difference(planned) ?? [])
    await stays.add("certain", id, "has a second record of a model call of the chat, with its text");
  const strays = await unlessFailed(port, port.straysOf(plans));
  if (strays === undefined) notices.add(unsearched.strays);
  for (const id of strays ?? [])
    await stays.add("certain", id, "names no conversation, and repeats a question of the chat at its time");
}

function searchOf(erasure: Erasure, chats: readonly Chat[], user: string, stays: Stays): UserSearch {
  const application = new Application(erasure.request.prefix ?? "", plansOf(chats));
  const planned = Map.groupBy(partsOf(chats), ({ contextId }) => contextId);
  return { ...erasure, user, stays, chatUsers: new ChatUsers(erasure.port), application, planned };
}

async function recordPartsOf(search: UserSearch): Promise<Part[]> {
  const found = await planUserRecords(search);
  const parts = [...(await feedbackPartsOf(search.port, found, false)), ...found];
  const sizeOf = async ({ contextId }: Part) => (await search.port.stateOf(contextId))?.size;
  return await Array.fromAsync(parts, async (part) =>
    part.ranges ? part : { ...part, entries: await sizeOf(part) },
  );
}
