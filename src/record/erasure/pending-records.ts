import { erasureIn } from "../../core/erasure.ts";
import { readRawPage } from "../damage/verification-page.ts";
import type { Head, Store, StoredContext } from "../ledger/store-port.ts";

const pageRecordsMin = 2;
const pageRecordsMax = 1024;

/** Returns, by log, the sequence of the newest pending erasure record of each context that has one. Rejects with StoreError. */
export async function pendingRecords(
  store: Pick<Store, "pendingErasures">,
  contexts: readonly StoredContext[],
): Promise<ReadonlyMap<number, number>> {
  const logs = new Set(contexts.map(({ head }) => head.log));
  const newest = new Map<number, number>();
  // The records of all logs up to this one are known.
  let searched = -1;
  let size = pageRecordsMin;
  for (const log of [...logs].sort((a, b) => a - b)) {
    for (let sequence = newest.get(log) ?? 0; searched < log;) {
      const page = await store.pendingErasures({ log, sequence }, size);
      const wanted = page.filter((pending) => logs.has(pending.log));
      for (const pending of wanted) newest.set(pending.log, pending.sequence);
      const last = page.at(size - 1);
      // Pages stay short among records of other contexts, so a large backlog is not read as a whole.
      size = 2 * wanted.length > size ? Math.min(pageRecordsMax, 2 * size) : pageRecordsMin;
      searched = last === undefined ? Infinity : last.log - 1;
      sequence = last?.sequence ?? 0;
    }
  }
  return newest;
}

/** Tells if the newest entry of a context records the erasure of the whole context. Rejects with StoreError. */
export async function endsWithWholeErasure(store: Store, { log, latest }: Head): Promise<boolean> {
  const [row] = (await readRawPage(store, { log, after: latest - 1, through: latest })).rows;
  const erasure = row && erasureIn(row);
  return erasure?.isWhole === true && erasure.to === latest - 1;
}
