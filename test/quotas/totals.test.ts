import { expect, spyOn, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import { accessContextId } from "../../src/core/own-contexts.ts";
import { refused } from "../../src/core/reasons.ts";
import { nothing } from "../../src/record/quotas/amount.ts";
import { PrefixTotal } from "../../src/record/quotas/prefix-total.ts";
import type { CountedLedger } from "../../src/record/quotas/range-sums.ts";
import { callerWith } from "../access/token-world.ts";
import { erase } from "../erasure/erasing.ts";
import { outcomeOf } from "../support/ledger-clock.ts";
import { append, appendMany, ledgerWorld } from "../support/ledger-world.ts";
import { quotaWorld } from "./quota-world.ts";

const one = { ...nothing, entries: 1, bytes: 1 };
const usage = "converge-ledger/usage/t";

function countedParts(ledger: CountedLedger): CountedLedger {
  return { list: (range) => ledger.list(range), changedContexts: (range) => ledger.changedContexts(range) };
}

function tokenOf(entries: number) {
  return callerWith([], { quota: { entries } });
}

test.each([
  ["a", 1],
  ["a*", 1 + limits.listContextsMax],
  ["*", 1 + limits.listContextsMax],
  ["a/", 0],
])("the total of %s counts all of its contexts and no others", async (target, entries) => {
  const { ledger, clock } = ledgerWorld();
  const ids = ["a", accessContextId, ...Array.from({ length: limits.listContextsMax }, (_, i) => `a/${i}`)];
  await Promise.all(ids.map((id) => append(ledger, id)));
  const total = new PrefixTotal(target, ledger, clock);
  await total.refresh();
  expect(total.used.entries).toBe(entries);
});

test("entries that were erased with their whole context leave room", async () => {
  const world = quotaWorld(["a entries=3"]);
  await appendMany(world.ledger, "a", 3);
  await erase(world.ledger, "a");
  await appendMany(world.ledger, "a", 1);
  expect([await world.batch("a", 2), await world.append("a")]).toEqual(["allowed", "QUOTA_EXCEEDED"]);
});

test("one of several servers counts again after an eighth of the room, or after a second", async () => {
  const { ledger, clock } = ledgerWorld();
  const total = new PrefixTotal("a", { ...countedParts(ledger), hasOthers: true }, clock);
  const quota = { entries: 80 };
  await total.refresh();
  total.add(quota, { ...nothing, entries: 9, bytes: 9 });
  expect([total.covers(quota, one), total.covers(quota, { ...nothing, entries: 2, bytes: 2 })]).toEqual([
    true,
    false,
  ]);
  await clock.advance(1001);
  expect(total.covers(quota, one)).toBe(false);
});

test("writes cause one count in half a second, which finds entries that came another way", async () => {
  const world = quotaWorld(["a entries=10"]);
  const list = spyOn(world.ledger, "list");
  for (let i = 0; i < 2; i += 1) await world.append("a");
  expect(list).toHaveBeenCalledTimes(1);
  await appendMany(world.ledger, "a", 8);
  await world.clock.advance(501);
  await world.append("a");
  expect(await world.append("a")).toBe("QUOTA_EXCEEDED");
});

test("a full prefix is counted again only after a pause, which a slow answer does not lengthen", async () => {
  const { ledger, clock } = ledgerWorld();
  await appendMany(ledger, "a", 1);
  let counts = 0;
  const list: typeof ledger.list = async (range) => {
    counts += 1;
    await clock.advance(5000);
    return await ledger.list(range);
  };
  const total = new PrefixTotal("a", { ...countedParts(ledger), list, hasOthers: false }, clock);
  const countsAfter = async (ms: number): Promise<number> => {
    await clock.advance(ms);
    await total.provide({ entries: 1 }, () => one);
    return counts;
  };
  expect([await countsAfter(0), await countsAfter(499), await countsAfter(1)]).toEqual([1, 1, 2]);
});

test("callers share one count", async () => {
  const { ledger, clock } = ledgerWorld();
  const list = spyOn(ledger, "list");
  const total = new PrefixTotal("a", ledger, clock);
  await Promise.all([total.provide({}, () => one), total.provide({}, () => one)]);
  expect(list).toHaveBeenCalledTimes(1);
});

test("a write is refused if its total cannot be read", async () => {
  const world = quotaWorld(["a entries=9"]);
  spyOn(world.ledger, "list").mockRejectedValue(refused("STORAGE_FAILED", "failed"));
  expect([await world.append("a"), await world.append("b", tokenOf(9))]).toEqual([
    "STORAGE_FAILED",
    "allowed",
  ]);
  spyOn(world.ledger, "get").mockRejectedValueOnce(refused("STORAGE_FAILED", "failed"));
  expect(await world.append("b", tokenOf(9))).toBe("STORAGE_FAILED");
});

test("malformed claims, and claims beyond their limit, count for nothing", async () => {
  const world = quotaWorld([]);
  const claims = [
    "{",
    "null",
    '{"entries":-0.5,"bytes":0}',
    '{"entries":"1","bytes":0}',
    '{"entries":2,"bytes":0,"limit":{"entries":1}}',
    '{"entries":1,"bytes":0}',
  ];
  for (const payload of claims) await append(world.ledger, usage, { key: "claimed", payload });
  const caller = tokenOf(3);
  expect([await world.batch("a", 2, caller), await world.append("a", caller)]).toEqual([
    "allowed",
    "QUOTA_EXCEEDED",
  ]);
});

test("claims beyond the first page count", async () => {
  const world = quotaWorld([]);
  const payload = JSON.stringify({ ...one, padding: " ".repeat(limits.readPageBytes / 2) });
  for (let i = 0; i < 3; i += 1) await append(world.ledger, usage, { key: "claimed", payload });
  expect(await world.append("a", tokenOf(3))).toBe("QUOTA_EXCEEDED");
  await world.quotas.accounts.close();
  // Neither the refused write nor the stop has added a claim.
  expect((await world.ledger.describe(usage)).head.latest).toBe(3);
});

test("a server claims ahead at most 1/1024 of a limit, and 1/16 of its rest", async () => {
  const world = quotaWorld([]);
  const caller = tokenOf(102_400);
  const claimedAfterOne = async (): Promise<number | undefined> => {
    await quotaWorld([], world).append("a", caller);
    const [account] = quotaWorld([], world).quotas.accounts.of(caller, "a");
    await account?.total.provide({}, () => one);
    return account?.total.used.entries;
  };
  expect(await claimedAfterOne()).toBe(1 + 100);
  await append(world.ledger, usage, { key: "claimed", payload: '{"entries":102138,"bytes":0}' });
  expect(await claimedAfterOne()).toBe(102_400 - 161 + 1 + 10);
});

test("a lowered limit holds against an earlier claim", async () => {
  const world = quotaWorld(["token:t entries=1M"]);
  const caller = callerWith([]);
  await world.append("a", caller);
  world.quotas.accounts.setRules([{ target: "token:t", quota: { entries: 1 } }]);
  expect(await world.append("a", caller)).toBe("QUOTA_EXCEEDED");
});

test("an amount that was given back is claimed again before it is used", async () => {
  const world = quotaWorld([]);
  const caller = tokenOf(1024);
  await world.append("a", caller);
  await world.quotas.accounts.close();
  const other = quotaWorld([], world);
  expect([await other.batch("a", 1000, caller), await other.batch("a", 23, caller)]).toEqual([
    "allowed",
    "allowed",
  ]);
  expect(await world.append("a", caller)).toBe("QUOTA_EXCEEDED");
});

test.each(["HISTORY_REPLACED", "SEQUENCE_ABOVE_HEAD"] as const)(
  "claims are counted anew after %s",
  async (reason) => {
    const world = quotaWorld([]);
    const caller = tokenOf(2);
    await world.append("a", caller);
    spyOn(world.ledger, "get").mockRejectedValueOnce(refused(reason, "another history"));
    expect([await world.append("a", caller), await world.append("a", caller)]).toEqual([
      "allowed",
      "QUOTA_EXCEEDED",
    ]);
  },
);

test("a read from the start that fails is not repeated without end", async () => {
  const world = quotaWorld([]);
  const get = spyOn(world.ledger, "get");
  for (let i = 0; i < 5; i += 1) get.mockRejectedValueOnce(refused("HISTORY_REPLACED", "another history"));
  expect(await world.append("a", tokenOf(2))).toBe("HISTORY_REPLACED");
});

test("a refund counts although the total is above its limit", async () => {
  const world = quotaWorld([]);
  for (const payload of ['{"entries":9,"bytes":9}', '{"entries":-1,"bytes":0,"limit":{"bytes":1}}'])
    await append(world.ledger, usage, { key: "claimed", payload });
  expect(await world.append("a", tokenOf(9))).toBe("allowed");
});

test("a write waits for its refund, which may make the room", async () => {
  const world = quotaWorld([]);
  const caller = tokenOf(2048);
  await world.append("a", caller);
  const commit = Promise.withResolvers<void>();
  const appendNow = world.ledger.append.bind(world.ledger);
  spyOn(world.ledger, "append").mockImplementationOnce((...call) =>
    commit.promise.then(() => appendNow(...call)),
  );
  void world.quotas.accounts.close();
  const writing = world.append("a", caller);
  expect(await outcomeOf(writing)).toBe("still waiting");
  commit.resolve();
  expect(await writing).toBe("allowed");
});

test("a refund that fails stops neither the server nor the next write", async () => {
  const world = quotaWorld([]);
  await world.append("a", tokenOf(2048));
  spyOn(world.ledger, "append").mockRejectedValueOnce(refused("DISK_FULL", "full"));
  await world.quotas.accounts.close();
  expect(await world.append("a", tokenOf(2048))).toBe("allowed");
});

test("a claim is not repeated because of a copy that lacks it", async () => {
  const world = quotaWorld([]);
  const [get, behind] = [world.ledger.get.bind(world.ledger), ledgerWorld().ledger];
  let reads = 0;
  spyOn(world.ledger, "get").mockImplementation((request) => {
    reads += 1;
    return reads === 2 && request.minSequence === 0n ? behind.get(request) : get(request);
  });
  expect([await world.append("a", tokenOf(2)), await world.append("a", tokenOf(2))]).toEqual([
    "allowed",
    "allowed",
  ]);
});

test("a server that starts after 5,000 claims allows the rest of the total", async () => {
  const world = quotaWorld([]);
  const claim = { key: "claimed", payload: '{"entries":1,"bytes":0,"limit":{}}' };
  await Promise.all(Array.from({ length: 5000 }, () => append(world.ledger, usage, claim)));
  const reasons: string[] = [];
  for (let i = 0; i < 11; i += 1) reasons.push(await world.append("a", tokenOf(5010)));
  expect(reasons).toEqual([...Array<string>(10).fill("allowed"), "QUOTA_EXCEEDED"]);
});

test("a client's context from before its prefix was reserved counts towards the total of *", async () => {
  const { ledger, clock } = ledgerWorld();
  for (const id of ["converge-ledger/old", usage]) await appendMany(ledger, id, 2);
  const total = new PrefixTotal("*", ledger, clock);
  await total.refresh();
  expect(total.used.entries).toBe(2);
});
