import { expect, test } from "bun:test";
import fc from "fast-check";
import { PieceDecoder } from "../../src/conversations/formats/langgraph/piece-decoder.ts";
import { itemsIn } from "../../src/conversations/formats/langgraph/values.ts";

test("a piece has the items of its whole JSON, whichever pieces came before", () => {
  const item = fc.constantFrom<unknown>("yes", "no", 1, 12, ["ai", "a,b"], { role: "user", content: "]" });
  const property = fc.property(
    fc.array(fc.array(item, { maxLength: 5 }), { minLength: 20, maxLength: 40 }),
    (lists) => {
      const decoder = new PieceDecoder();
      for (const list of lists) {
        const payload = new TextEncoder().encode(JSON.stringify(list));
        const value = { key: "value::messages:a", metadata: {}, payload, sequence: 1n, timeNs: 1n };
        expect(decoder.itemsOf("messages", value)).toEqual(itemsIn("messages", list));
      }
    },
  );
  fc.assert(property, { numRuns: 50 });
});
