import { expect, mock, test } from "bun:test";
import { BatchSender } from "../../../src/cli/import/batch-sender.ts";

test("no entry is sent after a batch has failed, so a second run keeps the order", async () => {
  const answer = Promise.withResolvers<never>();
  const write = mock(() => answer.promise);
  const sender = new BatchSender({ write }, new AbortController().signal, () => {});
  for (const line of [1, 2]) {
    const payload = new Uint8Array(0);
    const entry = { contextId: "c", key: "k", payload, metadata: {}, idempotencyKey: String(line) };
    await sender.push({ entry, line });
  }
  answer.reject(new Error("refused"));
  await sender.drain();
  expect(write).toHaveBeenCalledTimes(1);
  expect(sender.failure?.batch.map(({ line }) => line)).toEqual([1]);
});

test("the reader waits while a context has a few batches queued", async () => {
  const answer = Promise.withResolvers<number>();
  const sender = new BatchSender({ write: () => answer.promise }, new AbortController().signal, () => {});
  const entry = { contextId: "c", key: "k", payload: new Uint8Array(0), metadata: {}, idempotencyKey: "1" };
  let line = 0;
  const reading = (async () => {
    while (line < 10_000) await sender.push({ entry, line: (line += 1) });
  })();
  await new Promise((resolve) => setImmediate(resolve));
  expect(line).toBeLessThan(5000);
  answer.resolve(0);
  await reading;
  await sender.drain();
  expect(sender.present).toBe(10_000);
});
