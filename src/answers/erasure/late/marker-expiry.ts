/**
 * Erases the expired marks in the background. Every server does it, and a repetition does no harm.
 *
 * @module
 */

import type { Notices } from "../../../core/log.ts";
import type { Clock } from "../../../core/ports.ts";
import { causeOf } from "../../../record/erasure/erasures.ts";
import { type BackgroundJob, startJob } from "../../../system/tasks/background-job.ts";
import { type MarkerParts, MarkerStore } from "./marker-store.ts";
import { isLeadNeeded } from "./written-again.ts";

interface ExpiryParts extends MarkerParts {
  readonly clock: Pick<Clock, "nowNs" | "after">;
  readonly notices: Notices;
}

const firstDelayMs = 60_000;
const restMs = 3_600_000;

export function startMarkerExpiry(parts: ExpiryParts): BackgroundJob {
  const { ledger, clock, notices } = parts;
  const store = new MarkerStore(parts);
  const detail = (error: unknown): string => `the markers of old erasures are not erased: ${causeOf(error)}`;
  return startJob({
    clock,
    firstDelayMs,
    async run(signal) {
      await store.eraseExpired(Number(clock.nowNs()) / 1e6, (lead) => isLeadNeeded(ledger, lead), signal);
      return restMs;
    },
    retry: {
      backoff: { firstMs: firstDelayMs, maxMs: restMs },
      notice: { notices, name: "erasure-marks", afterFailures: 3, detail },
    },
  });
}
