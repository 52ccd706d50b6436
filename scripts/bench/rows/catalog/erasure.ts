/**
 * The erasure of the asked user, on copies of a month.
 *
 * @module
 */

import { cp } from "node:fs/promises";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { scratchDirectory } from "../../run/bench.ts";
import { type FilledMonth, startOn } from "./filled-month.ts";
import { ask, userErasure } from "./questions.ts";

/** Returns the milliseconds of CPU of the server and the command. */
export async function erasureMs(month: FilledMonth): Promise<number> {
  await using copy = await scratchDirectory(month.bench, "erased");
  await cp(month.data, copy.path, { recursive: true });
  await using ledger = await startOn({ ...month, data: copy.path });
  // The first wipe after a start reads the whole file, whatever is erased.
  const client = createLedgerClient({ url: ledger.url, timeoutMs: 600_000 });
  await client.append("notes", "note", "first");
  await client.erase("notes", "all");
  return await ask(ledger, month, userErasure);
}
