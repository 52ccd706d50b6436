import { expect, test } from "bun:test";
import { backupLines } from "../../src/backup/server/verified-backups.ts";
import { membershipLines, replicationLines } from "../../src/cluster/cluster-metrics.ts";
import { accessLines, PrometheusMetrics } from "../../src/rpc/metrics.ts";
import { consumerLines } from "../../src/server/consumers.ts";
import { indexLines } from "../../src/server/derived-indexes.ts";
import { endpointLines } from "../../src/server/embeddings.ts";
import { contextRoundLines, cosigningLines, stampLines, witnessLines } from "../../src/witness/metrics.ts";
import { fakeCluster } from "../cluster/support/fake-cluster.ts";
import { replicationReading } from "../cluster/support/replication-reading.ts";

test("docs/monitoring.md has exactly the metrics of PrometheusMetrics, with their types", async () => {
  const metrics = new PrometheusMetrics({
    clock: { after: () => () => {} },
    build: { version: "x", runtime: "x" },
    totals: async () => ({ contexts: 0, entries: 0, bytes: 0, walBytes: 0 }),
    ledger: {
      queued: { entries: 0, bytes: 0 },
      cached: { hits: 0, misses: 0, bytes: 0 },
      watchCounts: () => ({ watchers: 0, contexts: 0, lagging: 0 }),
      erasures: { erased: 0 },
      scrubbed: { entries: 9, passes: 1, damaged: 2, lastPassAgeSeconds: 0.5 },
    },
    answersHeld: () => 0,
    further: () =>
      accessLines(new Map([["TOKEN_MISSING", 1]])) +
      membershipLines(fakeCluster()) +
      replicationLines(replicationReading) +
      cosigningLines({ size: 0, seconds: 0, isStopped: false, outcomes: [["w", "away"]] }) +
      stampLines(0) +
      indexLines("search", { state: "current", lag: 0, percent: 100, entries: 0, bytes: 0, segments: 0 }) +
      indexLines("embedding", { state: "current", lag: 0, percent: 100, entries: 0, bytes: 0, segments: 0 }) +
      endpointLines({ requests: { ok: 1, failed: 0 } }, { refusedEntries: 0 }) +
      consumerLines({ consumers: 1, lags: [["worker", { entries: 1, seconds: 1, isLowerBound: false }]] }) +
      contextRoundLines(0, 0) +
      witnessLines(new Map([["200", 1]])) +
      backupLines({ takenAtMs: 0, verifiedAtMs: 0 }),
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
  metrics.watcher("sse", 1);
  metrics.childRestarted("Ledger");
  const rendered = (await metrics.render()).matchAll(/^# TYPE (\S+) (\S+)$/gm);
  const page = await Bun.file(new URL("../../docs/monitoring.md", import.meta.url)).text();
  const documented = page.matchAll(/^\| `(\w+)` +\| (counter|gauge|histogram) +\|/gm);
  const sorted = (matches: Iterable<RegExpExecArray>) =>
    [...matches].map(([, name, type]) => `${name} ${type}`).sort();
  expect(sorted(documented)).toEqual(sorted(rendered));
});
