import { expect, test } from "bun:test";
import type { Ledger } from "../../src/record/ledger/ledger.ts";
import { type CountedLedger, RangeSums } from "../../src/record/quotas/range-sums.ts";
import { ClusterWorld } from "../cluster/support/cluster-world.ts";
import { erase, request } from "../erasure/erasing.ts";
import { LedgerClock } from "../support/ledger-clock.ts";
import { append, ledgerWorld } from "../support/ledger-world.ts";

const size = 2000;

async function fill(ledger: Ledger, step = 1, first = 0): Promise<void> {
  const numbers = Array.from({ length: size / step }, (_, index) => first + step * index);
  await Promise.all(numbers.map((number) => append(ledger, `t/${1000 + number}`)));
}

/** Returns a function that counts, compares the sum with that of a first count, and tells if most contexts were listed. */
function counter(ledger: CountedLedger): () => Promise<"all" | "few"> {
  const clock = new LedgerClock();
  const sums = new RangeSums("t/", ledger, clock);
  return async () => {
    const { sum, listed } = await sums.count();
    expect(sum).toEqual((await new RangeSums("t/", ledger, clock).count()).sum);
    return listed < size / 2 ? "few" : "all";
  };
}

test("a count lists only the ranges with appends, new contexts and erasures", async () => {
  const { ledger } = ledgerWorld();
  await fill(ledger);
  const count = counter(ledger);
  expect([await count(), await count()]).toEqual(["all", "few"]);
  for (const id of ["t/", "t/1031", "t/2500", "t/2500a", "t/2999", "t/z", "u"]) await append(ledger, id);
  await erase(ledger, "t/2700");
  expect(await count()).toBe("few");
  await ledger.erasures.record(request("t/2800"));
  expect(await count()).toBe("few");
  await ledger.erasures.finishPending();
  expect(await count()).toBe("few");
  await fill(ledger, 100);
  expect([await count(), await count()]).toEqual(["all", "few"]);
});

test("a count in a cluster sees the changes of every node, and lists all when a node gives no report", async () => {
  const cluster = new ClusterWorld({ nodes: 2, holders: 1 });
  for (const number of [1, 2]) await fill(cluster.node(number).local, 2, number);
  const count = counter(cluster.node(1).ledger);
  await count();
  await append(cluster.node(2).local, "t/2900");
  expect(await count()).toBe("few");
  cluster.cut.add("n1>n2");
  await count();
  cluster.cut.clear();
  expect([await count(), await count()]).toEqual(["all", "few"]);
  cluster.kill(2);
  expect([await count(), await count()]).toEqual(["all", "few"]);
});
