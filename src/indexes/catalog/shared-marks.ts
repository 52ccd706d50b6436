/**
 * Divides the marks among the servers of a database. A trace is read with its chat, whose id the trace's mark does not tell.
 *
 * @module
 */

import { tracePrefixOf } from "../../core/trace-contexts.ts";
import type { StaleMark } from "../../record/store/catalog-store.ts";
import type { Share } from "../../system/tasks/share.ts";

type MarkPages = AsyncIterable<readonly StaleMark[]>;

/** Of fewer marks in a page, a question would gain too little by leaving some to other servers. */
const backlogMarks = 64;

/**
 * Yields the marks of a share. `pages` must have the traces last. A trace waits while another server has yet to read a chat that was
 * marked no later than the trace, because that reading may take its mark away.
 */
export async function* ownMarks(pages: MarkPages, share: Share): AsyncGenerator<StaleMark[], void> {
  let oldestOfOthers = Infinity;
  for await (const marks of pages) {
    const own: StaleMark[] = [];
    for (const mark of marks) {
      const isMine = share.isMine(mark.id);
      if (isMine && (!isTrace(mark) || mark.last < oldestOfOthers)) own.push(mark);
      if (!isMine && !isTrace(mark)) oldestOfOthers = Math.min(oldestOfOthers, mark.first);
    }
    yield own;
  }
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
