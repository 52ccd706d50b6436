/**
 * The cluster's side of this node's catalog, which has the conversations of all nodes: its feed, its reads, and a job that takes
 * erasures on other nodes out of its file. The catalog's own job may rest for too long for that.
 *
 * @module
 */

import type { Catalog } from "../../indexes/catalog/catalog.ts";
import { rethrowForClient } from "../../record/ledger/store-failure.ts";
import { isBadPage, NoRoomError, type Store } from "../../record/ledger/store-port.ts";
import type { CatalogSource } from "../../api/extension.ts";
import { allJobs, type BackgroundJob, startJob } from "../../system/tasks/background-job.ts";
import { orAborted } from "../../system/tasks/or-aborted.ts";
import { type Answer, on } from "../forwarding/cluster-ledger.ts";
import type { SharedLedger } from "../shared-ledger.ts";
import { AbsentContexts, forwardedStoredContexts } from "./absent-contexts.ts";
import { ClusterFeed } from "./cluster-feed.ts";
import { CompleteReads, type CompleteReadsParts } from "./complete-reads.ts";
import { InertVerdicts } from "./inert-verdicts.ts";
import { forwardedNodeChanges, type NodeChanges, nodeChanges, type NodePlace } from "./node-changes.ts";
import { NodeContacts } from "./node-contacts.ts";
import { OwedWipe } from "./owed-wipe.ts";
import { forwardedCatalogRows, RowExchange } from "./row-exchange.ts";

export interface ClusterCatalogParts extends Omit<CompleteReadsParts, "contacts" | "absent"> {
  readonly local: SharedLedger;
  readonly store: Store;
  /** True while erasures may not reach this node's catalog. */
  readonly isPaused: () => boolean;
}

const followEveryMs = 5000;
/** Between two looks for an owed wipe, which read nothing. */
const checkEveryMs = 1000;
const backoff = { firstMs: checkEveryMs, maxMs: followEveryMs };

export class ClusterCatalog implements CatalogSource {
  /** To calls of other nodes. */
  readonly answers: readonly [string, Answer][] = [
    on(forwardedNodeChanges, (place) => this.#ownChanges(place).catch(rethrowForClient)),
    on(forwardedCatalogRows, (request) => this.#rows.answer(this.#catalog, request).catch(rethrowForClient)),
    on(forwardedStoredContexts, (contextIds) => this.#absent.storedAmong(contextIds).catch(rethrowForClient)),
  ];
  readonly parts: CatalogSource["parts"];
  readonly #parts: ClusterCatalogParts;
  readonly #wipe: OwedWipe;
  readonly #rows: RowExchange;
  readonly #absent: AbsentContexts;
  readonly #verdicts = new InertVerdicts();
  readonly #listeners = new Set<() => void>();
  #catalog: Catalog | undefined;
  #seed: number | undefined;
  #hasEmptied = false;

  constructor(parts: ClusterCatalogParts) {
    this.#parts = parts;
    this.#wipe = new OwedWipe(parts.store);
    this.#rows = new RowExchange(parts.cluster);
    this.#absent = new AbsentContexts(parts.cluster, parts.store);
    const contacts = new NodeContacts(parts.cluster, (place) => this.#ownChanges(place));
    const reads = new CompleteReads({ ...parts, contacts, absent: this.#absent });
    const feed = new ClusterFeed({
      ...parts,
      contacts,
      reads,
      wipe: this.#wipe,
      forget: (contextIds) => this.#forget(contextIds),
      onNews: () => this.#tell(),
    });
    this.parts = { feed, ledger: reads, others: this.#rows, isPaused: parts.isPaused };
  }

  attach(catalog: Catalog): void {
    this.#catalog = catalog;
  }

  onNews(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  appendWaitMs(): number {
    return this.#parts.local.appendWaitMs;
  }

  start(): BackgroundJob {
    const { clock } = this.#parts.cluster;
    const repeat = (everyMs: number, work: (signal: AbortSignal) => Promise<void>): BackgroundJob =>
      startJob({
        clock,
        firstDelayMs: checkEveryMs,
        run: (signal) => orAborted(work(signal), signal).then(() => everyMs),
        retry: { backoff },
      });
    return allJobs([
      repeat(followEveryMs, (signal) => this.#follow(signal)),
      repeat(checkEveryMs, async () => {
        if (!this.#parts.local.erasures.expectsCleanUp) await this.#wipe.carryOut();
      }),
    ]);
  }

  /** Resolves when the file has nothing that the catalog had read of the contexts. `cleanUp` must end with a wipe. Rejects with LedgerError. */
  async erase(contextIds: readonly string[], cleanUp: () => Promise<void>): Promise<void> {
    if (contextIds.length > 0) await this.#forget(contextIds).catch(rethrowForClient);
    await this.#wipe.carryOut(cleanUp);
  }

  /** Resolves when the file has nothing of the catalog. Rejects with StoreError. */
  async empty(): Promise<void> {
    if (this.#catalog === undefined) return;
    const { writer, parts } = this.#catalog;
    if ((await parts.store.state()).version === 0) return;
    // A damaged catalog is emptied in part.
    await writer.clear().finally(() => this.#wipe.request());
    await this.#wipe.carryOut();
  }

  async #follow(signal: AbortSignal): Promise<void> {
    if (this.#parts.isPaused()) return await this.#emptyOnce();
    try {
      for (let behind = 1; behind > 0 && !signal.aborted; await this.#parts.cluster.clock.yield()) {
        const followed = await this.#catalog?.writer.follow();
        this.#noteBuild(followed?.manifest.seed);
        behind = followed?.behind ?? 0;
      }
    } catch (error) {
      if (!(error instanceof NoRoomError) && !isBadPage(error)) throw error;
      // A position that cannot move would never reach later erasures.
      await this.#emptyOnce();
    }
  }

  /** The kept readers learn of other nodes' erasures only while one build of the catalog follows them. */
  #noteBuild(seed: number | undefined): void {
    if (seed === undefined || seed !== this.#seed) this.#catalog?.refresher.readers.clear();
    this.#seed = seed;
  }

  /** The first call also finishes the work of a process that was killed while it emptied the catalog. */
  async #emptyOnce(): Promise<void> {
    this.#noteBuild(undefined);
    const state = await this.#catalog?.parts.store.state();
    if (this.#hasEmptied && state?.manifest.length === 0) return;
    this.#hasEmptied = false;
    await this.empty();
    this.#hasEmptied = true;
    this.#tell();
  }

  async #forget(contextIds: readonly string[]): Promise<void> {
    await this.#catalog?.forget(() => contextIds.map((contextId) => ({ contextId, from: 1, through: 0 })));
    this.#wipe.request();
    this.#tell();
  }

  #ownChanges(place: NodePlace): Promise<NodeChanges> {
    const { cluster, local, store } = this.#parts;
    const { clock, hasher } = cluster;
    const verdicts = this.#verdicts;
    return nodeChanges(
      { local, verdicts, store, clock, hasher, others: undefined, hasRemovals: true },
      place,
    );
  }

  #tell(): void {
    for (const listener of this.#listeners) listener();
  }
}
