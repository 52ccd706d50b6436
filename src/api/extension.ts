/**
 * What another part of the server may plug into it. The server runs without one.
 *
 * @module
 */

import type { CatalogParts } from "../indexes/catalog/catalog-parts.ts";
import type { Catalog } from "../indexes/catalog/catalog.ts";
import type { ConfigError, ServerConfig } from "../system/config.ts";
import type { ConsumerTable } from "../record/consumers/consumer-table.ts";
import type { LedgerError } from "../core/errors.ts";
import type { Log } from "../core/log.ts";
import type { Erasures } from "../record/erasure/erasures.ts";
import type { Census } from "../record/ledger/census.ts";
import type { ChangeFeed, LedgerApi, StoredKeys } from "../record/ledger/ledger-api.ts";
import type { Ledger, LedgerParts } from "../record/ledger/ledger.ts";
import type { EntryIndex } from "../indexes/search/index-port.ts";
import type { LastingStore } from "../record/store/replaceable-store.ts";
import type { Groups } from "../record/groups/groups-port.ts";
import type { Renewals } from "../system/renewals.ts";
import type { NodeIdentity } from "../record/proofs/keys/node-signer.ts";
import type { BackgroundJob } from "../system/tasks/background-job.ts";
import type { Feature } from "./feature.ts";

/** What the server tells an extension. Functions are called once the server runs, or its storage at least. */
export interface ServerInside {
  readonly config: ServerConfig;
  /** Of the program. */
  readonly version: string;
  readonly log: Log;
  readonly renewals: Pick<Renewals, "follow">;
  readonly ledgerParts: LedgerParts & { readonly store: LastingStore };
  readonly identity: () => NodeIdentity & { readonly logName: string };
  /** Where the listeners are, once they listen. */
  readonly ports: () => { readonly grpc: number; readonly http: number };
  /** Whether this node can take appends now. */
  readonly canWrite: () => boolean;
  /** Something that {@link Feature.checks} tells may have changed. */
  readonly changed: () => void;
  /** Fires when the server begins to stop. */
  readonly draining: AbortSignal;
}

/** The changes and entries for a catalog that has more than this node's store. */
export interface CatalogSource {
  readonly parts: Pick<CatalogParts, "feed" | "ledger" | "others" | "isPaused">;
  /** Takes the catalog that was made of `parts`, before the server starts. */
  attach(catalog: Catalog): void;
  /** As in `PaceParts`. */
  appendWaitMs(): number;
  /** Starts to follow the feed. */
  start(): BackgroundJob;
  /** Calls `listener` when the catalog may have new marks, until the returned function is called. */
  onNews(listener: () => void): () => void;
}

/** A feature that also takes the place of the ledger of a server alone. */
export interface Extension extends Feature {
  /** Made from `ServerInside.ledgerParts`. */
  readonly local: Ledger;
  /** Answers clients. */
  readonly ledger: LedgerApi & StoredKeys & ChangeFeed;
  readonly erasures: Erasures;
  /** What a backup must have. */
  readonly census: Census;
  /** Returns the verifier keys of the other node whose log of logs has this origin; none if there is no such node. */
  readonly peerKeys: ((origin: string) => Promise<readonly string[]>) | undefined;
  /** Takes the place of the groups of a server alone. */
  readonly groups: Groups | undefined;
  /** Takes the place of the table of a server alone. */
  readonly consumers: ConsumerTable | undefined;
  /** Undefined on a server alone. */
  readonly catalogSource: CatalogSource | undefined;
  /** A stop may take this long, whatever the grace of open calls is. */
  readonly goodByeMs: number;
  /** Resolves if the server cannot go on with its settings, and why. */
  readonly misfit: Promise<ConfigError>;
  /** Takes the search index of this node's store, and returns the one that answers clients. */
  searchIndex(ofStore: EntryIndex): EntryIndex;
  /** True if other nodes decide which entries of a context in memory are committed. */
  isShared(contextId: string): boolean;
  /** False if other nodes decide that for no stored context. Never rejects. */
  mayHaveShared(): Promise<boolean>;
  /** Ends watches that did not begin at the ledger of this node. */
  endWatches(error: LedgerError): void;
}

export type JoinServer = (server: ServerInside) => Extension;
