/**
 * Finds the links of the chats that an erasure names.
 *
 * @module
 */

import { nameOf } from "../../../adapters/names.ts";
import type { Row } from "../../../readers/rows/row.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { unlessDenied } from "../../../readers/members.ts";
import { writtenAgain } from "../late/written-again.ts";
import { folderOf, nameIn } from "../model/names.ts";
import type { Stay } from "../model/parts.ts";
import type { Erasure, ErasurePort } from "../model/port.ts";
import { linkOfTombstones, withLateJoins } from "./late-joins.ts";
import { hasConversation, namesUser, type ChatLink } from "../model/chat-link.ts";

/** All that is known about the chats of one name. */
export interface SameName {
  readonly namesakes: readonly Row[];
  /** The oldest first. Those without a sequence are not stored yet. */
  readonly links: readonly ChatLink[];
  /** The contexts that may be the user's, such as those that may have got the user's words since an earlier erasure. */
  readonly stays?: readonly Stay[];
}

interface LinkedChat {
  readonly id: string;
  readonly sameName: SameName;
}

/** `erasedIds` may be stored chats that were erased without a link. */
export async function sameNameOf(
  port: ErasurePort,
  id: string,
  erasedIds: readonly string[] = [],
): Promise<SameName> {
  if (tracePrefixOf(id) !== undefined) return { namesakes: [], links: [] };
  const namesakes = await port.links.namesakesOf(id);
  const known: ChatLink[] = await port.links.linksNamed(id);
  const links = [...known];
  for (const erasedId of erasedIds.filter((each) => !known.some((link) => hasConversation(link, each)))) {
    const link = await unlessDenied(linkOfTombstones(port, erasedId));
    if (link !== undefined) known.push(link);
  }
  // An amended link has the time of its original.
  const newest = new Map(known.map((link) => [`${link.atMs} ${link.conversations[0]?.id}`, link]));
  for (const link of newest.values()) {
    const amended = await withLateJoins(port, link, namesakes, known);
    if (amended !== undefined) links.push(amended);
  }
  return { namesakes, links: links.toSorted((a, b) => a.atMs - b.atMs) };
}

/** Yields the user's chats that have or had a conversation with the request's prefix, by that conversation. `listedIds` are the conversations in the list. */
export async function* linkedChatsOf(
  erasure: Erasure,
  user: string,
  listedIds: ReadonlySet<string>,
): AsyncGenerator<LinkedChat, void> {
  const { port, request, notices } = erasure;
  const { prefix = "" } = request;
  const met = new Set(listedIds);
  function* newChatsIn(sameName: SameName): Generator<LinkedChat, void> {
    for (const { conversations } of sameName.links.filter((link) => namesUser(link, user))) {
      const conversation = conversations.find(({ id }) => id.startsWith(prefix));
      if (conversation === undefined) continue;
      if (!conversations.some(({ id }) => met.has(id))) yield { id: conversation.id, sameName };
      for (const { id } of conversations) met.add(id);
    }
  }
  for (const link of await port.links.linksOfUser(user)) {
    const [conversation] = link.conversations;
    if (conversation !== undefined && !met.has(conversation.id))
      yield* newChatsIn(await sameNameOf(port, conversation.id));
  }
  for await (const { id, link, stays } of writtenAgain(erasure, user)) {
    const unplanned = stays.filter(({ contextId }) => !met.has(contextId));
    if (link !== undefined && !met.has(id)) {
      met.add(id);
      const { namesakes, links } = await sameNameOf(port, id);
      yield { id, sameName: { namesakes, links: [...links, link], stays: unplanned } };
    } else if (unplanned.length > 0) yield { id, sameName: { namesakes: [], links: [], stays: unplanned } };
  }
  if (prefix === "") return;

  const traced = await port.links.tracedAloneOf(user);
  if (traced === undefined)
    notices.add("without the catalog, the traces of deleted threads may stay outside the prefix");
  const folders = new Set([prefix, ...listedIds].filter((id) => id.startsWith(prefix)).map(folderOf));
  for (const tracedId of (traced ?? []).filter((id) => !met.has(id) && !id.startsWith(prefix))) {
    const name = await nameOf(nameIn(tracedId));
    const storedIds = Array.from(folders, (folder) => folder + name);
    yield* newChatsIn(await sameNameOf(port, tracedId, storedIds));
    if (!met.has(tracedId)) erasure.tracedOutside?.add(tracedId);
  }
}
