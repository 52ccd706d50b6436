/**
 * The list has a trace whose pointers are gone under the trace's own id, outside the prefix of its conversation. An interrupted
 * erasure leaves such a trace, because the trace that names the user goes last.
 *
 * @module
 */

import { foldersOf } from "../../catalog/keys.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { spansOfConversation } from "../formats/otel/messages.ts";
import { usersOfSpans } from "../formats/otel/trace.ts";
import { readTrace } from "../read-context.ts";
import type { ListedChat } from "./port.ts";
import type { Erasure } from "./request.ts";
import { listedIds } from "./user-search.ts";

/** Returns the listed traces outside the request's prefix that have a conversation of the user within it, other than the `listed` ones. */
export async function tracesWithoutPointers(
  erasure: Erasure,
  user: string,
  listed: readonly ListedChat[],
): Promise<ListedChat[]> {
  const { port } = erasure;
  const { prefix = "" } = erasure.request;
  const known = new Set(listed.flatMap(({ id, twins }) => [id, ...twins]));
  const found: ListedChat[] = [];
  for (const root of foldersOf(prefix)) {
    const traces = `${root}traces/`;
    if (traces.startsWith(prefix) || !port.mayReadWithin(traces)) continue;
    for await (const id of listedIds(erasure, user, traces)) {
      if (tracePrefixOf(id) !== root) continue;
      const trace = await port.read((outlines) => readTrace(outlines, id));
      const isMissed = (each: string): boolean =>
        each.startsWith(prefix) &&
        !known.has(each) &&
        usersOfSpans(spansOfConversation(each, [trace])).includes(user);
      if (trace.conversations.some(isMissed)) found.push({ id, twins: [] });
    }
  }
  return found;
}
