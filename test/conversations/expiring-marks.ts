/**
 * Runs the expiry of the marks of a server in this process.
 *
 * @module
 */

import { spyOn } from "bun:test";
import { startMarkerExpiry } from "../../src/answers/erasure/late/marker-expiry.ts";
import { MarkerFollower } from "../../src/answers/erasure/late/marker-follower.ts";
import { dayMs } from "../../src/core/time-text.ts";
import type { LateRecordParts } from "../../src/record/erasure/late-record-parts.ts";
import type { Shop } from "./late-turns.ts";

export async function markPartsOf(shop: Shop): Promise<LateRecordParts> {
  using of = spyOn(MarkerFollower, "of");
  await shop.forget("nobody");
  return of.mock.calls[0]?.[0] as LateRecordParts;
}

/** Lets the job run once, so many days from now. */
export async function expireMarks(parts: LateRecordParts, days: number): Promise<void> {
  const { promise: hasRun, resolve } = Promise.withResolvers<void>();
  const callbacks: (() => void)[] = [];
  const clock = {
    nowNs: () => BigInt(Date.now() + days * dayMs) * 1_000_000n,
    after: (_: number, callback: () => void) => (callbacks.push(callback) > 1 && resolve(), () => {}),
  };
  const job = startMarkerExpiry({ ...parts, clock, notices: { raise() {}, clear() {} } });
  callbacks[0]?.();
  await hasRun;
  await job.stop();
}
