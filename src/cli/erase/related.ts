import { nameOf } from "../../adapters/names.ts";
import { clientPort } from "../../conversations/client-port.ts";
import { conversationIdOf } from "../../conversations/members.ts";
import { adkUserPrefixOf } from "./parts.ts";
import type { Plan } from "./plan.ts";
import { ifAllowed, type Reader, stateOf, tracesNaming } from "./reads.ts";

/** Where the adapters store a conversation unless they are given another prefix. */
const defaultPrefixes = [
  "langgraph/",
  "openai/",
  "streams/",
  "pydantic/conversations/",
  "pydantic/histories/",
];
const namesake = "has the same id; to erase it, give it to --conversation";
const ofUser = "may hold data of the user; to erase it, give it to erase";

/** Returns the contexts that stay although they may be about the same chat or person, each with the reason. */
export async function relatedContexts(
  reader: Reader,
  plans: readonly Plan[],
  user: string | undefined,
): Promise<Map<string, string>> {
  const port = clientPort(reader.client, reader);
  const planned = new Set(
    plans.flatMap(({ parts }) =>
      parts.filter(({ role }) => role !== "memories").map((part) => part.contextId),
    ),
  );
  const related = new Map<string, string>();
  const add = async (contextId: string | undefined, why: string): Promise<void> => {
    if (contextId === undefined || planned.has(contextId) || related.has(contextId)) return;
    if ((await ifAllowed(stateOf(reader, contextId)))?.isErased === false) related.set(contextId, why);
  };
  for (const { id, name } of plans) {
    const adkUser = adkUserPrefixOf(id);
    for (const kind of adkUser === undefined ? [] : ["state", "memory"]) await add(adkUser + kind, ofUser);
    if (name === undefined) continue;
    for (const prefix of defaultPrefixes) await add(prefix + (await nameOf(name)), namesake);
    for (const trace of await tracesNaming(reader, "otel/", name)) {
      if (planned.has(trace)) continue;
      const main = await conversationIdOf(port, trace);
      await add(main, namesake);
      // One trace is enough to find the conversation, unless the pointers are erased.
      if (main !== trace) break;
    }
  }
  if (user === undefined) return related;
  // The namespaces of LangGraph's store, and ADK's state and memory, have the user's id between slashes.
  const segment = `/${await nameOf(user)}/`;
  for await (const contextId of port.contexts(""))
    if (`/${contextId}/`.includes(segment)) await add(contextId, ofUser);
  return related;
}
