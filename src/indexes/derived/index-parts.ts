import type { Hasher } from "../../core/hasher.ts";
import type { Log } from "../../core/log.ts";
import type { Clock, Random } from "../../core/ports.ts";
import type { OtherWriters, Store } from "../../record/ledger/store-port.ts";
import type { BatchReader } from "./batch.ts";
import type { BuildingReader } from "./built-batch.ts";
import type { IndexStore } from "../../record/store/index-store.ts";
import type { IndexDefinition } from "./manifest.ts";
import type { SegmentEngine } from "./segments.ts";

/** The ledger that an index is derived from. */
export interface IndexSource {
  readonly store: Store;
  /** Set if other servers share the store. */
  readonly others: Pick<OtherWriters, "doesUpkeep"> | undefined;
  /** True if the commit order may have removals, as on a node of a cluster. */
  readonly hasRemovals: boolean;
  readonly clock: Clock;
  readonly hasher: Hasher;
}

export interface IndexParts extends IndexSource {
  /** The name in `indexStore` and in the log. */
  readonly name: string;
  /** This server's settings and versions. */
  readonly definition: IndexDefinition;
  /** True if this server has no settings for the index. It then neither extends nor deletes a stored one. */
  readonly onlyKeeps?: boolean | undefined;
  readonly batchReader?: BatchReader | undefined;
  /** Only for an index whose builder leaves entries as they are. */
  readonly buildingReader?: BuildingReader | undefined;
  readonly indexStore: IndexStore;
  readonly engine: Omit<SegmentEngine, "build">;
  /** Works at a low priority, so it is never called within an edit: erasures wait for those. */
  readonly background?: Pick<SegmentEngine, "build" | "merge"> | undefined;
  readonly random: Random;
  readonly log: Log;
}
