/**
 * The feature of one derived index: its job, its part in erasures, and its lines in `/metrics` and `/readyz`.
 *
 * @module
 */

import { availableParallelism } from "node:os";
import { DerivedIndex } from "../indexes/derived/derived-index.ts";
import type { LedgerEntry } from "../indexes/derived/entry-reader.ts";
import { IndexJob } from "../indexes/derived/index-job.ts";
import type { IndexParts } from "../indexes/derived/index-parts.ts";
import type { BatchBuilder } from "../indexes/derived/indexer.ts";
import type { IndexReading } from "../indexes/derived/progress.ts";
import { metricLines } from "../system/exposition.ts";
import type { Check } from "../api/rpc/health-service.ts";
import { systemRandom } from "../system/system-clock.ts";
import { singleFlight } from "../system/tasks/serial.ts";
import { within } from "../system/tasks/within.ts";
import type { Feature } from "../api/feature.ts";
import type { Foundation } from "./foundation.ts";

export interface DerivedIndexSpec<Entry extends LedgerEntry> extends Pick<
  IndexParts,
  "name" | "definition" | "onlyKeeps" | "indexStore" | "engine" | "background" | "buildingReader"
> {
  readonly builder: BatchBuilder<Entry>;
  /** Called when the server stops, after the job. */
  readonly close?: () => Promise<void>;
}

export interface DerivedIndexFeature extends Feature {
  readonly derived: DerivedIndex;
}

export const stopTimeoutMs = 10_000;
/** A page of metrics waits so long for a fresh reading, and otherwise has the last one. */
export const measureMs = 1000;

/** For the name `search`, the supervised part is `search-index`, metrics begin with `search_index_`, and the report is `searchIndex`. */
export function derivedIndexFeature<Entry extends LedgerEntry>(
  server: Foundation,
  { builder, close, ...index }: DerivedIndexSpec<Entry>,
): DerivedIndexFeature {
  const { config, storage, postgres, clock, hasher, log, notices, local, draining } = server;
  const { name } = index;
  const derived = new DerivedIndex({
    ...index,
    store: storage.store,
    batchReader: server.readerThread.reads,
    others: postgres,
    hasRemovals: config.gossip !== undefined,
    clock,
    hasher,
    random: systemRandom,
    log,
  });
  local.erasures.addDerived(derived);
  const job = new IndexJob(derived, {
    builder,
    onChange: (listener) => local.onChange(listener),
    notices,
    standsBack: server.foreground.forJob(clock),
    cpuMs,
    cores: availableParallelism(),
  });
  const partName = `${name}-index`;
  // The job reports a store that fails.
  const refresh = singleFlight(() =>
    derived.snapshot().then(
      (snapshot) => job.progress.note(snapshot),
      () => {},
    ),
  );
  const measure = (): Promise<void> => within(clock, measureMs, refresh(), () => {});
  return {
    derived,
    early: [
      {
        name: partName,
        stopTimeoutMs,
        async start() {
          const running = job.start();
          return {
            crashed: running.crashed,
            async stop() {
              await running.stop();
              if (draining.aborted) await close?.();
            },
          };
        },
      },
    ],
    // The first answer of /readyz shows an index that has yet to be built.
    started: measure,
    measure,
    metrics: () => indexLines(name, job.progress.reading),
    amendCheck: (check) => (check.name === partName ? withProgress(check, job.progress.reading) : check),
    report: () => ({ [`${name}Index`]: job.progress.reading }),
  };
}

export function indexLines(name: string, reading: IndexReading | undefined): string {
  return metricLines({
    [`${name}_index_lag_entries`]: ["Entries that the index has not reached.", reading?.lag],
    [`${name}_index_entries`]: ["Entries in the index.", reading?.entries],
    [`${name}_index_bytes`]: ["Size of the index.", reading?.bytes],
    [`${name}_index_segments`]: ["Segments of the index.", reading?.segments],
  });
}

/** A server is ready however far its index is. */
function withProgress(check: Check, reading: IndexReading | undefined): Check {
  if (!check.ok || reading === undefined || reading.state === "current") return check;
  const progress = `catching up: ${reading.percent}% indexed, ${reading.lag} entries to go`;
  return { ...check, detail: reading.state === "off" ? "off" : progress };
}

export function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
