/**
 * Usage reports of a ledger in memory.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { expect } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import { GetUsageReportRequestSchema, type UsageReport } from "../../src/gen/converge/ledger/v1/usage_pb.ts";
import type { ScanCall } from "../../src/answers/scan/scan.ts";
import { getUsageReport, type UsageRequest } from "../../src/answers/usage/report.ts";
import { type CatalogWorld, catalogWorld } from "../catalog/catalog-world.ts";
import { appendEntries } from "../catalog/fresh-reading.ts";
import { loadRecording, type RecordingName } from "../recordings/recordings.ts";

/** Each part goes to the next of the calls, and all further ones to the last. */
export async function reportOf(
  calls: readonly ScanCall[],
  filters: Partial<UsageRequest> = {},
  countEntriesMax: number = limits.countEntriesMax,
): Promise<UsageReport> {
  const request = create(GetUsageReportRequestSchema, filters);
  for (let part = 0; ; part += 1) {
    const call = calls[part] ?? calls.at(-1) ?? expect.unreachable();
    const { report, nextPageToken } = await getUsageReport(call, request, { ...limits, countEntriesMax });
    if (report !== undefined) return report;
    request.pageToken = nextPageToken;
  }
}

/** The entries have the times of their recording. Erased ones are left out. */
export async function recordedWorld(...names: RecordingName[]): Promise<CatalogWorld> {
  const world = catalogWorld();
  for (const name of names)
    for (const [contextId, entries] of loadRecording(name).contexts)
      for (const entry of entries.filter(({ key }) => key !== "")) {
        world.clock.wallNs = entry.appendedAtNs;
        await appendEntries(world.ledger, contextId, [entry]);
      }
  return world;
}
