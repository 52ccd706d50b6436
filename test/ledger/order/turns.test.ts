/** Calls that read much take turns, and a flood of one caller does not hold up another. */

import { expect, spyOn, test } from "bun:test";
import { ampleMemoryBytes, divideMemory } from "../../../src/core/memory-shares.ts";
import type { LedgerApi } from "../../../src/record/ledger/ledger-api.ts";
import type { FollowEvent } from "../../../src/record/ledger/order/follow-port.ts";
import { shortPage, UntakenPages } from "../../../src/record/ledger/order/untaken-pages.ts";
import { stepsRunningMax, Turns } from "../../../src/system/tasks/turns.ts";
import { callerWith, passOf } from "../../access/token-world.ts";
import { LedgerClock, nextTurn } from "../../support/ledger-clock.ts";
import { append, appendMany, ledgerWorld } from "../../support/ledger-world.ts";
import { caughtUp, OrderReader } from "../../support/order-reader.ts";

const whole = { key: "", afterSequence: 0n, minSequence: 0n, resumeToken: new Uint8Array(0) };
const never = new AbortController().signal;

function watch(ledger: LedgerApi, contextId: string): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const from = { sequence: 0 };
  const request = { contextId, key: "", from, heartbeatMs: 0, resets: false, proofs: false };
  const sink = {
    entries: () => true,
    heartbeat: () => true,
    caughtUp: () => resolve(),
    reset() {},
    ended: reject,
  };
  ledger.watch(request, sink).then((watching) => watching.wake(), reject);
  return promise;
}

const calls: Record<string, (ledger: LedgerApi, contextId: string) => Promise<unknown>> = {
  follow: (ledger, prefix) => caughtUp(ledger, { prefix }),
  watch,
  get: (ledger, contextId) => ledger.get({ ...whole, contextId, limit: 0, maxBytes: 0 }),
  list: (ledger, prefix) => ledger.list({ prefix, startAfter: "", limit: 0 }),
  listRecent: (ledger, prefix) => ledger.listRecent({ prefix, before: undefined, limit: 0 }),
  snapshot: (ledger, contextId) => Array.fromAsync(ledger.snapshot(contextId)),
  verify: (ledger, contextId) =>
    Array.fromAsync(ledger.integrity.verify({ kind: "context", contextId }, never)),
};

test.each(Object.entries(calls))(
  "a flood of %s lets the event loop turn, and another tenant passes it",
  async (_, call) => {
    const { ledger, clock } = ledgerWorld();
    for (const id of ["a", "b"]) await appendMany(ledger, id, 256);
    let nowMs = 0;
    spyOn(clock, "monotonicMs").mockImplementation(() => (nowMs += 2));
    const ended: string[] = [];
    const read = async (id: string): Promise<void> => {
      await call(passOf(ledger, callerWith([`read:${id}*`], { id })).ledger, id);
      ended.push(id);
    };
    const all = Promise.all([...Array.from({ length: 30 }, () => read("a")), read("b")]);
    for (let turns = 0; turns < 4; turns += 1) await nextTurn();
    expect(ended.length).toBeLessThanOrEqual(4);
    await all;
    expect(ended.indexOf("b")).toBeLessThan(10);
  },
);

test("a bounded number of steps wait for the store, and one that fails frees its place", async () => {
  const turns = new Turns(new LedgerClock());
  const answer = Promise.withResolvers<void>();
  let begun = 0;
  const steps = Array.from({ length: 2 * stepsRunningMax }, () =>
    turns.run(undefined, () => {
      begun += 1;
      return answer.promise;
    }),
  );
  const outcomes = Promise.allSettled(steps);
  for (const _ of steps) await nextTurn();
  expect(begun).toBe(stepsRunningMax);
  answer.reject(new Error("the database is gone"));
  expect((await outcomes).map(({ status }) => status)).not.toContain("fulfilled");
});

test("followers that do not read make pages short, and delay nobody", async () => {
  const { ledger } = ledgerWorld();
  await appendMany(ledger, "a", 512);
  using stalled = new DisposableStack();
  for (let count = 0; count < 40; count += 1) await stalled.use(new OrderReader(ledger)).until("a:1");
  expect(ledger.order.untaken.pageSize).toBe(shortPage);
  expect((await caughtUp(ledger)).texts).toHaveLength(512);
  stalled.dispose();
  expect(ledger.order.untaken.pageSize).not.toBe(shortPage);
});

test("followers that begin together share a read, and the later ones get only its beginning", async () => {
  const { ledger, store } = ledgerWorld();
  await appendMany(ledger, "a", 512);
  const read = spyOn(store, "read");
  using over = new DisposableStack();
  const { signal } = over.adopt(new AbortController(), (each) => each.abort());
  const lengths = Array.from({ length: 60 }, async () => {
    const pages = ledger.follow(
      { prefix: "", key: "", after: "", afterField: "after", heartbeatMs: 0 },
      signal,
    );
    await pages.next();
    return (await pages.next()).value?.length;
  });
  expect((await Promise.all(lengths)).at(-1)).toBe(shortPage.items);
  expect(read).toHaveBeenCalledTimes(1);
});

test("large entries that are not taken have a bound, which refuses the largest caller", () => {
  const entry = { sequence: 1, contentHash: new Uint8Array(32), wire: new Uint8Array(100_000) };
  const page: FollowEvent[] = [{ news: { kind: "entry", contextId: "a", entry }, cursor: "" }];
  const untaken = new UntakenPages(250_000);
  const [release] = [untaken.hold({ id: "a" }, page), untaken.hold({ id: "a" }, page)];
  expect(() => untaken.hold({ id: "a" }, page)).toThrow("followers have not taken");
  untaken.hold({ id: "b" }, page)?.();
  release?.();
  expect(untaken.hold({ id: "a" }, page)).toBeDefined();
});

test("verifications take turns whichever way they are called", async () => {
  const { ledger } = ledgerWorld();
  await appendMany(ledger, "a", 256);
  let steps = 0;
  const all = Array.from({ length: 30 }, async () => {
    for await (const _ of ledger.integrity.verify({ kind: "context", contextId: "a" }, never)) steps += 1;
  });
  using _ = spyOn(ledger.order.parts.clock, "monotonicMs").mockReturnValue(Number.POSITIVE_INFINITY);
  for (let turns = 0; turns < 4; turns += 1) await nextTurn();
  expect(steps).toBeLessThanOrEqual(4);
  await Promise.all(all);
});

test("with little memory, few followers and snapshots may hold large entries; those that end make room", async () => {
  using held = new DisposableStack();
  held.defer(() => divideMemory(ampleMemoryBytes));
  divideMemory(256 * 2 ** 20);
  const { ledger } = ledgerWorld();
  await append(ledger, "a", { payload: crypto.getRandomValues(new Uint8Array(3 * 2 ** 20)) });
  for (let count = 0; count < 5; count += 1) await held.use(new OrderReader(ledger)).until("a:1");
  await expect(caughtUp(ledger)).rejects.toThrow("followers have not taken");

  const stalled = Array.from({ length: 5 }, () => ledger.snapshot("a"));
  for (const snapshot of stalled) await snapshot.next();
  await expect(Array.fromAsync(ledger.snapshot("a"))).rejects.toThrow("running snapshots");
  await Array.fromAsync(ledger.snapshot("a", { id: "another caller" }));
  for (const snapshot of stalled) await snapshot.return();
  await Array.fromAsync(ledger.snapshot("a"));
});
