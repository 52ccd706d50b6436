import { expect, test } from "bun:test";
import { type Holder, SharedPool } from "../../src/core/shared-pool.ts";
import { withShare } from "../../src/search/with-share.ts";
import { greedy, modest } from "../support/two-tenants.ts";

test("in a full pool, a call of the caller that holds most is cancelled for another caller", async () => {
  const pool = new SharedPool(4);
  const overloaded = (): Error => new Error("overloaded");
  const end = Promise.withResolvers<void>();
  const signals: AbortSignal[] = [];
  const run = (holder: Holder): Promise<void> =>
    withShare({ pool, holder, overloaded }, new AbortController().signal, (signal) => {
      signals.push(signal);
      return end.promise;
    });
  const running = [greedy, greedy, greedy, greedy].map(run);
  await expect(run(greedy)).rejects.toThrow("overloaded");
  running.push(run(modest));
  expect(signals.filter(({ aborted }) => aborted).map(({ reason }) => String(reason))).toEqual([
    "Error: overloaded",
  ]);
  expect(signals[4]?.aborted).toBe(false);
  end.resolve();
  await Promise.all(running);
});
