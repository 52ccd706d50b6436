/**
 * The chats of a list, from the catalog.
 *
 * @module
 */

import type { CatalogView } from "../../catalog/catalog-port.ts";
import { rowFlags } from "../../catalog/catalog-store.ts";
import type { ListedRow } from "../../catalog/row.ts";
import type { Question } from "./question.ts";
import { type Chat, type ChatSource, chatsOfRows, listedUnder } from "./source.ts";

const rowsPerRead = 200;

export function catalogSource(view: CatalogView, question: Question): ChatSource {
  const { order, user, failed, waiting, sinceNs, during, joinTwins } = question;
  const query = {
    order,
    users: user === "" ? undefined : [user],
    flags: rowFlags.conversation | (failed ? rowFlags.failed : 0) | (waiting ? rowFlags.waiting : 0),
    updatedSinceNs: sinceNs === 0n ? undefined : sinceNs,
    during,
  };
  const chatsOf = async (rows: readonly ListedRow[]): Promise<Chat[]> => {
    const chats = await chatsOfRows(rows, question, (ids) => view.listedRowsOf(ids));
    return listedUnder(
      rows.map(({ id }) => id),
      chats,
    );
  };
  // A column covers all halves and members of a chat.
  const isExact = order === "id" || (order === "updatedAtNs" && view.readsAll && joinTwins);
  return {
    cursors: isExact ? "exact" : "upper-bound",
    examinedMax: Infinity,
    async read(after, wanted) {
      const { rows, next } = await view.listedRows({
        ...query,
        after,
        limit: Math.min(wanted + 1, rowsPerRead),
      });
      return { chats: await chatsOf(rows.map(({ row }) => row)), examined: rows.length, cursor: next };
    },
    chatsOf: async (ids) => await chatsOf(await view.listedRowsOf(ids)),
  };
}
