import { expect, test } from "bun:test";
import { causesOf, type NamedCause, referenceText } from "../../src/core/causes.ts";
import { causesMetadataName, entryBytes } from "../../src/core/entry.ts";
import { limits } from "../../src/core/limits.ts";
import { refused } from "../../src/core/reasons.ts";
import { outcomeOf } from "../support/ledger-clock.ts";
import {
  append,
  appendMany,
  decoded,
  entriesOf,
  factsOf,
  failureOf,
  input,
  ledgerWorld,
  payloadText,
} from "../support/ledger-world.ts";
import { sharedWorld } from "../cluster/support/shared-world.ts";
import { recordBytes } from "../support/record-bytes.ts";
import { appendWith, named, passOf } from "./causes-world.ts";

function firstEntries(contextId: string, length: number): NamedCause[] {
  return Array.from({ length }, (_, index) => ({ contextId, sequence: index + 1 }));
}

test("each cause is stored once with its hash, and the entry is later than all of them", async () => {
  const world = ledgerWorld();
  const early = await append(world.ledger, "a@b");
  const late = await append(world.ledger, "facts", { receivedLamport: 41n });
  const entry = decoded(await appendWith(passOf(world), "plans", named("facts@1", "a@b@1", "facts@1")));
  expect(causesOf(entry)).toEqual([
    { contextId: "facts", sequence: 1, contentHash: late.contentHash },
    { contextId: "a@b", sequence: 1, contentHash: early.contentHash },
  ]);
  expect(entry.lamport).toBe(43n);
  expect((await world.ledger.describe("plans")).head.bytes).toBe(entryBytes(entry));
  const received = await appendWith(passOf(world), "acts", named("facts@1"), { receivedLamport: 90n });
  expect(received.lamport).toBe(91n);
});

test("a cause that may not be read is refused like one that does not exist, and is not read", async () => {
  const world = ledgerWorld();
  const reads: string[] = [];
  const pass = passOf(world, ["read:mine", "append:mine"], (request) => {
    reads.push(request.contextId);
    return world.ledger.get(request);
  });
  const refusalOf = async (caller: typeof pass): Promise<unknown> => {
    const { code, message, facts } = await failureOf(appendWith(caller, "mine", named("secret@1")));
    return { code, message, facts };
  };
  const unknown = await refusalOf(passOf(world));
  await append(world.ledger, "secret");
  expect(await refusalOf(pass)).toEqual(unknown);
  expect(unknown).toMatchObject({
    code: "INVALID_ARGUMENT",
    facts: { reason: "CAUSE_UNKNOWN", value: "secret@1" },
  });
  expect(reads).toEqual([]);
  expect(await entriesOf(world.ledger, "mine")).toEqual([]);
});

test.each<[string, NamedCause[], string]>([
  ["a sequence beyond the end", named("facts@66"), "CAUSE_UNKNOWN"],
  ["an id that no context can have", named("a\nb@1"), "CAUSE_UNKNOWN"],
  ["no context id", [{ contextId: "", sequence: 1 }], "CAUSE_INVALID"],
  ["sequence 0", [{ contextId: "facts", sequence: 0 }], "CAUSE_INVALID"],
  ["sequence 2^64", [{ contextId: "facts", sequence: 2 ** 64 }], "CAUSE_INVALID"],
  ["a short hash", [{ contextId: "facts", sequence: 1, contentHash: new Uint8Array(3) }], "CAUSE_INVALID"],
  ["another hash", [{ contextId: "facts", sequence: 1, contentHash: new Uint8Array(32) }], "CAUSE_DIFFERS"],
  ["65 causes", firstEntries("facts", 65), "CAUSES_TOO_MANY"],
  ["64 causes with long ids", firstEntries("x".repeat(500), 64), "CAUSES_TOO_MANY"],
])("a batch is refused as a whole for %s", async (_, causes, reason) => {
  const world = ledgerWorld();
  await appendMany(world.ledger, "facts", 65);
  const batch = passOf(world).ledger.appendBatch("plans", [input(), input({ causes })], { minCopies: 0 });
  expect(await factsOf(batch)).toMatchObject({ reason, field: "causes" });
  expect(await entriesOf(world.ledger, "plans")).toEqual([]);
});

