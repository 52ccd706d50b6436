import { expect, test } from "bun:test";
import { costPerTurnText } from "../../src/core/turn-figures.ts";

const estimated = { calls: 2, estimatedCalls: 2, unpricedCalls: 0, listDate: "" };

test.each([
  [0.00099, 11, "~$0.000090"],
  [0.001536, 9, "~$0.00017"],
  [0.045, 25, "~$0.0018"],
  [0.14, 10, "~$0.014"],
  [25, 10, "~$2.50"],
  [0, 10, "~$0.00"],
  [1, 0, undefined],
  [undefined, 3, undefined],
])("the cost of a turn keeps two digits: %p in %p turns", (total, turns, text) => {
  expect(costPerTurnText({ ...estimated, total }, turns)).toBe(text);
});
