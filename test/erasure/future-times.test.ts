import { expect, spyOn, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import type { RetentionRule } from "../../src/core/retention.ts";
import { reportingDelays } from "../../src/record/erasure/delayed-contexts.ts";
import { NoticeBoard } from "../../src/server/notice-board.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";
import { silentLog } from "../support/silent-log.ts";
import { never, shape } from "./erasing.ts";

const rule: RetentionRule = { pattern: "*", age: "10s", ageMs: 10_000 };

/** A ledger whose context `c` begins with an entry of that time. */
async function worldWithEntryAt(timeNs: bigint) {
  const { ledger, clock } = ledgerWorld();
  const wrongClock = spyOn(clock, "nowNs").mockReturnValue(timeNs);
  await append(ledger, "c", { payload: "a" });
  wrongClock.mockRestore();
  const warnings: unknown[] = [];
  const notices = new NoticeBoard(silentLog, () => 0);
  const runRound = reportingDelays("retention", notices, {
    ...silentLog,
    warn: (_, fields) => void warnings.push(fields),
  });
  const { erasures } = ledger;
  const roundAfter = async (ms: number): Promise<string> => {
    clock.wallNs += BigInt(ms) * 1_000_000n;
    await clock.advance(ms);
    await runRound((onDelayed) => erasures.expire(rule, [rule], erasures, never, onDelayed));
    await erasures.finishPending();
    return await shape(ledger, "c");
  };
  return { ledger, notices, warnings, roundAfter };
}

test("entries that are dated in the future are erased one age after the server has seen them", async () => {
  const { ledger, notices, warnings, roundAfter } = await worldWithEntryAt(2n ** 62n);
  expect(await roundAfter(0)).toBe("a");
  await append(ledger, "c", { payload: "b" });
  expect([await roundAfter(5000), await roundAfter(4999)]).toEqual(["a b", "a b"]);
  expect(notices.checks()).toMatchObject([{ name: "retention", degraded: true }]);
  expect([await roundAfter(1), await roundAfter(4999), await roundAfter(1)]).toEqual([
    "- b R",
    "- b R",
    "- - R R",
  ]);
  await roundAfter(1000);
  expect([notices.checks(), warnings]).toEqual([
    [],
    [{ contextId: "c", cause: expect.stringContaining("future") }],
  ]);
});

test("a context that takes no further entry is named, and the others are erased", async () => {
  const { ledger, warnings, roundAfter } = await worldWithEntryAt(limits.timeNsMax);
  await append(ledger, "d");
  await roundAfter(0);
  expect([await roundAfter(11_000), await shape(ledger, "d")]).toEqual(["a", "- R"]);
  expect(warnings.at(-1)).toEqual({ contextId: "c", cause: expect.stringContaining("TIME_EXHAUSTED") });
});
