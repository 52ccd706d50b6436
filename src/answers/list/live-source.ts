/**
 * The chats of a list, for a call without the catalog.
 *
 * @module
 */

import type { RowPosition } from "../../record/store/catalog-store.ts";
import { limits } from "../../core/limits.ts";
import type { RecentPosition } from "../../core/recent-position.ts";
import type { ContextInfo } from "../../record/ledger/ledger-api.ts";
import { type ForkFinder, Forks } from "./forks.ts";
import { LiveChats } from "./live-chats.ts";
import { endOfRank, lowestId } from "./order.ts";
import type { Question } from "./question.ts";
import type { ChatSource, ListCall } from "./source.ts";
import type { Chat } from "./chat.ts";

/** Small contexts are read side by side, because each read may wait for a database or another node. */
const lanes = 8;
const smallBytes = 256 * 1024;
const contextsPerRead = 200;
const comparedBytesMax = 8 * 2 ** 20;

export async function liveSource(call: ListCall, question: Question): Promise<ChatSource> {
  const chats = new LiveChats(call, question);
  const followsChanges = question.order === "updatedAtNs" && (await isBusyPrefix(call, question.prefix));
  return {
    cursors: followsChanges || question.order === "id" ? "exact" : "unordered",
    forks: new Forks(question, forkFinderOf(call, question)),
    examinedMax: limits.conversationsExaminedMax,
    read: followsChanges ? readerByChange(call, question, chats) : readerById(call, question, chats),
    chatsOf: (ids) => fewAtATime(ids, (some) => chats.listedAs(some)),
    chatsAround: (contextIds) => fewAtATime(contextIds, (some) => chats.newAround(some)),
  };
}

/** Any chat may be a fork, so it reads all of the prefix. It finds none if they are too many. */
function forkFinderOf(call: ListCall, question: Question): ForkFinder {
  let all: Promise<Chat[]> | undefined;
  const readAll = async (): Promise<Chat[]> => {
    const { prefix } = question;
    const { contexts, more } = await call.ledger.list({
      prefix,
      startAfter: "",
      limit: limits.listContextsMax,
    });
    if (more || contexts.reduce((sum, { head }) => sum + Number(head.bytes), 0) > comparedBytesMax) return [];
    // The page tells only the gaps of its own chats.
    const chats = new LiveChats({ ...call, gaps: new Set() }, question);
    const ids = contexts.map(({ contextId }) => contextId);
    return await fewAtATime(ids, (some) => chats.listedAs(some));
  };
  return async function* () {
    yield await (all ??= readAll());
  };
}

async function fewAtATime(
  ids: readonly string[],
  read: (some: string[]) => Promise<Chat[]>,
): Promise<Chat[]> {
  return (await Array.fromAsync(ids.values().chunks(lanes), (some) => read(some))).flat();
}

/** True if all its conversations can be read for one page. */
export async function isSmallPrefix({ ledger }: ListCall, prefix: string): Promise<boolean> {
  return !(await ledger.list({ prefix, startAfter: "", limit: contextsPerRead })).more;
}

/** True if the changes of the whole ledger lead to the newest conversations of a prefix sooner than a reading of them all. */
async function isBusyPrefix(call: ListCall, prefix: string): Promise<boolean> {
  if (prefix === "") return true;
  if (await isSmallPrefix(call, prefix)) return false;
  const newest = await call.ledger.listRecent({
    prefix: "",
    before: undefined,
    limit: limits.listContextsMax,
  });
  return newest.contexts.some(({ contextId }) => contextId.startsWith(prefix));
}

function readerById(call: ListCall, { prefix }: Question, chats: LiveChats): ChatSource["read"] {
  let queue: ContextInfo[] = [];
  let hasMore = true;
  return async (cursor, wanted) => {
    if (queue.length === 0) {
      const page = await call.ledger.list({ prefix, startAfter: cursor?.id ?? "", limit: contextsPerRead });
      call.onUnanswered?.(page.unanswered ?? []);
      queue = [...page.contexts];
      hasMore = page.more;
    }
    const ids = takeBatch(queue, wanted);
    const last = hasMore || queue.length > 0 ? ids.at(-1) : undefined;
    const next = last === undefined ? undefined : { id: last, rank: 0n };
    return { chats: await chats.listedAs(ids), examined: ids.length, cursor: next };
  };
}

/** Meets each chat at its newest member, which may lie outside the prefix. */
function readerByChange(call: ListCall, { sinceNs }: Question, chats: LiveChats): ChatSource["read"] {
  let queue: ContextInfo[] = [];
  let afterQueue: RecentPosition | undefined;
  return async (cursor, wanted) => {
    if (queue.length === 0) {
      const before = afterQueue ?? firstChangeAfter(cursor);
      const page = await call.ledger.listRecent({ prefix: "", before, limit: contextsPerRead });
      call.onUnanswered?.(page.unanswered ?? []);
      queue = page.contexts.filter(({ head }) => head.appendedAtNs >= sinceNs);
      afterQueue = page.next;
    }
    const ids = takeBatch(queue, wanted);
    const unreadNs = (queue[0]?.head ?? afterQueue)?.appendedAtNs;
    const next = unreadNs === undefined || unreadNs < sinceNs ? undefined : endOfRank(unreadNs + 1n);
    return { chats: await chats.newAround(ids), examined: ids.length, cursor: next };
  };
}

/** Members of equal time are in another order than their conversations, so all of them are read again. */
function firstChangeAfter(position: RowPosition | undefined): RecentPosition | undefined {
  if (position === undefined || position.rank >= limits.timeNsMax) return undefined;
  return { appendedAtNs: position.id === lowestId ? position.rank : position.rank + 1n, contextId: lowestId };
}

/** Removes some small contexts from the front, or one large context. */
function takeBatch(queue: ContextInfo[], wanted: number): string[] {
  const front = queue.slice(0, Math.min(lanes, wanted));
  const large = front.findIndex(({ head }) => head.bytes > smallBytes);
  return queue.splice(0, large === -1 ? front.length : Math.max(1, large)).map(({ contextId }) => contextId);
}
