/**
 * The feature of the catalog: its job, its part in erasures, and its lines in `/metrics` and `/readyz`.
 *
 * @module
 */

import { availableParallelism } from "node:os";
import { CatalogJob } from "../indexes/catalog/catalog-job.ts";
import { Catalog } from "../indexes/catalog/catalog.ts";
import { catalogRevision } from "../indexes/catalog/manifest.ts";
import type { CatalogReading } from "../indexes/catalog/progress.ts";
import type { RowCounts } from "../indexes/catalog/refresher.ts";
import { startStaleUsersJob } from "../indexes/catalog/stale-users-job.ts";
import { erasedAmong } from "../indexes/catalog/erased-contexts.ts";
import { StoreFeed } from "../indexes/catalog/store-feed.ts";
import type { SmallReader } from "../indexes/catalog/stored-small-contexts.ts";
import { by, metricLines } from "../system/exposition.ts";
import type { Check } from "../api/rpc/health-service.ts";
import { RememberingCatalog } from "../record/store/catalog/remembering-catalog.ts";
import { systemRandom } from "../system/system-clock.ts";
import { allJobs, type BackgroundJob } from "../system/tasks/background-job.ts";
import { singleFlight } from "../system/tasks/serial.ts";
import { within } from "../system/tasks/within.ts";
import { cpuMs, measureMs, stopTimeoutMs } from "./derived-indexes.ts";
import type { Feature } from "../api/feature.ts";
import type { Foundation } from "./foundation.ts";
import { backgroundThreadCount, createReadingThreads, readingThreadCount } from "./conversation-threads.ts";
import { findMemoryLimit } from "../system/memory-limit.ts";

export interface CatalogFeature extends Feature {
  readonly catalog: Catalog;
  readonly noteActivity: CatalogJob["noteActivity"];
}

const partName = "catalog";
const damageNotice = "catalog-damage";
const lanesPerThread = 4;
/** Reads that run side by side share their statements, or their messages to other nodes. Each may keep `shares.smallReadBytes`. */
const remoteLanesMin = 16;

export function catalogFeature(server: Foundation): CatalogFeature {
  const { storage, postgres, local, clock, notices, foreground } = server;
  const catalog = catalogOf(server);
  const cluster = server.extension?.catalogSource;
  cluster?.attach(catalog);
  local.erasures.addDerived(catalog);
  const { readers } = catalog.refresher;
  postgres?.onErased((contextId) =>
    contextId === undefined ? readers.clear() : readers.forget([contextId]),
  );
  const job = new CatalogJob(catalog, {
    onChange: (listener) => cluster?.onNews(listener) ?? local.onChange(listener),
    hasOthers: postgres !== undefined,
    isOnDuty: () => postgres?.doesUpkeep !== false,
    entries: async () => (await storage.store.order()).end,
    appendWaitMs: cluster && (() => cluster.appendWaitMs()),
    notices,
    standsBack: foreground.forJob(clock),
    cpuMs,
    cores: availableParallelism(),
  });
  const own = [job, { start: () => startStaleUsersJob(catalog, foreground.forJob(clock)) }];
  const jobs = cluster === undefined ? own : [...own, cluster];
  const start = async (): Promise<BackgroundJob> => {
    const running = allJobs(jobs.map((each) => each.start()));
    return {
      crashed: running.crashed,
      async stop() {
        await running.stop();
        await catalog.parts.threads?.stop();
      },
    };
  };
  const { progress } = job;
  // The job reports a store that fails.
  const refresh = singleFlight(async () => {
    await progress.measure().catch(() => {});
  });
  const measure = (): Promise<void> => within(clock, measureMs, refresh(), () => {});
  return {
    catalog,
    noteActivity: (id) => job.noteActivity(id),
    early: [{ name: partName, stopTimeoutMs, start }],
    started: measure,
    measure,
    metrics: () => catalogLines(progress.reading, catalog.refresher.counts),
    amendCheck: (check) => (check.name === partName ? withProgress(check, progress.reading) : check),
    report: () => ({ catalog: progress.reading }),
  };
}

