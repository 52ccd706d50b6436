import { expect, spyOn, test } from "bun:test";
import { wholeShare } from "../../src/system/tasks/share.ts";
import { outcomeOf } from "../support/ledger-clock.ts";
import { appendMany, ledgerWorld } from "../support/ledger-world.ts";
import { until } from "../support/until.ts";
import { erase, never, request, shape } from "./erasing.ts";

const contextIds = ["a", "b", "c", "d"];

async function watchedWorld() {
  const { ledger, store, clock } = ledgerWorld();
  for (const id of contextIds) await appendMany(ledger, id, 2);
  /** The contexts of each cleaning of an index. */
  const cleaned: string[][] = [];
  ledger.erasures.addDerived({
    forget: async (erased) => void cleaned.push(erased().map(({ contextId }) => contextId)),
  });
  const pending = async (): Promise<number> =>
    (await store.pendingErasures({ log: 0, sequence: 0 }, 9)).length;
  const background = (): Promise<void> => ledger.erasures.finishPending(never, wholeShare);
  return { ledger, store, clock, cleaned, pending, background, wipe: spyOn(store, "wipe") };
}

test("a series overwrites at each step, and its records stay pending until one clean-up", async () => {
  const { ledger, cleaned, pending, background, wipe } = await watchedWorld();
  using series = ledger.erasures.series();
  for (const id of contextIds) {
    await series.erase(request(id), never);
    expect(await shape(ledger, id)).toBe("- - R");
    await background();
  }
  expect([cleaned, wipe.mock.calls.length, await pending(), series.owesCleanUp]).toEqual([[], 0, 4, true]);
  expect(await series.cleanUp(never)).toEqual({ unfinished: new Map(), earlierFailure: undefined });
  expect([cleaned, wipe.mock.calls.length, await pending()]).toEqual([[contextIds], 1, 0]);
});

test.each(["has left", "does not go on", "has crashed"])(
  "the clean-up happens although the caller %s",
  async (how) => {
    const { ledger, store, clock, pending, background, wipe } = await watchedWorld();
    const series = ledger.erasures.series();
    await series.erase(request("a"), never);
    if (how === "has left") {
      series[Symbol.dispose]();
      await until("the clean-up", async () => (await pending()) === 0);
    }
    if (how === "does not go on") await clock.advance(15_001);
    if (how === "has crashed")
      await ledgerWorld({ store, clock }).ledger.erasures.finishPending(never, wholeShare);
    else await background();
    expect([wipe.mock.calls.length, await pending()]).toEqual([1, 0]);
  },
);

test("a failed wipe leaves every record of the series pending, and says why", async () => {
  const { ledger, pending, background, wipe } = await watchedWorld();
  using series = ledger.erasures.series();
  for (const id of ["a", "b"]) await series.erase(request(id), never);
  wipe.mockImplementation(() => Promise.reject(new Error("no wipe")));
  expect([...(await series.cleanUp(never)).unfinished.keys()].toSorted()).toEqual(["a", "b"]);
  expect(await pending()).toBe(2);
  wipe.mockRestore();
  await background();
  expect(await pending()).toBe(0);
});

test("erasures that come during a clean-up share the next", async () => {
  const { ledger, cleaned, pending, wipe } = await watchedWorld();
  const first = Promise.withResolvers<void>();
  wipe.mockImplementationOnce(() => first.promise);
  const erasures = [erase(ledger, "a")];
  await until("the first wipe", () => wipe.mock.calls.length === 1);
  for (const id of ["b", "c", "d"]) {
    erasures.push(erase(ledger, id));
    await until(`the tombstones of ${id}`, async () => (await shape(ledger, id)) === "- - R");
  }
  await outcomeOf(Promise.all(erasures));
  first.resolve();
  await Promise.all(erasures);
  expect([cleaned, await pending()]).toEqual([[["a"], ["b", "c", "d"]], 0]);
});

test("a series also cleans up the records that an earlier attempt has left", async () => {
  const { ledger, cleaned, pending } = await watchedWorld();
  await ledger.erasures.record(request("a"));
  using series = ledger.erasures.series();
  await series.erase(request("b"), never);
  await series.cleanUp(never);
  expect([cleaned.map((ids) => ids.toSorted()), await pending()]).toEqual([[["a", "b"]], 0]);
});

test("a long series is due for a clean-up after ten seconds", async () => {
  const { ledger, clock } = await watchedWorld();
  using series = ledger.erasures.series();
  await series.erase(request("a"), never);
  expect(series.isCleanUpDue).toBeFalse();
  await clock.advance(10_000);
  expect(series.isCleanUpDue).toBeTrue();
  await series.cleanUp(never);
  expect(series.isCleanUpDue).toBeFalse();
});
