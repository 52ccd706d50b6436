import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { sentBytes } from "../../src/api/mcp/answer-size.ts";
import { excerptOf } from "../../src/api/mcp/excerpt.ts";
import { readMessage } from "../../src/api/mcp/messages.ts";
import { boundedLines } from "../../src/api/mcp/stdio.ts";
import { anyCodePoint } from "../support/any-code-point.ts";
import { toolMessage } from "../support/mcp-call.ts";

const piece = fc.oneof(
  fc.uint8Array(),
  fc.string({ unit: anyCodePoint, size: "medium" }).map((text) => Buffer.from(text)),
);

test("excerpts fit their room, and add up to the payload", async () => {
  await fc.assert(
    fc.property(fc.array(piece), fc.integer({ min: 100, max: 400 }), (pieces, room) => {
      const payload = Buffer.concat(pieces);
      const read: Buffer[] = [];
      for (let offset = 0; offset < payload.length;) {
        const { end, content } = excerptOf(payload, offset, room);
        expect(sentBytes(content)).toBeLessThanOrEqual(room);
        expect(end).toBeGreaterThan(offset);
        read.push("text" in content ? Buffer.from(content.text) : Buffer.from(content.base64, "base64"));
        offset = end;
      }
      expect(Buffer.concat(read)).toEqual(payload);
    }),
  );
});

test("a damaged message is read, or refused in JSON-RPC", async () => {
  const whole = Buffer.from(toolMessage("recall", { words: "tea" }));
  await fc.assert(
    fc.property(fc.nat(whole.length), fc.nat(9), piece, (at, removed, added) => {
      const read = readMessage(Buffer.concat([whole.subarray(0, at), added, whole.subarray(at + removed)]));
      expect("refusal" in read ? JSON.parse(read.refusal) : read.message).toMatchObject({ jsonrpc: "2.0" });
    }),
  );
});

test("lines are the same however the input is cut", async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: fc.constantFrom("a", "\r", "\n") })), async (chunks) => {
      async function* input(): AsyncGenerator<Uint8Array> {
        for (const chunk of chunks) yield Buffer.from(chunk);
      }
      expect(await Array.fromAsync(boundedLines(input()), String)).toEqual(chunks.join("").split("\n"));
    }),
  );
});
