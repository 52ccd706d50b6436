import { nameOf } from "../../adapters/names.ts";
import { adkUserPrefixOf } from "./parts.ts";
import type { Plan } from "./plan.ts";
import { nameIn, type Reader } from "./reads.ts";

export interface Related {
  readonly contextId: string;
  readonly why: string;
}

/** Returns the contexts that stay although they may be about the same chat or person, each with the reason. */
export async function relatedContexts({ port, options }: Reader, plans: readonly Plan[]): Promise<Related[]> {
  const parts = plans.flatMap((plan) => plan.parts).filter(({ ranges }) => ranges === undefined);
  const erased = new Set(parts.map(({ contextId }) => contextId));
  const names = new Set(plans.map(({ id }) => nameIn(id)));
  const adkUsers = new Set(plans.map(({ id }) => adkUserPrefixOf(id)));
  const segment = options.user && (await nameOf(options.user));
  const related: Related[] = [];
  for await (const contextId of port.contexts("")) {
    if (erased.has(contextId)) continue;
    // The namespaces of LangGraph's store, and ADK's state and memory, have the user's id between slashes.
    if (
      adkUsers.has(contextId.replace(/[^/]*$/, "")) ||
      contextId.split("/").some((each) => each === segment)
    )
      related.push({ contextId, why: "may hold data of the user" });
    else if (names.has(nameIn(contextId))) related.push({ contextId, why: "has the same id" });
  }
  return related;
}
