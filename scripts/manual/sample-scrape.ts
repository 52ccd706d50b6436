/**
 * A scrape with every metric, made by the server's own code from made-up readings.
 *
 * @module
 */

import { backupLines } from "../../src/api/rpc/verified-backups.ts";
import { membershipLines, replicationLines } from "../../src/cluster/cluster-metrics.ts";
import { units } from "../../src/record/quotas/amount.ts";
import type { Quotas } from "../../src/record/quotas/quotas.ts";
import { accessLines, PrometheusMetrics } from "../../src/api/rpc/metrics.ts";
import { catalogLines } from "../../src/server/catalog.ts";
import { consumerLines } from "../../src/server/consumers.ts";
import { indexLines } from "../../src/server/derived-indexes.ts";
import { endpointLines } from "../../src/server/embeddings.ts";
import { retentionLines } from "../../src/server/erasure.ts";
import type { Foundation } from "../../src/server/foundation.ts";
import { postgresFeature } from "../../src/server/on-postgres.ts";
import { quotaLines } from "../../src/server/tenant-limits.ts";
import {
  contextRoundLines,
  cosigningLines,
  stampLines,
  witnessLines,
} from "../../src/record/witness/metrics.ts";
import { fakeCluster } from "../../test/cluster/support/fake-cluster.ts";
import { replicationReading } from "../../test/cluster/support/replication-reading.ts";

/** Returns the text of `/metrics`. Each metric has a sample, because one without samples has no lines. */
export async function sampleScrape(): Promise<string> {
  const metrics = new PrometheusMetrics({
    clock: { after: () => () => {} },
    build: { version: "x", runtime: "x" },
    totals: async () => ({ contexts: 0, entries: 0, bytes: 0, walBytes: 0 }),
    ledger: {
      queued: { entries: 0, bytes: 0 },
      cached: { hits: 0, misses: 0, bytes: 0 },
      watchCounts: () => ({ watchers: 0, contexts: 0, lagging: 0 }),
      erasures: { erased: 0 },
      scrubbed: { entries: 0, passes: 0, damaged: 0, lastPassAgeSeconds: 0 },
    },
    answersHeld: () => 0,
    further: featureLines,
    process: () => ({
      cpuSeconds: 0,
      residentBytes: 0,
      openFiles: 0,
      startedAtSeconds: 0,
      loopDelay: { p99Seconds: 0, maxSeconds: 0 },
    }),
    checks: () => [{ name: "storage", ok: true }],
  });
  metrics.operation("Append", "grpc", "OK", 0);
  metrics.largeGrpcAnswer("Get");
  metrics.childRestarted("Ledger");
  return await metrics.render();
}

function featureLines(): string {
  const index = { state: "current", lag: 0, percent: 100, entries: 0, bytes: 0, segments: 0 } as const;
  return [
    accessLines(new Map([["TOKEN_MISSING", 1]]), new Map([["TOKEN_MISSING", 1]])),
    consumerLines({ consumers: 1, lags: [["worker", { entries: 1, seconds: 1, isLowerBound: false }]] }),
    backupLines({ takenAtMs: 0, verifiedAtMs: 0 }),
    retentionLines([["erasing", 0]]),
    indexLines("search", index),
    indexLines("embedding", index),
    catalogLines(
      { state: "current", lag: 0, percent: 100 },
      { read: 0, taken: 0, fromStart: { unknown: 0, changed: 0, irregular: 0, size: 0 } },
    ),
    endpointLines({ requests: { ok: 1, failed: 0 } }, { refusedEntries: 0 }),
    cosigningLines({ size: 0, seconds: 0, isStopped: false, outcomes: [["witness", "away"]] }),
    stampLines(0),
    contextRoundLines(0, 0),
    witnessLines(new Map([["200", 1]])),
    quotaLines(sampleQuotas()),
    postgresLines(),
    membershipLines(fakeCluster()),
    replicationLines(replicationReading),
  ].join("");
}

/** Has only what a scrape reads. */
function sampleQuotas(): Quotas {
  const total = { isKnown: true, used: Object.fromEntries(units.map((unit) => [unit, 0])) };
  return {
    accounts: {
      prefixes: new Map([["team/*", { quota: { entries: 1 }, hasTotal: true, total }]]),
      refresh: async () => {},
    },
    refusals: new Map([["entries", 1]]),
    warnings: {
      checkUsage: () => {},
      counts: () => [{ state: "near", limit: "entries", of: "prefix", count: 1 }],
    },
  } as unknown as Quotas;
}

function postgresLines(): string {
  const reading = { servers: 1, copies: 1, doesUpkeep: true, reconnects: 0, conflicts: 0 };
  const server = { postgres: { processId: "", reading } } as unknown as Foundation;
  return postgresFeature(server)?.metrics?.() ?? "";
}
