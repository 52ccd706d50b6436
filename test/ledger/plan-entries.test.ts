import { expect, test } from "bun:test";
import { isTimeBased } from "../../src/core/entry-id.ts";
import { IdSource } from "../../src/record/ledger/plan-entries.ts";
import { systemRandom } from "../../src/system/system-clock.ts";

test("an id carries the millisecond of its entry, also after that of a context which is ahead", () => {
  const ids = new IdSource(systemRandom);
  const nowNs = 1_798_000_000_000_000_000n;
  const times = [nowNs, nowNs + 999_999n, nowNs + 1_000_000n, 2n ** 63n - 1n, nowNs, nowNs - 1n];
  expect(times.filter((ns) => !isTimeBased(ids.next(ns), ns))).toEqual([]);
});
