import { afterEach, expect, jest, test } from "bun:test";
import { limits } from "../../../src/core/limits.ts";
import { letPass } from "../../../src/api/rpc/http/received-body.ts";

afterEach(() => void jest.useRealTimers());

test("letPass() waits for a refused request while it keeps coming, and not through a silence", async () => {
  jest.useFakeTimers();
  let piece = Promise.withResolvers<{ done: boolean }>();
  const passed = letPass(() => (piece = Promise.withResolvers()).promise);
  for (let count = 0; count < 3; count += 1) {
    jest.advanceTimersByTime(limits.refusedRequestSilenceMs - 1);
    piece.resolve({ done: false });
    await new Promise(setImmediate);
  }
  expect(Bun.peek.status(passed)).toBe("pending");
  jest.advanceTimersByTime(limits.refusedRequestSilenceMs);
  await new Promise(setImmediate);
  expect(Bun.peek.status(passed)).toBe("fulfilled");
});
