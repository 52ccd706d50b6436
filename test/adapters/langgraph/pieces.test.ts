import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { growthOf, joinPieces, piecesMax } from "../../../src/adapters/langgraph/pieces.ts";
import { Recent } from "../../../src/adapters/langgraph/recent.ts";

function next(pieces: readonly string[], text: string): string[] {
  const { kept, added } = growthOf(text, pieces);
  return [...pieces.slice(0, kept), ...(added === undefined ? [] : [added])];
}

test("whatever happens to a list or an object, its pieces are JSON and join to its text", async () => {
  const item = fc.oneof(
    fc.jsonValue({ maxDepth: 2 }),
    fc.constantFrom(1, 12, "],[", [], [1], "x".repeat(200)),
  );
  const change = fc.record({ cut: fc.constantFrom(0, 0, 0, 1, 5), added: fc.array(item, { maxLength: 3 }) });
  const shape = fc.constantFrom("list", "list", "list", "object", "text");
  await fc.assert(
    fc.property(fc.array(fc.tuple(change, shape), { maxLength: 40, size: "max" }), (steps) => {
      let items: unknown[] = [];
      let pieces: string[] = [];
      for (const [{ cut, added }, kind] of steps) {
        items = [...items.slice(0, Math.max(0, items.length - cut)), ...added];
        const value = {
          list: items,
          object: Object.fromEntries(items.entries()),
          text: JSON.stringify(items),
        }[kind];
        const text = JSON.stringify(value);
        pieces = next(pieces, text);
        for (const piece of pieces) JSON.parse(piece);
        expect(joinPieces(pieces)).toBe(text);
      }
    }),
  );
});

test("a list that grows to 20,000 items has few pieces, and each item is written a few dozen times", () => {
  let pieces: string[] = [];
  let [written, most] = [0, 0];
  for (let items = 1; items <= 20_000; items++) {
    pieces = next(pieces, `[${"0,".repeat(items - 1)}0]`);
    written += (pieces.at(-1)?.length ?? 0) / 2;
    most = Math.max(most, pieces.length);
  }
  expect(most).toBeLessThanOrEqual(piecesMax);
  expect(written / 20_000).toBeLessThan(30);
});

test("what was used least recently is forgotten first, and what is too large is not kept", () => {
  const recent = new Recent<string>(4, ({ length }) => length);
  recent.set("a", "aa");
  recent.set("b", "bb");
  recent.get("a");
  recent.set("c", "c");
  recent.set("d", "ddddd");
  expect(["a", "b", "c", "d"].map((key) => recent.get(key))).toEqual(["aa", undefined, "c", undefined]);
});
