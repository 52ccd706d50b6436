/**
 * The features of a server. A new one is a function that returns a {@link Feature}, and a line in the list here.
 *
 * @module
 */

import { Attributes } from "../answers/attributes/attributes.ts";
import type { Catalog } from "../indexes/catalog/catalog.ts";
import { linkedWrites } from "../answers/causes/linked-writes.ts";
import { LookUpPools } from "../answers/causes/look-up-pools.ts";
import { Walker } from "../answers/causes/walker.ts";
import { Prices } from "../readers/prices/prices.ts";
import { ScanPool } from "../answers/scan/scan-pool.ts";
import { Searcher } from "../answers/search/searcher.ts";
import { createSystemClock } from "../system/system-clock.ts";
import { accessFeature, type Access } from "./access.ts";
import { backupsFeature } from "./backups.ts";
import { callerSources } from "./caller-sources.ts";
import { catalogFeature } from "./catalog.ts";
import { consumersFeature, type ConsumersFeature } from "./consumers.ts";
import { embeddingsFeature, rerankerOf } from "./embeddings.ts";
import { erasureFeature, type ErasureFeature } from "./erasure.ts";
import type { Feature } from "../api/feature.ts";
import type { Foundation } from "./foundation.ts";
import { groupsFeature } from "./groups.ts";
import { postgresFeature } from "./on-postgres.ts";
import { type PointerRepair, pointerRepairFeature } from "./pointer-repair.ts";
import { searchIndexFeature } from "./search-index.ts";
import { keptTextsOf } from "./searched-texts.ts";
import { keptUsagePartsOf } from "./usage-parts.ts";
import { quotasFeature } from "./tenant-limits.ts";

export interface Features {
  /** In the order in which they start. */
  readonly features: readonly Feature[];
  readonly gates: Access["gates"];
  readonly misfit: Access["misfit"];
  readonly isOpen: Access["isOpen"];
  readonly consumers: ConsumersFeature["consumers"];
  readonly searcher: Searcher;
  readonly scans: ScanPool;
  readonly conversationErasures: ErasureFeature["conversations"];
  readonly receiving: PointerRepair["receiving"];
  readonly prices: Prices;
  readonly attributes: Attributes;
  readonly walker: Walker;
  readonly catalog: Catalog;
}

/** Rejects with ConfigError if a file that a setting names cannot be used. */
export async function createFeatures(server: Foundation): Promise<Features> {
  const quotas = quotasFeature(server);
  const lookUps = { ledger: server.ledger, clock: server.clock, pools: new LookUpPools() };
  const access = accessFeature(
    server,
    {
      sources: await callerSources(server),
      writesOf: (caller, ledger) => linkedWrites({ ...lookUps, caller }, quotas.writesOf(caller, ledger)),
    },
    quotas.charges,
  );
  const workers = consumersFeature(server);
  const searchIndex = searchIndexFeature(server);
  const embeddings = embeddingsFeature(server, searchIndex);
  const conversations = catalogFeature(server);
  const index = server.extension?.searchIndex(embeddings.index) ?? embeddings.index;
  const prices = new Prices(server.ledger, server.clock);
  const { threads } = conversations.catalog.parts;
  const { attributeNames } = server;
  const searcher = new Searcher({
    threads,
    attributeNames,
    index,
    questions: embeddings.questions,
    prices,
    keptTexts: keptTextsOf(server),
    reranker: rerankerOf(server),
    catalog: conversations.catalog,
    clock: server.clock,
  });
  const scans = new ScanPool(createSystemClock());
  scans.threads = threads;
  scans.usageParts = keptUsagePartsOf(server, conversations.catalog);
  scans.attributeNames = attributeNames;
  scans.fetchesTogether = server.postgres !== undefined;
  const erasure = erasureFeature(server, quotas.charges, {
    scans,
    searcher,
    attributeNames,
    catalog: conversations.catalog,
  });
  const pointers = pointerRepairFeature(
    server,
    {
      evaluationsOf: erasure.evaluationsOf,
      mayAppend: access.mayAppend,
    },
    conversations.catalog.parts,
  );
  const features = [
    postgresFeature(server),
    // Before erasure, so that its thread ends after the last erasure has.
    searchIndex,
    embeddings,
    conversations,
    erasure,
    server.extension,
    pointers,
    groupsFeature(server),
    workers,
    backupsFeature(server),
    server.witnessing,
    quotas,
    access,
  ];
  return {
    features: features.filter((feature) => feature !== undefined),
    gates: access.gates,
    misfit: access.misfit,
    isOpen: access.isOpen,
    consumers: workers.consumers,
    searcher,
    scans,
    prices,
    attributes: new Attributes({
      records: attributeNames,
      ledger: server.ledger,
      scans,
      clock: server.clock,
    }),
    conversationErasures: erasure.conversations,
    receiving: { ...pointers.receiving, onContinued: conversations.noteActivity },
    catalog: conversations.catalog,
    walker: new Walker({
      index,
      readers: conversations.catalog.refresher.readers,
      threads,
      attributeNames,
      clock: server.clock,
    }),
  };
}
