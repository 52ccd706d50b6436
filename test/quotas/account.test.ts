import { expect, mock, test } from "bun:test";
import { limits } from "../../src/core/limits.ts";
import type { Quota } from "../../src/core/quota.ts";
import { refused } from "../../src/core/reasons.ts";
import { Account, type Total, type Write } from "../../src/record/quotas/account.ts";
import { exceeded, nothing, plus } from "../../src/record/quotas/amount.ts";
import { reasonOf } from "../access/token-world.ts";
import { outcomeOf } from "../support/ledger-clock.ts";

/** Returns an account whose total is known once `lookUp` has resolved. */
function accountWith(quota: Quota, lookUp: () => Promise<void> = async () => {}): Account {
  let used = nothing;
  let isKnown = false;
  const total: Total = {
    get used() {
      return used;
    },
    covers: (limit, wanted) => isKnown && exceeded(limit, used, wanted) === undefined,
    provide: () => lookUp().then(() => void (isKnown = true)),
    add: (_, added) => void (used = plus(used, added)),
  };
  const account = new Account("a", total);
  account.quota = quota;
  return account;
}

function writeOf(bytes: number): Write {
  const cost = { ...nothing, entries: 1, bytes };
  return { cost, added: cost, discount: async () => {} };
}

function spend(account: Account, bytes = 1): Promise<string> {
  return reasonOf(() => account.spend(writeOf(bytes), async () => {}));
}

test.each([
  ["writes", 1, limits.queuedEntriesMax],
  ["bytes", limits.batchBytesMax, limits.queuedBytesMax / limits.batchBytesMax],
  [
    "loads, each counted as a batch,",
    2 * limits.queuedBytesMax,
    limits.queuedBytesMax / limits.batchBytesMax,
  ],
])("the %s that wait for a total are bounded", async (_, bytes, count) => {
  const account = accountWith({ entries: 1e6 }, () => new Promise(() => {}));
  const write = writeOf(bytes);
  for (let i = 1; i < count; i += 1) void account.spend(write, async () => {});
  expect(await outcomeOf(spend(account, bytes))).toBe("still waiting");
  expect(await outcomeOf(spend(account, bytes))).toBe("OVERLOADED");
});

test("waiting writes share one failed look at the total, and a later write looks again", async () => {
  const lookUp = mock((): Promise<void> => Promise.reject(refused("STORAGE_FAILED", "failed")));
  const account = accountWith({ entries: 5 }, lookUp);
  expect(await Promise.all([spend(account), spend(account)])).toEqual(["STORAGE_FAILED", "STORAGE_FAILED"]);
  expect(lookUp).toHaveBeenCalledTimes(1);
  lookUp.mockResolvedValue(undefined);
  expect([await spend(account), account.isIdle]).toEqual(["allowed", true]);
});

test("the last room goes to a waiting write if the write under way fails", async () => {
  const account = accountWith({ entries: 1 });
  const commit = Promise.withResolvers<void>();
  const failing = reasonOf(() => account.spend({ ...writeOf(1), added: nothing }, () => commit.promise));
  const waiting = spend(account);
  expect(await outcomeOf(waiting)).toBe("still waiting");
  commit.reject(refused("DISK_FULL", "full"));
  expect([await failing, await outcomeOf(waiting)]).toEqual(["DISK_FULL", "allowed"]);
});

test("a total of bytes holds without one of entries", async () => {
  const account = accountWith({ bytes: 10 });
  expect([await spend(account, 10), await spend(account, 1)]).toEqual(["allowed", "QUOTA_EXCEEDED"]);
});

test("a rate below one entry a second lets one entry pass", () => {
  const account = accountWith({ "entries/s": 0.5 });
  expect(account.tooSoon(0)).toBeUndefined();
  account.charge({ ...nothing, entries: 1, bytes: 1 }, 0);
  expect(account.tooSoon(0)?.facts.retryAfterMs).toBe(2000);
});

test("idle time, or an amount that is given back after it has drained, is no credit", () => {
  const account = accountWith({ "entries/s": 1 });
  account.charge({ ...nothing, entries: 1, bytes: 0 }, 9000);
  expect(account.tooSoon(9000)?.facts.retryAfterMs).toBe(1000);
  account.charge({ ...nothing, entries: -5, bytes: 0 }, 9000);
  account.charge({ ...nothing, entries: 1, bytes: 0 }, 9000);
  expect(account.tooSoon(9000)?.facts.retryAfterMs).toBe(1000);
});
