/**
 * Creates the consumers of all shares when the first worker of a new number starts. They begin where the slowest of the former was.
 *
 * @module
 */

import type { ConsumerRow } from "../../core/consumer.ts";
import { parseShareName, shareName } from "../../core/context-share.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { earliestMarks, OrderCursors } from "../ledger/order/order-cursor.ts";
import { type ConsumerInput, requireSameEntries } from "./consumer-checks.ts";
import type { ConsumerStore } from "./consumer-store.ts";

export interface DivisionParts {
  readonly store: ConsumerStore;
  readonly ledger: Pick<LedgerApi, "lag">;
  /** Throws unless the caller may change this consumer. */
  readonly demand: (name: string) => void;
  /** As for {@link ConsumerStore.save}. */
  readonly scopePrefix: string;
}

/** Workers may call it at the same time: the former consumers go only when all new ones exist. Rejects with LedgerError. */
export async function divideConsumer(parts: DivisionParts, input: ConsumerInput): Promise<void> {
  const { store, demand, scopePrefix } = parts;
  const { name, share } = parseShareName(input.name);
  const names = Array.from({ length: share.count }, (_, index) => shareName(name, { ...share, index }));
  const whole = await store.find(name);
  const rows = [...(whole === undefined ? [] : [whole]), ...(await store.shares(name))];
  const former = rows.filter((row) => !names.includes(row.name));
  for (const each of [...names, ...former.map((row) => row.name)]) demand(each);
  for (const row of rows) requireSameEntries(row, input);
  const cursor = await slowestCursor(parts.ledger, input.prefix, former);
  for (const each of names) await store.create({ ...input, name: each, cursor }, scopePrefix);
  for (const row of former) await store.delete(row.name);
}

/** Only a complete division says of every context how far it was handled. */
async function slowestCursor(
  ledger: DivisionParts["ledger"],
  prefix: string,
  rows: readonly ConsumerRow[],
): Promise<string> {
  const divisions = Map.groupBy(rows, ({ name }) => parseShareName(name).share.count);
  const complete = [...divisions].flatMap(([count, shares]) => (shares.length === count ? shares : []));
  for (const { cursor } of complete)
    if (cursor === "" || (await ledger.lag({ prefix, cursor })).isReplaced === true) return "";
  const cursors = new OrderCursors(prefix);
  const marks = earliestMarks(complete.map(({ cursor }) => cursors.parse(cursor, "cursor")));
  return marks.length === 0 ? "" : cursors.format(marks);
}
