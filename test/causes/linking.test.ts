import { expect, test } from "bun:test";
import type { NamedCause } from "../../src/core/causes.ts";
import type { LedgerError } from "../../src/core/errors.ts";
import { limits } from "../../src/core/limits.ts";
import { refused } from "../../src/core/reasons.ts";
import type { LedgerApi } from "../../src/record/ledger/ledger-api.ts";
import { erase } from "../erasure/erasing.ts";
import { outcomeOf } from "../support/ledger-clock.ts";
import {
  append,
  appendMany,
  entriesOf,
  factsOf,
  failureOf,
  input,
  type LedgerWorld,
  ledgerWorld,
} from "../support/ledger-world.ts";
import { appendWith, named, passOf } from "./causes-world.ts";

const once = { idempotencyKey: "once" };
const large = new Uint8Array(limits.payloadBytesMax);

function facts(first: number, length: number): NamedCause[] {
  return Array.from({ length }, (_, index) => ({ contextId: "facts", sequence: first + index }));
}

/** Returns reads that find one large entry at every sequence. */
async function largeFacts({ ledger }: LedgerWorld): Promise<LedgerApi["get"]> {
  const stored = await append(ledger, "facts", { payload: large });
  const page = { latestSequence: 1, more: false, resumeToken: new Uint8Array(0), newestFirst: false };
  return async ({ afterSequence, hold }) => {
    hold?.(stored.wire.length);
    return await Promise.resolve({ ...page, entries: [{ ...stored, sequence: Number(afterSequence) + 1 }] });
  };
}

test.each(["missing", "replaced", "unreachable", "forbidden"] as const)(
  "a retry stays a duplicate when its cause is %s, and a new entry beside it is still checked",
  async (state) => {
    const [world, restored] = [ledgerWorld(), ledgerWorld()];
    const { contentHash } = await append(world.ledger, "facts");
    await append(world.ledger, "notes");
    if (state === "replaced") await append(restored.ledger, "facts", { payload: "another" });
    const cause = { contextId: "facts", sequence: 1, contentHash };
    const causes = [cause, cause];
    const first = await appendWith(passOf(world), "plans", causes, once);
    const scopes = state === "forbidden" ? ["read:notes", "append:*"] : undefined;
    const pass = passOf(world, scopes, (request) => {
      if (request.contextId === "notes") return world.ledger.get(request);
      if (state !== "unreachable") return restored.ledger.get(request);
      return Promise.reject(refused("HOME_UNREACHABLE", "b does not answer", { remedy: "retry" }));
    });
    const retry = await appendWith(pass, "plans", causes, once);
    expect(retry).toMatchObject({ duplicate: true, contentHash: first.contentHash });
    const other = appendWith(pass, "plans", named("facts@2"), once);
    expect(await factsOf(other)).toMatchObject({ reason: "IDEMPOTENCY_KEY_REUSED" });
    const beside = (others: readonly NamedCause[]): ReturnType<LedgerApi["appendBatch"]> =>
      pass.ledger.appendBatch("plans", [input({ ...once, causes }), input({ causes: others })], {
        minCopies: 0,
      });
    expect(await factsOf(beside(causes))).toMatchObject({ field: "causes", value: "facts@1" });
    expect(await beside(named("notes@1"))).toMatchObject([
      { duplicate: true, sequence: 1 },
      { duplicate: false, sequence: 2, lamport: 3n },
    ]);
  },
);

test("a retry whose entry is lost after it was found stores no link", async () => {
  const world = ledgerWorld();
  const pass = passOf(world, undefined, undefined, { keys: { storedKeys: () => Promise.resolve(["once"]) } });
  const retry = appendWith(pass, "plans", named("facts@1"), once);
  expect(await factsOf(retry)).toMatchObject({ reason: "CAUSE_UNKNOWN" });
  expect(await entriesOf(world.ledger, "plans")).toEqual([]);
});

test("a cause that is too far ahead is named in the refusal", async () => {
  const world = ledgerWorld();
  await append(world.ledger, "facts");
  await append(world.ledger, "facts", { receivedLamport: limits.lamportJumpMax });
  const { message, facts: told } = await failureOf(appendWith(passOf(world), "plans", facts(1, 2)));
  expect(told).toMatchObject({ reason: "RECEIVED_LAMPORT_JUMP", field: "causes", value: "facts@2" });
  expect(message).toStartWith(`the cause "facts@2" has the Lamport time ${limits.lamportJumpMax + 1n}`);
  const sent = appendWith(passOf(world), "plans", facts(1, 1), { receivedLamport: 2n ** 50n });
  expect(await factsOf(sent)).toMatchObject({ field: "received_lamport" });
});

