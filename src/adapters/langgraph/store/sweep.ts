import type { LedgerClient } from "../../../client/index.ts";
import { inLanes } from "../../../system/in-lanes.ts";
import { callsMax } from "../../concurrently.ts";
import { requireConfirmed } from "../../erase.ts";
import { eraseExpired } from "./deletion.ts";
import { isExpired, pastDeadline } from "./expiry.ts";
import { currentItems, type ItemSelection } from "./scan.ts";

/** Erases the expired items, and returns their number. */
export async function sweep(ledger: LedgerClient, prefix: string): Promise<number> {
  const passes: ItemSelection["passes"] = (item) => isExpired(ledger, item);
  const expired = await currentItems({ ledger, storePrefix: prefix, prefix, where: pastDeadline(), passes });
  // A read may have refreshed an item since the scan.
  const answers = await inLanes(expired, callsMax, async (item) =>
    (await isExpired(ledger, item)) ? await eraseExpired(ledger, item) : undefined,
  );
  const erased = answers.filter((unconfirmed) => unconfirmed !== undefined);
  requireConfirmed(erased.flat(), "sweep again later");
  return erased.length;
}
