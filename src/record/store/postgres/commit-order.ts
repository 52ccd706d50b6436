/**
 * One order over the entries of all contexts. Commits only note their heads; positions are given afterwards, to commits that are
 * visible. The SQL is in `migrations/0007-order.sql`.
 *
 * @module
 */

import { sameBytes } from "../../../core/same-bytes.ts";
import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import type {
  ChangePage,
  ChangeRange,
  CommitOrder,
  LastChangedRange,
  StoredContext,
} from "../../ledger/store-port.ts";
import { singleFlight } from "../../../system/tasks/serial.ts";
import { endOfPrefix } from "../end-of-prefix.ts";
import { headColumns, toContext } from "../heads/head-columns.ts";
import { chainedPage } from "../order-damage.ts";
import type { Query } from "./connection.ts";
import { theRow } from "./presence.ts";

export const headsPerPass = 1024;
/** Positions that one page looks at, and the rest of the row that has the last. */
const positionsPerPage = 8192;
const latestNs = 2n ** 63n - 1n;

type OrderRow = [id: Buffer, end: bigint];
type ChangeRow = [position: bigint, context: Buffer, after: bigint, through: bigint];

export interface OrderParts {
  readonly processId: string;
  readonly read: Query;
  /** For a statement that may wait for a standby. */
  readonly write: Query;
}

/** All methods reject with StoreError. */
export class PostgresOrder {
  readonly #parts: OrderParts;
  #confirmed: CommitOrder | undefined;

  constructor(parts: OrderParts) {
    this.#parts = parts;
  }

  /** Gives positions to the entries of all commits that were visible before the call. They may not be durable yet. */
  readonly advance: () => Promise<CommitOrder> = singleFlight(async () => {
    for (;;) {
      const rows = await this.#parts.read<OrderRow>("SELECT * FROM ledger.advanced_order($1)", headsPerPass);
      if (rows.length > 0) return toOrder(rows);
    }
  });

  /** Resolves with positions that are as durable as an acknowledged commit. */
  readonly order: () => Promise<CommitOrder> = singleFlight(async () => {
    const { processId, write } = this.#parts;
    for (;;) {
      const visible = await this.advance();
      if (covers(this.#confirmed, visible)) return visible;
      this.#confirmed = toOrder(await write<OrderRow>("SELECT * FROM ledger.confirm_order($1)", processId));
      // A crash of the database in between takes the last passes back.
      if (covers(this.#confirmed, visible)) return this.#confirmed;
    }
  });

  async changes({ after, prefix, limit }: ChangeRange): Promise<ChangePage> {
    const { end } = await this.order();
    if (after >= end) return { changes: [], searched: end, end };
    const low = encodeUtf8(prefix);
    const rows = await this.#parts.read<ChangeRow>(
      "SELECT * FROM ledger.changes($1, $2, $3, $4, $5, $6)",
      ...[after, end, positionsPerPage, low, endOfPrefix(low), limit],
    );
    const bound = Number(theRow(rows.splice(-1))[0]);
    const changes = rows.map(([position, id, from, through]) => ({
      position: Number(position),
      contextId: decodeUtf8(id),
      after: Number(from),
      through: Number(through),
    }));
    return chainedPage({ changes, searched: changes[limit - 1]?.position ?? bound, end }, after);
  }

  async lastChanged({ prefix, before, limit }: LastChangedRange): Promise<StoredContext[]> {
    await this.advance();
    const low = encodeUtf8(prefix);
    const high = endOfPrefix(low);
    const start = before ? [before.appendedAtNs, encodeUtf8(before.contextId)] : [latestNs, high];
    const text = `SELECT id, ${headColumns} FROM ledger.last_changed($1, $2, $3, $4, $5)`;
    return (await this.#parts.read(text, low, high, ...start, limit)).map(toContext);
  }
}

function toOrder(rows: readonly OrderRow[]): CommitOrder {
  const [id, end] = theRow(rows);
  return { id: new Uint8Array(id), end: Number(end) };
}

function covers(order: CommitOrder | undefined, part: CommitOrder): boolean {
  return order !== undefined && sameBytes(order.id, part.id) && order.end >= part.end;
}
