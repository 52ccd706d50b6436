import { expect, test } from "bun:test";
import { Foreground, owedMsMax, standBackMs } from "../../src/system/tasks/foreground.ts";

test("a job stands back until the last caller has its answer or its failure", async () => {
  const foreground = new Foreground();
  const standsBack = foreground.forJob({ monotonicMs: () => 0 });
  const [first, second] = [Promise.withResolvers<string>(), Promise.withResolvers<void>()];
  expect(standsBack()).toBe(false);
  const [answer, failure] = [
    foreground.during(first.promise),
    foreground.during(second.promise).catch(String),
  ];
  first.resolve("done");
  expect([await answer, standsBack()]).toEqual(["done", true]);
  second.reject(new Error("failed"));
  expect([await failure, standsBack()]).toEqual(["Error: failed", false]);
});

test.each([
  ["one call that never ends", Infinity],
  ["calls with short gaps", 20],
])("beside %s a job has half of the time", async (_, stepsPerCall) => {
  let nowMs = 0;
  const foreground = new Foreground();
  const standsBack = foreground.forJob({ monotonicMs: () => nowMs });
  const steps = 2000;
  let [worked, waitedMs, longestMs] = [0, 0, 0];
  for (let step = 0; step < steps;) {
    const call = Promise.withResolvers<void>();
    const answer = foreground.during(call.promise);
    for (const end = Math.min(steps, step + stepsPerCall + 1); step < end; step += 1, nowMs += standBackMs) {
      if (step === end - 1) await (call.resolve(), answer);
      waitedMs = standsBack() ? waitedMs + standBackMs : 0;
      if (waitedMs === 0) worked += 1;
      longestMs = Math.max(longestMs, waitedMs);
    }
  }
  expect(worked / steps).toBeWithin(0.48, 0.52);
  expect(longestMs).toBeLessThanOrEqual(owedMsMax);
});
