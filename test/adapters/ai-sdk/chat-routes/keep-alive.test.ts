import { afterEach, beforeEach, expect, jest, test } from "bun:test";
import { serverEventsOf } from "../../../../src/adapters/ai-sdk/page/server-events.ts";
import { keptAlive } from "../../../../src/adapters/ai-sdk/routes/keep-alive.ts";
import * as fc from "fast-check";
import { anyCodePoint } from "../../../support/any-code-point.ts";

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

const { signal } = new AbortController();

async function pass(ms: number): Promise<void> {
  for (let turn = 0; turn < 20; turn++) await Promise.resolve();
  jest.advanceTimersByTime(ms);
}

test("keptAlive() sends a comment for each silence, and nothing after it is cancelled", async () => {
  const reader = keptAlive(new ReadableStream()).getReader();
  for (let count = 0; count < 2; count++) {
    await pass(5000);
    expect(new TextDecoder().decode((await reader.read()).value)).toBe(":\n\n");
  }
  await reader.cancel();
  expect(jest.getTimerCount()).toBe(0);
});

test("serverEventsOf() gives up a connection without keep-alives", async () => {
  const ended = serverEventsOf(new Response(new ReadableStream()), signal).next();
  await pass(20_000);
  expect((await ended).done).toBe(true);
});

test("serverEventsOf() yields the same events however the bytes are split", async () => {
  const texts = fc.array(fc.string({ unit: anyCodePoint }).map((text) => JSON.stringify(text)));
  const property = fc.property(texts, fc.integer({ min: 1, max: 40 }), async (events, size) => {
    const bytes = Buffer.from(events.map((data) => `:\n\ndata: ${data}\n\n`).join(""));
    const body = new ReadableStream({
      start(stream) {
        for (let at = 0; at < bytes.length; at += size) stream.enqueue(bytes.subarray(at, at + size));
        stream.close();
      },
    });
    expect(await Array.fromAsync(serverEventsOf(new Response(body), signal))).toEqual(events);
  });
  await fc.assert(property);
});
