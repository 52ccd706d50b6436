/**
 * Divides the marks among the servers of a database. A trace is read with its chat, whose id the trace's mark does not tell.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { CatalogStore, StaleMark } from "../../record/store/catalog-store.ts";
import type { Share } from "../../system/tasks/share.ts";
import { allIds } from "./id-ranges.ts";
import { markPages } from "./stored-rows.ts";

type MarkPages = AsyncIterable<readonly StaleMark[]>;

/** Of fewer marks in a page, a question would gain too little by leaving some to other servers. */
const backlogMarks = 64;

/**
 * Yields the marks of a share, with the traces last. A trace waits while another server has yet to read a chat that was marked no
 * later than the trace, because that reading may take its mark away.
 */
export async function* ownMarks(store: CatalogStore, share: Share): AsyncGenerator<StaleMark[], void> {
  let oldestOfOthers = Infinity;
  let oldestTrace = Infinity;
  for await (const marks of markPages(store, [allIds])) {
    const chats: StaleMark[] = [];
    for (const mark of marks) {
      if (isTrace(mark)) oldestTrace = Math.min(oldestTrace, mark.last);
      else if (share.isMine(mark.id)) chats.push(mark);
      else oldestOfOthers = Math.min(oldestOfOthers, mark.first);
    }
    yield chats;
  }
  if (oldestTrace >= oldestOfOthers) return;
  for await (const marks of markPages(store, [allIds]))
    yield marks.filter((mark) => isTrace(mark) && mark.last < oldestOfOthers && share.isMine(mark.id));
}

/** Yields all marks, until a page shows a backlog that other servers work on too. From there on it yields only the chats of the share. */
export async function* ownChatsOfBacklog(
  pages: MarkPages,
  share: Share,
  onBacklog: () => void,
): AsyncGenerator<readonly StaleMark[], void> {
  let isBacklog = false;
  for await (const marks of pages) {
    isBacklog ||=
      marks.length >= backlogMarks && marks.some((mark) => !isTrace(mark) && !share.isMine(mark.id));
    if (isBacklog) onBacklog();
    yield isBacklog ? marks.filter((mark) => !isTrace(mark) && share.isMine(mark.id)) : marks;
  }
}

function isTrace({ id }: StaleMark): boolean {
  return tracePrefixOf(id) !== undefined;
}
