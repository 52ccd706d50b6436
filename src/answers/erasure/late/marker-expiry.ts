/**
 * Erases the expired markers in the background. Every server does it, and a repetition does no harm.
 *
 * @module
 */

import { entryOf, erasureIn, erasureKey } from "../../../core/erasure.ts";
import type { Notices } from "../../../core/log.ts";
import { lateContextId as contextId } from "../../../core/own-contexts.ts";
import type { Clock } from "../../../core/ports.ts";
import { dayMs } from "../../../core/time-text.ts";
import { causeOf } from "../../../record/erasure/erasures.ts";
import type { LateRecordParts } from "../../../record/erasure/late-record-parts.ts";
import { getDefaults } from "../../../record/ledger/ledger-api.ts";
import type { StoredEntry } from "../../../record/ledger/store-port.ts";
import { type BackgroundJob, startJob } from "../../../system/tasks/background-job.ts";
import { MarkerStore } from "./marker-store.ts";
import { type Lead, markerLifetimeMs } from "./marker.ts";
import { pagesOf } from "./pages.ts";
import { isLeadNeeded } from "./written-again.ts";

interface ExpiryParts extends LateRecordParts {
  readonly clock: Pick<Clock, "nowNs" | "after">;
  readonly notices: Notices;
}

const firstDelayMs = 60_000;
const restMs = 3_600_000;

export function startMarkerExpiry(parts: ExpiryParts): BackgroundJob {
  const { clock, notices } = parts;
  const detail = (error: unknown): string => `the markers of old erasures are not erased: ${causeOf(error)}`;
  return startJob({
    clock,
    firstDelayMs,
    run: (signal) => eraseExpired(parts, signal).then(() => restMs),
    retry: {
      backoff: { firstMs: firstDelayMs, maxMs: restMs },
      notice: { notices, name: "erasure-marks", afterFailures: 3, detail },
    },
  });
}

/** The entries of a day go together. The newest lead to a context is added again while it is needed. */
async function eraseExpired({ ledger, erasures, clock }: ExpiryParts, signal: AbortSignal): Promise<void> {
  const store = new MarkerStore({ ledger });
  const isNewest = async (lead: Lead): Promise<boolean> =>
    (await store.leadsOf(lead.user)).some((other) => Bun.deepEquals(other, lead));
  const ageOf = (row: StoredEntry): number =>
    Number(clock.nowNs() - (entryOf(row)?.appendedAtNs ?? 0n)) / 1e6;
  const newest = { ...getDefaults, contextId, key: erasureKey, limit: 1, newestFirst: true };
  const [record] = (await ledger.get(newest)).entries;
  const afterSequence = BigInt((record && erasureIn(record))?.to ?? 0);
  let to: bigint | undefined;
  for await (const page of pagesOf(ledger, { contextId, afterSequence, limit: 16 })) {
    signal.throwIfAborted();
    const entries = page.entries.filter((row) => erasureIn(row) === undefined);
    if (to === undefined && entries[0] !== undefined && ageOf(entries[0]) < markerLifetimeMs + dayMs) return;
    const end = entries.findIndex((row) => ageOf(row) < markerLifetimeMs);
    const expired = end === -1 ? entries : entries.slice(0, end);
    for (const value of await store.open(expired))
      if (!("kind" in value) && (await isLeadNeeded(ledger, value)) && (await isNewest(value)))
        await store.add([value]);
    for (const { sequence } of expired) to = BigInt(sequence);
    if (end !== -1) break;
  }
  const input = { contextId, by: "converge-ledger", reason: "the markers have expired", idempotencyKey: "" };
  if (to !== undefined) await erasures.erase({ ...input, from: afterSequence + 1n, to }, signal);
}
