import { SharedLedger } from "../../../src/cluster/shared-ledger.ts";
import { ClusterWriter } from "../../../src/cluster/store/tables.ts";
import type { LastingStore } from "../../../src/record/store/replaceable-store.ts";
import { stores } from "../../ledger/each-store.ts";
import { FaultyStore } from "../../support/ledger-store.ts";
import { type LedgerWorld, type LedgerWorldParts, ledgerWorld } from "../../support/ledger-world.ts";
import { createMemoryStore } from "../../support/memory-store.ts";

/** Returns an empty store in memory with the tables of the cluster. */
export function createClusterStore(nodeId?: Uint8Array): LastingStore {
  return createMemoryStore(nodeId, (db) => new ClusterWriter(db));
}

/** Returns the ledger of a node of a cluster, with everything around it in the hands of the test. */
export function sharedWorld(parts: LedgerWorldParts = {}): LedgerWorld<SharedLedger> {
  const { store = new FaultyStore(createClusterStore()) } = parts;
  return ledgerWorld({ ...parts, store }, (all) => new SharedLedger(all));
}

/** The stores there are, for tests that must hold for each. */
export const clusterStores: typeof stores = stores.map(([name, withStore]) => [
  name,
  name === "in memory" ? (use) => use(new FaultyStore(createClusterStore())) : withStore,
]);
