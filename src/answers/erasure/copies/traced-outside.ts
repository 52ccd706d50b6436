/**
 * The traced conversations and lone traces that name the user, but lack the request's prefix and belong to no chat within it.
 *
 * @module
 */

import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import type { Trace } from "../../../readers/formats/otel/trace.ts";
import { chatNameOf } from "../../../readers/twins/chat-name.ts";
import { areApart, prefixWordsOf } from "../../../readers/twins/prefixes.ts";
import { type Chat, partsOf, plansOf } from "../model/chat.ts";
import { haveOneTenant } from "../links/namesakes.ts";
import { isTraced } from "../model/chat-link.ts";
import { contextsOf, type Part, wholeContextsOf } from "../model/parts.ts";
import type { Erasure } from "../model/port.ts";
import type { Stays } from "./stays.ts";
import { conversationsOfUser, servicesNaming } from "../subject/traces-without-pointers.ts";
import { traceIn } from "../model/reads.ts";
import { folderOf } from "../model/names.ts";

const why = "names the user and the id of an erased chat, but no pointer links it to that chat";

/** A crash can leave a trace without pointers. Only its id ties it to a stored chat, so it is named and not erased. */
export async function nameUnlinkedTraces(
  erasure: Erasure,
  chats: readonly Chat[],
  stays: Stays,
): Promise<void> {
  const { port, request, tracedOutside = [] } = erasure;
  const planned = contextsOf(partsOf(chats));
  const stored = plansOf(chats).filter((plan) => !isTraced(plan));
  const byName = Map.groupBy(stored, ({ id }) => chatNameOf(id));
  const hasStoredChat = (traced: string): boolean =>
    (byName.get(chatNameOf(traced)) ?? []).some(
      ({ id, source }) =>
        !areApart(prefixWordsOf({ id, source }), prefixWordsOf({ id: traced, source: "otel" })),
    );
  for (const contextId of tracedOutside) {
    // A repetition no longer has the stored chat.
    const isChosen = stays.isChosen(contextId);
    if (tracePrefixOf(contextId) === undefined || planned.has(contextId)) continue;
    if (stored.length === 0 && !isChosen) continue;
    const own = conversationsOfUser(await traceIn(port, contextId), { user: request.user });
    if (own.some(({ id }) => isChosen || hasStoredChat(id))) await stays.add("certain", contextId, why);
  }
}

/** Adds a notice for each service in which some stay. It takes all chats and other parts of the plan. */
export async function noteTracedOutside(
  { port, request: { user, prefix = "" }, notices, tracedOutside = new Set() }: Erasure,
  chats: readonly Chat[],
  otherParts: readonly Part[],
): Promise<void> {
  const parts = [...partsOf(chats), ...otherParts];
  const touched = contextsOf(parts);
  const taken = new Set([...plansOf(chats).map(({ id }) => id), ...wholeContextsOf(parts)]);
  for (const id of tracedOutside.difference(taken)) {
    const trace = tracePrefixOf(id) === undefined ? undefined : await traceIn(port, id);
    // Without a conversation, the planned records are the user's.
    if (trace?.conversations.length === 0 && touched.has(id)) continue;
    const ids = trace === undefined ? [id] : placesOf(trace, user).filter((each) => !taken.has(each));
    for (const folder of ids.map(folderOf))
      if (haveOneTenant({ id: prefix, source: undefined }, { id: folder, source: "otel" }))
        notices.add(
          `traced conversations in ${folder} name this user too, and stay: they lack the prefix; repeat the call with the prefix ${folder}`,
        );
  }
}

/** Returns the user's conversations in a trace, or else the folders of the services that name the user. */
function placesOf(trace: Trace, user: string | undefined): string[] {
  const own = conversationsOfUser(trace, { user }).map(({ id }) => id);
  return own.length > 0 ? own : servicesNaming(trace, user);
}
