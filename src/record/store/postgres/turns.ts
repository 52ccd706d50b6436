/**
 * Processes that write to the same context take turns. That is for fairness alone: the condition of each commit keeps it correct.
 *
 * @module
 */

import { backoffMs } from "../../../core/backoff.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import type { OtherWriters } from "../../ledger/store-port.ts";
import { toHead } from "../heads/head-columns.ts";
import { batched } from "./batched.ts";
import { inLockOrder } from "./commit-statement.ts";
import { type Query, records } from "./connection.ts";

/** Others wait so long for a process that stands still. One whose turn was too short for it gets a longer one. */
const turnLength = { firstMs: 200, maxMs: 6400 };
const asking = { firstMs: 1, maxMs: 16 };
/** The answer must fit the buffers of the connection: until it is sent, the rows stay locked. */
const turnsMax = 256;

export function turnsOf(query: Query, processId: string): Pick<OtherWriters, "takeTurn" | "passTurn"> {
  const ask = batched(turnsMax, async (turns: readonly { contextId: string; ms: number }[]) => {
    const sorted = inLockOrder(turns);
    const asked = records(sorted, ({ contextId, ms }) => [encodeUtf8(contextId), ms]);
    const rows = await query<[number, ...unknown[]]>(
      "SELECT * FROM ledger.take_turns($1, $2)",
      processId,
      asked,
    );
    const granted = new Map(rows.map((row) => [sorted[row[0] - 1], row]));
    return turns.map((turn) => granted.get(turn));
  });
  return {
    async takeTurn(contextId, conflicts) {
      const ms = backoffMs(turnLength, conflicts);
      for (let tries = 1; ; tries += 1) {
        const row = await ask({ contextId, ms });
        if (row !== undefined) return row[1] === null ? undefined : toHead(row, 1);
        await Bun.sleep(backoffMs(asking, tries));
      }
    },
    passTurn(contextId) {
      // It ends by itself otherwise.
      ask({ contextId, ms: 0 }).catch(() => {});
    },
  };
}
