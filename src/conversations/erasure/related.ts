/**
 * The entries outside the erased conversations that may be about the same chat or person.
 *
 * @module
 */

import { nameOf } from "../../adapters/names.ts";
import { adkUserPrefixOf } from "../formats/adk/copies.ts";
import type { Chat } from "./chats.ts";
import { nameIn } from "./names.ts";
import type { Part, Stay } from "./parts.ts";
import type { Erasure } from "./request.ts";

export interface Related {
  /** They are erased before the conversations, and not planned again, so they have no `size`. */
  readonly parts: readonly Part[];
  readonly stays: readonly Stay[];
  readonly conversationsWithoutUser?: number | undefined;
}

const quotesMax = 100;

export async function findRelated(erasure: Erasure, chats: readonly Chat[]): Promise<Related> {
  const { port, request } = erasure;
  const plans = chats.flatMap((chat) => chat.plans);
  const parts = plans.flatMap((plan) => plan.parts).filter(({ ranges }) => ranges === undefined);
  const erased = new Set(parts.map(({ contextId }) => contextId));
  const names = new Set(plans.map(({ id }) => nameIn(id)));
  const adkUsers = new Set(plans.map(({ id }) => adkUserPrefixOf(id)));
  const segment = request.user && (await nameOf(request.user));
  const quoting = await contextsQuoting(erasure, erased);
  const stays = chats.flatMap((chat) => chat.stays);
  const named = new Set(stays.map(({ contextId }) => contextId));
  await port.read(async (outlines) => {
    for await (const contextId of outlines.contexts("")) {
      if (erased.has(contextId) || named.has(contextId)) continue;
      // The namespaces of LangGraph's store, and ADK's state and memory, have the user's id between slashes.
      const namesUser = contextId.split("/").some((each) => each === segment);
      if (namesUser || adkUsers.has(contextId.replace(/[^/]*$/, "")))
        stays.push({ contextId, why: "may hold data of the user" });
      else if (names.has(nameIn(contextId))) stays.push({ contextId, why: "has the same id" });
      else if (quoting.has(contextId)) stays.push({ contextId, why: "may quote its entries" });
    }
  });
  return { parts: [], stays };
}

/** A result of `recall` names the entries that it quotes. */
async function contextsQuoting(
  { port, notices }: Erasure,
  erased: ReadonlySet<string>,
): Promise<Set<string>> {
  const quoting = new Set<string>();
  for (const id of erased) {
    const found = await port.search(id, quotesMax).catch(() => {});
    const reference = new RegExp(String.raw`(?<![\w/-])${RegExp.escape(id)}@\d`);
    for (const { contextId, text } of found?.hits ?? []) if (reference.test(text)) quoting.add(contextId);
    if (found?.isComplete === true) continue;
    notices.add('the search for quotes is incomplete; "dump --text WORDS" finds all');
    break;
  }
  return quoting;
}
