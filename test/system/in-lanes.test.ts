import { describe, expect, test } from "bun:test";
import { inLanes } from "../../src/system/in-lanes.ts";

describe("inLanes()", () => {
  test("works on so many at a time, in their order, and returns the results in order", async () => {
    const begun: string[] = [];
    const othersAreDone = Promise.withResolvers<void>();
    let running = 0;
    let most = 0;
    const results = await inLanes(["long", "a", "b", "c", "d"], 2, async (item) => {
      begun.push(item);
      most = Math.max(most, (running += 1));
      await (item === "long" ? othersAreDone.promise : Bun.sleep(1));
      running -= 1;
      if (item === "d") othersAreDone.resolve();
      return item.toUpperCase();
    });
    expect([begun, most]).toEqual([["long", "a", "b", "c", "d"], 2]);
    expect(results).toEqual(["LONG", "A", "B", "C", "D"]);
    expect(await inLanes([], 2, async () => 1)).toEqual([]);
  });

  test("begins nothing after a failure, and rejects with it when the work under way has ended", async () => {
    const ended: number[] = [];
    const work = inLanes([1, 2, 3], 2, async (item) => {
      if (item === 1) throw new Error("not this one");
      await Bun.sleep(5);
      ended.push(item);
    });
    await expect(work).rejects.toThrow("not this one");
    expect(ended).toEqual([2]);
  });
});
