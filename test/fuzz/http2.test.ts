import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { echo, MemoryClient } from "../http2/memory-client.ts";
import {
  DATA,
  END,
  END_HEADERS,
  endings,
  grant,
  HEADERS,
  headers,
  post,
  raw,
  RESET,
  settings,
  times,
  u32,
} from "../http2/raw-frames.ts";

const id = fc.constantFrom(1, 3, 5);
const bytes = fc.uint8Array({ maxLength: 12 });
const sound = fc.oneof(
  fc.tuple(fc.nat(1), id, bytes).map((parts) => raw(DATA, ...parts)),
  fc.tuple(id, fc.nat(9)).map((parts) => grant(...parts)),
  fc.nat(9).map((size) => settings(4, size)),
  id.map((one) => raw(RESET, 0, one, u32(8))),
  id.map((one) => headers(one, [["x", "y"]], END)),
);
const any = fc.oneof(
  fc.tuple(fc.nat(10), fc.nat(255), fc.nat(8), bytes).map((parts) => raw(...parts)),
  bytes.map((block) => raw(HEADERS, END_HEADERS, 7, block)),
  fc.tuple(fc.nat(76), fc.nat(255)).map(([at, byte]) => headers(9, post, 0, 30).fill(byte, at, at + 1)),
);

test("whatever frames come, nothing throws, no answer goes on after its end, and every stream is closed once", async () => {
  const steps = fc.array(fc.tuple(fc.oneof({ arbitrary: sound, weight: 4 }, any), fc.boolean()), {
    maxLength: 16,
    size: "max",
  });
  await fc.assert(
    fc.property(steps, async (frames) => {
      let closed = 0;
      const client = new MemoryClient((stream) => {
        stream.onClose(() => (closed += 1));
        echo(stream);
      });
      client.connection.receive(times(3, headers));
      for (const [frame, waits] of frames) {
        client.connection.receive(frame);
        if (waits) await client.send();
      }
      await client.send();
      const ended = new Set<number>();
      for (const frame of client.frames) {
        expect(ended.has(0) || (frame.type <= HEADERS && ended.has(frame.id))).toBe(false);
        if (endings([frame]).length > 0) ended.add(frame.id);
      }
      expect(client.isEnded).toBe(ended.has(0));
      client.connection.lost();
      expect([closed, client.connection.streams]).toEqual([client.streams.length, []]);
    }),
    { numRuns: 1000 },
  );
});
