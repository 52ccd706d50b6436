import { expect, test } from "bun:test";
import { withErrorFirst } from "../../src/answers/steps/failures.ts";

test("the excerpt of a crashed run says only once that it failed", () => {
  const step = { "step.kind": "run", "step.error": "The run failed: the model is down" };
  expect(withErrorFirst("the model is down", [step], true)).toBe("run failed: the model is down");
});
