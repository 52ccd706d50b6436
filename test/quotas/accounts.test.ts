import { expect, spyOn, test } from "bun:test";
import type { Caller } from "../../src/record/access/caller.ts";
import { parseQuotaRule } from "../../src/core/quota.ts";
import { nothing } from "../../src/record/quotas/amount.ts";
import { callerWith } from "../access/token-world.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { quotaWorld } from "./quota-world.ts";

const planner = callerWith([], { id: "id", name: "planner" });
const withQuota: Caller = { ...planner, quota: { entries: 3 } };
const granter = callerWith(["grant"]);
const child = callerWith([], { maker: planner });
const withoutToken = callerWith([], { id: "" });

test.each<[string, string[], Caller, number[]]>([
  ["two rules for one target", ["a entries=1", "a entries=2"], planner, [1]],
  ["nested prefixes", ["* entries=3", "a* entries=2", "a entries=1", "b* entries=4"], planner, [1, 2, 3]],
  ["a prefix longer than the id", ["a* entries=1", "abc* entries=2"], planner, [1]],
  ["a rule for the id", ["token:id entries=1", "token:* entries=2"], planner, [1]],
  ["rules for the id and the name", ["token:id entries=2", "token:planner entries=1"], planner, [1]],
  ["a rule above the token's own limit", ["token:id entries=9"], withQuota, [3]],
  ["a rule for the maker", ["token:planner entries=1"], child, [1]],
  ["the default, for a token with a maker", ["token:* entries=1"], child, [1]],
  ["the default, for a token with grant", ["token:* entries=1"], granter, []],
  ["the default, without a token", ["token:* entries=1"], withoutToken, []],
])("the limits of a write under %s", (_, rules, caller, totals) => {
  const accounts = quotaWorld(rules).quotas.accounts.of(caller, "a");
  expect(accounts.map(({ quota }) => quota.entries)).toEqual(totals);
});

test("new rules do not reset a rate", async () => {
  const { quotas, append } = quotaWorld(["a entries/s=1"]);
  await append("a");
  quotas.accounts.setRules([parseQuotaRule("a entries/s=1")]);
  expect(await append("a")).toBe("RATE_LIMITED");
});

test("the accounts of at most 10,000 tokens are kept, and a busy one is never forgotten", async () => {
  const { quotas, clock } = quotaWorld(["token:* entries/s=1"]);
  const accountOf = (i: number) => quotas.accounts.of({ ...planner, id: `${i}` }, "a")[0];
  const accounts = Array.from({ length: 10_001 }, (_, i) => accountOf(i));
  const cost = { ...nothing, entries: 1, bytes: 1 };
  void accounts[0]?.spend({ cost, added: cost, discount: async () => {} }, () => new Promise(() => {}));
  await clock.advance(1000);
  expect([0, 1, 2].map((i) => accountOf(i) === accounts[i])).toEqual([true, false, true]);
});

test("the claim for a failed write is given back, and that of a write under way is not", async () => {
  const first = quotaWorld([]);
  const commit = Promise.withResolvers<never>();
  spyOn(first.ledger, "appendBatch").mockReturnValueOnce(commit.promise);
  const failing = first.batch("a", 3, withQuota).catch(() => "failed");
  await nextTurn();
  await first.clock.advance(1000);
  const second = quotaWorld([], first);
  expect(await second.append("a", withQuota)).toBe("QUOTA_EXCEEDED");
  commit.reject(new Error("failed"));
  await failing;
  await first.clock.advance(1000);
  expect(await second.batch("a", 3, withQuota)).toBe("allowed");
});

test("a server that stops keeps the claim of a write under way", async () => {
  const first = quotaWorld([]);
  spyOn(first.ledger, "appendBatch").mockReturnValueOnce(new Promise(() => {}));
  void first.batch("a", 3, withQuota);
  await first.clock.advance(0);
  await first.quotas.accounts.close();
  expect(await quotaWorld([], first).append("a", withQuota)).toBe("QUOTA_EXCEEDED");
});

test("metrics count one prefix at a time, and only prefixes with a total", async () => {
  const { quotas, ledger } = quotaWorld(["rate* entries/s=1", "a* entries=1", "b* entries=1"]);
  const list = spyOn(ledger, "list").mockReturnValue(new Promise(() => {}));
  for (let i = 0; i < 2; i += 1) void quotas.accounts.refresh();
  for (let i = 0; i < 3; i += 1) await nextTurn();
  expect(list.mock.calls.map(([{ prefix }]) => prefix)).toEqual(["a"]);
});
