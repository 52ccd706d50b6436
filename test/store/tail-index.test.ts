import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { TailIndex } from "../../src/record/store/heap/tail-index.ts";

interface ModelLog {
  readonly blocks: number[];
  mark: number | undefined;
}

/** Logs that differ by 2^32 have the same hash. */
const logs = fc.constantFrom(0, 1, 2 ** 32 + 1, Number.MAX_SAFE_INTEGER);
const actions = fc.constantFrom("push", "push", "push", "pop", "mark", "unmark");

test("an index has the blocks and marks of a plain map, in short and long lists", async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(actions, logs), { minLength: 150 }), (steps) => {
      const index = new TailIndex();
      const model = new Map<number, ModelLog>();
      for (const [record, [action, log]] of steps.entries()) {
        const own = model.get(log) ?? { blocks: [], mark: undefined };
        model.set(log, own);
        if (action === "pop") {
          index.popBlock(log);
          own.blocks.pop();
        } else if (action === "push") {
          index.pushBlock(log, record);
          own.blocks.push(record);
          own.mark = undefined;
        } else {
          own.mark = action === "mark" ? record : undefined;
          index.setMark(log, own.mark);
        }
        expect({ blocks: [...index.blocksOf(log)], mark: index.markOf(log) }).toEqual(own);
        expect(index.newestOf(log)).toBe(own.blocks.at(-1));
      }
    }),
    { numRuns: 40, seed: 5 },
  );
});

test("an index keeps its logs when it grows, and lists them in order", () => {
  const index = new TailIndex();
  const all = Array.from({ length: 3000 }, (_, log) => log);
  for (const log of all.toReversed()) {
    if (log % 3 === 0) index.setMark(log, 10 * log);
    else index.pushBlock(log, 10 * log);
  }
  expect([...index.logs(true)]).toEqual(all);
  expect([...index.logs(false)]).toEqual(all.filter((log) => log % 3 !== 0));
  expect(all.map((log) => index.newestOf(log) ?? index.markOf(log))).toEqual(all.map((log) => 10 * log));
  index.clear();
  expect([index.logs(true).length, index.blocksOf(1), index.markOf(3)]).toEqual([0, [], undefined]);
});
