/**
 * The entries outside the erased conversations that may be about the same chat or person.
 *
 * @module
 */

import { foldersOf } from "../../catalog/keys.ts";
import { adkUserPrefixOf } from "../formats/adk/copies.ts";
import { conversationSegmentOf } from "../formats/otel/pointers.ts";
import { Application } from "./application.ts";
import type { Chat } from "./chats.ts";
import { feedbackPartsOf } from "./feedback-parts.ts";
import { findForks, sharesMessages } from "./forks.ts";
import { nameIn } from "./names.ts";
import { planOutsideEvaluations } from "./outside-evaluations.ts";
import type { Part, Stay } from "./parts.ts";
import type { Plan } from "./plan.ts";
import type { ErasurePort } from "./port.ts";
import { contextsQuoting } from "./quotes.ts";
import type { Erasure } from "./request.ts";
import { Stays } from "./stays.ts";
import { mayHoldUserData, StoreItems } from "./store-items.ts";
import { planUserRecords } from "./user-records.ts";
import type { UserSearch } from "./user-search.ts";

export interface Related {
  /** They are erased before the conversations, and not planned again. */
  readonly parts: readonly Part[];
  readonly stays: readonly Stay[];
  readonly conversationsWithoutUser?: number | undefined;
}

/** Each is a question to the catalog. Further traces count as staying. */
const loneTraceLookUpsMax = 64;

export async function findRelated(erasure: Erasure, chats: readonly Chat[]): Promise<Related> {
  const { user, prefix = "" } = erasure.request;
  const plans = chats.flatMap((chat) => chat.plans);
  const planned = plans.flatMap((plan) => plan.parts);
  const erased = wholeContextsOf(planned);
  const ofChats = chats.flatMap((chat) => chat.stays);
  const stays = new Stays(erasure, [...erased, ...ofChats.map(({ contextId }) => contextId)]);

  const ofUser = user === undefined ? [] : await partsOfUser(erasure, user, plans, stays);
  const parts = [...ofUser, ...(await planOutsideEvaluations(erasure.port, [...planned, ...ofUser], stays))];
  await nameAdkUsers(plans, stays);
  for (const id of await findForks(erasure.port, plans)) await stays.add("copy", id, sharesMessages);
  await nameNamesakes(erasure, plans, stays);
  for await (const contextId of contextsQuoting(erasure, erased))
    await stays.add("copy", contextId, "may quote its entries");

  if (user !== undefined) await noteLoneTraces(erasure, prefix, plans);

  const alsoErased = wholeContextsOf(parts);
  return {
    parts,
    stays: [...ofChats, ...stays.all].filter(({ contextId }) => !alsoErased.has(contextId)),
    conversationsWithoutUser: user === undefined ? undefined : await countStayingWithoutUser(erasure, chats),
  };
}

async function countStayingWithoutUser(
  { port, request: { prefix = "" } }: Erasure,
  chats: readonly Chat[],
): Promise<number | undefined> {
  const listed = await port.countWithoutUser(prefix);
  const erased = new Set(chats.flatMap((chat) => chat.idsWithoutUser).filter((id) => id.startsWith(prefix)));
  if (listed === undefined || listed === 0) return listed;
  const traces = await countErasedLoneTraces(
    port,
    prefix,
    chats.flatMap((chat) => chat.plans),
  );
  return Math.max(0, listed - erased.size - traces);
}

/** Counts the planned traces with the prefix that the list has as chats without a user, because their pointers are gone. */
async function countErasedLoneTraces(
  port: ErasurePort,
  prefix: string,
  plans: readonly Plan[],
): Promise<number> {
  const traces = plans
    .filter(({ trace }) => trace !== undefined)
    .flatMap(({ parts }) => parts)
    .filter(
      ({ role, userAt, contextId }) =>
        role === "trace" && userAt === undefined && contextId.startsWith(prefix),
    );
  let count = 0;
  for (const contextId of wholeContextsOf(traces).values().take(loneTraceLookUpsMax))
    count += (await port.countWithoutUser(contextId)) ?? 0;
  return count;
}

async function partsOfUser(
  erasure: Erasure,
  user: string,
  plans: readonly Plan[],
  stays: Stays,
): Promise<Part[]> {
  const application = new Application(erasure.request.prefix ?? "", plans);
  const planned = Map.groupBy(
    plans.flatMap((plan) => plan.parts),
    ({ contextId }) => contextId,
  );
  const search: UserSearch = { ...erasure, user, application, planned, stays };
  const found = [...(await new StoreItems(search).plan()), ...(await planUserRecords(search))];
  const parts = [...(await feedbackPartsOf(erasure.port, found, false)), ...found];
  return await Array.fromAsync(parts, async (part) =>
    part.ranges === undefined
      ? { ...part, entries: (await erasure.port.stateOf(part.contextId))?.size }
      : part,
  );
}

/** A trace whose pointers have expired leads to no stored chat, and is listed outside the application's prefix. */
async function noteLoneTraces(
  { port, notices }: Erasure,
  prefix: string,
  plans: readonly Plan[],
): Promise<void> {
  for (const traces of foldersOf(prefix).map((folder) => `${folder}otel/traces/`)) {
    if (traces.startsWith(prefix) || !port.mayReadWithin(traces)) continue;
    const listed = (await port.countWithoutUser(traces)) ?? 0;
    const count = listed === 0 ? 0 : listed - (await countErasedLoneTraces(port, traces, plans));
    if (count > 0)
      notices.add(
        `traces in ${traces} that name no user and are in no listed conversation stay: ${count}; search for the person`,
      );
  }
}

/** A session may have written to the state and the memory of its user. */
async function nameAdkUsers(plans: readonly Plan[], stays: Stays): Promise<void> {
  for (const prefix of new Set(plans.flatMap(({ id }) => adkUserPrefixOf(id) ?? [])))
    for (const name of ["memory", "state"]) await stays.add("doubtful", prefix + name, mayHoldUserData);
}

async function nameNamesakes({ port }: Erasure, plans: readonly Plan[], stays: Stays): Promise<void> {
  if (plans.length === 0) return;
  const names = new Set(plans.map(({ id }) => nameIn(id)));
  const labels = new Set(plans.map(({ id }) => conversationSegmentOf(id)));
  for await (const contextId of port.labelled([...labels])) {
    if (names.has(nameIn(contextId))) await stays.add("copy", contextId, "has the same id");
    if (stays.isCut("copy")) return;
  }
}

function wholeContextsOf(parts: readonly Part[]): Set<string> {
  return new Set(parts.filter(({ ranges }) => ranges === undefined).map(({ contextId }) => contextId));
}
