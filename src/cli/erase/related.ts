import { nameOf } from "../../adapters/names.ts";
import { notify } from "../notices.ts";
import { adkUserPrefixOf } from "./parts.ts";
import type { Plan } from "./plan.ts";
import { nameIn, type Reader } from "./reads.ts";

export interface Related {
  readonly contextId: string;
  readonly why: string;
}

/** Returns the contexts that stay although they may be about the same chat or person, each with the reason. */
export async function relatedContexts(reader: Reader, plans: readonly Plan[]): Promise<Related[]> {
  const { client, signal, port, options } = reader;
  const parts = plans.flatMap((plan) => plan.parts).filter(({ ranges }) => ranges === undefined);
  const erased = new Set(parts.map(({ contextId }) => contextId));
  const names = new Set(plans.map(({ id }) => nameIn(id)));
  const adkUsers = new Set(plans.map(({ id }) => adkUserPrefixOf(id)));
  const segment = options.user && (await nameOf(options.user));
  // A result of `recall` names the entries that it quotes.
  const quoting = new Set<string>();
  for (const id of erased) {
    const found = await client.search(`"${id}"`, { limit: 100, meaning: false, signal }).catch(() => {});
    const reference = new RegExp(String.raw`(?<![\w/-])${RegExp.escape(id)}@\d`);
    for (const { context, entry, excerpt } of found?.hits ?? [])
      if (reference.test(`${excerpt} ${Buffer.from(entry.payload).toString()}`)) quoting.add(context);
    if (found?.gaps.length === 0 && found.nextPageToken === "") continue;
    await notify(reader, "limited", 'the search for quotes is incomplete; "dump --text WORDS" finds all');
    break;
  }
  const related: Related[] = [];
  for await (const contextId of port.contexts("")) {
    if (erased.has(contextId)) continue;
    // The namespaces of LangGraph's store, and ADK's state and memory, have the user's id between slashes.
    const namesUser = contextId.split("/").some((each) => each === segment);
    if (namesUser || adkUsers.has(contextId.replace(/[^/]*$/, "")))
      related.push({ contextId, why: "may hold data of the user" });
    else if (names.has(nameIn(contextId))) related.push({ contextId, why: "has the same id" });
    else if (quoting.has(contextId)) related.push({ contextId, why: "may quote its entries" });
  }
  return related;
}
