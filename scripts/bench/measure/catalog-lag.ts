import { until } from "../../../test/support/until.ts";
import type { Ledger } from "../peers/ledger.ts";

const catchUpMsMax = 900_000;
const pollMs = 200;
/** The catalog's job leaves a context for minutes after a slow reading. */
export const restingContextsMax = 20;

export async function catalogLag(ledger: Pick<Ledger, "metrics">): Promise<number> {
  return Number(/^converge_ledger_catalog_lag (\S+)$/m.exec(await ledger.metrics())?.[1] ?? 0);
}

/** Waits until the catalog has no backlog. A version without a catalog has none. */
export async function waitForCatalog(ledger: Ledger): Promise<void> {
  const hasCaughtUp = async (): Promise<boolean> => (await catalogLag(ledger)) <= restingContextsMax;
  await until("the catalog has caught up", hasCaughtUp, catchUpMsMax, pollMs);
}
