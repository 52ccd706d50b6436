import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { changed, changeOf, type JsonChange } from "../../../../src/adapters/ai-sdk/json-change.ts";

const key = fc.constantFrom("a", "b", "0", "length", "__proto__", "constructor");
const { value } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom<unknown>(null, true, 0, 1, "", "a", "ab", "a\ud83d", "a😀"),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.array(fc.tuple(key, tie("value")), { maxLength: 3 }).map((members) => Object.fromEntries(members)),
  ),
}));

test("changed() makes the later value from a change that was sent as JSON, and leaves the earlier one alone", async () => {
  const property = fc.property(value, value, (before, after) => {
    const text = JSON.stringify(before);
    const change = changeOf(before, after);
    const result =
      change === undefined ? before : changed(before, JSON.parse(JSON.stringify(change)) as JsonChange);
    expect(result).toEqual(after);
    expect(JSON.stringify(before)).toBe(text);
  });
  await fc.assert(property, { numRuns: 3000 });
});

test("a change has only what a text has gained, and the result shares the rest", () => {
  const before = [{ text: "question" }, { text: "one", state: "streaming" }];
  const change = changeOf(before, [{ text: "question" }, { text: "one two" }]);
  expect(change).toEqual({ 1: { text: " two", state: [] } });
  expect((changed(before, change ?? {}) as unknown[])[0]).toBe(before[0]);
});
