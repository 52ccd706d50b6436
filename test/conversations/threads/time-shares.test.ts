import { expect, test } from "bun:test";
import { TimeShares } from "../../../src/readers/threads/time-shares.ts";

test("tasks share the slices in which they run, and one that waits is charged nothing", async () => {
  let nowMs = 0;
  const time = new TimeShares({ monotonicMs: () => nowMs, yield: () => Promise.resolve() }, () => nowMs);
  const [busy, waiting] = [{ cpuMs: 0 }, { cpuMs: 0 }];
  time.beginSlice();
  for (const account of [busy, waiting]) time.join(account);
  expect(time.pause(undefined, busy)).toBeUndefined();
  nowMs += 4;
  await time.pause(undefined, busy);
  nowMs += 100;
  time.charge();
  expect([busy.cpuMs, waiting.cpuMs]).toEqual([102, 2]);
});
