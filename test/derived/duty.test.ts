import { expect, test } from "bun:test";
import type { IndexSnapshot } from "../../src/indexes/derived/derived-index.ts";
import { Duty } from "../../src/indexes/derived/duty.ts";
import type { IndexParts } from "../../src/indexes/derived/index-parts.ts";

test.each([
  [[], "wait"],
  [["*"], "replace"],
])("a server with the patterns %j and an idle index that another server has begun: %s", (patterns, task) => {
  let nowMs = 0;
  const duty = new Duty({
    definition: { format: 1, derivation: "own", patterns },
    others: { doesUpkeep: true },
    clock: { monotonicMs: () => nowMs },
  } as unknown as IndexParts);
  const order = { end: 5 };
  duty.task({ order } as IndexSnapshot);
  const stored = { definition: { format: 1, derivation: "other", patterns: ["*"] }, seed: 1, position: 5 };
  const snapshot = { stored, order } as unknown as IndexSnapshot;
  expect(duty.task(snapshot)).toBe("wait");
  nowMs += 120_000;
  expect<string>(duty.task(snapshot)).toBe(task);
});