test("appends that wait for a lookup are bounded, and give their room back", async () => {
  const world = ledgerWorld();
  await append(world.ledger, "facts");
  const slow = Promise.withResolvers<void>();
  const pass = passOf(world, undefined, async (request) => {
    await slow.promise;
    return await world.ledger.get(request);
  });
  const send = (): Promise<object> => factsOf(appendWith(pass, "plans", facts(2, 1), { payload: large }));
  const waiting = Array.from({ length: limits.lookUpBytesMax / large.length - 1 }, send);
  const behind = factsOf(appendWith(pass, "plans", [], { payload: large }));
  expect(await outcomeOf(behind)).toMatchObject({ reason: "OVERLOADED" });
  slow.resolve();
  for (const told of [...(await Promise.all(waiting)), await send()])
    expect(told).toMatchObject({ reason: "CAUSE_UNKNOWN" });
});

test("causes that are being read are bounded, and give their room back", async () => {
  const world = ledgerWorld();
  const pass = passOf(world, undefined, await largeFacts(world));
  const ends = await Promise.allSettled(Array.from({ length: 40 }, () => appendWith(pass, "a", facts(1, 1))));
  expect(ends[0]).toMatchObject({ status: "fulfilled" });
  expect(ends[39]).toMatchObject({ reason: { facts: { reason: "OVERLOADED" } } });
  expect(await appendWith(pass, "b", facts(1, limits.causesMax))).toMatchObject({ sequence: 1 });
});

test("a batch cannot make the server read gigabytes", async () => {
  const world = ledgerWorld();
  const get = await largeFacts(world);
  let reads = 0;
  const { ledger } = passOf(world, undefined, (request) => {
    reads += 1;
    return get(request);
  });
  const inputs = Array.from({ length: 64 }, (_, index) => input({ causes: facts(64 * index + 1, 64) }));
  expect(await factsOf(ledger.appendBatch("plans", inputs, { minCopies: 0 }))).toMatchObject({
    reason: "BATCH_TOO_LARGE",
    limit: limits.batchCausesReadBytesMax,
  });
  expect(reads).toBeLessThan(140);
});

test.each([
  ["CAUSES_TIMEOUT", 1],
  ["CAUSES_TIMEOUT", 64],
  ["TOKEN_EXPIRED", 1],
  ["TOKEN_EXPIRED", 64],
] as const)("%s ends a lookup of %d causes, and nothing is appended", async (reason, count) => {
  const world = ledgerWorld();
  await appendMany(world.ledger, "facts", count);
  const slow = Promise.withResolvers<void>();
  let reads = 0;
  let refusal: LedgerError | undefined;
  const get: LedgerApi["get"] = async (request) => {
    reads += 1;
    await slow.promise;
    return await world.ledger.get(request);
  };
  const { ledger } = passOf(world, undefined, get, { refusal: () => refusal });
  const terms = { minCopies: 0, timeoutMs: 1000 };
  const told = factsOf(ledger.append("plans", input({ causes: facts(1, count) }), terms));
  if (reason === "TOKEN_EXPIRED") refusal = refused(reason, "the token has expired");
  else await world.clock.advance(1000);
  slow.resolve();
  expect(await told).toMatchObject({ reason });
  expect(reads).toBeLessThanOrEqual(8);
  expect(await entriesOf(world.ledger, "plans")).toEqual([]);
});

test.each([1, undefined])("an erased cause can be named, also in a retry (erased: %p)", async (sequence) => {
  const world = ledgerWorld();
  const { contentHash } = await append(world.ledger, "facts", { receivedLamport: 41n });
  const causes = [{ contextId: "facts", sequence: 1, contentHash }];
  await appendWith(passOf(world), "plans", causes, once);
  await erase(world.ledger, "facts", sequence);
  expect(await appendWith(passOf(world), "plans", causes, once)).toMatchObject({ duplicate: true });
  expect(await appendWith(passOf(world), "acts", causes)).toMatchObject({ lamport: 43n });
});
