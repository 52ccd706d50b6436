import { expect, test } from "bun:test";
import { ConsumerStore } from "../../src/record/consumers/consumer-store.ts";
import { Consumers } from "../../src/record/consumers/consumers.ts";
import { limits } from "../../src/core/limits.ts";
import type { Lag } from "../../src/record/ledger/order/follow-port.ts";
import { callerWith, passOf, reasonOf } from "../access/token-world.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { ledgerWorld } from "../support/ledger-world.ts";
import { memoryTable } from "./table-contract.ts";

const never = new AbortController().signal;

test.each(["list", "get"] as const)(
  "a flood of %s counts few lags in one turn, and another tenant passes it",
  async (call) => {
    const { ledger, clock } = ledgerWorld();
    const store = new ConsumerStore(memoryTable(), clock);
    for (const prefix of ["a/", "b/"])
      await store.save({ name: `${prefix}w`, prefix, key: "", cursor: "" }, "");
    const counted: string[] = [];
    const lag = async ({ prefix }: { prefix: string }): Promise<Lag> => {
      counted.push(prefix);
      return { entries: 0, isLowerBound: false, oldestAtNs: undefined };
    };
    const consumers = new Consumers({
      store,
      ledger: { lag, follow: (...asked) => ledger.follow(...asked) },
      clock,
    });
    const read = (id: string): Promise<string> => {
      const pass = passOf(ledger, callerWith([`read:${id}/*`, `append:${id}/*`], { id }));
      return reasonOf(() =>
        call === "get"
          ? consumers.get(pass, `${id}/w`, never)
          : consumers.list(pass, { startAfter: "", limit: 0 }, never),
      );
    };
    const { consumerReadsRunningMax: running, consumerReadsWaitingMax: waiting } = limits;
    const flood = Array.from({ length: running + waiting }, () => read("a"));
    const other = read("b");
    await nextTurn();
    expect(counted.length).toBeLessThanOrEqual(running);
    expect(await other).toBe("allowed");
    expect((await Promise.all(flood)).filter((reason) => reason !== "allowed")).toEqual(["OVERLOADED"]);
    expect(counted.indexOf("b/")).toBeLessThan(2 * running);
  },
);
