/**
 * The list has a trace whose pointers are gone under the trace's own id, outside the prefix of its conversation. An interrupted
 * erasure leaves such a trace, because the trace that names the user goes last.
 *
 * @module
 */

import { foldersOf } from "../../catalog/keys.ts";
import { tracePrefixOf } from "../../core/trace-contexts.ts";
import { spansOfConversation } from "../formats/otel/messages.ts";
import { type Trace, usersOfSpans } from "../formats/otel/trace.ts";
import { unlessDenied } from "../members.ts";
import { readTrace } from "../read-context.ts";
import type { ListedChat } from "./port.ts";
import type { Erasure, ErasureRequest } from "./request.ts";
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
      if (conversationsOfUser(trace, erasure.request).some((each) => !known.has(each)))
        found.push({ id, twins: [] });
    }
  }
  return found;
}

/** Returns the conversations of a trace that have the request's prefix, and whose own spans name its user. */
export function conversationsOfUser(trace: Trace, { user, prefix = "" }: ErasureRequest): string[] {
  return trace.conversations.filter(
    (id) =>
      id.startsWith(prefix) && usersOfSpans(spansOfConversation(id, [trace])).some((each) => each === user),
  );
}

export function sharedTraceGap(traceId: string, conversations: readonly string[]): string {
  return `${traceId} has records of ${conversations.join(", ")}; give one of these to --conversation, or to the call`;
}

/** Takes a trace that no plan has. The list leaves out its conversations without pointers while its first one has a pointer. */
export async function reportUnlistedConversations({ port, request }: Erasure, trace: Trace): Promise<void> {
  const unlisted: string[] = [];
  for (const id of conversationsOfUser(trace, request))
    if ((await unlessDenied(port.stateOf(id)))?.isErased === true) unlisted.push(id);
  if (unlisted.length > 0) port.gaps.add(sharedTraceGap(trace.contextId, unlisted));
}
