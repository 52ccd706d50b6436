import { expect, spyOn, test } from "bun:test";
import { anonymous } from "../../src/record/access/caller.ts";
import { limits } from "../../src/core/limits.ts";
import { refused } from "../../src/core/reasons.ts";
import { limitedWrites } from "../../src/record/quotas/limited-writes.ts";
import { reasonOf } from "../access/token-world.ts";
import { loadSnapshot, pieces, snapshotOf } from "../support/ledger-snapshot.ts";
import { appendMany, factsOf, input, ledgerWorld } from "../support/ledger-world.ts";
import { quotaWorld } from "./quota-world.ts";

const source = ledgerWorld().ledger;
await appendMany(source, "a", 2);
const snapshot = await snapshotOf(source, "a");

/** How the first write fails, and the answer to the next one under a rate that the first would use up. */
const failures = [
  ["OUTCOME_UNKNOWN", "RATE_LIMITED"],
  ["MIN_COPIES_NOT_REACHED", "RATE_LIMITED"],
  ["DISK_FULL", "allowed"],
] as const;

test.each(failures)("after an append that ends with %s the next is %s", async (reason, next) => {
  const { ledger, append } = quotaWorld(["a entries/s=1"]);
  spyOn(ledger, "append").mockRejectedValueOnce(refused(reason, "failed"));
  expect([await append("a"), await append("a")]).toEqual([reason, next]);
});

test.each(failures)("after a load that ends with %s the next write is %s", async (reason, next) => {
  const { ledger, append, load } = quotaWorld(["a entries/s=1"]);
  spyOn(ledger, "load").mockImplementationOnce(async (_, chunks) => {
    await Array.fromAsync(chunks);
    throw refused(reason, "failed");
  });
  expect([await load("a", pieces(snapshot, 100)), await append("a")]).toEqual([reason, next]);
});

test("an append with an unknown outcome counts towards the total of a token", async () => {
  const { ledger, quotas } = quotaWorld(["token:t entries=1"]);
  const unknown = (): Promise<never> => Promise.reject(refused("OUTCOME_UNKNOWN", "unknown"));
  const caller = { ...anonymous, id: "t", name: "t" };
  const failing = limitedWrites(quotas, caller, { append: unknown, appendBatch: unknown, load: unknown });
  expect(await reasonOf(() => failing.append("a", input(), { minCopies: 0 }))).toBe("OUTCOME_UNKNOWN");
  const next = limitedWrites(quotas, caller, ledger).append("a", input(), { minCopies: 0 });
  expect(await factsOf(next)).toMatchObject({ reason: "QUOTA_EXCEEDED" });
});

test("a load above the rate is refused before its first chunk", async () => {
  const { append, load } = quotaWorld(["* entries/s=1"]);
  await append("b");
  const chunks = pieces(snapshot, 100);
  const next = spyOn(chunks, "next");
  expect([await load("a", chunks), next.mock.calls.length]).toEqual(["RATE_LIMITED", 0]);
});

test.each([
  [1, "allowed"],
  [2, "RATE_LIMITED"],
])("a load beside appends for %i s of the rate is %s", async (count, reason) => {
  const { batch, load } = quotaWorld(["* entries/s=1"]);
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield snapshot;
    await batch("b", count);
  }
  expect(await load("a", chunks())).toBe(reason);
});

test("a load that can never fit is refused before the end of its upload", async () => {
  const { load } = quotaWorld(["a entries=1"]);
  let hasEnded = false;
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield snapshot;
    hasEnded = true;
  }
  expect([await load("a", chunks()), hasEnded]).toEqual(["QUOTA_EXCEEDED", false]);
});

test("a load is refused if the size of its context cannot be read", async () => {
  const { ledger, load } = quotaWorld(["a entries=9"]);
  spyOn(ledger, "describe").mockRejectedValueOnce(refused("STORAGE_FAILED", "failed"));
  expect(await load("a", pieces(snapshot, 100))).toBe("STORAGE_FAILED");
});

test("keys are looked up neither for an oversized batch nor for one without keys", async () => {
  const { ledger, quotas, batch } = quotaWorld(["a entries=1"]);
  const storedKeys = spyOn(ledger, "storedKeys");
  const inputs = Array.from({ length: limits.batchEntriesMax + 1 }, (_, i) =>
    input({ idempotencyKey: `${i}` }),
  );
  const writes = limitedWrites(quotas, anonymous, ledger);
  expect(await reasonOf(() => writes.appendBatch("a", inputs, { minCopies: 0 }))).toBe("QUOTA_EXCEEDED");
  expect([await batch("a", 2), storedKeys.mock.calls.length]).toEqual(["QUOTA_EXCEEDED", 0]);
});

test("of several rates the one with the longest wait refuses, and refusals are counted", async () => {
  const { ledger, quotas, batch, append } = quotaWorld([
    "a entries/s=4",
    "a* entries/s=1",
    "* entries/s=2",
    "b entries=0",
  ]);
  expect(await append("b")).toBe("QUOTA_EXCEEDED");
  await batch("a", 4);
  const next = limitedWrites(quotas, anonymous, ledger).append("a", input(), { minCopies: 0 });
  expect(await factsOf(next)).toMatchObject({ limit: 1, retryAfterMs: 4000 });
  expect(Object.fromEntries(quotas.refusals)).toEqual({ entries: 1, "entries/s": 1 });
});

test("entries without a key each count, beside a retry", async () => {
  const { ledger, quotas, append } = quotaWorld(["a entries=2"]);
  await append("a", anonymous, "k");
  const inputs = ["k", "", ""].map((idempotencyKey) => input({ idempotencyKey }));
  const writing = limitedWrites(quotas, anonymous, ledger).appendBatch("a", inputs, { minCopies: 0 });
  expect(await factsOf(writing)).toMatchObject({ reason: "QUOTA_EXCEEDED", value: 3 });
});

test("entries that another load has stored meanwhile use up no rate", async () => {
  const { ledger, append, load } = quotaWorld(["a entries/s=1"]);
  const result = await loadSnapshot(ledgerWorld().ledger, "a", snapshot);
  spyOn(ledger, "load").mockImplementationOnce(async (_, chunks) => {
    await Array.fromAsync(chunks);
    return { ...result, entriesAdded: 0 };
  });
  expect([await load("a", pieces(snapshot, 100)), await append("a")]).toEqual(["allowed", "allowed"]);
});
