import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { DigestTable } from "../../../src/cli/import/digest-table.ts";

test("a table answers as a Map does, also for digests that differ in one word", async () => {
  const word = fc.constantFrom("00000000", "00000001", "80000000", "ffffffff");
  const digest = fc.array(word, { minLength: 4, maxLength: 4 }).map((words) => words.join(""));
  const value = fc.integer({ min: 0, max: 2 ** 32 - 2 });
  const steps = fc.array(fc.tuple(digest, value, digest), { maxLength: 300, size: "max" });
  await fc.assert(
    fc.property(steps, (all) => {
      const [table, map] = [new DigestTable(), new Map<string, number>()];
      for (const [key, number, other] of all) {
        expect(table.get(other)).toBe(map.get(other));
        table.set(key, number);
        map.set(key, number);
      }
      expect([...map.keys()].map((key) => table.get(key))).toEqual([...map.values()]);
    }),
    { seed: 1, numRuns: 30 },
  );
});
