/**
 * Remembers the list that was shown last, for the links of a conversation to its neighbours.
 *
 * @module
 */

import { signal } from "@preact/signals";
import type { ConversationSummary } from "../../src/client/conversations.ts";
import { contextLink, conversationLink } from "../shell/router.ts";

interface ShownList {
  readonly link: string;
  readonly conversations: readonly ConversationSummary[];
  readonly words: string;
}

/** Addresses. */
export interface Neighbours {
  readonly list: string;
  readonly previous: string | undefined;
  readonly next: string | undefined;
}

export const lastList = signal<ShownList | undefined>(undefined);

/** Leads to a conversation; in a search, to the message that has the words. */
export function rowLink({ id, match }: ConversationSummary, words: string): string {
  if (match === undefined) return contextLink(id, undefined, { view: "conversation" });
  return conversationLink(match.context, match.sequence, { words });
}

/** Returns undefined if the conversation is not in the last list. */
export function neighboursOf(conversationId: string): Neighbours | undefined {
  if (lastList.value === undefined) return undefined;
  const { link, conversations, words } = lastList.value;
  const index = conversations.findIndex(({ id, twins, match }) =>
    [id, ...twins, match?.context].includes(conversationId),
  );
  if (index < 0) return undefined;
  const [previous, next] = [conversations[index - 1], conversations[index + 1]];
  return { list: link, previous: previous && rowLink(previous, words), next: next && rowLink(next, words) };
}
