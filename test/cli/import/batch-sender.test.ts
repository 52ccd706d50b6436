import { expect, mock, test } from "bun:test";
import { BatchSender } from "../../../src/cli/import/batch-sender.ts";

test("no entry is sent after a batch has failed, so a second run keeps the order", async () => {
  const answer = Promise.withResolvers<never>();
  const write = mock(() => answer.promise);
  const sender = new BatchSender({ write }, new AbortController().signal, () => {});
  for (let line = 1; line <= 1001; line += 1) {
    const payload = new Uint8Array(0);
    const entry = { contextId: "c", key: "k", payload, metadata: {}, idempotencyKey: String(line) };
    await sender.push({ entry, line });
  }
  answer.reject(new Error("refused"));
  await sender.drain();
  expect(write).toHaveBeenCalledTimes(1);
  expect(sender.failure?.batch.map(({ line }) => line)).toEqual(
    Array.from({ length: 1000 }, (_, at) => at + 1),
  );
});

test("entries of interleaved contexts share a call for each context", async () => {
  const write = mock(() => Promise.resolve(0));
  const sender = new BatchSender({ write }, new AbortController().signal, () => {});
  for (let line = 0; line < 100; line += 1) {
    const entry = {
      contextId: `c${line % 5}`,
      key: "k",
      payload: new Uint8Array(0),
      metadata: {},
      idempotencyKey: "1",
    };
    await sender.push({ entry, line });
  }
  await sender.drain();
  expect([write.mock.calls.length, sender.present]).toEqual([5, 100]);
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
  expect(line).toBeLessThanOrEqual(5000);
  answer.resolve(0);
  await reading;
  await sender.drain();
  expect(sender.present).toBe(10_000);
});

test("the reader waits while many whole conversations are queued", async () => {
  const answer = Promise.withResolvers<number>();
  const write = mock(() => answer.promise);
  const sender = new BatchSender({ write, countOf: () => 2 }, new AbortController().signal, () => {});
  const entry = { key: "k", payload: new Uint8Array(0), metadata: {}, idempotencyKey: "1" };
  let line = 0;
  const reading = (async () => {
    for (; line < 10_000; line += 1)
      await sender.push({ entry: { ...entry, contextId: `c${line >> 1}` }, line });
  })();
  await new Promise((resolve) => setImmediate(resolve));
  expect(line).toBeLessThanOrEqual(2000);
  answer.resolve(0);
  await reading;
  await sender.drain();
  expect([write.mock.calls.length, sender.present]).toEqual([5000, 10_000]);
});
