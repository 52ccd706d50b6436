/**
 * Keeps the links between conversations while they are erased, so that a repeated request finds the rest from any id, user or prefix.
 *
 * @module
 */

import { asError } from "../../../core/errors.ts";
import type { Chat } from "../model/chat.ts";
import type { Erasure } from "../model/port.ts";
import { hasConversation, isStored, type ChatLink, type StoredLink } from "../model/chat-link.ts";

const hiddenText =
  "a chat is both stored and traced, and the part that this token may not read stays; repeat the erasure with the scopes for both";

/** Returns the added links. A link that fails, as on a full disk, does not stop the erasure. */
export async function linkChats({ port, notices }: Erasure, chats: readonly Chat[]): Promise<StoredLink[]> {
  const links: (StoredLink | undefined)[] = [];
  try {
    for (const chat of chats) {
      for (const link of chat.links) if (!isStored(link)) links.push(await port.links.add(link));
      for (const link of linksOnKeptTraces(chat)) if (!isStored(link)) await port.links.add(link);
      if (chat.currentId !== undefined) links.push(await port.links.linkChat(chat.currentId));
    }
  } catch (error) {
    port.signal.throwIfAborted();
    notices.add(
      `if the stored chat or its traces stay, only their own id finds them: ${asError(error).message}`,
    );
  }
  return links.filter((link) => link !== undefined);
}

/** They lead an earlier user of the id to the traces that stay, and must outlast the stored chat. */
function linksOnKeptTraces({ plans, otherLinks }: Chat): ChatLink[] {
  const keeping = plans.filter(({ keepsTraces }) => keepsTraces === true);
  return otherLinks.filter((link) => keeping.some(({ id }) => hasConversation(link, id)));
}

/** The traces before a link's `sinceMs` may be the same user's, so the link stays and names them in each repetition. */
function settledIdsOf({ plans, links }: Chat): string[] {
  const isBounded = links.some(({ sinceMs }) => sinceMs !== undefined);
  return plans.filter(({ keepsTraces }) => !(isBounded && keepsTraces === true)).map(({ id }) => id);
}

/** After a gap, only the links go whose conversations are all erased. */
export async function releaseLinks(
  { port }: Erasure,
  chats: readonly Chat[],
  added: readonly StoredLink[],
): Promise<void> {
  const links = [...chats.flatMap((chat) => chat.links.filter(isStored)), ...added];
  for (const link of links) if (await port.links.hasHiddenConversation(link)) port.gaps.add(hiddenText);
  const settled = new Set(port.gaps.size > 0 ? [] : chats.flatMap(settledIdsOf));
  const plans = chats.flatMap((chat) => chat.plans);
  const shared = plans.filter(({ sparedTurns }) => sparedTurns !== undefined).map(({ id }) => id);
  const ofOthers = chats.flatMap(({ otherLinks }) => otherLinks.filter(isStored));
  try {
    await port.links.release(links, settled, shared);
    await port.links.release(ofOthers, new Set());
  } catch (error) {
    port.signal.throwIfAborted();
    port.gaps.add(`the links from the erased chats to their traces stay: ${asError(error).message}`);
  }
}
