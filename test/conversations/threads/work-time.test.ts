/** The processor time by which a count's page ends, while its reading is on another thread. */

import { expect, spyOn, test } from "bun:test";
import { ScanPool } from "../../../src/answers/scan/scan-pool.ts";
import { createSystemClock } from "../../../src/system/system-clock.ts";
import { threadTime } from "../../../src/system/thread-time.ts";

test("a scan is charged once for its own time, and not for what the main thread does meanwhile", async () => {
  let nowMs = 0;
  using _ = spyOn(threadTime, "nowMs").mockImplementation(() => nowMs);
  using slot = new ScanPool(createSystemClock()).open(undefined, new AbortController().signal);
  nowMs += 100;
  slot.reading.onThreadTime?.(5);
  nowMs += 2;
  await Promise.all([slot.pause(), slot.pause(), slot.pause()]);
  expect(slot.workMs).toBe(7);
});
