import { expect, test } from "bun:test";
import { SpareLanes } from "../../src/system/spare-lanes.ts";

function gauge(): { task(value: number): () => Promise<number>; readonly most: number } {
  let [running, most] = [0, 0];
  return {
    task: (value) => async () => {
      most = Math.max(most, (running += 1));
      await new Promise(setImmediate);
      running -= 1;
      return value;
    },
    get most() {
      return most;
    },
  };
}

const values = [1, 2, 3, 4, 5, 6, 7];

test("callers share the spare lanes, also within their tasks, and get their results in order", async () => {
  const [lanes, work] = [new SpareLanes(2), gauge()];
  const some = (): Promise<readonly number[]> => lanes.all(values.map((value) => work.task(value)));
  expect(await Promise.all([some(), lanes.all([some, some])])).toEqual([values, [values, values]]);
  expect(work.most).toBe(4);
});

test("the lanes are free again after a failure", async () => {
  const [lanes, work] = [new SpareLanes(2), gauge()];
  const failing = values.map(() => () => Promise.reject(new Error("failed")));
  await expect(lanes.all(failing)).rejects.toThrow("failed");
  await lanes.all(values.map((value) => work.task(value)));
  expect(work.most).toBe(3);
});
