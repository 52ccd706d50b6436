import { expect, test } from "bun:test";
import { Rounds, roundWaitMsMax } from "../../src/indexes/catalog/rounds.ts";
import { nextTurn } from "../support/ledger-clock.ts";
import { ledgerWorld } from "../support/ledger-world.ts";

async function turns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn += 1) await nextTurn();
}

test("lanes share each step, however long their own reads take", async () => {
  const { clock } = ledgerWorld();
  const rounds = new Rounds(clock);
  const runs: string[] = [];
  const stepOf = (name: string): ((item: number) => Promise<number>) =>
    rounds.step(async (items: readonly number[]) => {
      runs.push(`${name} ${items.toSorted((a, b) => a - b).join()}`);
      await turns(3);
      return items.map((item) => 2 * item);
    });
  const [first, second] = [stepOf("first"), stepOf("second")];
  const results = await Promise.all(
    [1, 2, 3].map(async (lane) => {
      await rounds.track(turns(5 * lane));
      return await second(lane === 1 ? lane : await first(lane));
    }),
  );
  expect([results, runs]).toEqual([
    [2, 8, 12],
    ["first 2,3", "second 1,4,6"],
  ]);
  expect(clock.pending).toBe(0);
});

test("a read that hangs holds a round up only briefly, and a failure ends no later round", async () => {
  const { clock } = ledgerWorld();
  const rounds = new Rounds(clock);
  const hanging = Promise.withResolvers<void>();
  const tracked = rounds.track(hanging.promise);
  const step = rounds.step(async (items: readonly number[]) => {
    if (items.includes(1)) throw new Error("no room");
    return items;
  });
  const failed = Promise.allSettled([step(1), step(2)]);
  await turns(3);
  await clock.advance(roundWaitMsMax);
  expect((await failed).map(({ status }) => status)).toEqual(["rejected", "rejected"]);
  hanging.resolve();
  await tracked;
  expect(await step(3)).toBe(3);
});
