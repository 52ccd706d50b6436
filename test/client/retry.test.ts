import { expect, spyOn, test } from "bun:test";
import { Code, ConnectError } from "@connectrpc/connect";
import { type RetryPolicy, withRetries } from "../../src/client/retry.ts";

const policy: RetryPolicy = {
  ...{ attemptsMax: 50, backoff: { firstMs: 5, maxMs: 20 }, random: () => 1, onRetry: () => {} },
};
const unavailable = (): Promise<never> => Promise.reject(new ConnectError("not now", Code.Unavailable));

test("withRetries() gives each attempt what is left of the time, and tells why the last one failed", async () => {
  const limits: number[] = [];
  let nowMs = 0;
  using _ = spyOn(performance, "now").mockImplementation(() => nowMs);
  const onRetry: RetryPolicy["onRetry"] = (_failure, delayMs) => void (nowMs += delayMs);
  const calling = withRetries(
    { ...policy, onRetry, timeoutMs: 100 },
    undefined,
    async ({ timeoutMs = 0 }) => {
      limits.push(timeoutMs);
      return await unavailable();
    },
  );
  await expect(calling).rejects.toThrow("not now");
  expect(limits.length).toBeWithin(2, 50);
  expect(limits).toEqual(limits.toSorted((a, b) => b - a));
  expect([limits[0], (limits.at(-1) ?? 100) < 60]).toEqual([100, true]);
});

test("withRetries() gives the first attempt all the time, even if the process is held up", async () => {
  let nowMs = 0;
  using _ = spyOn(performance, "now").mockImplementation(() => (nowMs += 5));
  const limit = await withRetries({ ...policy, timeoutMs: 100 }, undefined, (given) =>
    Promise.resolve(given),
  );
  expect(limit).toEqual({ timeoutMs: 100 });
});

test("withRetries() does without a limit unless one is given", async () => {
  let attempts = 0;
  const answer = await withRetries(policy, undefined, async (limit) => {
    attempts += 1;
    return attempts < 4 ? await unavailable() : limit;
  });
  expect([attempts, answer]).toEqual([4, {}]);
});

test("withRetries() does not begin an attempt that would be cut off, if it takes as long as the one before", async () => {
  let attempts = 0;
  let nowMs = 0;
  using _ = spyOn(performance, "now").mockImplementation(() => nowMs);
  const calling = withRetries({ ...policy, timeoutMs: 250 }, undefined, async () => {
    attempts += 1;
    nowMs += 150;
    return await unavailable();
  });
  await expect(calling).rejects.toThrow("not now");
  expect(attempts).toBe(1);
});
