import { expect, test } from "bun:test";
import type { Holder } from "../../src/core/shared-pool.ts";
import { FairQueue } from "../../src/system/tasks/fair-queue.ts";
import { nextTurn } from "../support/ledger-clock.ts";

const never = new AbortController().signal;

/** A queue whose calls end when `open` is called. A call resolves with undefined, or with the reason of its rejection. */
function gatedQueue(runningMax: number, waitingMax: number) {
  const queue = new FairQueue({ runningMax, waitingMax, calls: "calls" });
  const gate = Promise.withResolvers<void>();
  const begun: string[] = [];
  const call = (holder: Holder, signal = never): Promise<unknown> =>
    queue.run(holder, signal, () => (begun.push(holder.id), gate.promise)).catch((error: unknown) => error);
  return { call, begun, open: () => gate.resolve() };
}

test("callers take turns, and a full queue refuses the caller with the most calls", async () => {
  const { call, begun, open } = gatedQueue(4, 128);
  const flood = Array.from({ length: 4 + 128 + 1 }, () => call({ id: "flood" }));
  const gone = new AbortController();
  const others = [call({ id: "other" }), call({ id: "gone" }, gone.signal)];
  gone.abort("gone");
  await nextTurn();
  open();
  const refusals = (await Promise.all(flood)).filter((outcome) => outcome !== undefined);
  expect(refusals).toMatchObject(Array.from({ length: 3 }, () => ({ facts: { reason: "OVERLOADED" } })));
  expect([await Promise.all(others), begun.indexOf("other")]).toEqual([[undefined, "gone"], 5]);
});

test("tokens take turns at each level of issuers, and issuing more of them gains nothing", async () => {
  const { call, begun, open } = gatedQueue(1, 100);
  const admin = { id: "admin" };
  const [a, b] = [
    { id: "a", maker: admin },
    { id: "b", maker: admin },
  ];
  const [a1, a2] = [
    { id: "a1", maker: a },
    { id: "a2", maker: a },
  ];
  const calls = [admin, a1, a1, a2, a2, a, b, b, b, admin].map((holder) => call(holder));
  open();
  await Promise.all(calls);
  expect(begun.join(" ")).toBe("admin a1 b admin a2 b a b a1 a2");
});
