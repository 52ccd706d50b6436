import { expect, mock, test } from "bun:test";
import { defaultBackoff } from "../../src/client/backoff.ts";
import { readFailure } from "../../src/client/failure.ts";
import { type RetryPolicy, waitBefore } from "../../src/client/retry.ts";
import { backoffMs } from "../../src/core/backoff.ts";

const backoff = { firstMs: 100, maxMs: 1000 };

test.each([
  [1, 50, 100],
  [2, 100, 200],
  [4, 400, 800],
  [5, 500, 1000],
  [60, 500, 1000],
])("backoffMs() after %d attempts is between %d and %d", (attempt, least, most) => {
  expect(backoffMs(backoff, attempt, () => 0)).toBe(least);
  expect(backoffMs(backoff, attempt, () => 1)).toBe(most);
});

test("a client never waits less than the server has asked for", async () => {
  const onRetry = mock<RetryPolicy["onRetry"]>();
  const failure = { ...readFailure(new Error("busy")), retryAfterMs: 2500 };
  const policy = { attemptsMax: 2, backoff, random: () => 0.5, onRetry };
  await expect(waitBefore(policy, AbortSignal.abort(), failure, 1)).rejects.toThrow();
  expect(onRetry).toHaveBeenCalledWith(failure, 2500);
});

test("unless told otherwise, a client looks for its server every second however long it is away", () => {
  expect(backoffMs(defaultBackoff, 60, () => 1)).toBe(1000);
});
