import { expect, test } from "bun:test";
import { LedgerError } from "../../src/core/errors.ts";
import type { Check } from "../../src/api/rpc/health-service.ts";
import { NoRoomError } from "../../src/record/ledger/store-port.ts";
import { RefusalLog } from "../../src/server/reports.ts";
import { silentLog } from "../support/silent-log.ts";

test("RefusalLog says once a minute that the disk refuses appends, and when it is over, unless a notice does", () => {
  const lines: unknown[][] = [];
  const world: { nowMs: number; checks: Check[] } = { nowMs: 0, checks: [] };
  const line = (_: string, facts?: object): void => void lines.push([world.nowMs, facts]);
  const refusals = new RefusalLog({
    log: { ...silentLog, info: line, error: line },
    nowMs: () => world.nowMs,
    notices: { checks: () => world.checks },
  });
  const full = new LedgerError(
    "RESOURCE_EXHAUSTED",
    "x",
    { reason: "DISK_FULL" },
    { cause: new NoRoomError("commit", "free space", 0, "7 bytes are free") },
  );
  for (const [nowMs, work] of [
    [0, "committed"],
    [1, "refused"],
    [2, "committed"],
    [60_000, "refused"],
    [60_001, "refused"],
    [70_000, "committed"],
    [70_001, "committed"],
    [70_002, "committed"],
    [70_003, "refused"],
  ] as const) {
    world.nowMs = nowMs;
    refusals[work](full);
  }
  world.checks = [{ name: "disk", ok: false }];
  world.nowMs = 200_000;
  refusals.refused(full);
  const told = { reason: "DISK_FULL", detail: "7 bytes are free" };
  expect(lines).toEqual([
    [1, told],
    [60_001, told],
    [70_001, undefined],
    [70_003, told],
  ]);
});