test("a batch has a bound on its causes, and reads each only once", async () => {
  const world = ledgerWorld();
  await appendMany(world.ledger, "facts", 64);
  let reads = 0;
  const { ledger } = passOf(world, undefined, (request) => {
    reads += 1;
    return world.ledger.get(request);
  });
  const full = Array.from({ length: 64 }, () => input({ causes: firstEntries("facts", 64) }));
  expect(await ledger.appendBatch("plans", full, { minCopies: 0 })).toHaveLength(64);
  const over = ledger.appendBatch("plans", [...full, input({ causes: named("facts@1") })], { minCopies: 0 });
  expect(await factsOf(over)).toMatchObject({ reason: "BATCH_TOO_LARGE", limit: limits.batchCausesMax });
  expect(reads).toBe(64);
});

test("an entry with every part at its limit has a record that snapshots and evidence take", () => {
  const metadata = [
    ...Array.from({ length: limits.metadataPairsMax }, () => ["n", "v".repeat(255)] as const),
    ...["by", "salt", "moved"].map((name) => [`converge-ledger/${name}`, "v".repeat(1024)] as const),
    [causesMetadataName, "v".repeat(limits.causesBytesMax)] as const,
  ];
  const texts = { id: "i".repeat(limits.entryIdBytesMax), key: "k".repeat(limits.keyBytesMax) };
  const entry = { ...texts, metadata, sequence: 1, appendedAtNs: 1n, lamport: 1n };
  expect(recordBytes("c".repeat(limits.contextIdBytesMax), entry)).toBeLessThan(limits.recordBytesMax);
});

test("a retry is a duplicate with the same causes in any order, and refused with others", async () => {
  const world = ledgerWorld();
  await appendMany(world.ledger, "facts", 3);
  const send = (...causes: readonly string[]): ReturnType<typeof appendWith> =>
    appendWith(passOf(world), "plans", named(...causes), { idempotencyKey: "once" });
  const { sequence, contentHash } = await send("facts@1", "facts@2");
  expect(await send("facts@2", "facts@1")).toMatchObject({ duplicate: true, sequence, contentHash });
  for (const others of [["facts@1"], ["facts@1", "facts@3"], []])
    expect(await factsOf(send(...others))).toMatchObject({ reason: "IDEMPOTENCY_KEY_REUSED" });
});

test("metadata with the reserved name makes no link", async () => {
  const world = ledgerWorld();
  const metadata = [[causesMetadataName, `${"0".repeat(64)} facts@1`]] as const;
  expect(causesOf(decoded(await appendWith(passOf(world), "plans", [], { metadata })))).toEqual([]);
});

test("later appends to a context wait for a lookup, also for one that fails; other contexts do not", async () => {
  const world = ledgerWorld();
  await append(world.ledger, "facts");
  const slow = Promise.withResolvers<void>();
  const pass = passOf(world, undefined, async (request) => {
    if (request.afterSequence === 0n) await slow.promise;
    return await world.ledger.get(request);
  });
  const first = appendWith(pass, "plans", named("facts@1"), { payload: "first" });
  const refusal = factsOf(appendWith(pass, "plans", named("facts@2")));
  const second = pass.ledger.appendBatch("plans", [input({ payload: "second" })], { minCopies: 0 });
  const third = appendWith(pass, "plans", [], { payload: "third" });
  await appendWith(pass, "elsewhere", []);
  expect(await outcomeOf(third)).toBe("still waiting");
  slow.resolve();
  await Promise.all([first, second, third]);
  expect(await refusal).toMatchObject({ reason: "CAUSE_UNKNOWN" });
  expect((await entriesOf(world.ledger, "plans")).map(payloadText)).toEqual(["first", "second", "third"]);
});

test("a cause whose nodes do not answer fails the append so that clients retry", async () => {
  const pass = passOf(ledgerWorld(), undefined, () =>
    Promise.reject(refused("HOME_UNREACHABLE", "b does not answer", { remedy: "retry" })),
  );
  const { code, message } = await failureOf(appendWith(pass, "plans", named("facts@1")));
  expect(code).toBe("UNAVAILABLE");
  expect(message).toContain('the cause "facts@1" cannot be read');
});

test("an entry that is appended again after a fork keeps its causes, and stays later than they are", async () => {
  const world = ledgerWorld();
  await append(world.ledger, "facts", { receivedLamport: 500n });
  const lost = await appendWith(passOf(world), "plans", named("facts@1"));
  const { ledger } = sharedWorld();
  await append(ledger, "plans");
  await ledger.appendMoved("plans", [lost]);
  const moved = (await entriesOf(ledger, "plans")).slice(1);
  expect(moved.map((entry) => [causesOf(entry).map(referenceText), entry.lamport])).toEqual([
    [["facts@1"], 502n],
  ]);
});
