import type { PendingErasure, Store } from "../ledger/store-port.ts";

type Pending = Pick<Store, "pendingErasures">;
type Place = Pick<PendingErasure, "log" | "sequence">;

/** Records that share a wipe. */
const pageRecordsMax = 8192;

/** Yields the pending records of the logs, or of all, in at least one page. Throws StoreError. */
export async function* pendingPages(
  store: Pending,
  logs: readonly number[] | undefined,
): AsyncGenerator<PendingErasure[], void> {
  const read = (after: Place): Promise<PendingErasure[]> =>
    logs === undefined ? store.pendingErasures(after, pageRecordsMax) : pageOfLog(store, after);
  for (let places: Place[] = (logs ?? [0]).map((log) => ({ log, sequence: 0 })); places.length > 0;) {
    const pages = await Promise.all(places.map(read));
    yield pages.flat();
    places = pages.flatMap((page) => page[pageRecordsMax - 1] ?? []);
  }
}

/** Most logs have one record, and those of other logs follow it. So the first read is short. */
async function pageOfLog(store: Pending, after: Place): Promise<PendingErasure[]> {
  for (let limit = 2; ; limit = Math.min(pageRecordsMax, 16 * limit)) {
    const page = (await store.pendingErasures(after, limit)).filter(({ log }) => log === after.log);
    if (page.length < limit || limit === pageRecordsMax) return page;
  }
}
