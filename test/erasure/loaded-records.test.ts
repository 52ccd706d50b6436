import { expect, spyOn, test } from "bun:test";
import { entryBytes } from "../../src/core/entry.ts";
import { type Erasure, erasureRecord } from "../../src/core/erasure.ts";
import type { RetentionRule } from "../../src/core/retention.ts";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { reasonOf } from "../access/token-world.ts";
import { append, type LedgerWorld, ledgerWorld } from "../support/ledger-world.ts";
import { erase, never, request, shape, worldOf } from "./erasing.ts";

const rule: RetentionRule = { pattern: "c", age: "1s", ageMs: 1000 };

/** Gives context `c` a record with any fields, as a load can. */
async function forge(
  ledger: Ledger,
  fields: Partial<Erasure>,
  idempotencyKey = "",
  more = "",
): Promise<void> {
  const usual = { from: 2, to: 2, lastAtNs: 0n, isWhole: true, erasedAtNs: 1n, by: "x", reason: "" };
  const record = erasureRecord({ ...usual, ...fields });
  const contents = { ...record, metadata: [...record.metadata, ["more", more] as const] };
  const input = { ...contents, bytes: entryBytes(contents), receivedLamport: 0n, idempotencyKey };
  await ledger["inside"].appender.append("c", [input]);
}

async function isListed(ledger: Ledger): Promise<boolean> {
  return (await ledger.list({ prefix: "c", startAfter: "", limit: 1 })).contexts.length === 1;
}

async function expireAfterAge({ ledger, clock }: LedgerWorld): Promise<void> {
  clock.wallNs += 2_000_000_000n;
  await ledger.erasures.expire(rule, [rule], ledger.erasures, never);
  await ledger.erasures.finishPending();
}

test("a record that says whole and leaves an entry does not hide its context", async () => {
  const { ledger } = await worldOf(2);
  await forge(ledger, {});
  await ledger.erasures.finishPending();
  expect([await shape(ledger, "c"), await isListed(ledger)]).toEqual([
    expect.stringMatching(/^[^-]+ - R$/),
    true,
  ]);
});

test("a record that erases nothing is no link in a chain to the first entry", async () => {
  const { ledger } = await worldOf(2);
  await forge(ledger, { from: 1, to: 1, lastAtNs: 5n, by: "retention" });
  await forge(ledger, { to: 3 });
  await ledger.erasures.finishPending();
  expect(await isListed(ledger)).toBe(true);
});

test.each([{ isWhole: true }, { isWhole: false, by: "retention" }])(
  "retention erases the entries before a record with %j",
  async (fields) => {
    const world = await worldOf(2);
    await forge(world.ledger, fields);
    await expireAfterAge(world);
    expect([await shape(world.ledger, "c"), await isListed(world.ledger)]).toEqual(["- - R R", false]);
  },
);

test("a round of retention does not read a long chain of records again", async () => {
  const world = ledgerWorld();
  const read = spyOn(world.store, "read");
  const reads: number[] = [];
  for (let round = 0; round < 30; round += 1) {
    await append(world.ledger, "c");
    read.mockClear();
    await expireAfterAge(world);
    reads.push(read.mock.calls.length);
  }
  expect([reads[29], await isListed(world.ledger)]).toEqual([reads[10], false]);
});

test("a context that an earlier version has hidden wrongly is listed again, and an erased one is not", async () => {
  const { ledger, store } = await worldOf(2);
  await forge(ledger, {});
  await append(ledger, "erased");
  await erase(ledger, "erased");
  await store.erase([{ log: (await store.head("c"))?.log ?? 0, tombstones: [], hiddenAt: 3 }]);
  expect(await isListed(ledger)).toBe(false);
  await ledger.erasures.relistHidden(never);
  const { contexts } = await ledger.list({ prefix: "", startAfter: "", limit: 9 });
  expect(contexts.map(({ contextId, hiddenAt }) => [contextId, hiddenAt])).toEqual([["c", undefined]]);
});

test("a record that erases nothing does not answer a request with its idempotency key", async () => {
  const { ledger } = await worldOf(2);
  await forge(ledger, { from: 1, lastAtNs: 5n }, "k");
  expect(await reasonOf(() => erase(ledger, "c", 1, 2, { idempotencyKey: "k" }))).toBe(
    "IDEMPOTENCY_KEY_REUSED",
  );
});

test("of two concurrent requests with one idempotency key, one is the duplicate", async () => {
  const { ledger } = await worldOf(2);
  const asked = request("c", 1, 1, { idempotencyKey: "k" });
  const answers = await Promise.all([ledger.erasures.record(asked), ledger.erasures.record(asked)]);
  expect(answers).toMatchObject([
    { recordSequence: 3, duplicate: false },
    { recordSequence: 3, duplicate: true },
  ]);
});

test.each([
  ["a long reason", { reason: "r".repeat(257) }, ""],
  ["a long author", { by: "b".repeat(1025) }, ""],
  ["a time beyond 2^63", { erasedAtNs: 2n ** 63n }, ""],
  ["further contents", {}, "m".repeat(300)],
])("a snapshot whose record has %s is refused", async (_, fields, more) => {
  const { ledger } = await worldOf(2);
  await forge(ledger, fields, "", more);
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for await (const part of ledger.snapshot("c")) if (part.kind === "chunk") yield part.bytes;
  }
  const input = { contextId: "copy", failIfExists: false, expectedRoot: "", allowUnverified: false };
  await expect(ledger.load(input, chunks())).rejects.toThrow("entry 3 records an erasure");
});
