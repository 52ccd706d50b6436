import { expect, test } from "bun:test";
import { limits } from "../../../src/core/limits.ts";
import { EventStream } from "../../../src/api/rpc/http/event-stream.ts";

test.each([1, 3 * limits.watcherBufferBytes])(
  "no message comes within or between two that are written in a row, the first of %d bytes",
  async (length) => {
    let isDue = false;
    const onRoom = (): void => {
      if (!isDue) return;
      isDue = false;
      stream.write(Buffer.from("c"));
      stream.end();
    };
    const stream = new EventStream({ onRoom, onGone() {} });
    const text = new Response(stream.body).text();
    await new Promise(setImmediate);
    isDue = true;
    stream.write(Buffer.alloc(length, "a"));
    stream.write(Buffer.from("b"));
    expect((await text).replace(/^a+/, (first) => String(first.length))).toBe(`${length}bc`);
  },
);
