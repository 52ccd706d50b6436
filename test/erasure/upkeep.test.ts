import { expect, spyOn, test } from "bun:test";
import { startUpkeep } from "../../src/record/erasure/upkeep.ts";
import { NoticeBoard } from "../../src/server/notice-board.ts";
import { outcomeOf } from "../support/ledger-clock.ts";
import { appendMany, ledgerWorld } from "../support/ledger-world.ts";
import { silentLog } from "../support/silent-log.ts";
import { until } from "../support/until.ts";
import { never, request } from "./erasing.ts";

/** A ledger with an erasure that is recorded and not carried out, and its upkeep. */
async function pendingErasure() {
  const { ledger, store, clock } = ledgerWorld();
  await appendMany(ledger, "c", 2);
  await ledger.erasures.record(request("c", 1));
  const notices = new NoticeBoard(silentLog, () => 0);
  const local = ledger.erasures;
  const upkeep = startUpkeep({ local, peers: local, rules: [], clock, notices, log: silentLog });
  const pending = async (): Promise<number> =>
    (await store.pendingErasures({ log: 0, sequence: 0 }, 9)).length;
  const runAfter = async (delayMs: number): Promise<void> => {
    await clock.advance(delayMs);
    await until("the next run is scheduled", () => clock.pending === 1);
  };
  return { local, store, clock, notices, upkeep, pending, runAfter };
}

test("the third failure in a row raises a notice, and the finished erasure clears it", async () => {
  const { store, notices, upkeep, pending, runAfter } = await pendingErasure();
  const wipe = spyOn(store, "wipe").mockImplementation(() => Promise.reject(new Error("no wipe")));
  for (const delayMs of [1000, 1000]) await runAfter(delayMs);
  expect([wipe.mock.calls.length, notices.checks()]).toEqual([2, []]);
  await runAfter(2000);
  expect(notices.checks()).toMatchObject([{ name: "erasing", degraded: true }]);
  wipe.mockRestore();
  await runAfter(4000);
  await upkeep.stop();
  expect([await pending(), notices.checks()]).toEqual([0, []]);
});

test("a stop does not wait for a long wipe, and leaves the erasure pending", async () => {
  const { store, clock, upkeep, pending } = await pendingErasure();
  const wipe = spyOn(store, "wipe").mockImplementation(() => new Promise(() => {}));
  await clock.advance(1000);
  await until("the wipe has begun", () => wipe.mock.calls.length === 1);
  expect([await outcomeOf(upkeep.stop()), await pending(), clock.pending]).toEqual([undefined, 1, 0]);
});

test("a stop does not wait for an erasure that a client's call carries out", async () => {
  const { local, store, clock, upkeep } = await pendingErasure();
  const erase = spyOn(store, "erase").mockImplementation(() => new Promise(() => {}));
  void local.finish("c", 3, never);
  await until("the call writes", () => erase.mock.calls.length === 1);
  await clock.advance(1000);
  await outcomeOf(new Promise(() => {}));
  expect(await outcomeOf(upkeep.stop())).toBeUndefined();
});
