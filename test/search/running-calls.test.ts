import { expect, test } from "bun:test";
import type { Holder } from "../../src/core/shared-pool.ts";
import { RunningCalls } from "../../src/answers/search/running-calls.ts";
import { greedy, modest } from "../support/two-tenants.ts";

test("in a full pool, a call of the caller that holds most is cancelled for another caller", async () => {
  const calls = new RunningCalls(4, "searches");
  const end = Promise.withResolvers<void>();
  const signals: AbortSignal[] = [];
  const run = (holder: Holder): Promise<void> =>
    calls.run(holder, new AbortController().signal, (signal) => {
      signals.push(signal);
      return end.promise;
    });
  const running = [greedy, greedy, greedy, greedy].map(run);
  await expect(run(greedy)).rejects.toThrow("too many searches");
  running.push(run(modest));
  expect(signals.filter(({ aborted }) => aborted).map(({ reason }) => String(reason))).toEqual([
    expect.stringContaining("too many searches"),
  ]);
  expect(signals[4]?.aborted).toBe(false);
  end.resolve();
  await Promise.all(running);
});
