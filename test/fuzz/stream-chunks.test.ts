import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { type Chunk, chunkOf, textOf } from "../../src/adapters/ai-sdk/chunks.ts";

test("any piece of a stream comes back from its stored form unchanged", async () => {
  const value = fc.oneof(
    fc.json(),
    fc.string(),
    fc.constantFrom("1.0", "-0", "1e999", '"\uD800"', '1,"0":2'),
  );
  await fc.assert(
    fc.property(
      fc.constantFrom("data: ", "data:", ""),
      value,
      fc.constantFrom("\n\n", "\r\n\r\n", ""),
      (before, json, after) => {
        const text = `${before}{"a":${json}}${after}`;
        expect(textOf(JSON.parse(JSON.stringify(chunkOf(text))) as Chunk)).toBe(text);
      },
    ),
  );
});
