/**
 * The chats of a list, from the catalog.
 *
 * @module
 */

import type { CatalogView, ViewQuery } from "../../indexes/catalog/catalog-port.ts";
import { rowFlags, type RowOrder, type RowPosition } from "../../record/store/catalog-store.ts";
import { chatIdOf } from "../../indexes/catalog/relatives.ts";
import type { ListedRow, Row } from "../../readers/rows/row.ts";
import { hasWantedSteps, spendOfChat } from "./chat-steps.ts";
import { Forks } from "./forks.ts";
import { comesAfter, rankOfSpend } from "./order.ts";
import { type Question, usersOf } from "./question.ts";
import { type ChatSource, chatsOfRows, type ListCall, listedUnder } from "./source.ts";
import type { Chat } from "./chat.ts";

const rowsPerRead = 200;

export function catalogSource(call: ListCall, view: CatalogView, question: Question): ChatSource {
  const { order, joinTwins } = question;
  // A column covers all halves and members of a chat.
  const isExact = order === "id" || (order === "updatedAtNs" && view.readsAll && joinTwins);
  const forks = new Forks(question, async function* (origins, knownIds) {
    for await (const rows of view.pagesWithOrigins(origins, knownIds))
      yield await chatsOfRows(rows, question, (twins) => view.rowsOf(twins));
  });
  return {
    forks,
    cursors: order === "cost" ? "unordered" : isExact ? "exact" : "upper-bound",
    examinedMax: Infinity,
    read:
      order === "cost" ? readerOfCosts(call, view, question, forks) : readerByColumn(view, question, order),
    chatsOf: async (ids) => await listedChatsOf(view, question, await view.listedRowsOf(ids)),
    chatsAround: async (contextIds) =>
      await chatsOfRows(await view.listedRowsWith(contextIds), question, (ids) => view.listedRowsOf(ids)),
  };
}

function narrowingOf(question: Question): Omit<ViewQuery, "order" | "limit"> {
  const { failed, waiting, error, feedback, sinceNs, during } = question;
  return {
    users: usersOf(question),
    flags:
      (failed ? rowFlags.failed : 0) |
      (waiting ? rowFlags.waiting : 0) |
      (error === "" ? 0 : rowFlags.errors) |
      (feedback === "" ? 0 : feedback === "flagged" ? rowFlags.flagged : rowFlags.feedback),
    updatedSinceNs: sinceNs === 0n ? undefined : sinceNs,
    during,
  };
}

function readerByColumn(view: CatalogView, question: Question, order: RowOrder): ChatSource["read"] {
  return async (after, wanted) => {
    // The rows of traced halves would otherwise cost most pages a second read.
    const limit = Math.min(wanted + Math.ceil(wanted / 3), rowsPerRead);
    const page = await view.listedRows({ ...narrowingOf(question), order, after, limit });
    const rows = page.rows.map(({ row }) => row);
    return { chats: await listedChatsOf(view, question, rows), examined: rows.length, cursor: page.next };
  };
}

/**
 * Prices change, so no column has the cost. All selected rows are priced, without their lines. To look for the forks of all would
 * take as long again, so most get the place of their whole cost, and move down at their turn.
 */
function readerOfCosts(
  { pricer }: ListCall,
  view: CatalogView,
  question: Question,
  forks: Forks,
): ChatSource["read"] {
  const mayMatch = (chat: Chat<Row>): boolean =>
    hasWantedSteps(chat, question) || chat.halves.some(({ gap }) => gap !== undefined);
  const placeOf = (chat: Chat<Row>): RowPosition => ({
    id: chat.listed.id,
    rank: rankOfSpend(spendOfChat(chat, question, pricer)),
  });
  // A ranking leaves out the places before its start. A call of negative cost that counts in a fork would move its chat up.
  const mayWait = (chat: Chat<Row>, place: RowPosition): boolean =>
    comesAfter("cost", place, question.token.after) &&
    question.selection.stepsOf(chat).spent.every(({ cost = 0 }) => cost >= 0);
  return async (after) => {
    const page = await view.rows({ ...narrowingOf(question), order: "id", after, limit: rowsPerRead });
    const rows = page.rows.map(({ row }) => row);
    const chats = await leanChatsOf(view, question, rows);
    const unchecked: RowPosition[] = [];
    const due: Chat<Row>[] = [];
    for (const chat of chats.filter(mayMatch)) {
      const place = placeOf(chat);
      if (mayWait(chat, place)) unchecked.push(place);
      else due.push(chat);
    }
    unchecked.push(...(await forks.mark(due)).map(placeOf));
    return { chats: [], unchecked, examined: rows.length, cursor: page.next };
  };
}

async function listedChatsOf(
  view: CatalogView,
  question: Question,
  rows: readonly ListedRow[],
): Promise<Chat[]> {
  const ids = rows.map(({ id }) => id);
  return listedUnder(ids, await chatsOfRows(rows, question, (twins) => view.listedRowsOf(twins)));
}

/** Reads no twin that has a stand-in. */
async function leanChatsOf(
  view: CatalogView,
  question: Question,
  rows: readonly Row[],
): Promise<Chat<Row>[]> {
  const chats: Chat<Row>[] = [];
  const joined: Row[] = [];
  for (const row of rows) {
    if (!question.joinTwins || row.twins.length + row.doubtful.length === 0)
      chats.push({ listed: row, halves: [row] });
    else if (row.standIn !== undefined) chats.push({ listed: row, halves: [row, row.standIn] });
    else if (chatIdOf(row) === row.id || !chatIdOf(row).startsWith(question.prefix)) joined.push(row);
  }
  const ids = joined.map(({ id }) => id);
  return chats.concat(listedUnder(ids, await chatsOfRows(joined, question, (twins) => view.rowsOf(twins))));
}
