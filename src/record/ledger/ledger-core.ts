import type { Hasher } from "../../core/hasher.ts";
import type { Clock } from "../../core/ports.ts";
import type { DamageList } from "../damage/damage-list.ts";
import type { RepairOrder } from "../erasure/repair-order.ts";
import type { Appender } from "./appender.ts";
import type { Committer } from "./committer.ts";
import type { ContextTable } from "./context-state.ts";
import type { Origin } from "./plan-entries.ts";
import type { Store } from "./store-port.ts";

/** What reads, proofs, loads and erasures are built on. */
export interface LedgerCore {
  readonly store: Store;
  readonly clock: Clock;
  readonly hasher: Hasher;
  readonly contexts: ContextTable;
  readonly committer: Committer;
  readonly appender: Appender;
  readonly origin: Origin;
  readonly damage: DamageList;
  readonly repairOrder: RepairOrder;
}
