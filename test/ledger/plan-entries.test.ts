import { expect, mock, test } from "bun:test";
import { isTimeBased } from "../../src/core/entry-id.ts";
import { contentHash } from "../../src/core/entry.ts";
import { checkAppend } from "../../src/core/validate.ts";
import { ContextState } from "../../src/record/ledger/context-state.ts";
import { decodeStored } from "../../src/record/ledger/data-loss.ts";
import { IdSource, planEntries } from "../../src/record/ledger/plan-entries.ts";
import { createSystemClock, systemRandom } from "../../src/system/system-clock.ts";
import { referenceHasher } from "../hash/reference-hasher.ts";

test("an id carries the millisecond of its entry, also after that of a context which is ahead", () => {
  const ids = new IdSource(systemRandom);
  const nowNs = 1_798_000_000_000_000_000n;
  const times = [nowNs, nowNs + 999_999n, nowNs + 1_000_000n, 2n ** 63n - 1n, nowNs, nowNs - 1n];
  expect(times.filter((ns) => !isTimeBased(ids.next(ns), ns))).toEqual([]);
});

test("the leaves of one append are hashed by one call", () => {
  const inputs = ["a", "bb", "ccc"].map((key) =>
    checkAppend({ key, payload: Buffer.from(key), metadata: [], receivedLamport: 0n, idempotencyKey: "" }),
  );
  const sha256Many = mock((leaves: readonly Uint8Array[]) => referenceHasher.sha256Many(leaves));
  const hasher = { ...referenceHasher, sha256Many };
  const origin = { clock: createSystemClock(), ids: new IdSource(systemRandom), hasher, newLog: () => 1 };
  const planned = planEntries(new ContextState("c", undefined), inputs, origin);
  expect(sha256Many.mock.calls.map(([leaves]) => leaves.length)).toEqual([3]);
  expect(planned.map((entry) => entry.contentHash)).toEqual(
    planned.map((entry) => contentHash("c", decodeStored(entry), referenceHasher)),
  );
});
