import type { Log } from "../../core/log.ts";
import type { Clock, Random } from "../../core/ports.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import type { CatalogStore, WrittenRow } from "../../record/store/catalog-store.ts";
import type { NameRecords } from "../../readers/attribute-names/name-records.ts";
import type { ReadingThreads } from "../../readers/threads/reading-threads.ts";
import type { Share } from "../../system/tasks/share.ts";
import type { CatalogManifest } from "./manifest.ts";
import type { SmallReader } from "./stored-small-contexts.ts";

export interface FeedPage {
  /** A read that begins now sees their changes. */
  readonly contextIds: readonly string[];
  /** Returns those of the contexts whose new entries are known to be inert (`readers/inert-entries.ts`). */
  readonly inertAmong?: (contextIds: readonly string[]) => Promise<readonly string[]>;
  /** The `after` of the next page. It stays the same while nothing changes. */
  readonly position: string;
  /** About the number of entries after `position`. 0 means that no change which was acknowledged before the call is left. */
  readonly behind: number;
  /** Set on a last page that may lack changes, as when nodes are down. Its contexts are marked, but no row may answer. */
  readonly failure?: Error | undefined;
}

/** Appends to a file wait while the marks of a page are written, so small pages disturb them less. A feed may ignore the size. */
export type PageSize = "small" | "medium" | "large";

/** The contexts that have changed. The empty position is before the first entry. */
export interface CatalogFeed {
  /** Returns undefined if the position is not of this history, as after a restore. */
  page(after: string, size?: PageSize): Promise<FeedPage | undefined>;
  /** Like `page`, for a position that the catalog has passed. It waits for no other node, and returns undefined if it would have to. */
  replay(after: string): Promise<FeedPage | undefined>;
  /** Estimates the entries after a position, without reading changes. */
  behind(position: string): Promise<number>;
}

/** A row of another catalog, in its stored form. */
export interface GivenRow extends Pick<WrittenRow, "id" | "body" | "line"> {
  /** The cost of its reading, if the request has caused one. */
  readonly cpuMs: number;
}

/** The catalogs of the other servers of a ledger, where each has its own. `begun` is this server's before the call. */
export interface OtherCatalogs {
  /** Returns the contexts that fall to other servers, by server. */
  divide(ids: readonly string[], begun: CatalogManifest): ReadonlyMap<string, readonly string[]>;
  /** Yields some of the rows, or none. Each is like that of a reading which begins now. Never throws. */
  rowsFrom(
    server: string,
    ids: readonly string[],
    begun: CatalogManifest,
  ): AsyncIterable<readonly GivenRow[]>;
}

export interface CatalogParts {
  readonly store: CatalogStore;
  readonly feed: CatalogFeed;
  /** With the rights of the server. */
  readonly ledger: Pick<LedgerApi, "get" | "list">;
  /** Returns contexts that need no reading, because they are erased as a whole. Never rejects. */
  readonly erasedAmong?: (contextIds: readonly string[]) => Promise<ReadonlySet<string>>;
  readonly threads?: ReadingThreads | undefined;
  /** Reads what `ledger` would answer, on a thread of a low priority. */
  readonly smallReader?: SmallReader | undefined;
  readonly attributeNames?: Pick<NameRecords, "load" | "read" | "reach"> | undefined;
  /** True while the catalog must be neither read nor written, although its store is usable. */
  readonly isPaused?: () => boolean;
  /** The marks that this server's job reads. All unless given. */
  readonly share?: Share;
  readonly others?: OtherCatalogs;
  /** As `Ledger.onDamage`. */
  readonly onDamage?: (listener: () => void) => unknown;
  /** As `Store.wipe`. */
  readonly wipe?: () => Promise<void>;
  /** The operator changes it to have the catalog built again. */
  readonly generation: number;
  /** The contexts that are read side by side: more than one if a read waits for a thread, a database or another node. */
  readonly lanes: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
}
