import { afterAll, expect, spyOn, test } from "bun:test";
import { pieceBytes } from "../../../src/api/http2/sender.ts";
import type { Stream } from "../../../src/api/http2/stream.ts";
import { limits } from "../../../src/core/limits.ts";
import { ByteBudget } from "../../../src/api/rpc/byte-budget.ts";
import { HeldAnswer, PacedWriter, Unsent } from "../../../src/api/rpc/grpc/unsent.ts";
import { MemoryClient, ok } from "../../http2/memory-client.ts";
import { bodyOf, grant } from "../../http2/raw-frames.ts";

const bytes = 4 * pieceBytes;

let nowMs = 1;
const clock = spyOn(performance, "now").mockImplementation(() => nowMs);
afterAll(() => clock.mockRestore());

test("a PacedWriter gives back the answer that its client has left waiting, when others need the room", async () => {
  const unsent = new Unsent(new ByteBudget(bytes, "answers"));
  const told: string[] = [];
  const send = (): MemoryClient => {
    const client = new MemoryClient();
    const stream = client.open();
    new HeldAnswer(unsent, stream).add(bytes);
    const cut = (error: Error): void => void told.push(error.message);
    stream.respond(ok);
    new PacedWriter(stream, unsent, { drained: () => {}, cut }).write(new Uint8Array(bytes));
    return client;
  };
  const first = send();
  const takeLater = async (more: number): Promise<number> => {
    nowMs += 2 * limits.answerStalledMs;
    return bodyOf(await first.send(grant(0, more), grant(1, more))).length;
  };
  expect(send).toThrow("retry later");
  await takeLater(pieceBytes + 1);
  expect(send).toThrow("retry later");
  // A trickle does not count.
  await takeLater(1);
  send();
  expect(told).toEqual([expect.stringMatching(/took nothing.*call again/)]);
  expect(await takeLater(bytes)).toBe(0);
});

test("a HeldAnswer is cut like that once its client was sent a part of it", () => {
  const unsent = new Unsent(new ByteBudget(2 * bytes, "answers"));
  const send = (): { readonly stream: Stream; readonly answer: HeldAnswer } => {
    const stream = new MemoryClient().open();
    const answer = new HeldAnswer(unsent, stream);
    answer.add(bytes);
    return { stream, answer };
  };
  const [underWay, stalled] = [send(), send()];
  stalled.answer.taken();
  expect(send).toThrow("retry later");
  stalled.answer.takenMs -= 2 * limits.answerStalledMs;
  send();
  expect([underWay.stream.isWritable, stalled.stream.isWritable]).toEqual([true, false]);
});
