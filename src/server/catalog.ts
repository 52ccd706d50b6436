/**
 * The feature of the catalog: its job, its part in erasures, and its lines in `/metrics` and `/readyz`.
 *
 * @module
 */

import { availableParallelism } from "node:os";
import { CatalogJob } from "../catalog/catalog-job.ts";
import { Catalog } from "../catalog/catalog.ts";
import type { CatalogReading } from "../catalog/progress.ts";
import { StoreFeed } from "../catalog/store-feed.ts";
import { metricLines } from "../rpc/exposition.ts";
import type { Check } from "../rpc/health-service.ts";
import { SqliteCatalog } from "../store/catalog/sqlite-catalog.ts";
import { systemRandom } from "../system/system-clock.ts";
import { singleFlight } from "../tasks/serial.ts";
import { within } from "../tasks/within.ts";
import { cpuMs, measureMs, stopTimeoutMs } from "./derived-indexes.ts";
import type { Feature } from "./feature.ts";
import type { Foundation } from "./foundation.ts";

export interface CatalogFeature extends Feature {
  readonly catalog: Catalog;
}

const partName = "catalog";
const remoteLanes = 4;

export function catalogFeature(server: Foundation): CatalogFeature | undefined {
  const { config, storage, postgres, ledger, local, clock, notices } = server;
  if (config.gossip !== undefined) return undefined;
  const catalog = catalogOf(server);
  local.erasures.addDerived(catalog);
  const job = new CatalogJob(catalog, {
    onChange: (listener) => local.onChange(listener),
    hasOthers: ledger.hasOthers,
    isOnDuty: () => postgres?.doesUpkeep !== false,
    entries: async () => (await storage.store.order()).end,
    notices,
    cpuMs,
    cores: availableParallelism(),
  });
  const { progress } = job;
  // The job reports a store that fails.
  const refresh = singleFlight(async () => {
    await progress.measure().catch(() => {});
  });
  const measure = (): Promise<void> => within(clock, measureMs, refresh(), () => {});
  return {
    catalog,
    early: [{ name: partName, stopTimeoutMs, start: async () => job.start() }],
    started: measure,
    measure,
    metrics: () => catalogLines(progress.reading),
    amendCheck: (check) => (check.name === partName ? withProgress(check, progress.reading) : check),
    report: () => ({ catalog: progress.reading }),
  };
}

function catalogOf(server: Foundation): Catalog {
  const { config, storage, postgres, ledger, local, clock, hasher, log, draining } = server;
  const source = { store: storage.store, others: postgres, hasRemovals: false, clock, hasher };
  const parts = {
    store: postgres?.catalog ?? new SqliteCatalog(storage.store),
    feed: new StoreFeed({ ...source, readableSizeOf: (contextId) => local.readableSizeOf(contextId) }),
    ledger,
    generation: config.indexGeneration,
    lanes: ledger.hasOthers ? remoteLanes : 1,
    clock,
    random: systemRandom,
    log,
  };
  return new Catalog(parts, draining);
}

export function catalogLines(reading: CatalogReading | undefined): string {
  return metricLines({
    catalog_lag: ["Contexts and entries that the catalog has yet to read.", reading?.lag],
  });
}

/** A server is ready however far its catalog is. */
function withProgress(check: Check, reading: CatalogReading | undefined): Check {
  if (!check.ok || reading === undefined || reading.state === "current") return check;
  const detail =
    reading.state === "paused"
      ? "paused until the upgrade is complete: questions about conversations read the entries"
      : `catching up: ${reading.percent}% read, ${reading.lag} to go`;
  return { ...check, detail };
}
