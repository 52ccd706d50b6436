/**
 * Remembers the list that was shown last, for the links of a conversation to its neighbours.
 *
 * @module
 */

import { signal } from "@preact/signals";
import type { ConversationSummary } from "../../src/client/conversations.ts";
import { address, contextLink, conversationLink } from "../shell/router.ts";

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

/** The filters of a list that select answers within a conversation. Its page takes them too. */
export const answerFilters = ["failed", "error", "finish", "feedback", "label", "tool", "model"];

/** Leads to a conversation: in a search to the message that has the words, and otherwise to the answer that the `list` is filtered by. */
export function rowLink({ id, match }: ConversationSummary, words: string, list = address.value): string {
  if (match !== undefined) return conversationLink(match.context, match.sequence, { words });
  const filters = Object.fromEntries(answerFilters.map((name) => [name, list.searchParams.getAll(name)]));
  return contextLink(id, undefined, { view: "conversation", ...filters });
}

/** Returns undefined if the conversation is not in the last list. */
export function neighboursOf(conversationId: string): Neighbours | undefined {
  if (lastList.value === undefined) return undefined;
  const { link, conversations, words } = lastList.value;
  const index = conversations.findIndex(({ id, twins, match }) =>
    [id, ...twins, match?.context].includes(conversationId),
  );
  if (index < 0) return undefined;
  const [previous, next] = [conversations[index - 1], conversations[index + 1]].map(
    (summary) => summary && rowLink(summary, words, new URL(link)),
  );
  return { list: link, previous, next };
}