function catalogOf(server: Foundation): Catalog {
  const { config, storage, postgres, extension, ledger, local, clock, hasher, log, draining } = server;
  const source = { store: storage.store, others: postgres, hasRemovals: false, clock, hasher };
  const cluster = extension?.catalogSource;
  // Without gossip, the uncommitted entries of a former node's replicas never become readable.
  const readableSizeOf = (contextId: string): number | undefined =>
    extension?.isShared(contextId) === true ? undefined : local.readableSizeOf(contextId);
  const memoryBytes = findMemoryLimit(config.memoryMib).bytes;
  const threadCount = readingThreadCount(config.readingThreads, memoryBytes);
  if (threadCount < (config.readingThreads ?? 0))
    log.warn("the memory limit allows fewer threads than --reading-threads asks for", {
      threads: threadCount,
    });
  const readsWait = cluster !== undefined || postgres !== undefined || threadCount > 0;
  const lanes = readsWait ? lanesPerThread * Math.max(1, threadCount) : 1;
  // A server without reading threads may have little memory.
  const sharesReads = cluster !== undefined || (postgres !== undefined && threadCount > 0);
  const parts = {
    threads: createReadingThreads(threadCount, log, backgroundThreadCount(threadCount, memoryBytes)),
    store: postgres?.catalog ?? fileCatalogOf(server),
    feed: new StoreFeed({ ...source, readableSizeOf }),
    ledger,
    smallReader: cluster === undefined && postgres === undefined ? smallReaderOf(server) : undefined,
    attributeNames: server.attributeNames,
    // A server with another revision or generation may be unable to use the stored catalog.
    share: server.shareOf(`catalog ${catalogRevision} ${config.indexGeneration}`),
    // A node's own copy of a context may be behind.
    ...(cluster?.parts ?? { erasedAmong: (ids: readonly string[]) => erasedAmong(storage.store, ids) }),
    onDamage: (listener: () => void) => local.onDamage(listener),
    wipe: () => storage.store.wipe(),
    generation: config.indexGeneration,
    lanes: sharesReads ? Math.max(lanes, remoteLanesMin) : lanes,
    clock,
    random: systemRandom,
    log,
  };
  return new Catalog(parts, draining);
}

/** The file of a former node may have entries that were never committed. */
function smallReaderOf({ extension, readerThread }: Foundation): SmallReader {
  return {
    smallContexts: async (ids) =>
      (await extension?.mayHaveShared()) === true ? undefined : await readerThread.reads.smallContexts(ids),
  };
}

function fileCatalogOf({ storage, notices }: Foundation): RememberingCatalog {
  const store = new RememberingCatalog(storage.store);
  store.onDamage = (damage) => {
    if (damage === undefined) return notices.clear(damageNotice);
    const detail = `questions about conversations are slow, and erasures may stay pending: ${damage.message}`;
    notices.raise(damageNotice, { ok: true, detail });
  };
  return store;
}

export function catalogLines(reading: CatalogReading | undefined, counts: RowCounts): string {
  return metricLines({
    catalog_lag: ["Contexts and entries that the catalog has yet to read.", reading?.lag],
    catalog_outdated_rows: [
      "Conversations that an earlier version has read, and that wait to be read again.",
      reading && (reading.outdated ?? 0),
    ],
    catalog_rows_read_total: ["Contexts that this server has read for the catalog.", counts.read],
    catalog_readings_from_start_total: [
      "Conversations that this server has read from their first entry for the catalog.",
      by("cause", counts.fromStart),
    ],
    catalog_rows_taken_total: ["Rows of the catalog that this node has taken from others.", counts.taken],
  });
}

/** A server is ready however far its catalog is. */
function withProgress(check: Check, reading: CatalogReading | undefined): Check {
  if (!check.ok || reading === undefined || reading.state === "current") return check;
  const detail =
    reading.state === "paused"
      ? "paused during an upgrade, or after leaving a cluster: questions about conversations read the entries"
      : `catching up: ${reading.percent}% read, ${reading.lag} to go`;
  const upgrade = `; after an upgrade, ${reading.outdated} conversations are still as the earlier version read them`;
  return { ...check, detail: reading.outdated === undefined ? detail : detail + upgrade };
}
