import type { Hasher } from "../../core/hasher.ts";
import type { Store } from "../ledger/store-port.ts";
import { Eraser } from "./eraser.ts";
import { RepairOrder } from "./repair-order.ts";

const nothing = async (): Promise<void> => {};

/** Carries out the pending erasures of a store that no server has open, and wipes its files. Rejects with LedgerError or StoreError. */
export function carryOutOffline(store: Store, hasher: Hasher): Promise<void> {
  const pin = (): Disposable => ({ [Symbol.dispose]() {} });
  return new Eraser({
    store,
    hasher,
    repairOrder: new RepairOrder(),
    contexts: { load: async (id) => ({ id, head: await store.head(id), cuts: 0, shared: undefined, pin }) },
    clock: { yield: nothing },
    damage: { load: nothing, verified: nothing },
    watches: { advanced() {} },
    loader: { abandonOvertaken: nothing },
  }).carryOut();
}
